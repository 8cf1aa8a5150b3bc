using System.Collections.Concurrent;
using EtcdHa.Async;
using EtcdHa.Core.Features.Status;

namespace EtcdHa.Commands;

/// <summary>Shows on one screen how clusters are.</summary>
/// <remarks>
/// <para>Of one cluster its members, database, certificates and backup are shown; of several those that are not Ok, the gravest first, with
/// why. Get-EtcdClusterStatus gives the same as objects, and explains the states.</para>
/// </remarks>
/// <example>
/// <summary>How is it?</summary>
/// <code>$topology | Show-EtcdCluster</code>
/// <para>Its state, what is wrong, and each member.</para>
/// </example>
/// <example>
/// <summary>What needs me this morning?</summary>
/// <code>Get-ChildItem ./clusters/*/etcd.yaml | Show-EtcdCluster -BackupPath ./clusters/*/backups</code>
/// <para>How many clusters are how, then those that are not Ok.</para>
/// </example>
[Cmdlet(VerbsCommon.Show, "EtcdCluster")]
[OutputType(typeof(string))]
public sealed class ShowEtcdClusterCommand : ClusterStatusCommand
{
    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        ConcurrentBag<EtcdClusterStatus> clusters = [];
        await QueryAsync(members, clusters.Add, pipeline, cancellationToken);
        foreach (string line in StatusReport.ForPerson(clusters))
        {
            pipeline.WriteObject(line);
        }
    }
}
