using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Clears etcd's NOSPACE and CORRUPT alarms. With -Recover, the cmdlet also frees space in a full database.</summary>
/// <remarks>
/// <para>The cmdlet clears an alarm only after it has verified that the cause is gone. A NOSPACE alarm is cleared if every member's
/// database is below 90% of its quota.</para>
/// <para>With -Recover, the cmdlet first compacts old revisions. It then defragments the members one at a time, the leader last, and checks
/// the database sizes. Current data is never deleted. If compaction and defragmentation do not free enough space, the alarm stays
/// active.</para>
/// <para>A CORRUPT alarm is cleared if all members have the same data. If a member's data differs, the cmdlet reports an error that names
/// that member. Use Repair-EtcdMember to replace that member's data and clear the alarm.</para>
/// <para>An alarm on one member blocks writes on all members, so the cmdlet always clears the alarms of the whole cluster.</para>
/// <para>If the cmdlet succeeds, all alarms are cleared and the cluster has accepted a test write.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdDefragmentation for each member if you use
/// -Recover. If the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DatabaseFullDefrag.</para>
/// </remarks>
/// <example>
/// <summary>Recover from a full database</summary>
/// <code>Clear-EtcdAlarm ./etcd.yaml -Recover</code>
/// <para>Prompts for confirmation, then compacts and defragments each database and clears the alarm.</para>
/// </example>
[Cmdlet(VerbsCommon.Clear, "EtcdAlarm", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = "Clear")]
[OutputType(typeof(EtcdOperation))]
public sealed class ClearEtcdAlarmCommand : ProcedureCommand
{
    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>Frees space before the NoSpace alarm is cleared, by compacting and defragmenting the members' databases.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Recover))]
    public SwitchParameter Recover { get; set; }

    /// <summary>
    /// The number of most recent etcd revisions to keep when -Recover compacts the database. A client that watches or reads an older
    /// revision must list its keys again; API servers do this automatically. If clients often write large values, keep fewer revisions to
    /// free more space.
    /// </summary>
    [Parameter(ParameterSetName = nameof(Recover)), ValidateRange(0, long.MaxValue)]
    public long KeepRevision { get; set; } = 1000;

    /// <summary>Continues even if the cluster loses its quorum during the operation, for example because it has a single member.</summary>
    [Parameter(ParameterSetName = nameof(Recover))]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to defragment each member, and for the cluster to become healthy afterwards. Specify a duration
    /// such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter(ParameterSetName = nameof(Recover)), Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Clearing alarms";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ClearAlarmsProcedure(context, Recover ? KeepRevision : null);
}
