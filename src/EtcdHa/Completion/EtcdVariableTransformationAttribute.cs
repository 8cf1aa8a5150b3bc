using System.Collections;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdEnvironmentVariable"/> also take a hashtable of names and values, <c>@{ GOMAXPROCS = 2
/// }</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EtcdVariableTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Converts a hashtable of names and values to one environment variable per entry. Any other input is returned unchanged for PowerShell
    /// to convert. That includes a hashtable with a <c>Name</c> key, which describes a single variable.
    /// </summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is IDictionary map && !map.Contains(nameof(EtcdEnvironmentVariable.Name))
            ? map.Cast<DictionaryEntry>()
                .Select(e => new EtcdEnvironmentVariable($"{e.Key}", EtcdArgumentTransformationAttribute.Text(e.Value))).ToArray()
            : inputData;
}
