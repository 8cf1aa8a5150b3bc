using System.Collections;
using System.Globalization;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdNameValue"/> also take hashtables, <c>@{ 'quota-backend-bytes' = 8GB }</c>, and flags as
/// they stand on a command line, with their dashes; one without a value is on.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EtcdArgumentTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>Makes one argument of each text and of each entry of a hashtable; anything else is left to PowerShell's
    /// conversion.</summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        object? value = inputData.Unwrapped();
        return value is IEnumerable list and not (string or IDictionary) ? list.Cast<object?>().SelectMany(Arguments).ToArray()
            : value is null ? null
            : Arguments(value).ToArray();
    }

    private static IEnumerable<object?> Arguments(object? item) => item.Unwrapped() switch
    {
        // Of ConvertFrom-Json.
        PSCustomObject when item is PSObject { Properties: var row } && row["Name"] is { Value: string name }
            => [new EtcdNameValue(name, Text(row["Value"]?.Value))],
        string text => [new EtcdNameValue(text.TrimStart('-') + (text.Contains('=', StringComparison.Ordinal) ? "" : "=true"))],
        IDictionary map => map.Cast<DictionaryEntry>().Select(entry => new EtcdNameValue($"{entry.Key}".TrimStart('-'), Text(entry.Value))),
        var other => [other],
    };

    // Go reads true, not True.
    internal static string Text(object? value) => value.Unwrapped() switch
    {
        null => throw new ArgumentTransformationMetadataException("A name in the hashtable has no value."),
        bool flag => flag ? "true" : "false",
        TimeSpan time => GoDuration.Format(time),
        IEnumerable and not string
            => throw new ArgumentTransformationMetadataException("An argument has one value: give it again for each."),
        var other => Convert.ToString(other, CultureInfo.InvariantCulture) ?? "",
    };
}
