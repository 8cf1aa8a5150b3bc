using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

/// <summary>Rules for the output of every record of the model. A new record is covered automatically.</summary>
public sealed class OutputTypeTests : IDisposable
{
    private static readonly XElement Views =
        XDocument.Load(Path.Combine(BuiltModule.Root, "src", "EtcdHa", "Formatting", "Views.xml")).Root!;

    private readonly PowerShellSession _session = new();

    public void Dispose() => _session.Dispose();

    [Theory]
    [InlineData("$row, $row | ConvertTo-Json")]
    [InlineData("ConvertTo-Json @($row)")]
    [InlineData("$row | ConvertTo-Json -AsArray")]
    public void JSON_has_all_properties_enum_names_no_embedded_topology_and_no_depth_warning(string script)
        => Assert.All(SampleOutput.Types, type =>
        {
            ScriptResult result = Run(type, script);

            Assert.Empty(result.Warnings);
            using var json = JsonDocument.Parse(result.Text());
            Assert.Equal(Names(type), json.RootElement[0].EnumerateObject().Select(p => p.Name).Order());
            AssertJson(SampleOutput.Of(type), json.RootElement[0], isExpanded: true);
        });

    [Fact]
    public void A_record_is_a_dictionary_only_for_ConvertTo_Json() => Assert.All(SampleOutput.Types, type =>
    {
        Assert.Equal(
            [false, true],
            Run(type, "$null = $row | ConvertTo-Json; $row -is [Collections.IDictionary]; @($row | Write-Output)[0].Equals($row)")
                .As<bool>());
        Assert.False(SampleOutput.Of(type) is IDictionary or ICollection or IEnumerable);
    });

    [Fact]
    public void CSV_has_one_column_per_property_and_no_type_names() => Assert.All(SampleOutput.Types, type =>
    {
        string[] lines = [.. Run(type, "$row | ConvertTo-Csv").As<string>()];

        Assert.Equal(Names(type), lines[0].Split(',').Select(name => name.Trim('"')).Order());
        Assert.DoesNotMatch(@"System\.|EtcdHa\.", lines[1]);
    });

    [Fact]
    public void Format_List_shows_all_properties() => Assert.All(SampleOutput.Types, type =>
        Assert.Equal(
            Names(type),
            Lines(type, "Format-List")
                .Select(line => Regex.Match(line, @"^(\w+) +:").Groups[1].Value)
                .Where(name => name.Length > 0).Order()));

    [Fact]
    public void Every_table_fits_80_columns_with_all_headers_on_one_line() => Assert.All(Views.Elements("Table"), table =>
    {
        Type type = typeof(EtcdTopology).Assembly.GetType("EtcdHa." + table.Attribute("Type")!.Value, throwOnError: true)!;
        string[] lines = Lines(type, table.Attribute("View") is { } view ? $"Format-Table -View {view.Value}" : "Format-Table");
        int rule = Array.FindIndex(lines, line => line.TrimStart().StartsWith("--", StringComparison.Ordinal));
        int lastColumn = lines[rule].TrimEnd().LastIndexOf(' ') + 1;
        string[] headers = [.. table.Elements("Column").Select(column => column.Attribute("Label")?.Value ?? column.Value)];

        // Only the columns at the end that have no fixed width can wrap or be truncated, and they must then be wide enough to read.
        int[] widths = [.. table.Elements("Column").SkipLast(1).Attributes("Width").Select(width => (int)width)];
        lastColumn = widths.Length > 0 ? widths.Sum() + widths.Length : lastColumn;
        bool isShortened = lines.Length > rule + 2 || lines[rule + 1].EndsWith('…');
        string shown = $"{type.Name}\n{string.Join('\n', lines)}";
        Assert.True(headers.SequenceEqual(lines[rule - 1].Split(' ', StringSplitOptions.RemoveEmptyEntries)), shown);
        Assert.True(lines.Skip(rule + 2).All(line => string.IsNullOrWhiteSpace(line[..lastColumn])), shown);
        Assert.False(lines[rule + 1][..^1].Contains('…', StringComparison.Ordinal), shown);
        Assert.True(!isShortened || lastColumn <= 60, shown);
    });

    [Fact]
    public void Every_default_view_shows_something_also_after_remoting() => Assert.All(SampleOutput.Types, type =>
    {
        Assert.NotEmpty(Lines(type, "Write-Output"));
        Assert.NotEmpty(Lines(
            type,
            "ForEach-Object { [Management.Automation.PSSerializer]::Deserialize([Management.Automation.PSSerializer]::Serialize($_)) }"));
    });

    private static IEnumerable<string> Names(Type type) => type.GetProperties().Select(p => p.Name).Order();

    private static void AssertJson(object? value, JsonElement json, bool isExpanded)
    {
        if (value is Enum or TimeSpan || (value is EtcdTopology or EtcdMember && !isExpanded))
        {
            Assert.Equal(value.ToString(), json.GetString());
        }
        else if (value is IList list)
        {
            Assert.Equal(list.Count, json.GetArrayLength());
            Assert.All(Enumerable.Range(0, list.Count), i => AssertJson(list[i], json[i], isExpanded));
        }
        else if (value is not null && SampleOutput.Types.Contains(value.GetType()))
        {
            foreach (JsonProperty written in json.EnumerateObject())
            {
                PropertyInfo property = value.GetType().GetProperty(written.Name)!;
                AssertJson(property.GetValue(value), written.Value, isExpanded: value is EtcdTopology);
            }
        }
    }

    private string[] Lines(Type type, string format)
        => Run(type, $"$PSStyle.OutputRendering = 'PlainText'; $row | {format} | Out-String -Width 80").Text()
            .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private ScriptResult Run(Type type, string script)
    {
        _session.Runspace.SessionStateProxy.SetVariable("row", SampleOutput.Of(type));
        return _session.Invoke(script).RequireNoErrors();
    }
}
