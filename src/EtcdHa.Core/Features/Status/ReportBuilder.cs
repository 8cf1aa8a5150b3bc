using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>
/// Builds the cluster report from the facts that were collected from the hosts and from etcd. This class performs no I/O: even the current
/// time and the workstation's details are passed in by the caller.
/// </summary>
internal static class ReportBuilder
{
    public static ClusterReport Build(ReportMaterial material)
    {
        var report = new ClusterReport
        {
            Origin = material.Origin,
            Cluster = new(material.Topology),
            Members =
            [
                .. MemberIdentities.Of(material.Topology, null).Zip(material.Hosts, (identity, host) => new ReportMember(
                    identity, host.Host, material.Health.FirstOrDefault(row => row.Member?.Name == identity.Member.Name))),
            ],
            Plan = material.Pending is { } plan ? new(plan) : null,
            Certificates = [.. material.Hosts.SelectMany(h => h.Certificates)],
            Files = [.. material.Hosts.SelectMany(h => h.Files)],
            Advisories = [.. Versions(material).SelectMany(EtcdAdvisories.Of)],
            Backups = new(material.BackupSchedule, material.Backups.Where(b => b.ClusterId is { } id && id == ClusterId(material))),
            ControlPlane = [.. material.ControlPlane.Select(host => new ReportControlPlaneHost(host))],

            // This null is a placeholder. The report's summary is filled in below, because it is computed from the rest of the report.
            Summary = null!,
        };
        return report with { Summary = ReportSummarizer.Of(report, material) };
    }

    // Returns the distinct etcd versions of the members. Versions are taken from the members' health responses and from the image tags in
    // their manifests. The image tag supplies the version of a member that does not respond.
    private static IEnumerable<Version> Versions(ReportMaterial material) => material.Health.Select(row => row.Version)
        .Concat(material.Hosts.Select(host => host.Host.Image)).OfType<string>()
        .Select(EtcdImage.VersionIn).OfType<Version>().Distinct().Order();

    private static string? ClusterId(ReportMaterial material) => material.Health.Select(row => row.ClusterId).OfType<string>()
        .FirstOrDefault() ?? (EtcdIds.AreKnown(material.Topology) ? EtcdIds.Hex(EtcdIds.ClusterId(material.Topology)) : null);
}
