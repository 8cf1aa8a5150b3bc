using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>
/// The commands that resolve an error. The text of such an error names no command, because the command may be refused in the cluster's
/// state. <see cref="Advice"/> decides, as for a finding.
/// </summary>
internal static class ErrorProposals
{
    public static bool Exist(EtcdHaException error) => error.Id
        is EtcdError.MemberStopped or EtcdError.MemberIdInTopology or EtcdError.DataDirectoryNotMounted or EtcdError.DataDirectoryReplaced
        or EtcdError.DefragmentationTooSlow or EtcdError.DefragmentationFailed or EtcdError.MinorVersionChange;

    public static IEnumerable<Proposal> For(Advice advice, EtcdHaException error)
    {
        ClusterFacts facts = advice.Facts;
        return (error.Id, error.Subject) switch
        {
            (EtcdError.MemberStopped, EtcdMember member) => [advice.Commands.Start(member)],
            (EtcdError.MemberIdInTopology, EtcdMember member)
                => [advice.Commands.Remove(member).If(EtcdActionCondition.MemberIsUnwanted, "If the member is not needed")],
            (EtcdError.DataDirectoryNotMounted or EtcdError.DataDirectoryReplaced, EtcdMember member) =>
            [
                Proposals.OnMembers($"Stop etcd on {member}.", "Stop-EtcdMember", new StopRequest([member]))
                    .When(facts.HostOf(member) is { Etcd.Manifest: not null }),
            ],
            (EtcdError.DefragmentationTooSlow or EtcdError.DefragmentationFailed, _) =>
            [
                advice.Commands.OnCluster("Stop each member while it is defragmented.", "Optimize-EtcdDatabase", ClusterOperation.Operate)
                    .With("Offline", true),
            ],
            (EtcdError.MinorVersionChange, _) =>
            [
                advice.Commands.OnCluster("Upgrade the cluster to the topology's version.", "Update-EtcdCluster", ClusterOperation.Upgrade)
                    .With("EtcdVersion", $"{EtcdImage.VersionIn(EtcdImage.For(facts.Topology))}"),
            ],
            _ => [],
        };
    }
}
