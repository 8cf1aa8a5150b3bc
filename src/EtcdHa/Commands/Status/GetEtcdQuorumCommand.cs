using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>Shows a running cluster as it is: who votes, who serves, and what one more loss would mean.</summary>
/// <remarks>
/// <para>The members are those of etcd's own list, also where the topology has others. Each is asked directly, through its host's SSH
/// connection where it does not answer so, and its host is looked at where it does not answer at all: a member that could not be asked is
/// Unknown, which is neither healthy nor dead. Nothing is changed.</para>
/// </remarks>
/// <example>
/// <summary>Before a host is switched off</summary>
/// <code>$topology | Get-EtcdQuorum</code>
/// <para>SpareFailures tells how many members may be away at the same time.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdQuorum")]
[OutputType(typeof(EtcdQuorum))]
public sealed class GetEtcdQuorumCommand : ClusterCommand
{
    private protected override string Activity => "Looking at the cluster";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterView view = await cluster.Context.ObserveAsync([], cancellationToken);
        cluster.Pipeline.WriteObject(view.Quorum with { StagingPath = cluster.StagingPath });
    }
}
