using System.Collections;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdEnvironmentVariable"/> also take a hashtable of names and values, <c>@{ GOMAXPROCS = 2
/// }</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EtcdVariableTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Converts each hashtable entry to a variable. A hashtable with a <c>Name</c> key describes a single variable, and is left for
    /// PowerShell to convert, like any other input.
    /// </summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is IDictionary map && !map.Contains(nameof(EtcdEnvironmentVariable.Name))
            ? map.Cast<DictionaryEntry>()
                .Select(e => new EtcdEnvironmentVariable($"{e.Key}", EtcdArgumentTransformationAttribute.Text(e.Value))).ToArray()
            : inputData;
}
