using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Checks that it is safe to start or restart a member's etcd. Each check returns an error if the start would be unsafe, and null if the
/// start is safe. The user cannot override these errors with any cmdlet switch.
/// </summary>
internal static class NextStartRule
{
    /// <summary>A check of whether a member can safely start. It returns an error, or null if the start is safe.</summary>
    public delegate EtcdHostException? Check(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host);

    /// <summary>
    /// Checks whether a member can safely start with the manifest that is currently on its host. Returns the first error, or null.
    /// </summary>
    public static EtcdHostException? Refusal(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => WithNewManifest(hostName, topology, member, host)
            ?? Mismatch(hostName, topology, member, OtherDirectory(topology, host))
            ?? ForceNewCluster(hostName, topology, member, host);

    /// <summary>Like <see cref="Refusal"/>, for a member that kubeadm or systemd manages. Its host may be a Kubernetes node.</summary>
    public static EtcdHostException? WithOtherManager(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => Refusal(hostName, topology, member, host with { Kubeconfig = null });

    /// <summary>
    /// Checks a host before its etcd manifest or data is replaced. Returns an error if the host's kubelet belongs to a Kubernetes node, or
    /// if the data directory is unavailable. Otherwise, returns null.
    /// </summary>
    public static EtcdHostException? WithNewManifest(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesKubelet(hostName, topology, member, host) ?? DataUnavailable(hostName, topology, member, host);

    /// <summary>
    /// Returns an error if the member's data is outside the topology's data directory, or on a file system that is not mounted. In both
    /// cases the data may still be intact.
    /// </summary>
    public static EtcdHostException? DataUnavailable(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => DataElsewhere(hostName, topology, member, host) ?? NotMounted(hostName, topology, member, host);

    /// <summary>Checks whether etcd is running with files that were deleted. It keeps working, but has no data at its next start.</summary>
    public static bool RunsWithDeletedData(EtcdTopology topology, EtcdMember member, HostEtcd? host)
        => host is { Own.Count: > 0, LacksDataFiles: true } && DataUnavailable(member.Name, topology, member, host) is null;

    /// <summary>
    /// Checks whether a member can safely be uninstalled. Returns an error if the host is a Kubernetes node, or if the member's data is
    /// outside the topology's data directory.
    /// </summary>
    public static EtcdHostException? ForRemoval(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesKubelet(hostName, topology, member, host) ?? DataElsewhere(hostName, topology, member, host);

    /// <summary>
    /// Returns an error if the member's etcd uses a different data directory than the topology specifies. If etcd's directory is empty,
    /// there is no error, because the manifest can then be changed to the topology's directory without losing data.
    /// </summary>
    public static EtcdHostException? DataElsewhere(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        if (OtherDirectory(topology, host) is { } other)
        {
            bool isEmpty = host.Volumes.Empty.Contains(other) && host.NextStart?["wal-dir"] is null;
            return isEmpty ? null : Mismatch(hostName, topology, member, other);
        }

        // Return an error if the running etcd uses a database file that is not in the data directory. Skip this check if the data
        // directory's file system is not mounted, because the NotMounted method gives a more precise error for that case.
        return host.MissingMount is null && host.Own.FirstOrDefault(p => p.HoldsOtherData) is { } etcd
            ? new(EtcdError.DataDirectoryReplaced, hostName, etcd.Id, topology.DataDirectory) { Subject = member }
            : null;
    }

    /// <summary>Returns an error if the file system of the data directory or of the write-ahead log is not mounted.</summary>
    public static EtcdHostException? NotMounted(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => host.MissingMount?.Refusal(hostName, member);

    /// <summary>
    /// Returns an error if the member is configured with --force-new-cluster. With that flag, the member would remove all other members
    /// from the cluster at its next start.
    /// </summary>
    public static EtcdHostException? ForceNewCluster(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
    {
        string manifest = host.Stopped is null ? MemberSteps.ManifestPath : MemberSteps.StoppedManifestPath;
        return host.ForcesNewCluster ? new(EtcdError.ForceNewClusterSet, hostName, member.Name, manifest) { Subject = member } : null;
    }

    /// <summary>Returns an error if the host is a Kubernetes node, which means that its kubelet has joined a Kubernetes cluster.</summary>
    public static EtcdHostException? KubernetesKubelet(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        => KubernetesNode.Refusal(hostName, member, host.Kubeconfig);

    /// <summary>
    /// Runs the given safety check for each of the given members, and returns the errors that the check finds. A member is skipped if its
    /// host was not inspected. The error messages use the member's name as the host name.
    /// </summary>
    public static IEnumerable<EtcdHostException> Refusals(ClusterView view, IEnumerable<EtcdMember> members, Check check)
        => members.Select(m => view.Hosts.TryGetValue(m.Name, out HostEtcd? host) ? check(m.Name, view.Quorum.Topology, m, host) : null)
            .OfType<EtcdHostException>();

    /// <summary>
    /// Turns the quorum guard's decision into a refusal if a member that the decision affects could not restart safely. For example, a
    /// member cannot restart safely if its data directory is not mounted. Returns the decision unchanged if all affected members can
    /// restart safely.
    /// </summary>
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
            Remedy = refusal.RecommendedAction,
        };
    }

    /// <summary>
    /// Returns the data directory that etcd will use at its next start, if that is not the topology's data directory; otherwise null. A
    /// path that contains a variable is ignored, because the variable's value is known only when etcd runs.
    /// </summary>
    public static string? OtherDirectory(EtcdTopology topology, HostEtcd host)
        => host.NextStart?["data-dir"] is { } next && next != topology.DataDirectory && !host.Volumes.Same.Contains(next)
            && !next.Contains('$', StringComparison.Ordinal) ? next : null;

    private static EtcdHostException? Mismatch(string hostName, EtcdTopology topology, EtcdMember member, string? other)
        => other is null ? null
            : new(EtcdError.DataDirectoryMismatch, hostName, member.Name, other, topology.DataDirectory) { Subject = member };
}
