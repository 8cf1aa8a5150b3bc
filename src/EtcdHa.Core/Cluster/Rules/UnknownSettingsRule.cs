using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Keeps the values that an import has only assumed from being written to a host. Every other command may run.</summary>
internal static class UnknownSettingsRule
{
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
    {
        if (request is AddMemberRequest add && SecretVariables.Refusal(facts.Topology, add.Added) is { } lacksSecret)
        {
            return lacksSecret;
        }

        IReadOnlyList<EtcdMember> members = facts.Topology.Members;
        EtcdMember[] unknown = [.. members.Where(member => member.UnknownSettings is not null)];
        IEnumerable<EtcdMember> affected = request.Operation switch
        {
            // A service has no manifest, and the new members of its migration need only the settings that were read.
            _ when facts.Topology.ManagedBy == EtcdManager.Systemd => [],
            ClusterOperation.Install or ClusterOperation.Upgrade or ClusterOperation.ChangeMember => unknown.Where(request.IsTarget),
            ClusterOperation.Restore or ClusterOperation.RepairMember => unknown.Where(request.IsTarget).Where(NeedsNewManifest),
            ClusterOperation.AddMember or ClusterOperation.Migrate when unknown.Length == members.Count => unknown,
            _ => [],
        };
        return affected.FirstOrDefault() is { } first
            ? new EtcdHostException(EtcdError.MemberSettingsUnknown, first, first.UnknownSettings, facts.Refresh) { Subject = first }
            : null;

        // These commands edit the manifest that is on the host, or that they have moved aside themselves.
        bool NeedsNewManifest(EtcdMember member) => facts.HostOf(member) is not { } host
            || (host is { Restore: null, Operations: [] } && host.Etcd.ManifestVersion != EtcdImage.VersionIn(facts.ImageOf(member)));
    }
}
