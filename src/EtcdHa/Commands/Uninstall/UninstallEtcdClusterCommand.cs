using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>Takes a whole cluster off its hosts, each as Uninstall-EtcdMember does. Nothing is deleted.</summary>
/// <remarks>
/// <para>The cluster ends: clients lose it. Manifests, certificates, kubeadm configurations and data lie beside their places with a time
/// stamp in UTC, so that a member can be put together again. Naming some members only is an error: Uninstall-EtcdMember takes those off and
/// looks after the quorum. What was half built is taken apart as far as it is there; a second run says Unchanged. The staging folder stays:
/// Remove-EtcdStaging.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberRemoval for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>End a cluster</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Uninstall-EtcdCluster</code>
/// <para>Asks once, then takes all apart at the same time.</para>
/// </example>
/// <example>
/// <summary>See what would be done</summary>
/// <code>$topology | Uninstall-EtcdCluster -WhatIf</code>
/// <para>Looks at the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Uninstall, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UninstallEtcdClusterCommand : UninstallCommand
{
    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Removing the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.UninstallCluster, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UninstallProcedure(context, members, endsCluster: true);
}
