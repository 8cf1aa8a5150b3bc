using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Judges a member as it will be at its next start. Pure. Each function returns the refusal, or null when there is no danger.
/// No switch overrides a refusal.</summary>
internal static class NextStartRule
{
    /// <summary>The form of <see cref="Refusal"/> and its parts.</summary>
    public delegate EtcdHostException? Check(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host);

    /// <summary>All dangers, for a member that starts with the manifest that its host has.</summary>
    public static EtcdHostException? Refusal(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => WithNewManifest(hostName, topology, member, host)
            ?? Mismatch(hostName, topology, member, OtherDirectory(topology, host))
            ?? ForceNewCluster(hostName, topology, member, host);

    /// <summary>The dangers that remain when the manifest is replaced by the topology's, or the data is replaced.</summary>
    public static EtcdHostException? WithNewManifest(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesKubelet(hostName, topology, member, host) ?? DataUnavailable(hostName, topology, member, host);

    /// <summary>The topology's data directory does not show the member's data, which may still be complete.</summary>
    public static EtcdHostException? DataUnavailable(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => DataElsewhere(hostName, topology, member, host) ?? NotMounted(hostName, topology, member, host);

    /// <summary>The dangers of removing a member from its host.</summary>
    public static EtcdHostException? ForRemoval(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesKubelet(hostName, topology, member, host) ?? DataElsewhere(hostName, topology, member, host);

    /// <summary>The member's data is not in the topology's data directory. A manifest that points to an empty directory passes, because
    /// replacing that manifest is the fix.</summary>
    public static EtcdHostException? DataElsewhere(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        if (OtherDirectory(topology, host) is { } other)
        {
            bool isEmpty = host.Volumes.Empty.Contains(other) && host.NextStart?["wal-dir"] is null;
            return isEmpty ? null : Mismatch(hostName, topology, member, other);
        }

        // An unmounted file system explains the other database, and has its own refusal.
        return host.MissingMount is null && host.Own.FirstOrDefault(p => p.HoldsOtherData) is { } etcd
            ? new(EtcdError.DataDirectoryReplaced, hostName, etcd.Id, topology.DataDirectory) { Subject = member }
            : null;
    }

    /// <summary>The file system of the data directory or of the write-ahead log is not mounted.</summary>
    public static EtcdHostException? NotMounted(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => host.MissingMount?.Refusal(hostName, member);

    /// <summary>The member would remove all other members at its next start.</summary>
    public static EtcdHostException? ForceNewCluster(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        string manifest = host.Stopped is null ? MemberSteps.ManifestPath : MemberSteps.StoppedManifestPath;
        return host.ForcesNewCluster ? new(EtcdError.ForceNewClusterSet, hostName, member.Name, manifest) { Subject = member } : null;
    }

    /// <summary>The host's kubelet belongs to a Kubernetes cluster.</summary>
    public static EtcdHostException? KubernetesKubelet(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesNode.Refusal(hostName, member, host.Kubeconfig);

    /// <summary>The refusals for those of the members whose hosts the view has. The member's name stands for its host.</summary>
    public static IEnumerable<EtcdHostException> Refusals(ClusterView view, IEnumerable<EtcdMember> members, Check check)
        => members.Select(m => view.Hosts.TryGetValue(m.Name, out HostEtcd? host) ? check(m.Name, view.Quorum.Topology, m, host) : null)
            .OfType<EtcdHostException>();

    /// <summary>Turns a decision into No when a member must not start again as its host is now.</summary>
    public static EtcdQuorumDecision Apply(EtcdQuorumDecision decision, ClusterView view)
    {
        IEnumerable<EtcdHostException> refusals = decision.Step switch
        {
            EtcdQuorumStep.Add => Refusals(view, view.Quorum.Topology.Members, ForceNewCluster),
            EtcdQuorumStep.Restart or EtcdQuorumStep.Stop => Refusals(view, decision.Member, Refusal),
            _ => [],
        };
        return refusals.FirstOrDefault() is not { } refusal ? decision : decision with
        {
            Verdict = EtcdQuorumVerdict.No,
            Reason = EtcdQuorumReason.UnsafeNextStart,
            Text = refusal.Message.TrimEnd('.'),
            Remedy = refusal.RecommendedAction,
        };
    }

    // A directory that contains a variable is known only once etcd runs.
    private static string? OtherDirectory(EtcdTopology topology, HostEtcd host)
        => host.NextStart?["data-dir"] is { } next && next != topology.DataDirectory && !host.Volumes.Same.Contains(next)
            && !next.Contains('$', StringComparison.Ordinal) ? next : null;

    private static EtcdHostException? Mismatch(string hostName, EtcdTopology topology, EtcdMember member, string? other)
        => other is null ? null
            : new(EtcdError.DataDirectoryMismatch, hostName, member.Name, RemoteText.Visible(other),
                topology.DataDirectory)
            { Subject = member };
}
