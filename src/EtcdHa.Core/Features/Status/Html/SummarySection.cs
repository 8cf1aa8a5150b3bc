using static EtcdHa.Core.Features.Status.Html.Elements;
using static EtcdHa.Core.Features.Status.Html.Markup;

namespace EtcdHa.Core.Features.Status.Html;

/// <summary>Writes the top section of the HTML report: the cluster's name, the key figures, and the findings that need attention.</summary>
internal static class SummarySection
{
    public static Markup Write(ClusterReport report)
    {
        ReportOrigin origin = report.Origin;
        string seen = $"Created {ReportText.Moment(origin.CreatedAt)} UTC by {origin.User} on {origin.Workstation}";
        return Of($"""
            <header>
            <p class="kind">etcd cluster report</p>
            <h1>{report.Cluster.Name.Replace(",", ", ", StringComparison.Ordinal)}</h1>
            <p class="origin">{seen} with EtcdHa {origin.ModuleVersion}. All times are UTC.</p>
            </header>
            <section id="summary" aria-label="Summary">
            <div class="tiles">
            {Health(report)}{Changes(report.Summary)}{Files(report)}{Expiry(report.Summary)}</div>
            {Findings(report)}{Join(report.Summary.Notes.Select(AsSentence).Select(Note))}</section>

            """);
    }

    private static Markup Health(ClusterReport report)
    {
        ReportSummary summary = report.Summary;
        string members = Plural.Of(report.Members.Count, "member");
        string more = $"{summary.HealthyMembers} of {members} healthy, {report.Cluster.Quorum} needed for quorum";
        return summary.Healthy switch
        {
            true => Tile(Tone.Good, "Health", "Healthy", more),
            false => Tile(Tone.Bad, "Health", "Unhealthy", more),
            null => Tile(Tone.Doubtful, "Health", "Not checked", "see the reason below"),
        };
    }

    private static Markup Changes(ReportSummary summary)
    {
        return summary.PendingChanges switch
        {
            null => Tile(Tone.Plain, "Pending changes", "Unknown", summary.PendingProblem ?? ""),
            0 => Tile(Tone.Good, "Pending changes", "None", "the hosts match the topology"),
            { } pending => Tile(Tone.Doubtful, "Pending changes", $"{pending}", "the hosts differ from the topology"),
        };
    }

    private static Markup Files(ClusterReport report)
    {
        (int valid, int all, int hosts) = (report.Summary.FilesValid, report.Files.Count, report.Summary.HostsSeen);
        string where = (hosts == report.Members.Count ? "on " : $"on {hosts} of ") + Plural.Of(report.Members.Count, "host");
        return all == 0 ? Tile(Tone.Doubtful, "Files", "Not inspected", where)
            : valid == all && hosts == report.Members.Count ? Tile(Tone.Good, "Files", $"All {all} valid", where)
            : valid == all ? Tile(Tone.Doubtful, "Files", $"{all} valid", where)
            : Tile(Tone.Bad, "Files", $"{all - valid} of {all} invalid", where);
    }

    private static Markup Expiry(ReportSummary summary)
    {
        const string Name = "First certificate expiry";
        if (summary.FirstExpiry is not { } first)
        {
            return Tile(Tone.Doubtful, Name, "Unknown", "no certificates were found");
        }

        Tone tone = first.Days < 0 ? Tone.Bad : first.Days < ReportSummarizer.FewDays ? Tone.Doubtful : Tone.Good;
        string days = Plural.Of(Math.Abs(first.Days), "day");
        string when = first.Days < 0 ? $"{days} ago" : $"in {days}";
        return Tile(tone, Name, ReportText.Day(first.NotAfter), $"{when}: {first.Certificate} on {first.Member}");
    }

    private static Markup Tile(Tone tone, string name, string value, string more)
    {
        Markup shown = Of($"<p class=\"value\"><span class=\"sign\">{Sign(tone)}</span> {value}</p>");
        return Of($"<div class=\"tile {Class(tone)}\"><p class=\"name\">{name}</p>{shown}<p class=\"more\">{more}</p></div>\n");
    }

    private static Markup Findings(ClusterReport report) => report.Summary.Findings.Count + report.Advisories.Count == 0
        ? Of($"<p class=\"nothing\">{State(Tone.Good, "Nothing needs attention.")}</p>\n")
        : Of($"""
            <h2>What needs attention</h2>
            <ul class="findings">
            {Join(report.Summary.Findings.Select(Finding))}{Join(report.Advisories.Select(Advisory))}</ul>

            """);

    private static Markup Advisory(string text) => Of($"<li>{State(Tone.Doubtful, "advisory")} <span>{text}</span></li>\n");

    private static Markup Finding(ReportFinding finding)
    {
        Markup state = finding.Severity == ReportSeverity.Problem ? State(Tone.Bad, "problem") : State(Tone.Doubtful, "warning");
        Markup steps = Join(finding.NextSteps.Select(step => Of($"<br/>{step}")));
        return Of($"<li>{state} <span><b>{finding.Member ?? "cluster"}</b>: {finding.Text}{steps}</span></li>\n");
    }

    private static string AsSentence(string note) => $"Note: {note.TrimEnd('.')}.";
}
