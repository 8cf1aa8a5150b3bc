using System.Collections;
using System.Collections.Specialized;
using System.Globalization;
using System.Reflection;
using System.Security;

namespace EtcdHa;

/// <summary>
/// Shapes the ConvertTo-Json output of a record. A topology or member is written as its name, enums and durations as text, and nested
/// records in full, regardless of -Depth.
/// </summary>
internal static class CompactJson
{
    // ConvertTo-Json writes a JObject in full, regardless of -Depth. Reflection is needed because PowerShell supplies Newtonsoft at run
    // time.
    private static readonly MethodInfo? ToJObject =
        Type.GetType("Newtonsoft.Json.Linq.JObject, Newtonsoft.Json")?.GetMethod("FromObject", [typeof(object)]);

    public static IEnumerable<PropertyInfo> PropertiesOf(object record)
        => record.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance);

    public static OrderedDictionary Of(object record) => Values(record, PropertiesOf(record));

    private static OrderedDictionary Values(object record, IEnumerable<PropertyInfo> properties)
    {
        var values = new OrderedDictionary();
        foreach (PropertyInfo property in properties)
        {
            values.Add(property.Name, Value(property.GetValue(record), record));
        }

        return values;
    }

    private static object? Value(object? value, object owner) => value switch
    {
        EtcdMember member when owner is EtcdTopology => Nested(member),
        EtcdTopology or EtcdMember or EtcdFailedMember or Enum => value.ToString(),
        TimeSpan duration => duration.ToString("c", CultureInfo.InvariantCulture),
        SecureString => "(redacted)",
        ICompactJson => Nested(value),
        IReadOnlyDictionary<string, object?> entries => InFull(entries.ToDictionary(e => e.Key, e => Value(e.Value, owner))),
        IEnumerable items and not string => items.Cast<object>().Select(item => Value(item, owner)).ToArray(),
        _ => value,
    };

    // Omits the properties that the outer record already has.
    private static object? Nested(object record)
        => InFull(Values(record, PropertiesOf(record).Where(p => !IsOmittedWhenNested(p.Name))));

    private static object? InFull(IDictionary values) => ToJObject is null ? values : ToJObject.Invoke(null, [values]);

    private static bool IsOmittedWhenNested(string property)
        => property is nameof(EtcdMemberResult.Topology) or nameof(EtcdMemberResult.StagingPath)
            or nameof(EtcdMemberResult.FailedMembers);
}
