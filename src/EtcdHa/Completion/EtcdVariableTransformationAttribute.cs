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
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => inputData.Unwrapped() switch
    {
        IDictionary map => Variables(map).ToArray(),
        object?[] list => list.SelectMany(item => item.Unwrapped() is IDictionary map ? Variables(map) : [item]).ToArray(),
        _ => inputData,
    };

    private static IEnumerable<object?> Variables(IDictionary map)
    {
        if (map.Contains(nameof(EtcdEnvironmentVariable.Name)))
        {
            return [NumberText.InValues(map)];
        }

        return map.Cast<DictionaryEntry>()
            .Select(e => new EtcdEnvironmentVariable($"{e.Key}", EtcdArgumentTransformationAttribute.Text(e.Value)));
    }
}
