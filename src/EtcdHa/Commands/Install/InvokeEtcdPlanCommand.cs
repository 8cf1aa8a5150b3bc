using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Commands;

/// <summary>Runs a plan that Get-EtcdPlan created, and makes only the changes that the plan shows.</summary>
/// <remarks>
/// <para>The cmdlet first inspects every host again. Each file on a host must either be unchanged since the plan was made, or already be in
/// its planned state. If a file is in any other state, the cmdlet refuses to run the plan. The cmdlet also refuses a plan file that was
/// edited. If the cmdlet is interrupted, run the same plan again to resume.</para>
/// <para>The cmdlet goes through the same installation phases as Install-EtcdCluster, but skips the host checks of Test-EtcdHost. All
/// members of a new cluster start together. Running members restart one at a time, the leader last. The cmdlet then verifies every
/// installed file and waits until etcd is healthy.</para>
/// <para>With -WhatIf, the cmdlet shows the plan's remaining steps and changes nothing. Some plans make the cluster lose its quorum, for
/// example a plan that restarts the only member of a cluster. The cmdlet runs such a plan only if you specify -AllowQuorumLoss.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdRun with every step, file check and health
/// check. If the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Review a plan, then run it</summary>
/// <code>$plan = $topology | Get-EtcdPlan; $plan; $plan | Invoke-EtcdPlan</code>
/// <para>Shows the plan and then runs it. The cmdlet prints a line for each installation phase.</para>
/// </example>
/// <example>
/// <summary>Run a saved plan and list its steps</summary>
/// <code>(Import-EtcdPlan ./plan.json | Invoke-EtcdPlan).Details.Steps</code>
/// <para>Shows every step with its outcome and duration.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Invoke, "EtcdPlan", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class InvokeEtcdPlanCommand : AsyncCmdlet
{
    private const string Activity = "Running the plan";

    private readonly List<EtcdPlan> _plans = [];
    private SshConnectionLease? _connections;
    private RunIdentity? _run;
    private FleetOptions? _options;
    private bool _isWhatIf;

    /// <summary>The plan from Get-EtcdPlan or Import-EtcdPlan.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true), ValidateNotNull]
    public EtcdPlan Plan { get; set; } = null!;

    /// <summary>The maximum number of hosts to process in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <summary>
    /// The maximum number of clusters to process in parallel if you pipe in several plans. Results keep the order of the pipeline. See
    /// about_EtcdHa_Operations.
    /// </summary>
    [Parameter, ValidateRange(1, 256)]
    public int ClusterThrottleLimit { get; set; } = FleetOptions.DefaultThrottleLimit;

    /// <summary>
    /// The number of failed clusters after which the cmdlet skips the remaining clusters. A change that is in progress is not interrupted.
    /// The cmdlet writes a ClusterSkipped error for each skipped cluster.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue), PSDefaultValue(Help = "1; no limit with -WhatIf")]
    public int? FailureLimit { get; set; }

    /// <summary>
    /// How long to wait for a kubelet to start after its restart. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long to wait for the cluster to become healthy. The cmdlet waits before and after each restart of a running member, and again
    /// after the plan's last step. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>
    /// Runs the plan even if doing so makes the cluster lose its quorum. The cmdlet still waits first, in case an unhealthy member
    /// recovers.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// The SSH user name and password for all hosts whose SSH target has no password. The password is tried once per host, after the keys,
    /// and is also used for sudo. It is not sent to jump hosts.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        _connections = RunspaceConnections.Take();
        _run = MyInvocation.ToRun();
        _isWhatIf = IsWhatIf;
        _options = FleetOptions.Of(this, ClusterThrottleLimit, FailureLimit, changesClusters: !_isWhatIf);
    }

    /// <inheritdoc/>
    protected override void ProcessRecord() => _plans.Add(Plan);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        var targets = new SshTargetResolver(SshEnvironment.Current(), SshParameters.Secrets(Credential, SudoPassword, KeyPassphrase));
        FleetCluster[] clusters =
        [
            .. from plan in _plans
               select new FleetCluster(plan.Topology, [.. plan.Hosts.Select(h => h.Member)], plan.StagingPath) { Plan = plan },
        ];
        await new Fleet(pipeline, Activity, _options!, _connections!, targets).RunAsync(clusters, RunPlanAsync, cancellationToken);

        async Task RunPlanAsync(FleetCluster planned, IPipeline output, ISshConnector connector, CancellationToken token)
        {
            await using var cluster = new ClusterWork(
                StagedTopology.Resolve(planned.Topology, planned.StagingPath), planned.Members, planned.StagingPath, ThrottleLimit,
                Activity, output, connector, targets);
            await cluster.FinishAsync(RunAsync(planned.Plan!, cluster, token), token);
        }
    }

    private OperationSettings Limits => new()
    {
        KubeletTimeout = KubeletTimeout,
        HealthTimeout = HealthTimeout,
        MayLoseQuorum = AllowQuorumLoss,
        IsDryRun = _isWhatIf,
    };

    private async Task RunAsync(EtcdPlan plan, ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (!_isWhatIf)
        {
            await InstallProcedure.RequireQuorum(plan, Limits);
        }

        // Reject a plan file that was edited, and do so before connecting to any host. An edited plan could point to the wrong hosts.
        ClusterPlanner.RequireCurrentOnWorkstation(plan, DateTimeOffset.UtcNow);
        await cluster.GuardAsync(new(ClusterOperation.Install, cluster.Members), _isWhatIf ? null : _run, cancellationToken);
        await cluster.RunAsync(
            cluster.ContextFor(_run!.On(plan.Topology, PlanDocument.Sha256(plan)), Limits),
            context => new InstallProcedure(context, plan) { Options = new() { EndsBootstrap = true } }, cancellationToken);
    }
}
