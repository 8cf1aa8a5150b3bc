using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Views.Html.Elements;
using static EtcdHa.Core.Status.Views.Html.Markup;

namespace EtcdHa.Core.Status.Views.Html;

/// <summary>Writes the top section of the HTML report: the cluster's name, the key figures, and the findings that need attention.</summary>
internal static class SummarySection
{
    private const string NotRequested = "use Get-EtcdCluster -Detailed";

    /// <param name="origin">Who created the report, where, and with which module version.</param>
    public static Markup Write(EtcdClusterStatus status, StatusFacts facts, string origin)
    {
        IEnumerable<Markup> notes = status.Findings.Where(f => !f.IsProblem).Select(f => Note(AsSentence(f.ToString())));
        return Of($"""
            <header>
            <p class="kind">etcd cluster report</p>
            <h1>{status.Cluster.Replace(",", ", ", StringComparison.Ordinal)}</h1>
            <p class="origin">Created {ReportText.Moment(status.Time)} UTC {origin}. All times are UTC.</p>
            </header>
            <section id="summary" aria-label="Summary">
            <div class="tiles">
            {Health(status, facts)}{Changes(facts)}{Files(facts)}{Expiry(facts)}</div>
            {Findings(status, facts)}{Join(notes)}</section>

            """);
    }

    private static Markup Health(EtcdClusterStatus status, StatusFacts facts)
    {
        bool isChecked = facts.Topology.Members.Any(member => MembersSection.HealthOf(facts, member) is not null);
        string more = isChecked ? StatusSummary.Voters(status.Quorum, facts) : "Not checked; see the reason below";
        Tone tone = status.State switch
        {
            EtcdClusterState.Ok => Tone.Good,
            EtcdClusterState.Degraded or EtcdClusterState.Unknown => Tone.Doubtful,
            _ => Tone.Bad,
        };
        return Tile(tone, "State", $"{status.State}", more);
    }

    private static Markup Changes(StatusFacts facts) => facts.Drift.OrNull?.Steps.Count switch
    {
        null => Tile(Tone.Plain, "Pending changes", "Unknown", facts.Drift.WhyUnknown ?? facts.Failure ?? NotRequested),
        0 => Tile(Tone.Good, "Pending changes", "None", "the hosts match the topology"),
        { } pending => Tile(Tone.Doubtful, "Pending changes", $"{pending}", "the hosts differ from the topology"),
    };

    private static Markup Files(StatusFacts facts)
    {
        EtcdFileCheck[] files = [.. facts.Hosts.SelectMany(host => host.FileChecks)];
        if (files.Length == 0)
        {
            return Tile(Tone.Doubtful, "Files", "Not inspected", facts.Drift.WhyUnknown ?? facts.Failure ?? NotRequested);
        }

        bool hasAllHosts = facts.Hosts.Count == facts.Topology.Members.Count;
        string hosts = Plural.Of(facts.Topology.Members.Count, "host");
        string where = hasAllHosts ? $"on {hosts}" : $"on {facts.Hosts.Count} of {hosts}";
        EtcdFileCheck[] invalid = [.. files.Where(file => !file.Passed)];
        if (invalid is [var first, ..])
        {
            return Tile(Tone.Bad, "Files", $"{invalid.Length} of {files.Length} invalid", $"{where}; first: {first.Path}");
        }

        return hasAllHosts
            ? Tile(Tone.Good, "Files", $"All {files.Length} valid", where)
            : Tile(Tone.Doubtful, "Files", $"{files.Length} valid", where);
    }

    private static Markup Expiry(StatusFacts facts)
    {
        const string Name = "First certificate expiry";
        (DateTimeOffset NotAfter, string What)[] all =
        [
            .. CertificatesSection.OnHosts(facts).Select(c => (c.Document.NotAfter, $"{c.Name} on {c.Member}")),
            .. from host in facts.ControlPlane
               from certificate in host.Certificates
               where certificate.NotAfter is not null
               select (certificate.NotAfter!.Value, $"{certificate.Name} on {host.Host}"),
        ];
        if (all.Length == 0)
        {
            return Tile(Tone.Doubtful, Name, "Unknown", "no certificates were read");
        }

        (DateTimeOffset notAfter, string what) = all.MinBy(c => c.NotAfter);
        int left = CertificatesSection.DaysLeft(notAfter, facts.Now);
        string days = Plural.Of(Math.Abs(left), "day");
        string when = left < 0 ? $"{days} ago" : $"in {days}";
        return Tile(CertificatesSection.ToneOf(left), Name, ReportText.Day(notAfter), $"{when}: {what}");
    }

    private static Markup Tile(Tone tone, string name, string value, string more)
    {
        Markup shown = Of($"<p class=\"value\"><span class=\"sign\">{Sign(tone)}</span> {value}</p>");
        return Of($"<div class=\"tile {Class(tone)}\"><p class=\"name\">{name}</p>{shown}<p class=\"more\">{more}</p></div>\n");
    }

    private static Markup Findings(EtcdClusterStatus status, StatusFacts facts)
    {
        // The image gives the version of a member that does not respond.
        IEnumerable<string> advisories = status.Advisories.Union(
            facts.OwnHosts.Select(host => host.Etcd.ManifestVersion).OfType<Version>().SelectMany(EtcdAdvisories.Of));
        Markup[] items =
        [
            .. status.Findings.Where(f => f.IsProblem).OrderByDescending(f => f.Severity == EtcdFindingSeverity.Critical).Select(Finding),
            .. advisories.Select(Advisory),
        ];
        return items.Length == 0
            ? Of($"<p class=\"nothing\">{State(Tone.Good, "Nothing needs attention.")}</p>\n")
            : Of($"<h2>What needs attention</h2>\n<ul class=\"findings\">\n{Join(items)}</ul>\n");
    }

    private static Markup Advisory(string text) => Of($"<li>{State(Tone.Doubtful, "advisory")} <span>{text}</span></li>\n");

    private static Markup Finding(EtcdFinding finding)
    {
        Markup state = finding.Severity == EtcdFindingSeverity.Critical ? State(Tone.Bad, "problem") : State(Tone.Doubtful, "warning");
        string subject = string.Join(", ", finding.Members.DefaultIfEmpty("cluster"));
        Markup steps = Join(finding.Actions.Select(Step));
        return Of($"<li>{state} <span><b>{subject}</b>: {finding.Evidence}{steps}</span></li>\n");
    }

    private static Markup Step(EtcdAction step)
        => Join(StepText.Describe(step).Lines.Select(
            line => line.Command is null ? Of($"<br/>{line.Prose}") : Of($"<br/>{Code(line.Command.Text)}")));

    private static string AsSentence(string note) => $"Note: {note.TrimEnd('.')}.";
}
