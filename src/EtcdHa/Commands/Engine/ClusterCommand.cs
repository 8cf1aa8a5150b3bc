using System.Collections.Concurrent;
using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that work on whole clusters over SSH. Clusters and their hosts are processed in parallel, so
/// <c>RunAsync</c> must not keep the state of a cluster in a field. The cmdlets in a pipeline share one connection per host, which closes
/// when the pipeline ends.
/// </summary>
public abstract class ClusterCommand : MemberCommand
{
    private readonly ConcurrentDictionary<FleetCluster, ClusterWork> _unfinished = [];
    private SshTargetResolver? _targets;
    private SshConnectionLease? _connections;
    private FleetOptions? _options;

    /// <summary>
    /// The topology, the path of a topology file, or the result of an earlier command that contains the topology. The default is the file
    /// etcd.yaml in the current location.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation, PSDefaultValue(Help = "./etcd.yaml")]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The SSH user name and password. They apply to every host that has no password in its own SSH settings. The cmdlet tries the SSH keys
    /// first, and then tries the password on one host before the others. The password is also used for sudo. It is not sent to jump hosts.
    /// By default, an interactive session prompts for a password when a host needs one.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>The maximum number of hosts of each cluster to process in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public virtual int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <summary>
    /// The maximum number of clusters to process in parallel if you pipe in several clusters. Results keep the order of the pipeline. If
    /// another parameter names one host or file for all clusters, they are processed one at a time. See about_EtcdHa_Operations.
    /// </summary>
    [Parameter, ValidateRange(1, 256)]
    public virtual int ClusterThrottleLimit { get; set; } = FleetOptions.DefaultThrottleLimit;

    /// <summary>
    /// The number of failed clusters after which the cmdlet skips the remaining clusters. A change that is in progress is not interrupted.
    /// The cmdlet writes a ClusterSkipped error for each skipped cluster.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue), PSDefaultValue(Help = "1 if the cmdlet changes clusters; otherwise no limit")]
    public virtual int? FailureLimit { get; set; }

    /// <summary>True if the cmdlet is read-only or was called with -WhatIf.</summary>
    private protected bool IsDryRun { get; private set; }

    private protected SshTargetResolver Targets
        => _targets ??= SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken);

    private SshConnectionLease Connections => _connections ?? throw new InvalidOperationException("The cmdlet has not begun.");

    private FleetOptions Options => _options ?? throw new InvalidOperationException("The cmdlet's input has not ended.");

    private protected abstract string Activity { get; }

    // A cmdlet that works on whole clusters asks once per cluster, not once per member.
    private protected override string? Effect => null;

    private protected override StagingUse Staging => StagingUse.Needed;

    /// <summary>Whether the cmdlet changes clusters. Such a cmdlet must call ShouldProcess before its first change.</summary>
    private protected virtual bool ChangesClusters => false;

    /// <summary>Whether clusters must be processed one at a time, because a parameter specifies one host or file for all of them.</summary>
    private protected virtual bool IsSequential => false;

    /// <summary>
    /// The hosts outside the topology that parameters name, with null for a parameter that is not set. The cmdlet can log in to no other.
    /// </summary>
    private protected virtual IEnumerable<string?> NamedHosts => [];

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        base.BeginProcessing();
        _connections = RunspaceConnections.Take();
        IsDryRun = !MyInvocation.MyCommand.Parameters.ContainsKey("WhatIf") || this.IsWhatIf();
        Begin();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    /// <inheritdoc/>
    protected sealed override void EndProcessing()
    {
        _options = FleetOptions.Of(this, IsSequential ? 1 : ClusterThrottleLimit, FailureLimit, ChangesClusters && !IsDryRun);
        try
        {
            base.EndProcessing();
        }
        finally
        {
            if (IsInterrupted && ChangesClusters && !IsDryRun)
            {
                ReportInterruption();
            }
        }
    }

    /// <summary>Validates the parameters before the first input. Runs on the pipeline thread.</summary>
    private protected virtual void Begin()
    {
    }

    /// <summary>The request that <see cref="Core.Engine.ClusterGuard"/> checks; null if the cmdlet changes nothing.</summary>
    private protected virtual ChangeRequest? ChangeOf(IReadOnlyList<EtcdMember> members) => null;

    private protected virtual async Task GuardAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (ChangeOf(cluster.Members) is { } request)
        {
            await cluster.GuardAsync(request, IsDryRun ? null : ThisRun, cancellationToken);
        }
    }

    private protected string ConnectionMessage(ResolvedSshTarget target) =>
        Connections.IsConnected(target) ? $"using the open connection to {target}" : $"connecting to {target.ToPath()}";

    private protected sealed override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        FleetCluster[] clusters =
        [
            .. from work in members
               group work.Member by (work.Topology, work.StagingPath) into chosen
               let topology = chosen.Key.Topology
               select new FleetCluster(topology, [.. topology.Members.Where(chosen.Contains).Union(chosen)], chosen.Key.StagingPath)
               {
                   NamedHosts = [.. NamedHosts.OfType<string>()],
               },
        ];
        var fleet = new Fleet(pipeline, Activity, Options, Connections, Targets);
        if (await fleet.RunAsync(clusters, ProcessClusterAsync, cancellationToken) > 0)
        {
            Verdict?.MarkIncomplete();
        }
    }

    private async Task ProcessClusterAsync(
        FleetCluster cluster, IPipeline pipeline, ListedHosts connector, CancellationToken cancellationToken)
    {
        await using var work = new ClusterWork(
            cluster.Topology, cluster.Members, cluster.StagingPath, ThrottleLimit, Activity, pipeline, connector, Targets)
        {
            IsRepeated = IsRepeated,
        };
        _unfinished[cluster] = work;
        try
        {
            await GuardAsync(work, cancellationToken);
            await work.FinishAsync(RunAsync(work, cancellationToken), cancellationToken);
        }
        finally
        {
            if (!cancellationToken.IsCancellationRequested)
            {
                _unfinished.TryRemove(cluster, out _);
            }
        }
    }

    private protected bool HasBegunChanges => _unfinished.Values.Any(cluster => cluster.LastPhase is not null);

    /// <summary>Runs on the pipeline thread after Ctrl+C, when only the host can still show text.</summary>
    private protected virtual void ReportInterruption()
    {
        foreach (ClusterWork cluster in _unfinished.Values)
        {
            CommandLine status = CommandText.Status(cluster.Topology, cluster.StagingPath);
            string phase = cluster.LastPhase is { } last ? $" The last phase that had begun was: {last}." : "";
            Host.Warn(
                $"{MyInvocation.MyCommand.Name} was interrupted on {cluster.Topology}.{phase} To resume, run the same command again. "
                + "To see the state of the cluster, run:" + status,
                this.CurrentFolder());
        }
    }

    /// <summary>
    /// Opens a session to the host of each selected member in parallel. A host that fails gets a non-terminating error, and a test
    /// then does not pass.
    /// </summary>
    private protected async Task ForEachHostAsync(
        ClusterWork cluster, Func<EtcdMember, HostSession, HostOutput, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        int succeeded = 0;
        await HostFanOut.RunAsync(
            cluster.Pipeline,
            Activity,
            cluster.Members,
            member => member.Name,
            ThrottleLimit,
            async (member, output, token) =>
            {
                ResolvedSshTarget target = Targets.Resolve(member, cluster.Topology);
                foreach (string text in target.Notices.Append(ConnectionMessage(target)))
                {
                    output.Log.Verbose($"{member}: {text}");
                }

                cluster.Hosts.ThrowIfUnusable(member);
                HostRun? run = IsDryRun ? null : cluster.RunOf(ThisRun.On(cluster.Topology)) with { Log = output.Log, Stopping = token };
                await using HostSession session = await HostSession.OpenAsync(cluster.Connector, target, run, token, output.Log);
                try
                {
                    await work(member, session, output, token);
                }
                catch
                {
                    run?.HasFailed = true;
                    throw;
                }

                await session.CleanUpInterruptedRunAsync(token);
                Interlocked.Increment(ref succeeded);
            },
            cancellationToken);
        if (succeeded < cluster.Members.Count)
        {
            Verdict?.MarkIncomplete();
        }
    }

    /// <summary>Processes one cluster. Runs on the thread pool, for several clusters at the same time.</summary>
    private protected abstract Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken);
}
