using System.Collections;
using System.Collections.Specialized;
using System.Globalization;
using System.Reflection;
using System.Security;

namespace EtcdHa;

/// <summary>The values that ConvertTo-Json writes for a record. A topology or a member that a result refers to is written as its name.
/// Enums and durations are written as text. Nested records are complete, regardless of -Depth.</summary>
internal static class CompactJson
{
    // ConvertTo-Json does not apply its depth limit inside a JObject. The type is PowerShell's own, so it is found at run time.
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
        EtcdTopology or EtcdMember or Enum => value.ToString(),
        TimeSpan duration => duration.ToString("c", CultureInfo.InvariantCulture),
        SecureString => "(redacted)",
        ICompactJson => Nested(value),
        IEnumerable items and not string => items.Cast<object>().Select(item => Value(item, owner)).ToArray(),
        _ => value,
    };

    // The outer object already names the topology and the staging folder.
    private static object? Nested(object record)
    {
        OrderedDictionary values = Values(
            record,
            PropertiesOf(record).Where(p => p.Name is not (nameof(EtcdMemberResult.Topology) or nameof(EtcdMemberResult.StagingPath))));
        return ToJObject is null ? values : ToJObject.Invoke(null, [values]);
    }
}
