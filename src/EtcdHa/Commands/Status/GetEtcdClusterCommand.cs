using EtcdHa.Async;

namespace EtcdHa.Commands;

/// <summary>Gets the health and status of one or more clusters: members, quorum, database, certificates, backups and advisories.</summary>
/// <remarks>
/// <para>The default view is a summary of each cluster, with its problems and the commands to run next. Format-Table shows one row per
/// cluster, and Format-List shows all properties. The Quorum property has the details of the quorum and of each member.</para>
/// <para>A cluster of n voting members needs n / 2 + 1 healthy voting members for quorum.</para>
/// <para>The State property has one of five values. Ok means that all members are healthy, the cluster tolerates the failure of a member,
/// and no check failed or found a problem. Degraded means that the cluster tolerates the failure of a member, but has a problem. AtRisk
/// means that one more member failure would stop the cluster, or that a problem is critical. NoQuorum means that the cluster has lost
/// quorum. Unknown means that the state could not be determined, or that the members' addresses belong to a different cluster.</para>
/// <para>Through etcd, the cmdlet checks the quorum, each member's health and lag, the alarms, the database quota, and whether all members
/// have the same data. Over SSH, it checks each host's free disk space, data files, certificates and keys, kubelet, dangerous etcd
/// flags and unfinished operations, and whether the followers can reach each other. It also checks the scheduled backups and the API
/// servers' client certificates, if the topology has them. A check that was skipped or has failed is listed with the reason.</para>
/// <para>The Findings property has the results. Each finding has a stable Id, a Severity, the Evidence, a Runbook and its Actions. A
/// command is recommended only if its preconditions hold. The NextSteps property lists the actions in order: use the first one whose
/// Condition is true, and then run the cmdlet again.</para>
/// <para>The cmdlet changes nothing. It queries etcd with the healthcheck-client certificate from the staging folder or from a member's
/// host. Use -ThroughSsh if etcd's client port is not reachable from this computer, and -SkipHostCheck if you cannot log in to the hosts.
/// If a cluster does not answer within -Timeout, its state is Unknown. A slow cluster does not delay the other clusters. If a topology
/// cannot be read, the cmdlet writes a non-terminating error.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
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
