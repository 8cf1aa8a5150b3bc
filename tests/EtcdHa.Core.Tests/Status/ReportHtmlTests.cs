using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Status;

public sealed partial class ReportHtmlTests
{
    private const string Hostile = "<script>alert(1)</script>\"'&{0}<img src=x onerror=y>";

    [Fact]
    public void The_report_has_its_sections_in_order_and_each_table_its_columns()
    {
        XElement body = Body(DetailedFacts.Filled("text"));
        string[] outline =
        [
            .. body.Elements().SelectMany(section => section.Descendants("h1").Concat(section.Descendants("h2")).Select(h => h.Value)
                .Concat(section.Descendants("thead").Select(h => "  " + string.Join(" | ", h.Descendants("th").Select(c => c.Value))))),
        ];

        Wording.Approve(outline);
    }

    [Fact]
    public void HTML_in_any_value_is_escaped()
    {
        XDocument harmless = Page(DetailedFacts.Filled("text"));
        XDocument hostile = Page(DetailedFacts.Filled(Hostile));

        Assert.Equal(Shape(harmless), Shape(hostile));
        Assert.Contains(Hostile, Body(hostile).Value, StringComparison.Ordinal);
    }

    [Fact]
    public void Control_and_bidirectional_characters_are_shown_as_escape_sequences()
    {
        string text = Body(DetailedFacts.Filled("a\u202Eb\u001B[31mc\u0000d")).Value;
        Assert.Contains(@"a\u202eb\u001b[31mc\u0000d", text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_report_loads_no_external_resources_and_its_content_security_policy_forbids_them()
    {
        string html = Html(DetailedFacts.Healthy());
        XDocument page = Page(DetailedFacts.Healthy());
        string[] attributes = [.. page.Descendants().Attributes().Select(a => a.Name.LocalName).Distinct().Order(StringComparer.Ordinal)];

        Assert.Equal(["aria-label", "charset", "class", "colspan", "content", "http-equiv", "id", "lang", "name", "scope"], attributes);
        Assert.DoesNotContain(page.Descendants(), e => e.Name.LocalName is "script" or "link" or "img" or "iframe" or "a");
        Assert.DoesNotMatch("url\\(|@import|expression\\(", html);
        Assert.Contains("default-src 'none'", html, StringComparison.Ordinal);
        Assert.DoesNotContain('\r', html);
    }

    [Fact]
    public void Every_state_has_a_symbol_and_text_in_addition_to_its_color()
    {
        XElement[] states = [.. Body(DetailedFacts.Filled("text")).Descendants()
            .Where(e => ((string?)e.Attribute("class"))?.Split(' ') is { } c && (c.Contains("state") || c.Contains("tile")))];

        Assert.NotEmpty(states);
        Assert.All(states, state => Assert.Matches("[✓✗!·] [A-Za-z0-9]", state.Value));
    }

    [Fact]
    public void In_print_table_headers_repeat_and_rows_are_not_split()
    {
        string style = Page(DetailedFacts.Healthy()).Descendants("style").Single().Value;
        string print = style[style.IndexOf("@media print", StringComparison.Ordinal)..];

        Assert.Contains("@page { size: A4", style, StringComparison.Ordinal);
        Assert.Contains("thead { display: table-header-group", print, StringComparison.Ordinal);
        Assert.Contains("break-inside: avoid", print, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_section_explains_why_it_is_empty()
    {
        string[] sections = [.. Body(DetailedFacts.Nothing()).Elements().Select(section => Spaces().Replace(section.Value, " ").Trim())];

        Wording.Mentions(string.Join(' ', sections), "no client certificate", "no route");
        Wording.Approve(sections.Where(text => !text.Contains(ModelFacts.StagingPath, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_table_whose_first_row_is_one_cell_starts_with_a_colgroup()
    {
        XElement table = Section(DetailedFacts.Healthy(), "files").Descendants("table").First();

        // With table-layout: fixed the first row decides the widths, unless columns do.
        Assert.Equal("colgroup", table.Elements().First().Name.LocalName);
        Assert.Equal(table.Descendants("tr").ElementAt(1).Elements().Count(), table.Descendants("col").Count());
    }

    [Fact]
    public void One_CA_on_all_hosts_is_one_row()
    {
        XElement section = Section(DetailedFacts.Healthy(), "certificates");
        Assert.Single(
            section.Descendants("tr"),
            row => row.Value.Contains("CN=etcd-ca", StringComparison.Ordinal)
                && row.Value.Contains("on infra0, infra1, infra2", StringComparison.Ordinal));
    }

    [Fact]
    public void The_summary_of_a_healthy_cluster_has_four_tiles_and_the_advisories()
    {
        XElement summary = Section(DetailedFacts.Healthy(), "summary");

        Wording.Mentions(summary.Value, "GHSA-6vch-q96h-7gc3");
        Wording.Approve(summary.Element("div")!.Elements().Select(tile => string.Join(" | ", tile.Elements().Select(p => p.Value))));
    }

    [Fact]
    public void Nothing_needs_attention_without_findings_and_advisories()
    {
        StatusFacts facts = DetailedFacts.Healthy();
        EtcdClusterStatus status = ClusterStatus.Of(facts) with { Advisories = [], Facts = facts with { Hosts = [] } };

        Wording.Mentions(ReportHtml.Write(status, "ada on ws1", "1.2.3"), "Nothing needs attention");
    }

    [Fact]
    public void The_report_lists_the_findings_of_the_diagnosis_with_their_commands()
    {
        string summary = Section(
            DetailedFacts.Healthy(new([ModelHost.Healthy, ModelHost.Healthy, new(Role.Voter, Data.Empty, Pod.Exited)])), "summary").Value;

        Wording.Mentions(summary, "AtRisk", "2 of 3 voters healthy", "Repair-EtcdMember");
    }

    [Fact]
    public void A_status_without_details_names_the_switch_that_reads_them()
        => Wording.Mentions(Section(ModelFacts.Of(DetailedFacts.Model), "summary").Value, "Not inspected", "Get-EtcdCluster -Detailed");

    [Fact]
    public void The_report_has_the_backups_of_this_cluster_and_the_control_plane_certificates()
    {
        StatusFacts facts = DetailedFacts.Filled("text");

        Assert.Equal(["text", "/backups/prod-30.db"], Section(facts, "backups").Descendants("code").Select(c => c.Value));
        Wording.Mentions(Section(facts, "backups").Value, "Stale");
        Wording.Mentions(Section(facts, "summary").Value, "in 6 days: apiserver-etcd-client on ubuntu@10.0.0.10");
        Wording.Approve(Spaces().Replace(Section(facts, "control-plane").Value, " ").Trim());
    }

    [Fact]
    public void Secrets_in_the_topology_and_in_diffs_are_in_neither_the_page_nor_the_JSON()
    {
        StatusFacts facts = DetailedFacts.Healthy();
        facts = facts with
        {
            Drift = DetailedFacts.Plan(facts, DetailedFacts.Step(facts, 0)),
            Topology = facts.Topology with
            {
                ExtraArgs = [new("discovery-password", "hunter2"), new("discovery-proxy", "http://ada:hunter2@proxy.example:3128/x")],
                ExtraEnvs = [new("HTTPS_PROXY", "http://ada:hunter2@proxy.example"), new("ETCD_ROOT_PASSWORD", "hunter2")],
                Members = [.. facts.Topology.Members.Select(
                    m => m with { ExtraArgs = [new("discovery-password", "hunter2")], ExtraEnvs = [new("OWN", "hunter2")] })],
            },
        };

        string html = Html(facts);

        Wording.Mentions(
            html, "http://(redacted)@proxy.example:3128/x", "infra1: discovery-password=(redacted)", "HTTPS_PROXY", "infra1: OWN");
        Assert.DoesNotContain(
            "hunter2", html + StatusReport.For(EtcdStatusFormat.Json, [ClusterStatus.Of(facts)]).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_is_the_same_in_every_culture()
    {
        string expected = Html(DetailedFacts.Filled("text"));
        CultureInfo culture = CultureInfo.CurrentCulture;
        try
        {
            CultureInfo.CurrentCulture = new CultureInfo("fi-FI");
            Assert.Equal(expected, Html(DetailedFacts.Filled("text")));
        }
        finally
        {
            CultureInfo.CurrentCulture = culture;
        }
    }

    private static string Html(StatusFacts facts) => ReportHtml.Write(ClusterStatus.Of(facts), "ada on ws1", "1.2.3");

    private static XDocument Page(StatusFacts report)
    {
        using var reader = XmlReader.Create(new StringReader(Html(report)), new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore });
        return XDocument.Load(reader);
    }

    private static XElement Body(StatusFacts report) => Body(Page(report));

    private static XElement Body(XDocument page) => page.Root!.Element("body")!;

    private static XElement Section(StatusFacts report, string id)
        => Body(report).Elements("section").Single(s => (string?)s.Attribute("id") == id);

    // Elements and attributes without their text.
    private static string Shape(XDocument page) => string.Join('\n', page.Descendants()
        .Select(
            e => $"{e.Ancestors().Count()} {e.Name} {string.Join(' ', e.Attributes().Where(a => a.Name != "content").Select(a => a))}"));

    [GeneratedRegex("\\s+")]
    private static partial Regex Spaces();
}
