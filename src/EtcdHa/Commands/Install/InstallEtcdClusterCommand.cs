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
    /// <summary>What is done about data that an earlier member left where none is installed: Refuse (the default) is an error that says
    /// whose it is, MoveAside renames it with a time stamp, Adopt goes on with it when its member and cluster ID are the expected ones. The
    /// member's own data, proved by the cluster's own token, is always gone on with; nothing is deleted.</summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>Seconds a kubelet has to come up after its restart.</summary>
    [Parameter, Duration(1, 600)]
    public TimeSpan KubeletTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Seconds the cluster has to become healthy.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Does not check the hosts as Test-EtcdHost does.</summary>
    [Parameter]
    public SwitchParameter SkipHostCheck { get; set; }

    /// <summary>Switches every member that still has initial-cluster-state=new to existing, with one restart each. The first build writes
    /// new, as the kubeadm guide does. With that value, a majority that loses its data at the same time starts an empty cluster by itself.
    /// The switch has no effect in the first build.</summary>
    [Parameter]
    public SwitchParameter DisableBootstrap { get; set; }

    /// <summary>Goes on also where the running cluster stops answering by it, after waiting for what can be waited for.</summary>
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
