using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Checks that it is safe to start or restart a member's etcd. Each check returns an error or null. No switch overrides these errors.
/// </summary>
internal static class NextStartRule
{
    /// <summary>One of the checks of this class.</summary>
    public delegate EtcdHostException? Check(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host);

    /// <summary>Checks a start with the manifest that is on the host now.</summary>
    public static EtcdHostException? Refusal(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => WithNewManifest(hostName, topology, member, host)
            ?? Mismatch(hostName, topology, member, OtherDirectory(topology, host))
            ?? ForceNewCluster(hostName, topology, member, host);

    /// <summary>Checks a host before its manifest or data is replaced.</summary>
    public static EtcdHostException? WithNewManifest(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesKubelet(hostName, topology, member, host) ?? DataUnavailable(hostName, topology, member, host);

    /// <summary>
    /// Returns an error if the member's data cannot be read, is outside the topology's data directory, or is on a file system that is not
    /// mounted. In all cases the data may still be intact.
    /// </summary>
    public static EtcdHostException? DataUnavailable(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => host.ReadFailure?.Refusal(hostName, member)
            ?? DataElsewhere(hostName, topology, member, host)
            ?? NotMounted(hostName, topology, member, host);

    /// <summary>Checks whether etcd is running with files that were deleted. It keeps working, but has no data at its next start.</summary>
    public static bool RunsWithDeletedData(EtcdTopology topology, EtcdMember member, HostEtcd? host)
        => host is { IsRunning: true } && (host.LacksDataFiles || host.Own.Any(etcd => etcd.UsesDeletedData))
            && DataUnavailable(member.Name, topology, member, host) is null;

    /// <summary>Checks a host before its kubelet starts. The kubelet removes every pod for which it finds no valid manifest.</summary>
    public static EtcdHostException? WithoutManifest(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        bool isKeptByStoppedKubelet = !host.IsKubeletRunning && host.Own.Any(etcd => etcd.Container.Length > 0);
        bool hasValidManifest = host.Manifest is not null && host.NextStart is not null;
        return isKeptByStoppedKubelet && !hasValidManifest
            ? new(EtcdError.KubeletWouldStopEtcd, hostName, MemberItems.ManifestPath) { Subject = member }
            : null;
    }

    /// <summary>Checks a host before its member is uninstalled.</summary>
    public static EtcdHostException? ForRemoval(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesKubelet(hostName, topology, member, host) ?? DataElsewhere(hostName, topology, member, host);

    /// <summary>
    /// Returns an error if etcd uses a different data directory than the topology, unless that directory is empty, so that changing the
    /// manifest loses no data.
    /// </summary>
    public static EtcdHostException? DataElsewhere(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        if (OtherDirectory(topology, host) is { } other)
        {
            bool isEmpty = host.Volumes.Empty.Contains(other) && host.NextStart?["wal-dir"] is null;
            return isEmpty ? null : Mismatch(hostName, topology, member, other);
        }

        // The running etcd may use a database outside the data directory. For a missing mount, NotMounted has the more precise error.
        return host.MissingMount is null && host.Own.FirstOrDefault(p => p.UsesOtherData) is { } etcd
            ? new(EtcdError.DataDirectoryReplaced, hostName, etcd.Id, topology.DataDir) { Subject = member }
            : null;
    }

    /// <summary>Returns an error if the file system of the data directory or of the write-ahead log is not mounted.</summary>
    public static EtcdHostException? NotMounted(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => host.MissingMount?.Refusal(hostName, member);

    /// <summary>With --force-new-cluster, the member would remove all other members at its next start.</summary>
    public static EtcdHostException? ForceNewCluster(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        string manifest = host.Stopped is null ? MemberItems.ManifestPath : MemberItems.StoppedManifestPath;
        return host.ForcesNewCluster ? new(EtcdError.ForceNewClusterSet, hostName, member.Name, manifest) { Subject = member } : null;
    }

    /// <summary>Skips the members whose host was not inspected. The errors use the member's name as the host name.</summary>
    public static IEnumerable<EtcdHostException> Refusals(ClusterView view, IEnumerable<EtcdMember> members, Check check)
        => members.Select(m => view.Hosts.TryGetValue(m.Name, out HostEtcd? host) ? check(m.Name, view.Quorum.Topology, m, host) : null)
            .OfType<EtcdHostException>();

    /// <summary>Turns the quorum rule's decision into a refusal if an affected member could not restart safely.</summary>
    public static EtcdQuorumDecision Apply(EtcdQuorumDecision decision, ClusterView view)
    {
        IEnumerable<EtcdHostException> refusals = decision.Action switch
        {
            EtcdQuorumAction.Add => Refusals(view, view.Quorum.Topology.Members, ForceNewCluster),
            EtcdQuorumAction.Restart or EtcdQuorumAction.Stop => Refusals(view, decision.Member, Refusal),
            _ => [],
        };
        return refusals.FirstOrDefault() is not { } refusal ? decision : decision with
        {
            Verdict = EtcdQuorumVerdict.Deny,
            Reason = EtcdQuorumReason.UnsafeNextStart,
            Text = refusal.Message.TrimEnd('.'),
            Advice = refusal.Advice,
        };
    }

    /// <summary>
    /// Returns the data directory of etcd's next start if it is not the topology's; otherwise null. A path with a variable is ignored,
    /// because its value is known only when etcd runs.
    /// </summary>
    public static string? OtherDirectory(EtcdTopology topology, HostEtcd host)
    {
        if (host.NextStart?["data-dir"] is not { } next)
        {
            return null;
        }

        bool isSame = next == topology.DataDir || host.Volumes.Same.Contains(next);
        bool hasVariable = next.Contains('$', StringComparison.Ordinal);
        return isSame || hasVariable ? null : next;
    }

    // The host of a member that kubeadm or systemd manages may be a Kubernetes node, because EtcdHa never configures its kubelet.
    private static EtcdHostException? KubernetesKubelet(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => topology.ManagedBy == EtcdManager.EtcdHa ? KubernetesNode.Refusal(hostName, member, host.Kubeconfig) : null;

    private static EtcdHostException? Mismatch(string hostName, EtcdTopology topology, EtcdMember member, string? other)
        => other is null ? null
            : new(EtcdError.DataDirectoryMismatch, hostName, other, topology.DataDir) { Subject = member };
}
