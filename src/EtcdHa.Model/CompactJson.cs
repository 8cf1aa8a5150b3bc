using System.Collections;
using System.Collections.Specialized;
using System.Globalization;
using System.Reflection;
using System.Security;

namespace EtcdHa;

/// <summary>
/// Provides the values that ConvertTo-Json writes for EtcdHa's output objects, which are C# records. A property that holds a topology or a
/// member is written as just the name. Enums and durations are written as text. Nested records are written in full, regardless of -Depth.
/// </summary>
internal static class CompactJson
{
    // Nested records are converted to Newtonsoft's JObject, because ConvertTo-Json does not apply its depth limit inside a JObject. The
    // JObject type is looked up at run time, because its assembly is part of PowerShell.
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

    // Prepares a nested C# record (a property value of another record) for ConvertTo-Json. The nested record's Topology and StagingPath
    // properties are omitted, because the outer record already has them.
    private static object? Nested(object record)
    {
        OrderedDictionary values = Values(
            record,
            PropertiesOf(record).Where(p => p.Name is not (nameof(EtcdMemberResult.Topology) or nameof(EtcdMemberResult.StagingPath))));
        return ToJObject is null ? values : ToJObject.Invoke(null, [values]);
    }
}
