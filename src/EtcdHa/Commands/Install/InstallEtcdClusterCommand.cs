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
/// <para>The result is one EtcdOperation. Its Details are an EtcdRun with every step, file check and health check.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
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
    /// Specifies how to handle data that an earlier member left on a host where no member is installed. Refuse (the default) reports an
    /// error that names the owner of the data. MoveAside renames the data directory with a time stamp. Adopt uses the data if its member ID
    /// and cluster ID are the expected ones. The member's own data, identified by the cluster token, is always used. No data is deleted.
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

    /// <summary>Switches every member that still has initial-cluster-state=new to existing, with one restart each. The first build writes
    /// new, as the kubeadm guide does. With that value, a majority that loses its data at the same time starts an empty cluster by itself.
    /// The switch has no effect in the first build.</summary>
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
