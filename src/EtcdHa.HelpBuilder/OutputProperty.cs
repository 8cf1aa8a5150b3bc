using System.Reflection;
using System.Text.RegularExpressions;

namespace EtcdHa.HelpBuilder;

/// <summary>A property of an output type, with the first sentence of its summary.</summary>
internal sealed partial record OutputProperty(string Name, string Type, string Description)
{
    /// <summary>Returns the properties by name; empty for a type of .NET, such as String.</summary>
    public static OutputProperty[] AllOf(Type type, XmlComments comments) => comments.Of(type) is null ? [] :
    [
        .. type.GetProperties(BindingFlags.Public | BindingFlags.Instance).OrderBy(property => property.Name, StringComparer.Ordinal)
            .Select(property => new OutputProperty(
                property.Name, NameOf(property.PropertyType), SentenceEnd().Split(XmlComments.Summary(comments.Of(property)))[0])),
    ];

    // A script sees a list as an array, and a nullable value as the value.
    private static string NameOf(Type type) => type.GenericTypeArguments switch
    {
        [var value] when type.IsValueType => NameOf(value),
        [var item] => NameOf(item) + "[]",
        [_, _] => "Dictionary",
        _ => type.Name,
    };

    [GeneratedRegex(@"(?<=\.) ")]
    private static partial Regex SentenceEnd();
}
