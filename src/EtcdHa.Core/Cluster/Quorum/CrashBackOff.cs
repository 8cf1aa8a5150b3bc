using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Starts members that wait in the kubelet's crash back-off, which lasts up to five minutes. The kubelet keeps the back-off per pod UID,
/// and the same manifest has the same UID. So a member stays in the back-off after the cause is fixed, and each restart of a healthy member
/// counts as a crash. The back-off is only in the kubelet's memory: a restart of the kubelet clears it and stops no container.
/// </summary>
internal sealed class CrashBackOff(EtcdTopology topology, ClusterHosts hosts, OperationLog log, TimeProvider clock)
{
    // Reads the running kubelet's journal for slightly longer than the longest back-off. Old kubelets write "Back-off".
    private const string Script = $$"""
        kubelet=$(systemctl show -p MainPID -- {{MemberSteps.KubeletUnit}})
        journalctl "_PID=${kubelet#*MainPID=}" --since "@$(($(date +%s) - 330))" --no-pager -q -o cat 2>/dev/null |
            sed -n 's/.*[Bb]ack-off \([0-9hms]*\) restarting failed container=etcd pod=.*/back-off|\1/p' | tail -n 1
        """;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QueryTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(60);

    // When each member was last checked. Null: its back-off has been cleared.
    private readonly ConcurrentDictionary<string, long?> _checkedAt = new(StringComparer.Ordinal);

    /// <summary>The length of the last back-off that the kubelet reported for etcd, such as <c>5m0s</c>; empty if there is none.</summary>
    public static HostQuery<string> Query { get; } = new(Script, answer => answer.Value("back-off") ?? "");

    /// <summary>Marks a new start of a member, so that its back-off may be cleared again.</summary>
    public void Reset(EtcdMember member) => _checkedAt.TryRemove(member.Name, out _);

    /// <summary>Call this repeatedly while waiting for a member. It checks the host every few seconds, so a quick start costs nothing. It
    /// clears the back-off once per start: an etcd that crashes again has a real problem.</summary>
    public Task PollAsync(EtcdMember member, CancellationToken cancellationToken)
        => _checkedAt.GetOrAdd(member.Name, clock.GetTimestamp()) is { } last && clock.GetElapsedTime(last) >= Interval
            ? ClearAsync(member, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Clears the back-off if there is one. A failure is only a warning, so the caller can still wait and roll back.</summary>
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
            log.Warning($"{member}: the kubelet's crash back-off could not be cleared, so etcd may start up to five minutes later. "
                + e.Message);
        }
    }

    /// <summary>Restarts the kubelet if the member's etcd is not running and is in the back-off. The kubelet of a Kubernetes node is
    /// never restarted, and neither is one whose etcd must not start (<see cref="NextStartRule"/>).</summary>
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
