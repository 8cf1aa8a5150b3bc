using System.Collections;
using System.Globalization;
using System.Management.Automation;
using System.Reflection;
using System.Xml.Linq;

namespace EtcdHa.HelpBuilder;

/// <summary>The help of one cmdlet. The syntax comes from PowerShell, and the text comes from the XML comments.</summary>
internal sealed class CmdletHelp
{
    private static readonly Dictionary<string, string> EngineParameters = new(StringComparer.Ordinal)
    {
        ["WhatIf"] = "Shows what the cmdlet would do. Nothing is changed.",
        ["Confirm"] = "Prompts for confirmation before the cmdlet changes anything.",
    };

    private static readonly string[] CommonTopics = ["about_EtcdHa", "about_EtcdHa_Topology", "about_EtcdHa_Errors"];

    private readonly CmdletInfo _cmdlet;
    private readonly XmlComments _comments;
    private readonly XElement? _comment;
    private readonly object _instance;
    private readonly DocSet _docs;

    public CmdletHelp(CmdletInfo cmdlet, XmlComments comments, DocSet docs)
    {
        _docs = docs;
        _cmdlet = cmdlet;
        _comments = comments;
        _comment = comments.Of(cmdlet.ImplementingType);

        // The initial values of the properties are the parameters' defaults.
        _instance = Activator.CreateInstance(cmdlet.ImplementingType)!;
    }

    public string Name => _cmdlet.Name;

    public string Verb => _cmdlet.Verb;

    public string Noun => _cmdlet.Noun;

    public TaskGroup Group => TaskGroup.Of(Name);

    public string Synopsis => XmlComments.Summary(_comment);

    public IReadOnlyList<string> Description => XmlComments.Paragraphs(_comment?.Element("remarks"));

    public IReadOnlyList<Example> Examples =>
    [
        .. (_comment?.Elements("example") ?? []).Select(example => new Example(
            XmlComments.Summary(example),
            XmlComments.Paragraph(example.Element("code")),
            [.. example.Elements("para").Select(XmlComments.Paragraph)])),
    ];

    public IReadOnlyList<Link> Links =>
    [
        Group.Background,
        .. (_comment?.Elements("seealso") ?? []).Select(link => new Link(XmlComments.Paragraph(link), link.Attribute("href")?.Value ?? "")),
        .. Group.PagesIn(_docs).Select(page => page.Topic).OfType<string>().Union(CommonTopics).Select(topic => new Link(topic, "")),
    ];

    public IReadOnlyList<IReadOnlyList<Parameter>> Syntax =>
    [
        .. _cmdlet.ParameterSets.OrderByDescending(set => set.IsDefault).ThenBy(set => set.Name, StringComparer.Ordinal)
            .Select(set => Sorted(set.Parameters.Where(p => !p.Attributes.OfType<ParameterAttribute>().Any(a => a.DontShow)))),
    ];

    /// <summary>
    /// A parameter that is in several parameter sets is described as it appears in the first. It is required only if every set requires it.
    /// </summary>
    public IReadOnlyList<Parameter> Parameters =>
    [
        .. Sorted(_cmdlet.ParameterSets.OrderByDescending(set => set.IsDefault).SelectMany(set => set.Parameters).DistinctBy(p => p.Name))
            .Select(parameter => parameter with { Required = IsAlwaysRequired(parameter.Name) }),
    ];

    public IReadOnlyList<TypeText> Inputs =>
    [
        .. Parameters.Where(p => p.PipelineInput.Contains("ByValue", StringComparison.Ordinal))
            .Select(p => Describe(p.Type)).DistinctBy(t => t.Name),
    ];

    public IReadOnlyList<TypeText> Outputs =>
    [
        .. _cmdlet.OutputType.Select(output => output.Type).Distinct()
            .Select(type => Describe(type) with { Properties = OutputProperty.AllOf(type, _comments) }),
    ];

    private bool IsAlwaysRequired(string name)
        => _cmdlet.ParameterSets.All(set => set.Parameters.Any(parameter => parameter.Name == name && parameter.IsMandatory));

    // Positional parameters come first, then mandatory ones, and then the rest in declaration order.
    private Parameter[] Sorted(IEnumerable<CommandParameterInfo> parameters) =>
    [
        .. parameters.Where(p => !Cmdlet.CommonParameters.Contains(p.Name))
            .OrderBy(p => p.Position < 0 ? int.MaxValue : p.Position)
            .ThenBy(p => !p.IsMandatory)
            .ThenByDescending(p => Depth(Property(p.Name)?.DeclaringType))
            .ThenBy(p => Property(p.Name)?.MetadataToken ?? int.MaxValue)
            .ThenByDescending(p => p.Name, StringComparer.Ordinal)
            .Select(Describe),
    ];

    // The inheritance depth sorts a cmdlet's own parameters before the inherited ones.
    private static int Depth(Type? type) => type is null ? 0 : 1 + Depth(type.BaseType);

    private Parameter Describe(CommandParameterInfo parameter)
    {
        PropertyInfo? property = Property(parameter.Name);
        string pipelineInput = (parameter.ValueFromPipeline, parameter.ValueFromPipelineByPropertyName) switch
        {
            (true, true) => "True (ByValue, ByPropertyName)",
            (true, false) => "True (ByValue)",
            (false, true) => "True (ByPropertyName)",
            (false, false) => "False",
        };

        // A cmdlet says in its own comment what an inherited parameter means for it.
        XElement? own = _comment?.Elements("parameter").FirstOrDefault(element => element.Attribute("name")?.Value == parameter.Name);
        string description = property is null ? EngineParameters[parameter.Name] : XmlComments.Summary(_comments.Of(property));
        return new Parameter(
            parameter.Name,
            Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType,
            $"{XmlComments.Paragraph(own)} {description}".Trim(),
            parameter.IsMandatory,
            parameter.Position,
            pipelineInput,
            [.. parameter.Aliases],
            property?.GetCustomAttribute<SupportsWildcardsAttribute>() is not null,
            own?.Attribute("default")?.Value ?? (property is null ? "False" : DefaultValue(property)));
    }

    private PropertyInfo? Property(string name) => _cmdlet.ImplementingType.GetProperty(name);

    // PSDefaultValue describes the defaults that are computed at run time.
    private string DefaultValue(PropertyInfo property)
        => property.GetCustomAttribute<PSDefaultValueAttribute>()?.Help ?? property.GetValue(_instance) switch
        {
            null or "" => "None",
            TimeSpan { Ticks: > 0, Minutes: 0, Seconds: 0 } time => string.Create(CultureInfo.InvariantCulture, $"{time.TotalHours}h"),
            TimeSpan { Ticks: > 0, Seconds: 0 } time => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes}m"),
            TimeSpan time => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds}s"),
            SwitchParameter => "False",
            string text => text,
            IEnumerable many => string.Join(", ", many.Cast<object>()) is { Length: > 0 } joined ? joined : "None",
            object value => property.GetCustomAttributes<ParameterAttribute>().Any(p => p.Mandatory) ? "None"
                : Convert.ToString(value, CultureInfo.InvariantCulture)!,
        };

    private TypeText Describe(Type type)
    {
        Type element = type.GetElementType() ?? type;
        return new TypeText(element.FullName!, XmlComments.Summary(_comments.Of(element)));
    }

    internal sealed record Example(string Title, string Code, IReadOnlyList<string> Explanation);

    internal sealed record Link(string Text, string Address);

    internal sealed record TypeText(string Name, string Description)
    {
        public IReadOnlyList<OutputProperty> Properties { get; init; } = [];
    }

    internal sealed record Parameter(
        string Name,
        Type Type,
        string Description,
        bool Required,
        int Position,
        string PipelineInput,
        IReadOnlyList<string> Aliases,
        bool Globbing,
        string DefaultValue);
}
