using EtcdHa.Async;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>One cluster that a cmdlet works on: its hosts' connections, and where it says what happens. Disposing it closes
/// everything.</summary>
internal sealed class ClusterWork(
    EtcdTopology topology,
    IReadOnlyList<EtcdMember> members,
    string stagingPath,
    int throttleLimit,
    string activity,
    IPipeline pipeline,
    ISshConnector connector,
    SshTargetResolver targets) : IAsyncDisposable
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, HostProgress.Child> _progress = [];
    private readonly HostProgress _parent = new(pipeline, activity, members.Count, TimeProvider.System);
    private readonly List<RunJournal> _journals = [];
    private EtcdClusterClient? _etcd;

    public EtcdTopology Topology => topology;
    public IReadOnlyList<EtcdMember> Members => members;
    public string StagingPath => stagingPath;
    public int ThrottleLimit => throttleLimit;
    public IPipeline Pipeline => pipeline;

    public ClusterHosts Hosts { get; } = new(connector, member => targets.Resolve(member, topology));

    /// <summary>The client for etcd's API. It connects directly unless the topology sets throughSsh, and through SSH if that
    /// fails.</summary>
    public EtcdClusterClient Etcd => _etcd ??= NewClient();

    /// <summary>The context of an operation that only reads.</summary>
    public ClusterContext Context => new(topology, stagingPath, Hosts, Etcd)
    {
        Settings = new() { ThrottleLimit = throttleLimit },
        Events = Events,
        Ssh = new(connector, targets),
    };

    /// <summary>The guard that the command has passed; null for a command that only reads.</summary>
    public ClusterGuard? Guard { get; private set; }

    /// <summary>Passes the cluster guard. Afterwards <see cref="Topology"/> has the ID of a cluster that has been bootstrapped.</summary>
    /// <param name="run">The run that completes the bookkeeping of earlier runs; null if nothing may be written, as with -WhatIf.</param>
    /// <exception cref="EtcdHaException">Those of <see cref="ClusterGuard.CheckAsync(CancellationToken)"/>.</exception>
    public async Task GuardAsync(ChangeRequest request, RunIdentity? run, CancellationToken cancellationToken)
    {
        Guard = new(topology, stagingPath, request, Hosts, NewClient, throttleLimit, TimeProvider.System);
        await Guard.CheckAsync(cancellationToken);
        if (run is not null)
        {
            await Guard.SettleAsync(RunOf(run.On(topology)), cancellationToken);
        }

        topology = Guard.Topology;
    }

    /// <summary>The same cluster with another topology, for work on some of its members. It has connections of its own.</summary>
    public ClusterWork With(EtcdTopology desired, params string[] names) => new(
        desired, [.. desired.Members.Where(m => names.Contains(m.Name))], stagingPath, throttleLimit, activity, pipeline, connector,
        targets)
    {
        Hosts = { Guard = Guard },
    };

    /// <summary>Told what happens: verbose text, warnings, progress, and an error for a host that failed.</summary>
    public RunEvents Events => new()
    {
        Verbose = pipeline.WriteVerbose,
        Warning = pipeline.WriteWarning,
        Progress = Report,
        PhaseEnded = phase => pipeline.WriteInformation(
            new(new HostInformationMessage { Message = phase.ToString() }, activity) { Tags = { "PSHOST" } }),
        HostFailed = (member, error) =>
        {
            Hosts.Fail();
            pipeline.WriteError(ErrorRecords.From(error, member, member.Name));
        },
    };

    /// <summary>Waits for the work. After an error or Ctrl+C the hosts' journals say that it did not come to its end.</summary>
    public async Task FinishAsync(Task work)
    {
        try
        {
            await work;
        }
        catch
        {
            Hosts.Fail();
            throw;
        }
    }

    /// <summary>Refuses to work on some members only.</summary>
    /// <param name="command">The cmdlet that can do no less.</param>
    /// <exception cref="EtcdTopologyException"><c>ClusterNotWhole</c>.</exception>
    public void RequireAllMembers(string command)
    {
        if (members.Count < topology.Members.Count)
        {
            throw new EtcdTopologyException(
                EtcdError.ClusterNotWhole, string.Join(", ", members), topology, command)
            { Subject = topology };
        }
    }

    /// <summary>What the connections need to change their hosts.</summary>
    public HostRun RunOf(RunIdentity identity) => new(identity, new OperationLog(pipeline.WriteVerbose, pipeline.WriteWarning));

    public PlanRequest Request(EtcdPlanSettings settings) => new(topology, members, stagingPath, settings);

    /// <summary>Asks whether a plan may be run: -WhatIf shows it, -Confirm shows it and asks. About an empty one there is nothing to
    /// ask, but running it ends what an interrupted run left, so that -WhatIf keeps it from being run, too.</summary>
    /// <exception cref="EtcdPlanException"><c>EtcdPlanBreaksQuorum</c>.</exception>
    public async Task<bool> MayRunAsync(EtcdPlan plan, bool mayLoseQuorum, bool isWhatIf, bool asks = true)
    {
        if (plan.IsEmpty)
        {
            pipeline.WriteVerbose(plan.Summary);
            return !isWhatIf;
        }

        string text = PlanText.Of(plan);
        bool may = !asks || await pipeline.ShouldProcessAsync(text, text + " Run it?", "Run the plan");
        return may && !plan.KeepsQuorum && !mayLoseQuorum
            ? throw new EtcdPlanException(EtcdError.EtcdPlanBreaksQuorum, plan.Summary) { Subject = plan }
            : may;
    }

    /// <summary>Asks about each member by itself; gives those it may be done to.</summary>
    public async Task<IReadOnlyList<EtcdMember>> ChooseAsync(IReadOnlyList<EtcdMember> asked, Func<EtcdMember, string> effect)
    {
        var chosen = new List<EtcdMember>();
        foreach (EtcdMember member in asked)
        {
            if (await pipeline.ShouldProcessAsync($"{member} ({Hosts.NameOf(member)})", effect(member)))
            {
                chosen.Add(member);
            }
        }

        return chosen;
    }

    /// <summary>Asks the members with a certificate of the caller's, directly or through SSH.</summary>
    public HealthProbe Probe() => new(new EtcdHealthClient(), topology.ThroughSsh ? connector : null, targets);

    /// <summary>The context of an operation that changes hosts. The operation decides when the changes begin.</summary>
    /// <param name="identity">The run, already on its cluster.</param>
    /// <param name="settings">The operation's limits, apart from the throttle limit.</param>
    public ClusterContext ContextFor(RunIdentity identity, OperationSettings settings)
    {
        HostRun run = RunOf(identity);
        _journals.Add(new RunJournal(run, TimeProvider.System));
        return Context with { Run = run, Journal = _journals[^1], Settings = settings with { ThrottleLimit = throttleLimit } };
    }

    /// <summary>As <see cref="ContextFor"/>, and the hosts may be changed from now on.</summary>
    public ClusterContext Begin(RunIdentity identity, OperationSettings? settings = null)
    {
        ClusterContext context = ContextFor(identity.On(topology), settings ?? new());
        context.BeginChanges();
        return context;
    }

    /// <summary>Renews certificates of the members.</summary>
    /// <param name="desired">The topology that says what they are to be.</param>
    /// <param name="healthTimeout">The time that the members have to be healthy again.</param>
    /// <param name="isTopologyNew">As <see cref="CertificateRenewal.IsTopologyNew"/>.</param>
    public CertificateRenewal Renewal(EtcdTopology desired, TimeSpan healthTimeout, bool isTopologyNew = false) => new(
        Context with { Topology = desired, Settings = Context.Settings with { HealthTimeout = healthTimeout } },
        new ServedCertificates(connector, directFirst: !topology.ThroughSsh),
        ProbeWithFallback())
    {
        IsTopologyNew = isTopologyNew,
    };

    /// <summary>Writes how some members are.</summary>
    /// <param name="chosen">The topology's members; null: all that it or the cluster has.</param>
    public async Task WriteMembersAsync(ClusterView view, IReadOnlyList<EtcdMember>? chosen, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdMemberStatus> all = await MemberStatuses.OfAsync(view, Hosts, stagingPath, cancellationToken);
        pipeline.WriteObjects(all.Where(m => chosen is null || chosen.Any(c => c.Name == m.Member?.Name)));
    }

    /// <summary>The alarms that are raised now.</summary>
    public async Task<IReadOnlyList<EtcdAlarm>> AlarmsAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync([], cancellationToken);
        return [.. (await ClusterAlarms.ListAsync(Etcd, view, cancellationToken)).Select(a => a with { StagingPath = stagingPath })];
    }

    /// <summary>How the members' data stands beside each other.</summary>
    public async Task<IReadOnlyList<EtcdDataComparison>> CompareDataAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync([], cancellationToken);
        return
        [
            .. (await DataComparison.CompareAsync(Etcd, view, cancellationToken)).Select(row => row with { StagingPath = stagingPath }),
        ];
    }

    /// <summary>The backups that the hosts take by themselves.</summary>
    public BackupSchedule Backups() => new(Context);

    /// <summary>Writes how they go.</summary>
    /// <param name="current">The topology with the schedule that is recorded now.</param>
    public async Task WriteBackupScheduleAsync(EtcdTopology current, CancellationToken cancellationToken)
    {
        EtcdBackupSchedule schedule = await BackupSchedule.ObserveAsync(current, Hosts, TimeProvider.System, cancellationToken);
        pipeline.WriteObject(schedule with { StagingPath = stagingPath });
    }

    /// <summary>Saves the cluster's data into the staging folder, and proves it.</summary>
    /// <param name="without">Members whose data is not taken.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdSnapshotFailed</c>, <c>EtcdSnapshotDamaged</c>.</exception>
    public async Task SaveAsync(IReadOnlyList<EtcdMember> without, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdEndpointHealth> rows = await Etcd.CheckAsync(topology, cancellationToken);
        EtcdMember source = rows.Where(r => without.All(m => m.Name != r.Member!.Name))
            .MaxBy(r => (r.HasQuorum == true, r.IsLeader == true))!.Member!;
        SafetySnapshots snapshots = new StagingFolder(stagingPath).Snapshots;
        string path = snapshots.Prepare(DateTimeOffset.UtcNow);
        Report(source, "Saving a snapshot");
        EtcdSnapshot saved = await SnapshotDownload.SaveAsync(Etcd, topology, source, path, null, cancellationToken);
        if (saved.Findings is [{ } damage, ..])
        {
            File.Delete(path);
            throw new EtcdClusterException(EtcdError.EtcdSnapshotDamaged, source, damage);
        }

        pipeline.WriteVerbose($"{source}'s data is saved as {path}.");
        foreach (string old in snapshots.Prune(path))
        {
            pipeline.WriteVerbose($"{old}: {EtcdChange.Removed}");
        }
    }

    /// <summary>As <see cref="SaveAsync"/>, for a cmdlet that has -SkipSnapshot.</summary>
    /// <param name="subject">What is to be changed afterwards.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdNotSaved</c>.</exception>
    public async Task SaveFirstAsync(object subject, IReadOnlyList<EtcdMember> without, CancellationToken cancellationToken)
    {
        try
        {
            await SaveAsync(without, cancellationToken);
        }
        catch (EtcdHaException e)
        {
            throw new EtcdClusterException(e, EtcdError.EtcdNotSaved, subject, e.Message) { Subject = subject };
        }
    }

    /// <summary>Disturbs members one after the other; one that fails is an error of its own, and so is each that is not touched because of
    /// it.</summary>
    public Task RollAsync(
        QuorumGuard quorumGuard,
        IReadOnlyList<EtcdMember> chosen,
        Func<EtcdMember, CancellationToken, Task> disrupt,
        CancellationToken cancellationToken)
        => quorumGuard.RollAsync(
            chosen,
            (member, token) =>
            {
                Report(member, activity);
                return disrupt(member, token);
            },
            Events.HostFailed,
            (member, failed) => Events.HostFailed(member, new EtcdClusterException(EtcdError.MemberNotDisturbed, member, failed.Name)),
            cancellationToken);

    /// <summary>Records a change in the operator's topology file, or warns that the file cannot be written.</summary>
    public void FollowFile(Func<EtcdTopology, EtcdTopology> change)
        => TopologyRecorder.RecordInFile(topology, stagingPath, change, pipeline.WriteWarning);

    /// <summary>Records the cluster's identity and a member that changed in the operator's topology file.</summary>
    public void FollowFile(EtcdTopology desired, EtcdMember changed) => FollowFile(file => file.WithMemberOf(desired, changed));

    public async ValueTask DisposeAsync()
    {
        lock (_progress)
        {
            foreach (HostProgress.Child child in _progress.Values)
            {
                child.Dispose();
            }
        }

        _parent.Complete();
        try
        {
            _journals.ForEach(journal => journal.Dispose());
            await (_etcd?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
        finally
        {
            // A journal that cannot be written must not keep the hosts locked.
            await Hosts.DisposeAsync();
        }
    }

    /// <summary>Checks the API servers' certificates on the control plane hosts.</summary>
    public Task<IReadOnlyList<ControlPlaneCheck>> CheckControlPlaneAsync(CancellationToken cancellationToken)
        => ControlPlaneCheck.RunAsync(topology, connector, targets, TimeSpan.FromSeconds(30), DateTimeOffset.UtcNow, cancellationToken);

    /// <summary>The member whose client certificate a control plane host gets. A member's own host keeps that member's.</summary>
    public EtcdMember ClientMemberFor(HostSession controlPlane)
        => topology.Members.FirstOrDefault(m => Hosts.NameOf(m) == controlPlane.HostName) ?? members[0];

    /// <summary>Renews the API servers' client on a host of the control plane, which is connected to now.</summary>
    public async Task<ClientRenewal> ClientRenewalAsync(
        EtcdTopology desired, EtcdSshTarget host, RunIdentity identity, CancellationToken cancellationToken)
    {
        HostRun run = RunOf(identity.On(topology));
        HostSession session = await HostSession.OpenAsync(connector, targets.Resolve(host, topology), run, cancellationToken);
        var probe = new HealthProbe(new EtcdHealthClient(), connector, targets, host);
        return new ClientRenewal(desired, stagingPath, session, probe, run.Log, TimeProvider.System);
    }

    /// <summary>Lets the API server of a control plane's host, which is connected to now, use the members.</summary>
    /// <param name="time">That an API server has to come back.</param>
    public async Task<ApiServerUpdate> ApiServerUpdateAsync(
        EtcdSshTarget host, RunIdentity identity, TimeSpan time, CancellationToken cancellationToken)
    {
        ClientRenewal client = await ClientRenewalAsync(topology, host, identity, cancellationToken);
        var log = new OperationLog(pipeline.WriteVerbose, pipeline.WriteWarning);
        return new(topology, stagingPath, client, ApiServerOn(host, client.Session, time), log);
    }

    /// <summary>The API server of a control plane host that is connected already.</summary>
    /// <param name="timeout">The time that the API server has to become ready.</param>
    public ApiServerHost ApiServerOn(EtcdSshTarget host, HostSession session, TimeSpan timeout) => new(
        session, token => connector.ConnectAsync(targets.Resolve(host, topology), token), timeout,
        new OperationLog(pipeline.WriteVerbose, pipeline.WriteWarning), TimeProvider.System);

    /// <summary>Restarts the API servers after a restore.</summary>
    /// <param name="recorded">The topology with the control plane hosts that are recorded now.</param>
    public RestoreApiServers RestoreApiServers(EtcdTopology recorded, HostRun run, TimeSpan timeout) => new(
        recorded,
        async (host, token) =>
            ApiServerOn(host, await HostSession.OpenAsync(connector, targets.Resolve(host, topology), run, token), timeout),
        timeout, Events, TimeProvider.System);

    private EtcdClusterClient NewClient() => new(ProbeWithFallback(), Hosts, stagingPath, AnswerTime);

    private HealthProbe ProbeWithFallback() => new(new EtcdHealthClient(), connector, targets, directFirst: !topology.ThroughSsh);

    private void Report(EtcdMember? member, string text)
    {
        if (member is null)
        {
            pipeline.WriteVerbose(text);
            _parent.Report(text);
            return;
        }

        HostProgress.Child? child;
        lock (_progress)
        {
            if (!_progress.TryGetValue(member.Name, out child))
            {
                child = _progress[member.Name] = _parent.Start(member.Name);
            }
        }

        child.Report(text);
    }
}
