using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views.Html;

namespace EtcdHa.Core.Status.Views;

/// <summary>Writes a report as a self-contained HTML page, for the screen and for printing on A4 or Letter. Its content security policy
/// forbids scripts and external resources.</summary>
internal static class ReportHtml
{
    private static readonly Markup Style = new(ReportResource.Read("report.css"));

    /// <summary>Returns the page with LF line endings.</summary>
    /// <param name="author">Who creates the report, and where, such as "ada on ws1".</param>
    public static string Write(EtcdClusterStatus status, string author, string moduleVersion)
    {
        StatusFacts facts = StatusFacts.Behind(status)!;
        Markup[] sections =
        [
            SummarySection.Write(status, facts, $"by {author} with EtcdHa {moduleVersion}"), MembersSection.Write(facts),
            BackupsSection.Write(facts), PlanSection.Write(facts.Drift.OrNull), CertificatesSection.Write(facts),
            ControlPlaneSection.Write(facts.ControlPlane), ClusterSection.Write(facts.Topology), FilesSection.Write(facts),
            AboutSection.Write(),
        ];
        return Markup.Of($"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8"/>
            <meta name="viewport" content="width=device-width, initial-scale=1"/>
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'"/>
            <meta name="generator" content="EtcdHa {moduleVersion}"/>
            <meta name="color-scheme" content="light dark"/>
            <title>etcd cluster {status.Cluster}, {ReportText.Day(status.Time)}</title>
            <style>
            {Style}</style>
            </head>
            <body>
            {Markup.Join(sections)}</body>
            </html>

            """).Html.ReplaceLineEndings("\n");
    }
}
