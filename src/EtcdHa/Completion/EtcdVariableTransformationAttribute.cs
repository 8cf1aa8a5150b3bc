using System.Collections;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdEnvironmentVariable"/> also take a hashtable of names and values, <c>@{ GOMAXPROCS = 2
/// }</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EtcdVariableTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Creates a variable from each hashtable entry. PowerShell converts any other input, including a hashtable of one variable's
    /// properties.
    /// </summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is IDictionary map && !map.Contains(nameof(EtcdEnvironmentVariable.Name))
            ? map.Cast<DictionaryEntry>()
                .Select(e => new EtcdEnvironmentVariable($"{e.Key}", EtcdArgumentTransformationAttribute.Text(e.Value))).ToArray()
            : inputData;
}
