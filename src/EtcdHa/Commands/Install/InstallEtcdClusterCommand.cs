using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Installs a cluster, or makes an existing cluster match its topology.</summary>
/// <remarks>
/// <para>The command shows the plan of Get-EtcdPlan and asks for confirmation, unless -Confirm:$false is given. It then checks
/// the hosts as Test-EtcdHost does, makes the changes, verifies every file, and waits until etcd is healthy. -WhatIf shows the plan and
/// changes nothing.</para>
/// <para>If the cluster already matches the topology, the command only verifies its files and its health. If a host fails, the other hosts
/// are still installed, as long as no running member has to restart. Run the command again to resume. If a member does not become healthy,
/// the error has the last lines of its log.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdRun with every step, file check and health
/// check. If the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Set up a cluster</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Install-EtcdCluster</code>
/// <para>Shows the plan, asks once, and prints a line for each phase.</para>
/// </example>
/// <example>
/// <summary>Remove drift from a scheduled job</summary>
/// <code>(Import-EtcdTopology ./etcd.yaml | Install-EtcdCluster -Confirm:$false -ErrorAction Stop).Outcome</code>
/// <para>Changes only what differs, and returns Unchanged or Completed. Any other outcome ends the script.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class InstallEtcdClusterCommand : ProcedureCommand
{
    /// <summary>
    /// Specifies what to do if a host has etcd data from an earlier member but no installed member. Refuse (the default) reports an error
    /// that names the member and cluster of the data. MoveAside renames the data directory with a time stamp. Adopt uses the data if its
    /// member ID and cluster ID are the expected ones. If the cluster's unique initial-cluster-token proves that the data is the member's
    /// own, the data is always used. No data is deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>
    /// How long to wait for a kubelet to start after its restart. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for the cluster to become healthy. Specify a duration such as 90s or 5m, or a number of seconds.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Skips the preflight checks of Test-EtcdHost.</summary>
    [Parameter]
    public SwitchParameter SkipHostCheck { get; set; }

    /// <summary>
    /// Changes each member's initial-cluster-state from 'new' to 'existing', which restarts that member once. A cluster is installed with
    /// 'new', as in the kubeadm HA etcd guide. With 'new', the members would start an empty cluster if a majority of them lost their data
    /// at the same time. This switch has no effect while a new cluster is being installed.
    /// </summary>
    [Parameter]
    public SwitchParameter DisableBootstrap { get; set; }

    /// <summary>
    /// Continues even if the cluster loses its quorum, for example because it has a single member. The cmdlet first waits for temporary
    /// problems to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    private protected override string Activity => "Installing the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Install, members);

    private protected override OperationSettings Limits => new()
    {
        KubeletTimeout = KubeletTimeout,
        HealthTimeout = HealthTimeout,
        MayLoseQuorum = AllowQuorumLoss,
    };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
    {
        var settings = new EtcdPlanSettings { StaleData = StaleData, DisableBootstrap = DisableBootstrap };
        return new InstallProcedure(context, new PlanRequest(context.Topology, members, context.StagingPath, settings))
        {
            Options = new() { ChecksHosts = !SkipHostCheck, IsDryRun = context.Settings.IsDryRun },
        };
    }
}
