using EtcdHa.Async;

namespace EtcdHa.Commands;

/// <summary>Gets the health and status of one or more clusters: members, quorum, database, certificates, backups and advisories.</summary>
/// <remarks>
/// <para>The default view is a summary of each cluster, with its problems and the commands to run next. Format-Table shows one row per
/// cluster, and Format-List shows all properties. The Quorum property has the details of the quorum and of each member.</para>
/// <para>A cluster of n voting members needs n / 2 + 1 healthy voting members for quorum.</para>
/// <para>The State property has one of five values. Ok means that all members are healthy, the cluster tolerates the failure of a member,
/// and no problem was found. Degraded means that the cluster tolerates the failure of a member, but has a problem. AtRisk means that one
/// more member failure would stop the cluster, or that an etcd alarm blocks writes. NoQuorum means that the cluster has lost quorum.
/// Unknown means that the state could not be determined, or that the members' addresses belong to a different cluster.</para>
/// <para>The cmdlet reports a problem if a member is unhealthy, is still a learner, or lags by 5000 Raft log entries. It also reports a
/// problem if the members run different minor versions of etcd, if a database has reached 80% of its quota, or if a certificate expires
/// within 30 days. The expiry check covers the CA certificate and the server certificates. It also covers the peer certificates if the peer
/// port (2380) is reachable from this computer.</para>
/// <para>If the topology has a backup schedule, the cmdlet also reports missing, failing or stale backups (see Get-EtcdBackupSchedule). If
/// the topology lists control plane hosts, the cmdlet also reports an API server certificate that is invalid, expires within 30 days or
/// cannot be checked. For these two checks, the cmdlet logs in to the hosts over SSH.</para>
/// <para>The cmdlet changes nothing. It queries etcd with the healthcheck-client certificate from the staging folder. Use -ThroughSsh if
/// etcd's client port is not reachable from this computer. Also use -ThroughSsh if the staging folder has no client certificate, for
/// example after Import-EtcdCluster. If a cluster does not answer within -Timeout, its state is Unknown. A slow cluster does not delay the
/// other clusters. If a topology cannot be read, the cmdlet writes a non-terminating error.</para>
/// </remarks>
/// <example>
/// <summary>Check the health of a cluster</summary>
/// <code>$topology | Get-EtcdCluster</code>
/// <para>Shows the cluster's state, members and problems, and the commands to run next.</para>
/// </example>
/// <example>
/// <summary>List all clusters, the worst state first</summary>
/// <code>Get-ChildItem ./clusters/*/etcd.yaml | Get-EtcdCluster | Sort-Object State -Descending | Format-Table</code>
/// <para>Shows one row per cluster. In this example, each folder under ./clusters holds the topology file and the staging folder of one
/// cluster.</para>
/// </example>
/// <example>
/// <summary>Check the quorum before you shut down a host</summary>
/// <code>($topology | Get-EtcdCluster).Quorum</code>
/// <para>Shows how many members can fail at the same time without loss of quorum. To check whether a specific member can be stopped, use
/// Test-EtcdQuorum.</para>
/// </example>
/// <example>
/// <summary>Find the clusters that have no verified backup from today</summary>
/// <code>$topology | Get-EtcdCluster -BackupPath . | Where-Object VerifiedBackup -LT (Get-Date).Date</code>
/// <para>The output also includes clusters that have no backup at all. Their VerifiedBackup property is empty, and PowerShell treats an
/// empty value as less than any date.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdCluster")]
[OutputType(typeof(EtcdClusterStatus))]
public sealed class GetEtcdClusterCommand : ClusterStatusCommand
{
    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
        => QueryAsync(members, status => pipeline.WriteObject(status), pipeline, cancellationToken);
}
