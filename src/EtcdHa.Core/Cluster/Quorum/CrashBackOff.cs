using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Ends the kubelet's CrashLoopBackOff delay, so that a member's etcd starts immediately. The delay can last up to five minutes, and
/// continues even after the cause of the crashes is fixed. The kubelet also counts a deliberate restart of etcd as a crash. The kubelet
/// tracks crashes by pod UID, and the UID changes only when the manifest changes. This class ends the delay by restarting the kubelet.
/// Restarting the kubelet does not stop any container.
/// </summary>
internal sealed class CrashBackOff(EtcdTopology topology, ClusterHosts hosts, OperationLog log, TimeProvider clock)
{
    // A script that finds the latest CrashLoopBackOff message for etcd in the kubelet's systemd log. The script searches the last 330
    // seconds of the log, because a back-off lasts at most 300 seconds. The search accepts two spellings: current kubelets write
    // "back-off", and old kubelets write "Back-off".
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
    /// Records a new attempt to start a member. During each attempt, this class restarts the kubelet at most once to end a CrashLoopBackOff
    /// of the member's etcd.
    /// </summary>
    public void Reset(EtcdMember member) => _checkedAt.TryRemove(member.Name, out _);

    /// <summary>
    /// Checks whether the member's etcd is in CrashLoopBackOff. If so, ends the back-off by restarting the kubelet. Call this method
    /// repeatedly while waiting for the member to start; the method queries the host at most once every few seconds. The kubelet is
    /// restarted at most once per attempt to start the member, because a further crash means that etcd has a real problem.
    /// </summary>
    public Task PollAsync(EtcdMember member, CancellationToken cancellationToken)
        => _checkedAt.GetOrAdd(member.Name, clock.GetTimestamp()) is { } last && clock.GetElapsedTime(last) >= Interval
            ? ClearAsync(member, cancellationToken)
            : Task.CompletedTask;

    /// <summary>
    /// Ends the kubelet's CrashLoopBackOff delay for a member's etcd, if there is such a delay. On failure, this method logs a warning
    /// instead of throwing, so that the caller can still wait for the member or roll back its change.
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
