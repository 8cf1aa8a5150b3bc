using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Installs a cluster, or applies a changed topology to an existing cluster.</summary>
/// <remarks>
/// <para>The cmdlet runs the host checks of Test-EtcdHost, summarizes its plan, and prompts for confirmation, unless you specify
/// -Confirm:$false. It then makes the planned changes, verifies every installed file and waits until etcd is healthy. With -WhatIf, the
/// cmdlet shows every change to a file, as Get-EtcdPlan does, and changes nothing.</para>
/// <para>If the cluster already matches the topology, the cmdlet only verifies the installed files and the cluster's health.</para>
/// <para>If the installation fails on one host, it continues on the other hosts, but no running member is restarted. Run the cmdlet again
/// to resume the installation. If a member does not become healthy, the error includes the last lines of that member's etcd log.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property has an EtcdEndpointHealth object for each member. If the
/// operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_Install and about_EtcdHa_ChangeSetting.</para>
/// </remarks>
/// <parameter name="Member">The members to install or update. The other hosts are not changed, unless this completes a new cluster.
/// Bootstrapping is then turned off on all members.</parameter>
/// <example>
/// <summary>Set up a cluster</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Install-EtcdCluster</code>
/// <para>Shows the plan, prompts once for confirmation, and prints the progress of the installation.</para>
/// </example>
/// <example>
/// <summary>Correct configuration drift in a scheduled job</summary>
/// <code>(Import-EtcdTopology ./etcd.yaml | Install-EtcdCluster -Confirm:$false -ErrorAction Stop).Outcome</code>
/// <para>Changes only what differs from the topology. The command returns Unchanged or Completed. If the installation fails, the error ends
/// the script.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class InstallEtcdClusterCommand : ProcedureCommand
{
    /// <summary>
    /// Specifies what to do if a host has no etcd member installed, but still has etcd data from an earlier installation. With Refuse (the
    /// default), the cmdlet reports an error that says which member and cluster the data belongs to. With MoveAside, the cmdlet adds a time
    /// stamp to the name of the data directory. With Adopt, the new member uses the data if the member ID and cluster ID in the data match
    /// the topology. There is one exception: if the IDs match and the topology has a unique initial-cluster-token, the member uses the data
    /// regardless of this parameter. Data is never deleted.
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
    public SwitchParameter SkipPreflight { get; set; }

    /// <summary>
    /// Changes each member's initial-cluster-state flag from 'new' to 'existing', and restarts one member at a time. With 'new', members
    /// that lose their data start an empty cluster. A first installation makes the change by itself. Use this switch for a cluster that
    /// was built by hand or with EtcdHa 0.1.0, or whose topology has keepBootstrap.
    /// </summary>
    [Parameter]
    public SwitchParameter DisableBootstrap { get; set; }

    /// <summary>
    /// Continues even if restarting a member makes the cluster lose its quorum, as in a single-member cluster. Even with this switch, the
    /// cmdlet first waits for temporary health problems to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    private protected override string Activity => "Applying the topology";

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
            ChecksHosts = !SkipPreflight,
            EndsBootstrap = true,
        };
    }
}
