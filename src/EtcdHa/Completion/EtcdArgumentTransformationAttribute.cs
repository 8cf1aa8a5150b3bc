using System.Collections;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Completion;

/// <summary>
/// Lets an <see cref="EtcdNameValue"/> parameter accept hashtables, such as <c>@{ 'quota-backend-bytes' = 8GB }</c>, and command-line flags
/// with dashes. A flag without a value is set to true.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EtcdArgumentTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>Converts each string and each hashtable entry to an etcd argument. Other input is left for PowerShell to convert.</summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => inputData.Unwrapped() switch
    {
        null => null,
        IEnumerable list and not (string or IDictionary) => list.Cast<object?>().SelectMany(Arguments).ToArray(),
        _ => Arguments(inputData).ToArray(),
    };

    private static IEnumerable<object?> Arguments(object? item) => item.Unwrapped() switch
    {
        // An object with Name and Value properties, such as one from ConvertFrom-Json.
        PSCustomObject when item is PSObject { Properties: var row } && row["Name"] is { Value: string name }
            => [new EtcdNameValue(name, Text(row["Value"]?.Value))],
        string text => [new EtcdNameValue(text.TrimStart('-') + (text.Contains('=', StringComparison.Ordinal) ? "" : "=true"))],
        IDictionary map => map.Cast<DictionaryEntry>().Select(entry => new EtcdNameValue($"{entry.Key}".TrimStart('-'), Text(entry.Value))),
        var other => [other],
    };

    // Booleans are written in lower case, as Go writes them.
    internal static string Text(object? value) => value.Unwrapped() switch
    {
        null => throw new ArgumentTransformationMetadataException("An entry of the hashtable is $null. Specify a value for every entry."),
        bool flag => flag ? "true" : "false",
        TimeSpan time => GoDuration.Format(time),
        IEnumerable and not string
            => throw new ArgumentTransformationMetadataException(
                "The value of an etcd argument cannot be a list. To pass several values, specify the argument once for each value."),
        var other => NumberText.Of(other),
    };
}
