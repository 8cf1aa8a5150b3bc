using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace EtcdHa.HelpBuilder;

/// <summary>Reads the compiler's XML documentation files as help text.</summary>
internal sealed partial class XmlComments
{
    private readonly Dictionary<string, XElement> _members;

    private XmlComments(Dictionary<string, XElement> members) => _members = members;

    public static XmlComments Load(params string[] files) => new(files
        .SelectMany(file => XDocument.Load(file, LoadOptions.PreserveWhitespace).Descendants("member"))
        // Each assembly that has a generated regular expression repeats the generator's own types.
        .DistinctBy(member => member.Attribute("name")!.Value)
        .ToDictionary(member => member.Attribute("name")!.Value, StringComparer.Ordinal));

    public XElement? Of(Type type) => _members.GetValueOrDefault("T:" + type.FullName);

    public XElement? Of(PropertyInfo property) => _members.GetValueOrDefault($"P:{property.DeclaringType!.FullName}.{property.Name}");

    /// <summary>Returns the names and the summaries of an enum's values, sorted by name.</summary>
    public IEnumerable<(string Name, string Summary)> FieldsOf(string typeName)
    {
        string prefix = $"F:{typeName}.";
        return _members.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).Order(StringComparer.OrdinalIgnoreCase)
            .Select(key => (key[prefix.Length..], Summary(_members[key])));
    }

    /// <summary>Returns the summary as one paragraph; empty if there is none.</summary>
    public static string Summary(XElement? member) => Paragraph(member?.Element("summary"));

    /// <summary>Each <c>para</c> and each list item becomes one paragraph. An element that has neither is a single paragraph.</summary>
    public static IReadOnlyList<string> Paragraphs(XElement? element)
    {
        if (element is null)
        {
            return [];
        }

        IEnumerable<string> paragraphs = element.Elements().Any(child => child.Name.LocalName is "para" or "list")
            ? element.Elements().SelectMany(child => child.Name.LocalName switch
            {
                "para" => [Paragraph(child)],
                "list" => child.Elements("item").Select(item => "- " + Paragraph(item.Element("description") ?? item)),
                _ => (IEnumerable<string>)[],
            })
            : [Paragraph(element)];
        return [.. paragraphs.Where(text => text.Length > 0)];
    }

    public static string Paragraph(XElement? element) =>
        element is null ? "" : WhiteSpace().Replace(string.Concat(element.Nodes().Select(Inline)), " ").Trim();

    private static string Inline(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { Name.LocalName: "see" or "seealso" or "paramref" } reference
            => reference.Value.Length > 0 ? reference.Value : Referred(reference),
        XElement element => string.Concat(element.Nodes().Select(Inline)),
        _ => "",
    };

    // A cref is shortened to its last name: "T:EtcdHa.EtcdMember" becomes EtcdMember.
    private static string Referred(XElement reference)
    {
        string target = reference.Attribute("cref")?.Value ?? reference.Attribute("langword")?.Value
            ?? reference.Attribute("name")?.Value ?? reference.Attribute("href")?.Value ?? "";
        return reference.Attribute("href") is not null ? target : target.Split('(')[0].Split('.', ':')[^1];
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex WhiteSpace();
}
