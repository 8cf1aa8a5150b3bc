using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>Uninstalls a whole cluster from its hosts without deleting its data.</summary>
/// <remarks>
/// <para>The cluster stops, and clients can no longer reach it. Manifests, certificates, kubeadm configurations and data are renamed with a
/// UTC time stamp, so you can recover them. To uninstall only some members and protect the quorum, use Uninstall-EtcdMember.</para>
/// <para>The cmdlet also cleans up a partial installation. A second run reports Unchanged. The staging folder is kept; use
/// Remove-EtcdStaging to remove it.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberRemoval for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Uninstall a cluster</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Uninstall-EtcdCluster</code>
/// <para>Prompts once, then uninstalls all members in parallel.</para>
/// </example>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>$topology | Uninstall-EtcdCluster -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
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

    private protected override string Activity => "Uninstalling the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.UninstallCluster, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UninstallProcedure(context, members, endsCluster: true);
}
