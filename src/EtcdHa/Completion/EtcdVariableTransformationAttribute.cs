using System.Collections;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdEnvironmentVariable"/> also take a hashtable of names and values, <c>@{ GOMAXPROCS = 2
/// }</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EtcdVariableTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Converts a hashtable to a list of environment variables, one for each entry of the hashtable. A hashtable with a <c>Name</c> key is
    /// an exception, because it describes a single variable. Such a hashtable, and any input that is not a hashtable, is returned unchanged
    /// so that PowerShell can convert it.
    /// </summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is IDictionary map && !map.Contains(nameof(EtcdEnvironmentVariable.Name))
            ? map.Cast<DictionaryEntry>()
                .Select(e => new EtcdEnvironmentVariable($"{e.Key}", EtcdArgumentTransformationAttribute.Text(e.Value))).ToArray()
            : inputData;
}
