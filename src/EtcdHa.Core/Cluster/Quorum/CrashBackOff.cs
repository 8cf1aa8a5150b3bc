using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Starts members whose etcd is waiting in the kubelet's CrashLoopBackOff, which lasts up to five minutes. The kubelet tracks this back-off
/// per pod UID, and the UID stays the same while the manifest is unchanged. The back-off therefore continues after the cause of the crash
/// is fixed, and even a deliberate restart counts as a crash. This class clears the back-off by restarting the kubelet. Restarting the
/// kubelet does not stop any container.
/// </summary>
internal sealed class CrashBackOff(EtcdTopology topology, ClusterHosts hosts, OperationLog log, TimeProvider clock)
{
    // A script that finds the latest CrashLoopBackOff message for etcd in the kubelet's systemd log. It searches the last 330 seconds,
    // because a back-off lasts at most 300 seconds. It matches both "back-off" and "Back-off", which old kubelets write.
    private const string Script = $$"""
        kubelet=$(systemctl show -p MainPID -- {{MemberSteps.KubeletUnit}})
        journalctl "_PID=${kubelet#*MainPID=}" --since "@$(($(date +%s) - 330))" --no-pager -q -o cat 2>/dev/null |
            sed -n 's/.*[Bb]ack-off \([0-9hms]*\) restarting failed container=etcd pod=.*/back-off|\1/p' | tail -n 1
        """;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QueryTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(60);

    // For each member name, the time of the last check for a CrashLoopBackOff of that member's etcd. The value is null once the back-off
    // has been cleared.
    private readonly ConcurrentDictionary<string, long?> _checkedAt = new(StringComparer.Ordinal);

    /// <summary>
    /// A host query for the latest CrashLoopBackOff delay that the kubelet logged for etcd, such as <c>5m0s</c>. The result is empty if no
    /// delay was logged.
    /// </summary>
    public static HostQuery<string> Query { get; } = new(Script, answer => answer.Value("back-off") ?? "");

    /// <summary>
    /// Records that a member is being started again. This class clears a member's CrashLoopBackOff at most once per start, so this call
    /// allows one more clearing.
    /// </summary>
    public void Reset(EtcdMember member) => _checkedAt.TryRemove(member.Name, out _);

    /// <summary>
    /// Checks whether the member's etcd is in CrashLoopBackOff, and clears the back-off if so. Call this method repeatedly while waiting
    /// for the member; it queries the host only every few seconds. The back-off is cleared only once for each start of the member, because
    /// an etcd that crashes again has a real problem.
    /// </summary>
    public Task PollAsync(EtcdMember member, CancellationToken cancellationToken)
        => _checkedAt.GetOrAdd(member.Name, clock.GetTimestamp()) is { } last && clock.GetElapsedTime(last) >= Interval
            ? ClearAsync(member, cancellationToken)
            : Task.CompletedTask;

    /// <summary>
    /// Clears the kubelet's crash back-off for a member's etcd, if there is one. If clearing fails, this method only logs a warning, so
    /// that the caller can still wait for the member or roll back.
    /// </summary>
    public async Task ClearAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            bool isCleared = !string.IsNullOrEmpty(await hosts.TryQueryAsync(member, Query, QueryTime, cancellationToken))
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
    /// Restarts the kubelet if the member's etcd is not running and is in CrashLoopBackOff. Does nothing if the host is a Kubernetes node,
    /// or if the member's settings make it unsafe to start etcd (see <see cref="NextStartRule"/>).
    /// </summary>
    /// <returns>True if the kubelet was restarted.</returns>
    public static async Task<bool> TryClearAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, OperationLog log, CancellationToken cancellationToken)
    {
        string backOff = await session.QueryAsync(Query, cancellationToken);
        HostEtcd? host = backOff.Length == 0 ? null : await session.QueryAsync(HostEtcd.Query(topology, member), cancellationToken);
        if (host is not { Own.Count: 0, Manifest: not null, IsKubeletRunning: true }
            || NextStartRule.Refusal(session.HostName, topology, member, host) is not null)
        {
            return false;
        }

        log.Verbose($"{member}: etcd is in the kubelet's crash back-off ({backOff}). Restarting the kubelet to clear the back-off. "
            + "Running containers are not stopped.");
        RemoteOutput restarted = await session.ChangeAsync(
            "restart the kubelet", $"systemctl restart -- {MemberSteps.KubeletUnit}\n", RestartTime, cancellationToken);
        restarted.ThrowIfFailed();
        return true;
    }
}
