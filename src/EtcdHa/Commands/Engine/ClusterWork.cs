using System.Collections.Concurrent;
using EtcdHa.Async;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>The connections and output streams for the work on one cluster. Disposing it closes the connections.</summary>
internal sealed class ClusterWork(
    EtcdTopology topology,
    IReadOnlyList<EtcdMember> members,
    string stagingPath,
    int throttleLimit,
    string activity,
    IPipeline pipeline,
    ListedHosts connector,
    SshTargetResolver targets) : IAsyncDisposable
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, HostProgress.Child> _progress = [];
    private readonly HostProgress _parent = new(pipeline, activity, members.Count, TimeProvider.System);
    private readonly HostErrors _errors = new(pipeline);
    private readonly ConcurrentQueue<FollowUp> _followUps = [];
    private readonly RunTimer _timer = new(TimeProvider.System);
    private readonly SilentHosts _silent = new(connector);
    private int _hasNotedRoute;
    private EtcdClusterClient? _etcd;

    // The guard has its own client, because it reads the credentials before a procedure may have replaced them.
    private EtcdClusterClient? _guardEtcd;

    public EtcdTopology Topology => topology;
    public IReadOnlyList<EtcdMember> Members => members;
    public string StagingPath => stagingPath;
    public int ThrottleLimit => throttleLimit;
    public IPipeline Pipeline => pipeline;
    public ISshConnector Connector => _silent;

    /// <inheritdoc cref="SilentHosts.ForOptionalHosts"/>
    public ISshConnector OptionalConnector => _silent.ForOptionalHosts();

    public EtcdRoute Route => field ??= new(OptionalConnector, targets) { Silent = _silent.Ports, FellBack = NoteRoute };

    /// <summary>The description of the last phase that began to change the cluster; null before the first.</summary>
    public string? LastPhase { get; private set; }

    /// <summary>Whether the cluster is a copy that the command is about to create. It has no status to take next steps from.</summary>
    public bool IsDrill { get; set; }

    /// <summary>Selects the warnings that the operator has already seen.</summary>
    public Predicate<Message> IsRepeated { get; init; } = _ => false;

    public ClusterHosts Hosts => field ??= new(_silent, member => targets.Resolve(member, topology)) { Silent = _silent };

    public EtcdClusterClient Etcd => _etcd ??= NewClient();

    /// <summary>The context for a read-only operation.</summary>
    public ClusterContext Context => new(topology, stagingPath, Hosts, Etcd)
    {
        Settings = new() { ThrottleLimit = throttleLimit },
        Events = Events,
        Ssh = new(_silent, targets) { Route = Route },
    };

    /// <summary>
    /// Runs the <see cref="ClusterGuard"/>, and sets the cluster ID in <see cref="Topology"/> if the cluster has been bootstrapped.
    /// </summary>
    /// <param name="run">Null if nothing may be written, as with -WhatIf. Otherwise, a missing identity is saved in the topology, and
    /// the temporary files of a finished restore are removed from the hosts.</param>
    /// <exception cref="EtcdHaException">A safety check failed. See <see cref="ClusterGuard.CheckAsync(CancellationToken)"/>.</exception>
    public async Task GuardAsync(ChangeRequest request, RunIdentity? run, CancellationToken cancellationToken)
    {
        _parent.Report("Connecting to the hosts, and checking which cluster they belong to");
        _guardEtcd = NewClient();
        var guard = new ClusterGuard(topology, stagingPath, request, Hosts, _guardEtcd, throttleLimit, TimeProvider.System);
        try
        {
            await guard.CheckAsync(cancellationToken);
        }
        catch (EtcdHaException e)
        {
            await AdviseAsync(e, cancellationToken);
            throw;
        }

        if (run is not null)
        {
            await guard.FinishBookkeepingAsync(RunOf(run.On(topology)), cancellationToken);
        }

        topology = guard.Topology;
    }

    public RunEvents Events => new()
    {
        Verbose = pipeline.WriteVerbose,
        Warning = Warn,
        Recommend = _followUps.Enqueue,
        Progress = Report,
        Notice = text => pipeline.WriteHost(text, activity),
        Built = cluster => pipeline.WriteHost(FirstInstallation.NextSteps(cluster), activity),
        Changing = phase => LastPhase = phase,
        PhaseEnded = phase => pipeline.WriteHost(phase.ToString(), activity),
        HostFailed = (member, error) =>
        {
            Hosts.Fail();
            _errors.Write(error, member, member.Name);
        },
    };

    /// <summary>Awaits the work. After a failure or Ctrl+C, the hosts' journals record the run as failed.</summary>
    public async Task FinishAsync(Task work, CancellationToken cancellationToken)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (e is not ClusterSkippedException)
        {
            Hosts.Fail();
            await AdviseAsync(e, cancellationToken);
            await RecommendAsync(cancellationToken);
            throw;
        }

        await RecommendAsync(cancellationToken);
    }

    /// <summary>A session needs a <see cref="HostRun"/> before it may change its host.</summary>
    public HostRun RunOf(RunIdentity identity)
        => new(identity, new OperationLog(pipeline.WriteVerbose, Warn)) { Timer = _timer };

    /// <summary>Writes an error for each member that fails a check, and leaves it out of <see cref="Members"/>.</summary>
    public void KeepPassing(Action<EtcdMember> check)
    {
        List<Failure> failures = [];
        foreach (EtcdMember member in members)
        {
            try
            {
                check(member);
            }
            catch (EtcdHaException e)
            {
                failures.Add(new(e, member));
            }
        }

        members = [.. members.Except(failures.Select(failure => failure.Member!))];
        WriteErrors(failures);
    }

    /// <summary>Writes non-terminating errors, with the commands that resolve them.</summary>
    public async Task WriteErrorsAsync(IReadOnlyList<Failure> failures, CancellationToken cancellationToken)
    {
        CountFailure();
        EtcdHaException[] resolvable =
        [
            .. failures.Select(failure => failure.Error).OfType<EtcdHaException>()
                .Where(error => ErrorProposals.FindCommand(error) is not null),
        ];
        try
        {
            EtcdClusterStatus? status = null;
            foreach (EtcdHaException error in resolvable)
            {
                status ??= await ReadStatusForAdviceAsync(cancellationToken);
                ErrorAdvice.Add(error, status);
            }
        }
        finally
        {
            WriteErrors(failures);
        }
    }

    public PlanRequest Request(EtcdPlanSettings settings) => new(topology, members, stagingPath, settings);

    /// <summary>Creates the context for an operation that may change hosts.</summary>
    /// <param name="identity">Its Cluster property must already be set.</param>
    /// <param name="settings">Its ThrottleLimit is replaced with the cmdlet's.</param>
    public ClusterContext ContextFor(RunIdentity identity, OperationSettings settings) => Context with
    {
        Run = RunOf(identity),
        Settings = settings with { ThrottleLimit = throttleLimit },
    };

    /// <summary>Runs a procedure, and writes its <see cref="EtcdOperation"/> unless it was refused or not confirmed.</summary>
    /// <exception cref="ProcedureFailedException">The operation did not complete.</exception>
    public async Task RunAsync(ClusterContext context, Func<ClusterContext, Procedure> create, CancellationToken cancellationToken)
    {
        try
        {
            if (await Runner.RunAsync(context, create, ConfirmAsync, cancellationToken) is { } operation)
            {
                pipeline.WriteObject(operation);
                topology = operation.Topology;
            }
            else
            {
                _followUps.Clear();
            }
        }
        catch (ProcedureFailedException e)
        {
            if (e.Operation.Outcome == EtcdRunOutcome.Refused)
            {
                _followUps.Clear();
            }
            else
            {
                pipeline.WriteObject(e.Operation);
            }

            foreach (Failure failure in e.Failures)
            {
                ErrorAdvice.AddUseOfCopies(failure.Error);
            }

            topology = e.Operation.Topology;
            await AdviseAsync(e.Cause.Error, cancellationToken);
            throw;
        }
    }

    /// <summary>Asks the user to confirm a plan. With -WhatIf, only shows the plan.</summary>
    public Task<bool> ConfirmAsync(PlanPrompt plan) => pipeline.ShouldProcessAsync(plan.Full, plan.Brief + "\nRun this plan?", activity);

    /// <summary>
    /// Waits until this cluster may be changed, if the pipeline has several clusters. <see cref="ConfirmAsync"/> also waits, so only a
    /// change that needs no confirmation must call this method.
    /// </summary>
    public async Task BeginChangesAsync()
    {
        if (pipeline is ClusterPipeline shared)
        {
            await shared.BeginChangesAsync();
        }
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
            if (_etcd is not null)
            {
                await _etcd.DisposeAsync();
            }

            if (_guardEtcd is not null)
            {
                await _guardEtcd.DisposeAsync();
            }
        }
        finally
        {
            // Close the SSH sessions even if closing the etcd client failed. Otherwise, the hosts would stay locked.
            _silent.Dispose();
            await Hosts.DisposeAsync();
        }
    }

    public Task<StatusFacts> ReadFactsAsync(StatusOptions options, CancellationToken cancellationToken)
        => pipeline.RepeatAfterPromptAsync(() => Reader(options).ReadFactsAsync(topology, stagingPath, cancellationToken));

    /// <summary>If the query fails, the status gives the reason.</summary>
    public Task<EtcdClusterStatus> ReadStatusAsync(StatusOptions options, CancellationToken cancellationToken)
        => ReadStatusAsync(topology, options, cancellationToken);

    // An operator who raises -Timeout wants to wait for slow logins too.
    private ClusterStatusReader Reader(StatusOptions options) => new(
        _silent.ForOptionalHosts(options.Limits.SilentHost),
        options.Limits.Cluster > FactLimits.DefaultTimeout ? targets.Allowing(options.Limits.Host) : targets, options, TimeProvider.System)
    {
        Silent = _silent.Ports,
    };

    private void Warn(Message text)
    {
        if (!IsRepeated(text))
        {
            pipeline.WriteWarning(text);
        }
    }

    private void NoteRoute()
    {
        if (Interlocked.Exchange(ref _hasNotedRoute, 1) == 0)
        {
            pipeline.WriteHost($"{topology}: {EtcdRoute.Note}.", activity);
        }
    }

    // Adds the next steps of the diagnosis to an error that the state of the cluster has caused.
    private async Task AdviseAsync(Exception error, CancellationToken cancellationToken)
    {
        CountFailure();
        if (IsDrill && error is EtcdHaException ofDrill)
        {
            ErrorAdvice.ReplaceForDrill(ofDrill);
        }
        else if (error is EtcdHaException { Findings.Count: 0 } own && ErrorAdvice.Applies(own))
        {
            ErrorAdvice.Add(own, await ReadStatusForAdviceAsync(cancellationToken));
        }
    }

    private async Task RecommendAsync(CancellationToken cancellationToken)
    {
        if (_followUps.IsEmpty || cancellationToken.IsCancellationRequested)
        {
            return;
        }

        // The operator's variable does not have the changes of this command, but the staged copy does.
        string staged = new StagingFolder(stagingPath).TopologyPath;
        if (topology.Path is null && File.Exists(staged))
        {
            topology = topology with { Path = staged };
        }

        EtcdClusterStatus status = await ReadStatusForAdviceAsync(cancellationToken);
        if (ErrorAdvice.AfterWarnings(_followUps.Distinct(), StatusFacts.Behind(status)!) is { } steps)
        {
            pipeline.WriteWarning(steps);
        }
    }

    // The diagnosis can take many seconds. The failure is counted first, so that no further cluster is changed in the meantime.
    private void CountFailure() => (pipeline as ClusterPipeline)?.Fail();

    // This command still holds the locks.
    private Task<EtcdClusterStatus> ReadStatusForAdviceAsync(CancellationToken cancellationToken)
        => ReadStatusAsync(TopologyResolver.ResolveForAdvice(topology), new() { IgnoresLocks = true }, cancellationToken);

    private Task<EtcdClusterStatus> ReadStatusAsync(EtcdTopology cluster, StatusOptions options, CancellationToken cancellationToken)
        => pipeline.RepeatAfterPromptAsync(() => Reader(options).ReadAsync(cluster, stagingPath, cancellationToken));

    private void WriteErrors(IReadOnlyList<Failure> failures)
    {
        foreach (Failure failure in failures)
        {
            if (failure.Member is { Name: var host })
            {
                _errors.Write(failure.Error, host, host);
            }
            else
            {
                pipeline.WriteError(ErrorRecords.From(failure.Error, topology));
            }
        }
    }

    private EtcdClusterClient NewClient() => new(new(new EtcdHealthClient(), Route), Hosts, stagingPath, ResponseTimeout);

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
                child = _parent.Start(member.Name);
                _progress[member.Name] = child;
            }
        }

        child.Report(text);
    }
}
