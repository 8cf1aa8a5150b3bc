using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>Makes a report of what was found. Pure: the time and the workstation come with the origin.</summary>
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
            Plan = material.Run is { } run ? new(run.Plan, run.Steps) : material.Pending is { } plan ? new(plan, []) : null,
            Run = material.Run is null ? null : new(material.Run),
            Certificates = [.. material.Hosts.SelectMany(h => h.Certificates)],
            Files = [.. material.Hosts.SelectMany(h => h.Files)],

            // Made of all the rest.
            Summary = null!,
        };
        return report with { Summary = ReportSummarizer.Of(report, material) };
    }
}
