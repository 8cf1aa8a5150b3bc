using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace EtcdHa.Testing;

/// <summary>Lists the values in an object as lines such as <c>Members[0].Name = infra0</c>. A null has no line.</summary>
internal static class ValueLines
{
    /// <summary>Paths in the temporary <paramref name="folder"/> start with a placeholder.</summary>
    public static IEnumerable<string> Of(object root, string folder)
    {
        foreach ((string name, string value) in Flatten("", root))
        {
            string text = value.ReplaceLineEndings(@"\n");
            if (text.StartsWith(folder, StringComparison.Ordinal))
            {
                text = "<example>" + text[folder.Length..].Replace('\\', '/');
            }

            yield return $"{name.TrimStart('.')} = {text}".TrimEnd();
        }
    }

    private static IEnumerable<(string Name, string Value)> Flatten(string name, object? value) => value switch
    {
        null => [],
        string or bool => [(name, value.ToString()!)],
        DateTimeOffset time => [(name, time.ToUniversalTime().ToString("O", CultureInfo.InvariantCulture))],
        IFormattable other => [(name, other.ToString(null, CultureInfo.InvariantCulture))],
        IDictionary entries => entries.Keys.Cast<object>().SelectMany(key => Flatten($"{name}[{key}]", entries[key])),
        IEnumerable items => FlattenList(name, [.. items.Cast<object?>()]),
        _ => StoredProperties(value.GetType()).SelectMany(property => Flatten($"{name}.{property.Name}", property.GetValue(value))),
    };

    private static IEnumerable<(string Name, string Value)> FlattenList(string name, object?[] items)
        => Flatten(name + ".Count", items.Length).Concat(items.SelectMany((item, index) => Flatten($"{name}[{index}]", item)));

    // Computed properties are left out, because a later release may compute them differently.
    private static IEnumerable<PropertyInfo> StoredProperties(Type type)
    {
        bool isAnonymous = IsGenerated(type);
        return type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => isAnonymous || property.CanWrite || IsGenerated(property.GetMethod!));
    }

    private static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute));
}
