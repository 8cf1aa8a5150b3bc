using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Everything that a procedure needs to work on one cluster. Copies share the connections, and the code that created the context closes
/// them.
/// </summary>
/// <param name="StagingPath">An absolute path. The folder need not exist.</param>
internal sealed record ClusterContext(EtcdTopology Topology, string StagingPath, ClusterHosts Hosts, IEtcdClusterClient Etcd)
{
    private readonly SshAccess? _ssh;

    public OperationSettings Settings { get; init; } = new();

    public RunEvents Events { get; init; } = RunEvents.Silent;

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The identity and the log of the running cmdlet. The identity is written to each changed host's lock and journal.</summary>
    /// <exception cref="InvalidOperationException">The cmdlet is read-only.</exception>
    public HostRun Run
    {
        get => field ?? throw new InvalidOperationException("This operation is read-only and must not change a host.");
        init;
    }

    /// <summary>Opens SSH connections to hosts that are not members.</summary>
    public SshAccess Ssh
    {
        get => _ssh ?? throw new InvalidOperationException("This operation has no SSH access.");
        init => _ssh = value;
    }

    /// <summary>Null if the operation has no <see cref="Ssh"/>.</summary>
    public EtcdRoute? Route => _ssh?.Route;

    /// <summary>Null if the cluster guard has not run.</summary>
    public ClusterGuard? Guard => Hosts.Guard as ClusterGuard;

    /// <summary>The facts in which the runner found no reason to refuse the operation, just before the procedure plans.</summary>
    public ClusterFacts Facts => Guard?.Facts ?? throw new InvalidOperationException("The cluster guard has not run.");

    public StagingFolder Staging => new(StagingPath);

    public OperationLog Log => new(Events.Verbose, Events.Warning);

    public ClusterContext With(EtcdTopology topology) => this with { Topology = topology };

    public ClusterContext With(RunEvents events) => this with { Events = events };

    /// <summary>Allows changes on the hosts. Each host is locked before its first change.</summary>
    public void BeginChanges() => Hosts.Begin(Run);

    /// <summary>Use one guard for all members of an operation, because it remembers how long the cluster has been stable.</summary>
    public QuorumGuard NewQuorumGuard() => new(Topology, Hosts, Etcd, Settings, Log, Clock);

    public Poll StartPoll(TimeSpan timeout) => new(Clock, timeout, Settings.PollInterval);

    /// <inheritdoc cref="ClusterObserver.ObservePatientlyAsync"/>
    public Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> hostsOf, CancellationToken cancellationToken)
        => new ClusterObserver(Topology, Etcd, Hosts, Clock).ObservePatientlyAsync(hostsOf, cancellationToken);

    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>.</exception>
    public async Task<EtcdQuorum> ReadMemberListAsync(CancellationToken cancellationToken)
    {
        EtcdQuorum cluster = (await ObserveAsync([], cancellationToken)).Quorum;
        if (MemberListRule.Unavailable(cluster) is { } error)
        {
            throw error;
        }

        return cluster;
    }

    /// <summary>Returns the status of members. For an unhealthy member, the status includes etcd's last log lines.</summary>
    public Task<EtcdMemberStatus[]> StatusOfAsync(ClusterView view, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => Task.WhenAll(members.Select(async member =>
        {
            EtcdQuorumMember? entry = view.Find(member);
            bool isFailing = view.Hosts.GetValueOrDefault(member.Name) is { Stopped: null }
                && (entry is null || !ClusterView.IsHealthy(entry));
            string? log = isFailing ? await new UnhealthyReasons(Hosts).LogAsync(Topology, member, cancellationToken) : null;
            EtcdMemberStatus status = MemberState.Determine(view, member, entry, log ?? "");
            return status with { StagingPath = StagingPath, HostName = Hosts.NameOf(member) };
        }));

    /// <summary>For operations that do not need to protect the quorum. Unreachable hosts are skipped.</summary>
    public Task LockReachableAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => ClusterLock.AcquireReachableAsync(Hosts, members, cancellationToken);

    /// <summary>
    /// Runs the work in parallel. A host's failure goes to <see cref="RunEvents.HostFailed"/>, and the other hosts continue.
    /// </summary>
    public Task ForEachHostAsync(
        IEnumerable<EtcdMember> members, Func<EtcdMember, CancellationToken, Task> work, CancellationToken cancellationToken)
        => ParallelHosts.ForEachHostAsync(members, Settings.ThrottleLimit, Events, work, cancellationToken);

    /// <summary>Connects to the given members' hosts, and runs <paramref name="work"/> on them in parallel.</summary>
    /// <exception cref="HostsFailedException">The work failed on at least one host. Thrown after all hosts have finished and each failure
    /// has been reported.</exception>
    public async Task OnHostsAsync(
        IEnumerable<EtcdMember> members, Func<EtcdMember, HostSession, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(Events);
        await With(failures.Events).ForEachHostAsync(
            members, async (member, token) => await work(member, await Hosts.OpenAsync(member, token), token), cancellationToken);
        failures.ThrowIfAny();
    }

    /// <summary>
    /// Calls <see cref="QuorumGuard.RollAsync"/>, and reports a failed member and the skipped ones to <see cref="RunEvents.HostFailed"/>.
    /// </summary>
    public Task RollAsync(
        QuorumGuard quorumGuard, IReadOnlyList<EtcdMember> members, Func<EtcdMember, CancellationToken, Task> disrupt,
        CancellationToken cancellationToken, bool areCutOff = false, EtcdQuorumAction step = EtcdQuorumAction.Restart,
        bool leavesHealthy = false)
    {
        foreach (EtcdMember member in members)
        {
            Events.Progress(member, "Waiting for its turn");
        }

        return quorumGuard.RollAsync(
            members, DisruptAsync, Events.HostFailed,
            Events.ReportSkipped,
            cancellationToken, areCutOff, step, leavesHealthy);

        async Task DisruptAsync(EtcdMember member, CancellationToken token)
        {
            Events.Progress(member, step == EtcdQuorumAction.Defragment ? "Defragmenting" : "Restarting");
            await Events.InTurn(member.Name, () => disrupt(member, token));
            Events.Progress(member, "Done");
        }
    }

    /// <summary>Inspects the hosts of the members in <paramref name="request"/> in parallel.</summary>
    /// <returns>One result per host, in the order of the members. A host whose inspection failed has no result.</returns>
    public async Task<IReadOnlyList<T>> ObserveHostsAsync<T>(
        PlanRequest request, Func<HostSession, MemberTarget, CancellationToken, Task<T>> observe, CancellationToken cancellationToken)
    {
        var observed = new ConcurrentDictionary<string, T>(StringComparer.Ordinal);
        await ForEachHostAsync(request.Members, async (member, token) =>
        {
            Events.Progress(member, "Inspecting");
            HostSession session = await Hosts.OpenAsync(member, token);
            observed[member.Name] = await observe(session, request.Target(member, session), token);
        }, cancellationToken);
        return [.. request.Members.Where(m => observed.ContainsKey(m.Name)).Select(m => observed[m.Name])];
    }

    public override string ToString() => Topology.ToString();
}
