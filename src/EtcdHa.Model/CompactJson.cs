using System.Collections;
using System.Collections.Specialized;
using System.Globalization;
using System.Reflection;
using System.Security;

namespace EtcdHa;

/// <summary>
/// Controls how ConvertTo-Json writes EtcdHa's output objects. For a property that holds a topology or a member, only the name of the
/// topology or member is written. Enums and durations are written as text. Nested output objects are written regardless of the
/// -Depth parameter.
/// </summary>
internal static class CompactJson
{
    // Newtonsoft's JObject.FromObject method. Nested output objects are converted to JObject, because ConvertTo-Json writes a JObject in
    // full regardless of -Depth. The method is looked up by reflection, because PowerShell supplies the Newtonsoft assembly at run time.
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

    // Prepares an output object that is nested in another output object for ConvertTo-Json. The Topology and StagingPath properties of the
    // inner object are omitted, because the outer object already has them.
    private static object? Nested(object record)
        => InFull(Values(record, PropertiesOf(record).Where(p => !IsOmittedWhenNested(p.Name))));

    private static object? InFull(IDictionary values) => ToJObject is null ? values : ToJObject.Invoke(null, [values]);

    private static bool IsOmittedWhenNested(string property)
        => property is nameof(EtcdMemberResult.Topology) or nameof(EtcdMemberResult.StagingPath)
            or nameof(EtcdMemberResult.FailedMembers);
}
