using System.Collections.Concurrent;
using EtcdHa.Async;

namespace EtcdHa.Commands;

/// <summary>Tells of one or a hundred clusters how they are: one row a cluster, as soon as it is known.</summary>
/// <remarks>
/// <para>State is the arithmetic of the quorum: of n members that vote, n / 2 + 1 must serve. Ok: every member serves, one more may fail,
/// and nothing else is wrong. Degraded: one more may fail, but something is not as it should be. AtRisk: one more loss stops the cluster,
/// or an alarm has stopped its writes already. NoQuorum: it does not answer. Unknown: that could not be told, or another cluster answered;
/// it is never Ok. Reason says why, in one line.</para>
/// <para>Not as it should be is a member that does not serve or does not vote yet, one that is 5000 entries behind, members of several
/// minor versions, a database at 80 % of its quota, and a certificate that ends within 30 days: the CA's, one that a member shows
/// clients, or, where the port between members can be reached from here too (2380), one that it shows other members.</para>
/// <para>If the topology has a backup schedule, missing, failing or stale backups make the cluster Degraded (Get-EtcdBackupSchedule). If it
/// lists control plane hosts, so does an API server certificate that is invalid, expires within 30 days or could not be checked. Both
/// checks log in to the hosts. If it lists no control plane hosts, Notes and a warning say that the certificate was not checked.</para>
/// <para>etcd itself is asked, with the healthcheck-client certificate of each cluster's staging folder; nothing is changed, and no other
/// login is made unless -ThroughSsh is given or the topology sets throughSsh.
/// That is also the way to ask a cluster whose client certificate is not here, as after
/// Import-EtcdCluster. A cluster that hangs is Unknown after -Timeout, and holds up no other. A topology that cannot be read is an
/// error, and no row: -ErrorVariable tells a script.</para>
/// </remarks>
/// <example>
/// <summary>One cluster</summary>
/// <code>$topology | Get-EtcdClusterStatus | Format-List *</code>
/// <para>All that is known of it.</para>
/// </example>
/// <example>
/// <summary>All clusters, the gravest first</summary>
/// <code>Get-ChildItem ./clusters/*/etcd.yaml | Get-EtcdClusterStatus | Sort-Object State -Descending</code>
/// <para>Each has its topology and its staging folder in a folder of its own.</para>
/// </example>
/// <example>
/// <summary>Which clusters have no verified backup of today?</summary>
/// <code>$topology | Get-EtcdClusterStatus -BackupPath . | Where-Object VerifiedBackup -LT (Get-Date).Date</code>
/// <para>Where there is no backup, VerifiedBackup is empty, and less than any date.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdClusterStatus")]
[OutputType(typeof(EtcdClusterStatus))]
public sealed class GetEtcdClusterStatusCommand : ClusterStatusCommand
{
    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        ConcurrentBag<string> notes = [];
        await QueryAsync(
            members,
            status =>
            {
                pipeline.WriteObject(status);
                status.Notes.ToList().ForEach(notes.Add);
            },
            pipeline,
            cancellationToken);

        // The table has no room for notes. Each note is one warning, however many clusters have it.
        foreach (string note in notes.Distinct())
        {
            pipeline.WriteWarning(note);
        }
    }
}
