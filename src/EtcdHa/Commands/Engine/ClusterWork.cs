using EtcdHa.Async;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>
/// The state of a cmdlet's work on one cluster: the host connections and the output streams. Disposing it closes all connections.
/// </summary>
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
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, HostProgress.Child> _progress = [];
    private readonly HostProgress _parent = new(pipeline, activity, members.Count, TimeProvider.System);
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

    /// <summary>Passes the cluster guard. Afterwards <see cref="Topology"/> has the ID of a cluster that has been bootstrapped.</summary>
    /// <param name="run">The run that completes the bookkeeping of earlier runs; null if nothing may be written, as with -WhatIf.</param>
    /// <exception cref="EtcdHaException">Those of <see cref="ClusterGuard.CheckAsync(CancellationToken)"/>.</exception>
    public async Task GuardAsync(ChangeRequest request, RunIdentity? run, CancellationToken cancellationToken)
    {
        var guard = new ClusterGuard(topology, stagingPath, request, Hosts, NewClient, throttleLimit, TimeProvider.System);
        await guard.CheckAsync(cancellationToken);
        if (run is not null)
        {
            await guard.FinishBookkeepingAsync(RunOf(run.On(topology)), cancellationToken);
        }

        topology = guard.Topology;
    }

    /// <summary>The event handlers that write verbose text, warnings, progress, and an error for each failed host.</summary>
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

    /// <summary>Waits for the work. After an error or Ctrl+C, marks the run as failed in the hosts' journals.</summary>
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

    /// <summary>Returns the run that the connections need in order to change their hosts.</summary>
    public HostRun RunOf(RunIdentity identity) => new(identity, new OperationLog(pipeline.WriteVerbose, pipeline.WriteWarning));

    public PlanRequest Request(EtcdPlanSettings settings) => new(topology, members, stagingPath, settings);

    /// <summary>Creates a probe that queries the members with the caller's certificate, directly or through SSH.</summary>
    public HealthProbe Probe() => new(new EtcdHealthClient(), topology.ThroughSsh ? connector : null, targets);

    /// <summary>The context of an operation that changes hosts. The operation decides when the changes begin.</summary>
    /// <param name="identity">The run, already bound to its cluster.</param>
    /// <param name="settings">The operation's limits, apart from the throttle limit.</param>
    public ClusterContext ContextFor(RunIdentity identity, OperationSettings settings)
        => Context with { Run = RunOf(identity), Settings = settings with { ThrottleLimit = throttleLimit } };

    /// <summary>Runs a procedure and writes its <see cref="EtcdOperation"/>, unless it was refused or not confirmed.</summary>
    /// <exception cref="ProcedureFailedException">The run did not complete.</exception>
    public async Task RunAsync(ClusterContext context, Func<ClusterContext, Procedure> create, CancellationToken cancellationToken)
    {
        try
        {
            if (await Runner.RunAsync(context, create, ConfirmAsync, cancellationToken) is { } operation)
            {
                pipeline.WriteObject(operation);
            }
        }
        catch (ProcedureFailedException e) when (e.Operation.Outcome != EtcdRunOutcome.Refused)
        {
            pipeline.WriteObject(e.Operation);
            throw;
        }
    }

    /// <summary>Shows a plan for -WhatIf, or asks for its confirmation.</summary>
    public Task<bool> ConfirmAsync(string plan) => pipeline.ShouldProcessAsync(plan, plan + "\nRun this plan?", activity);

    /// <summary>Returns the active alarms.</summary>
    public async Task<IReadOnlyList<EtcdAlarm>> AlarmsAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync([], cancellationToken);
        return [.. (await ClusterAlarms.ListAsync(Etcd, view, cancellationToken)).Select(a => a with { StagingPath = stagingPath })];
    }

    /// <summary>Compares the members' data hashes.</summary>
    public async Task<IReadOnlyList<EtcdDataComparison>> CompareDataAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync([], cancellationToken);
        return
        [
            .. (await DataComparison.CompareAsync(Etcd, view, cancellationToken)).Select(row => row with { StagingPath = stagingPath }),
        ];
    }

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
            await (_etcd?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
        finally
        {
            // A client that cannot be closed must not keep the hosts locked.
            await Hosts.DisposeAsync();
        }
    }

    /// <summary>Checks the API servers' certificates on the control plane hosts.</summary>
    public Task<IReadOnlyList<ControlPlaneCheck>> CheckControlPlaneAsync(CancellationToken cancellationToken)
        => ControlPlaneCheck.RunAsync(topology, connector, targets, TimeSpan.FromSeconds(30), DateTimeOffset.UtcNow, cancellationToken);

    private EtcdClusterClient NewClient() => new(new SshAccess(connector, targets).ProbeFor(topology), Hosts, stagingPath, ResponseTimeout);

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
