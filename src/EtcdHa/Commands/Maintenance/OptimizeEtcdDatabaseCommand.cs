using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Defragments (defrag) the members' databases to reclaim disk space, one member at a time.</summary>
/// <remarks>
/// <para>etcd keeps the space of deleted data for reuse. Defragmentation returns that space to the file system. A member does not respond
/// while it is defragmented, so the cmdlet proceeds only while all other members are healthy. The leader is last and transfers its
/// leadership first. If a member fails, the remaining members are not changed.</para>
/// <para>By default, a database is defragmented if at least 45% and 100 MiB of it are free. Above 80% of the quota, 20% is enough. Other
/// members are reported as Unchanged.</para>
/// <para>etcd writes the live data to a new file next to the old one. A member without enough disk space for that file is not
/// defragmented.</para>
/// <para>The kubelet restarts an etcd that does not respond for 80 seconds. The cmdlet estimates the duration from the speed of the first
/// member, and refuses a member that would take more than 60 seconds. In that case, use -Offline, which stops etcd, defragments it with the
/// tool in its image, and starts it again.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdDefragmentation for each member. If the
/// operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DatabaseFullDefrag.</para>
/// </remarks>
/// <example>
/// <summary>Preview how much space would be reclaimed</summary>
/// <code>$topology | Optimize-EtcdDatabase -WhatIf</code>
/// <para>Lists the members that would be defragmented, with the free space in their databases.</para>
/// </example>
/// <example>
/// <summary>Defragment a member regardless of the thresholds</summary>
/// <code>$topology | Optimize-EtcdDatabase -Member infra1 -MinimumFreePercent 0 -MinimumFree 0</code>
/// <para>Defragments infra1 even if little space is free.</para>
/// </example>
[Cmdlet(VerbsCommon.Optimize, "EtcdDatabase", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class OptimizeEtcdDatabaseCommand : ProcedureCommand
{
    /// <summary>The minimum percentage of free space in a database for it to be defragmented.</summary>
    [Parameter, ValidateRange(0, 100)]
    public int MinimumFreePercent { get; set; } = 45;

    /// <summary>The minimum free space in a database, in bytes, for it to be defragmented.</summary>
    [Parameter, ValidateRange(0, long.MaxValue)]
    public long MinimumFree { get; set; } = 100L << 20;

    /// <summary>
    /// Stops each member while its database is defragmented. Use this switch if defragmenting a database takes more than a minute.
    /// </summary>
    [Parameter]
    public SwitchParameter Offline { get; set; }

    /// <summary>
    /// How long to pause between the defragmentation of two members. The pause lets clients finish the requests that defragmentation
    /// delayed. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(0, 3600)]
    public TimeSpan Pause { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Continues even if the cluster loses its quorum during the operation, for example because it has a single member.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to defragment each member, and for the cluster to become healthy afterwards. Specify a duration
    /// such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Defragmenting databases";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new DefragmentProcedure(
        context, members,
        new() { FreePercent = MinimumFreePercent, Free = MinimumFree, Pause = Pause, IsOffline = Offline });
}
