using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Defragments (defrag) the members' databases to reclaim disk space. The cmdlet processes one member at a time.</summary>
/// <remarks>
/// <para>When data is deleted, etcd keeps the freed space inside its database file for reuse. Defragmentation returns that space to the
/// file system. A member does not respond while it is being defragmented, so the cmdlet defragments a member only while all other members
/// are healthy. The leader is defragmented last, after it has transferred the leadership to another member. If defragmentation fails on one
/// member, the cmdlet skips the remaining members.</para>
/// <para>By default, the cmdlet defragments a database if its free space is at least 45% of its size and at least 100 MiB. A database that
/// has grown beyond 80% of its quota is defragmented earlier, as soon as more than 20% of it is free. A member whose database has too
/// little free space is skipped and reported as Unchanged.</para>
/// <para>During defragmentation, etcd copies its data to a new database file next to the old file. The cmdlet does not defragment a member
/// whose disk has no room for the new file.</para>
/// <para>The kubelet restarts etcd if etcd does not respond for 80 seconds. The cmdlet therefore refuses to defragment a running member if
/// it expects the defragmentation to take more than 60 seconds. The estimate is based on how fast the first member was defragmented. If the
/// cmdlet refuses, use -Offline. With -Offline, the cmdlet stops etcd, defragments the database with a tool from the etcd image, and starts
/// etcd again. The host needs ctr, podman or docker to run that tool.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdDefragmentation for each member. If the
/// operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DatabaseFullDefrag.</para>
/// </remarks>
/// <parameter name="Member">The members that may be defragmented.</parameter>
/// <example>
/// <summary>Preview how much space would be reclaimed</summary>
/// <code>Optimize-EtcdDatabase ./etcd.yaml -WhatIf</code>
/// <para>Lists the members that would be defragmented, with the free space in their databases.</para>
/// </example>
/// <example>
/// <summary>Defragment a member regardless of the thresholds</summary>
/// <code>Optimize-EtcdDatabase ./etcd.yaml -Member infra1 -MinimumFreePercent 0 -MinimumFree 0</code>
/// <para>Defragments infra1 even if little space is free.</para>
/// </example>
[Cmdlet(VerbsCommon.Optimize, "EtcdDatabase", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class OptimizeEtcdDatabaseCommand : ProcedureCommand
{
    /// <summary>The percentage of a member's database that must be free space before the cmdlet defragments the database.</summary>
    [Parameter, ValidateRange(0, 100)]
    public int MinimumFreePercent { get; set; } = 45;

    /// <summary>The free space, in bytes, that a member's database must have before the cmdlet defragments the database.</summary>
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

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new DefragmentRequest(members, Offline);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new DefragmentProcedure(
        context, members,
        new() { FreePercent = MinimumFreePercent, Free = MinimumFree, Pause = Pause, IsOffline = Offline });
}
