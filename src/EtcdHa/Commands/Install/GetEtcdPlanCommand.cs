using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Previews an installation's changes on the workstation and on the hosts.</summary>
/// <remarks>
/// <para>The cmdlet changes nothing. It inspects all hosts in parallel, with one SSH connection and one round trip per host. It compares
/// each host with the state that the following cmdlets would produce: New-EtcdKubeadmConfig, New-EtcdCertificateSet,
/// Install-EtcdKubeletService, Copy-EtcdMemberFiles and Install-EtcdStaticPod. The cmdlet returns a plan that has one step for each
/// necessary change. For a new cluster, the plan also lists known advisories for the etcd version.</para>
/// <para>Each step shows the host, the path or systemd unit to change, and the reason for the change. For a file, the step shows the hash,
/// owner and mode before and after the change. For a text file that will be replaced, the step also shows a diff. A step also shows whether
/// it restarts a systemd unit or a running etcd, and how it affects the quorum.</para>
/// <para>The plan contains only the hashes of keys and certificates, not their content. A key or certificate that does not exist yet has no
/// hash. For a new cluster, the cmdlet generates the initial-cluster-token and stores it in the plan.</para>
/// <para>If a host cannot be inspected or fails a check, the cmdlet reports an error for that host and returns no plan. To get a plan
/// without that host, select the other members with -Member. To make the changes, run Install-EtcdCluster.</para>
/// <para>See about_EtcdHa_Install and about_EtcdHa_ChangeSetting.</para>
/// </remarks>
/// <parameter name="Member">The members whose changes are planned.</parameter>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Get-EtcdPlan</code>
/// <para>Shows the changes for each host, followed by a summary. In the output, "+" means create, "~" means update, "&gt;" means move
/// aside, and "!" means the restart of a systemd unit, such as the kubelet. If a change restarts etcd, the line below it says so.</para>
/// </example>
/// <example>
/// <summary>Find the steps that restart etcd</summary>
/// <code>$plan = Get-EtcdPlan ./etcd.yaml; $plan.Steps | Where-Object RestartsEtcd</code>
/// <para>Returns the steps that restart a running etcd.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdPlan")]
[OutputType(typeof(EtcdPlan))]
public sealed class GetEtcdPlanCommand : ClusterCommand
{
    /// <summary>
    /// Specifies what to do if a host has no installed member but still has etcd data from an earlier member. With Refuse (the default),
    /// the cmdlet reports an error that says which member and cluster the data belongs to. With MoveAside, the cmdlet adds a time stamp to
    /// the name of the data directory. With Adopt, the new member uses the data if the member ID and cluster ID in the data match the
    /// topology. There is one exception. If the topology has a unique initial-cluster-token, matching IDs prove that the data belongs to
    /// the member being installed. The member then uses the data regardless of this parameter. Data is never deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    private protected override string Activity => "Planning";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Install, members);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        // The plan's view shows its warnings.
        var planner = new InstallPlanner(cluster.Context.With(cluster.Events with { Warning = _ => { } }));
        PlanningResult planned = await planner.PlanAsync(cluster.Request(new() { StaleData = StaleData }), cancellationToken);
        if (planned.CompletePlan is not { } plan)
        {
            return;
        }

        // The plan is still useful on hosts that fail the preflight, so their errors become its warnings.
        List<string> warnings = [.. plan.Warnings];
        ClusterContext context = cluster.Context.With(plan.Topology) with
        {
            Settings = cluster.Context.Settings with { IsDryRun = true },
            Events = cluster.Events with
            {
                Warning = text => warnings.Add(text.Summary("Install-EtcdCluster -WhatIf shows the commands.")),
                HostFailed = (_, error) => warnings.Add(error.Message),
            },
        };
        if (!plan.IsEmpty && InstallPreflight.Of(context, planned.Request, anyData: false, planned.Facts) is { } preflight)
        {
            await preflight(cancellationToken);
        }

        cluster.Pipeline.WriteObject(plan with { Warnings = warnings });
    }
}
