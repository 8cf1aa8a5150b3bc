using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Previews every change that an installation would make on the workstation and on the hosts.</summary>
/// <remarks>
/// <para>The cmdlet inspects all hosts in parallel, with one SSH connection and one round trip per host. It compares each host with the
/// state that these cmdlets would produce: New-EtcdKubeadmConfig, New-EtcdCertificateSet, Install-EtcdKubeletService, Copy-EtcdMemberFiles
/// and Install-EtcdStaticPod. It changes nothing. The plan has one step for each necessary change. The plan also warns about known
/// advisories for the etcd version.</para>
/// <para>Each step shows the host, the path or systemd unit, and the reason for the change. It shows the file's hash, owner and mode before
/// and after the change. It also shows the diff of a replaced text file, any restart of a unit or a running etcd, and the effect on the
/// quorum.</para>
/// <para>Keys and certificates appear only as hashes, and have no hash if they do not exist yet. For a new cluster, the
/// initial-cluster-token is generated and stored in the plan.</para>
/// <para>If a host cannot be inspected or fails a check, the cmdlet reports an error for that host and returns no plan. Use -Member to
/// exclude the host. Pass the plan to Invoke-EtcdPlan, or save it with Export-EtcdPlan.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Get-EtcdPlan</code>
/// <para>Shows one block for each host, followed by a summary. + means created, ~ updated, and ! restarted.</para>
/// </example>
/// <example>
/// <summary>Find the steps that restart etcd</summary>
/// <code>$plan = $topology | Get-EtcdPlan; $plan.Steps | Where-Object RestartsEtcd</code>
/// <para>Returns the steps that restart a running etcd.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdPlan")]
[OutputType(typeof(EtcdPlan))]
public sealed class GetEtcdPlanCommand : PlanCommand
{
    private protected override string Activity => "Planning";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Install, members);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var planner = new ClusterPlanner(cluster.Context);
        PlanningResult planned = await planner.PlanAsync(cluster.Request(Settings), cancellationToken);
        if (planned.Plan is { } plan)
        {
            foreach (string warning in plan.Warnings)
            {
                cluster.Pipeline.WriteWarning(warning);
            }

            cluster.Pipeline.WriteObject(plan);
        }
    }
}
