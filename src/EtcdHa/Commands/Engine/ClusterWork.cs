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

    /// <summary>
    /// The client for etcd's API. It tries a direct connection first and falls back to SSH. If the topology sets throughSsh, it starts with
    /// SSH.
    /// </summary>
    public EtcdClusterClient Etcd => _etcd ??= NewClient();

    /// <summary>The context of an operation that only reads.</summary>
    public ClusterContext Context => new(topology, stagingPath, Hosts, Etcd)
    {
        Settings = new() { ThrottleLimit = throttleLimit },
        Events = Events,
        Ssh = new(connector, targets),
    };

    /// <summary>
    /// Runs the safety checks of <see cref="ClusterGuard"/>. Afterwards, <see cref="Topology"/> contains the cluster ID if the cluster has
    /// been bootstrapped.
    /// </summary>
    /// <param name="run">The identity of this cmdlet execution, used to record the cluster ID and remove leftover restore files; null if
    /// nothing may be written, as with -WhatIf.</param>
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

    /// <summary>
    /// Waits for the command's work to finish. After an error or Ctrl+C, records in the hosts' journals that the command failed.
    /// </summary>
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

    /// <summary>
    /// Creates the <see cref="HostRun"/>, which holds the identity and the log of this cmdlet execution. An SSH session may change its host
    /// only if it has a <see cref="HostRun"/>.
    /// </summary>
    public HostRun RunOf(RunIdentity identity) => new(identity, new OperationLog(pipeline.WriteVerbose, pipeline.WriteWarning));

    public PlanRequest Request(EtcdPlanSettings settings) => new(topology, members, stagingPath, settings);

    /// <summary>
    /// Creates a health probe that queries the members directly or through SSH. The client certificate is supplied by the code that uses
    /// the probe.
    /// </summary>
    public HealthProbe Probe() => new(new EtcdHealthClient(), topology.ThroughSsh ? connector : null, targets);

    /// <summary>Creates the context (connections, settings and log) for an operation that is allowed to change hosts.</summary>
    /// <param name="identity">Identifies this cmdlet execution in locks and journals. Its Cluster property must already be set.</param>
    /// <param name="settings">The operation's timeouts and options. The cmdlet's -ThrottleLimit overrides the limit in these
    /// settings.</param>
    public ClusterContext ContextFor(RunIdentity identity, OperationSettings settings)
        => Context with { Run = RunOf(identity), Settings = settings with { ThrottleLimit = throttleLimit } };

    /// <summary>Runs a procedure and writes its <see cref="EtcdOperation"/>, unless it was refused or not confirmed.</summary>
    /// <exception cref="ProcedureFailedException">The procedure did not complete.</exception>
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

    /// <summary>Asks the user to confirm a plan. With -WhatIf, only shows the plan.</summary>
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
            // Close the SSH sessions even if closing the etcd client failed. Otherwise, the hosts would stay locked.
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
