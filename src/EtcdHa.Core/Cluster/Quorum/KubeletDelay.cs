using System.Collections.Concurrent;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Restarts a kubelet that delays the start of etcd, which stops no container. One delay follows every change of the manifest: see
/// <see cref="SkipRetryAsync"/>. Another is CrashLoopBackOff. It lasts up to five minutes, even after the cause is fixed, and a deliberate
/// restart of etcd also counts as a crash. The kubelet tracks crashes by pod UID, which changes only with the manifest. On a Kubernetes
/// node, the kubelet may also be waiting for its API server.
/// </summary>
internal sealed class KubeletDelay(EtcdTopology topology, ClusterHosts hosts, OperationLog log, TimeProvider clock)
{
    // Searches the last 330 s of the log, because a back-off lasts at most 300 s. Old kubelets write "Back-off" with a capital B.
    private const string Script = $$"""
        kubelet=$(systemctl show -p MainPID -- {{MemberItems.KubeletUnit}})
        journalctl "_PID=${kubelet#*MainPID=}" --since "@$(($(date +%s) - 330))" --no-pager -q -o cat 2>/dev/null |
            sed -n 's/.*[Bb]ack-off \([0-9hms]*\) restarting failed container=etcd pod=.*/back-off|\1/p' | tail -n 1
        """;

    private const string ManifestFolder = EtcdTopology.DefaultManifestDirectory;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(60);

    // The time of the last check, by member name; null once the back-off has been cleared.
    private readonly ConcurrentDictionary<string, long?> _checkedAt = new(StringComparer.Ordinal);

    /// <summary>The latest delay that the kubelet logged for etcd, such as <c>5m0s</c>; empty if there is none.</summary>
    public static HostQuery<string> Query { get; } = new(Script, answer => answer.Value("back-off") ?? "");

    /// <summary>Whether the kubelet is still busy with a manifest that has just changed.</summary>
    public static HostQuery<bool> IsStartingQuery { get; } = new(
        $"{ShellScript.Load("kubelet-restart.sh")}\nif is_starting_pod {ManifestFolder}; then echo 'starting|'; fi\n",
        answer => answer.Value("starting") is not null);

    /// <summary>Begins a new attempt to start the member, which allows one more restart of the kubelet.</summary>
    public void Reset(EtcdMember member) => _checkedAt.TryRemove(member.Name, out _);

    /// <summary>
    /// Call this repeatedly while waiting for the member. It queries the host at most every few seconds, and restarts the kubelet at most
    /// once per attempt, because a further crash means that etcd has a real problem.
    /// </summary>
    public async Task PollAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        if (_checkedAt.GetOrAdd(member.Name, clock.GetTimestamp()) is { } last && clock.GetElapsedTime(last) >= Interval)
        {
            await ClearAsync(member, cancellationToken);
        }
    }

    /// <summary>
    /// Call this as soon as the old etcd has exited. The kubelet finds the new pod's name still taken by the old pod, and tries again only
    /// after 10 to 15 s (pkg/kubelet/pod_workers.go, allowPodStart). A new kubelet starts the pod at once. A kubelet that might not start
    /// again is left alone, and so is that of a Kubernetes node.
    /// </summary>
    public async Task SkipRetryAsync(EtcdMember member, HostEtcd host, CancellationToken cancellationToken)
    {
        bool isNode = host.Kubeconfig is not null || topology.ManagedBy != EtcdManager.EtcdHa;
        if (isNode || host is not { HasExited: true, IsKubeletRunning: true })
        {
            return;
        }

        try
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            log.Verbose($"{member}: etcd has exited. Restarting the kubelet if that is safe, so that it starts the new pod at once.");
            const string Restart = $"if knows_start && ! has_begun_pod {ManifestFolder}; then restart_unless_changed; fi";
            await RestartAsync(session, member, Restart, log, cancellationToken);
        }
        catch (EtcdHaException e)
        {
            // The wait for the member reports the cause if etcd does not start.
            log.Verbose($"{member}: the kubelet could not be restarted. {e.Message}");
        }
    }

    /// <summary>A failure is only a warning, so that the caller can still wait for the member or roll back.</summary>
    public async Task ClearAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            string? backOff = await hosts.TryQueryAsync(member, Query, QueryTimeout, cancellationToken);
            bool isCleared = backOff is not null && MayBeDelayed(topology, backOff)
                && await TryClearAsync(await hosts.OpenAsync(member, cancellationToken), topology, member, log, cancellationToken);
            _checkedAt[member.Name] = isCleared ? null : clock.GetTimestamp();
        }
        catch (EtcdHaException e)
        {
            _checkedAt[member.Name] = null;
            log.Warning($"{member}: the kubelet's crash back-off could not be cleared, so the start of etcd may be delayed by up to "
                + $"five minutes. {e.Message}");
        }
    }

    /// <summary>
    /// Restarts the kubelet if it delays the start of etcd. Does nothing if <see cref="NextStartRule"/> forbids the start.
    /// </summary>
    /// <returns>True if the kubelet delays the start, so that the attempt has used its restart.</returns>
    public static async Task<bool> TryClearAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, OperationLog log, CancellationToken cancellationToken)
    {
        string backOff = await session.QueryAsync(Query, cancellationToken);
        HostEtcd? host = MayBeDelayed(topology, backOff)
            ? await session.QueryAsync(HostEtcd.Query(topology, member), cancellationToken)
            : null;
        if (host is not { IsRunning: false, Manifest: not null, IsKubeletRunning: true }
            || NextStartRule.Refusal(session.HostName, topology, member, host) is not null)
        {
            return false;
        }

        string delay = backOff.Length == 0
            ? "the kubelet has not started etcd. Restarting the kubelet."
            : $"etcd is in the kubelet's crash back-off ({backOff}). Restarting the kubelet to clear the back-off.";
        log.Verbose($"{member}: {delay} Running containers are not stopped.");

        // A back-off of less than a minute ends before the command's timeout, so the restart would only save time.
        bool endsSoon = topology.ManagedBy != EtcdManager.Kubeadm && !backOff.Contains('m', StringComparison.Ordinal);
        string restart = endsSoon ? "restart_unless_changed" : $"systemctl restart -- {MemberItems.KubeletUnit}";
        await RestartAsync(session, member, restart, log, cancellationToken);
        return true;
    }

    private static async Task RestartAsync(
        HostSession session, EtcdMember member, string command, OperationLog log, CancellationToken cancellationToken)
    {
        string script = $"{ShellScript.Load("kubelet-restart.sh")}\n{command}\n";
        RemoteOutput output = await session.ChangeAsync("restart the kubelet", script, RestartTimeout, cancellationToken);
        if (output.ThrowIfFailed().Answer.Value("kept") is { } reason)
        {
            log.Verbose($"{member}: the kubelet was not restarted, because {TerminalText.Line(reason)}. Waiting for it to start etcd.");
        }
    }

    // While a stacked member's manifest is away, the kubelet tries to delete its mirror pod through the node's own API server, which hangs
    // without that member. Each attempt blocks the kubelet for 34 s, so it may not notice for minutes that the manifest is back.
    private static bool MayBeDelayed(EtcdTopology topology, string backOff)
        => backOff.Length > 0 || topology.ManagedBy == EtcdManager.Kubeadm;
}
