using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Clears the alarms of a running cluster, each once what it was raised for is seen to be over.</summary>
/// <remarks>
/// <para>NoSpace is cleared when every member's database is below 90 % of its quota. With -Recover room is made first, in the order that
/// works: old revisions are forgotten (compaction), every database is defragmented, one member after the other, the leader last, and the
/// sizes are looked at. Nothing of the current data is deleted. Where that is not enough, the alarm stays.</para>
/// <para>Corrupt is cleared when all members have the same data. Where one has not, it is named: Repair-EtcdMember brings it back with the
/// others' data and clears the alarm.</para>
/// <para>One alarm stops the writes of all members, so that all are cleared, whichever member is named.</para>
/// <para>When it ends without an error the alarms are gone, and the cluster was seen to take a write.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdDefragmentation for each member, with -Recover.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>The database is full</summary>
/// <code>$topology | Clear-EtcdAlarm -Recover</code>
/// <para>Asks first, and shows what became of each database.</para>
/// </example>
[Cmdlet(VerbsCommon.Clear, "EtcdAlarm", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class ClearEtcdAlarmCommand : WholeClusterCommand
{
    /// <summary>Makes room in full databases first.</summary>
    [Parameter]
    public SwitchParameter Recover { get; set; }

    /// <summary>How many of the newest revisions -Recover keeps. Clients that watch or read from an older one have to list anew, as API
    /// servers do by themselves. Where large values were written often, keep fewer.</summary>
    [Parameter, ValidateRange(0, long.MaxValue)]
    public long KeepRevision { get; set; } = 1000;

    /// <summary>Goes on also where the cluster stops answering meanwhile, such as one with a single member.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow each member's defragmentation, and to serve again after it.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Clearing alarms";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ClearAlarmsProcedure(context, Recover ? KeepRevision : null);
}
