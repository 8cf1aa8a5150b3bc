using EtcdHa.Async;

namespace EtcdHa.Commands;

/// <summary>Gets the health and status of one or more clusters: members, quorum, database, certificates, backups and advisories.</summary>
/// <remarks>
/// <para>The default view is a summary of each cluster, with its problems and the commands to run next. Format-Table shows one row per
/// cluster, and Format-List shows all properties. The Quorum property has the details of the quorum and of each member.</para>
/// <para>A cluster of n voting members needs n / 2 + 1 healthy voting members for quorum. The State property has one of these values. Ok:
/// all members are healthy, the cluster tolerates the failure of a member, and there is no other problem. Degraded: the cluster tolerates
/// the failure of a member, but has a problem. AtRisk: one more member failure stops the cluster, or an alarm blocks writes. NoQuorum: the
/// cluster has lost quorum. Unknown: the state could not be determined, or a different cluster answered.</para>
/// <para>The cmdlet reports each of the following as a problem. A member is unhealthy, is not a voting member yet, or is 5000 Raft log
/// entries behind. The members run different minor versions of etcd. A database has reached 80% of its quota. A certificate expires within
/// 30 days. The cmdlet checks the expiry of the CA certificate and the server certificates. It also checks the peer certificates if the
/// peer port (2380) is reachable from this computer.</para>
/// <para>If the topology has a backup schedule, the cmdlet also reports missing, failing or stale backups (see Get-EtcdBackupSchedule). If
/// the topology lists control plane hosts, the cmdlet also reports an API server certificate that is invalid, expires within 30 days or
/// cannot be checked. For these two checks, the cmdlet logs in to the hosts over SSH.</para>
/// <para>The command changes nothing. It queries etcd with the healthcheck-client certificate from the staging folder. Use -ThroughSsh if
/// the client port is not reachable from this computer, or if the staging folder has no client certificate, for example after
/// Import-EtcdCluster. A cluster that does not answer within the timeout is Unknown, and does not delay the other clusters. A topology
/// that cannot be read causes a non-terminating error.</para>
/// </remarks>
/// <example>
/// <summary>Check the health of a cluster</summary>
/// <code>$topology | Get-EtcdCluster</code>
/// <para>Shows the state, all members, the problems and the next steps.</para>
/// </example>
/// <example>
/// <summary>List all clusters, the worst state first</summary>
/// <code>Get-ChildItem ./clusters/*/etcd.yaml | Get-EtcdCluster | Sort-Object State -Descending | Format-Table</code>
/// <para>Shows one row per cluster. Each folder holds the topology file and the staging folder of one cluster.</para>
/// </example>
/// <example>
/// <summary>Check the quorum before you shut down a host</summary>
/// <code>($topology | Get-EtcdCluster).Quorum</code>
/// <para>Shows how many members can fail at the same time. Test-EtcdQuorum checks whether a specific member can be stopped.</para>
/// </example>
/// <example>
/// <summary>Find the clusters that have no verified backup from today</summary>
/// <code>$topology | Get-EtcdCluster -BackupPath . | Where-Object VerifiedBackup -LT (Get-Date).Date</code>
/// <para>The result includes clusters without any backup, because an empty VerifiedBackup is less than any date.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdCluster")]
[OutputType(typeof(EtcdClusterStatus))]
public sealed class GetEtcdClusterCommand : ClusterStatusCommand
{
    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
        => QueryAsync(members, status => pipeline.WriteObject(status), pipeline, cancellationToken);
}
