using EtcdHa.Core.Features.Status.Html;

namespace EtcdHa.Core.Features.Status;

/// <summary>Writes a report as a self-contained HTML page, for the screen and for printing on A4 or Letter. Its content security policy
/// forbids scripts and external resources.</summary>
internal static class ReportHtml
{
    private static readonly Markup Style = new(ReportResource.Read("report.css"));

    /// <summary>The page, with LF line endings.</summary>
    public static string Write(ClusterReport report)
    {
        Markup[] sections =
        [
            SummarySection.Write(report), MembersSection.Write(report), BackupsSection.Write(report), PlanSection.Write(report),
            CertificatesSection.Write(report), ControlPlaneSection.Write(report), ClusterSection.Write(report),
            FilesSection.Write(report), AboutSection.Write(report),
        ];
        return Markup.Of($"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8"/>
            <meta name="viewport" content="width=device-width, initial-scale=1"/>
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'"/>
            <meta name="generator" content="EtcdHa {report.Origin.ModuleVersion}"/>
            <meta name="color-scheme" content="light dark"/>
            <title>etcd cluster {report.Cluster.Name}, {ReportText.Day(report.Origin.CreatedAt)}</title>
            <style>
            {Style}</style>
            </head>
            <body>
            {Markup.Join(sections)}</body>
            </html>

            """).Html.ReplaceLineEndings("\n");
    }
}
