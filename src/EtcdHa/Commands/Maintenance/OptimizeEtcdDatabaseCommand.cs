using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Defragments the members' databases where it pays, one member after the other, the leader last.</summary>
/// <remarks>
/// <para>etcd keeps the space of what was deleted for later use; defragmentation gives it back to the disk. The member answers nobody
/// meanwhile, so it is done only while all others are well, and the leader hands its leadership over first. A member that fails ends the
/// command: no other is touched.</para>
/// <para>It pays where 45 % and 100 MiB of a database are free, or, above 80 % of its quota, 20 %. The others are shown as
/// Unchanged.</para>
/// <para>etcd writes what is in use to a new file beside the old one. A member whose disk has no room for it is left alone.</para>
/// <para>The kubelet restarts an etcd that answers nobody for 80 seconds. The first member's speed tells how long the next one would take;
/// where that is more than 60 seconds it is refused, and -Offline is the way: etcd is stopped, defragmented by the tool of its own image,
/// and started again.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdDefragmentation for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>What would it bring?</summary>
/// <code>$topology | Optimize-EtcdDatabase -WhatIf</code>
/// <para>Names the members that it would defragment, with how much of their databases is free.</para>
/// </example>
/// <example>
/// <summary>Defragment whatever is free</summary>
/// <code>$topology | Optimize-EtcdDatabase -Member infra1 -MinimumFreePercent 0 -MinimumFree 0</code>
/// <para>Also where it hardly pays.</para>
/// </example>
[Cmdlet(VerbsCommon.Optimize, "EtcdDatabase", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class OptimizeEtcdDatabaseCommand : ProcedureCommand
{
    /// <summary>How much of a database must be free, in percent.</summary>
    [Parameter, ValidateRange(0, 100)]
    public int MinimumFreePercent { get; set; } = 45;

    /// <summary>How much of a database must be free, in bytes.</summary>
    [Parameter, ValidateRange(0, long.MaxValue)]
    public long MinimumFree { get; set; } = 100L << 20;

    /// <summary>Stops each etcd for it, for a database that takes more than a minute.</summary>
    [Parameter]
    public SwitchParameter Offline { get; set; }

    /// <summary>Seconds between two members, in which clients that were kept waiting catch up.</summary>
    [Parameter, Duration(0, 3600)]
    public TimeSpan Pause { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Goes on also where the cluster stops answering meanwhile, such as one with a single member.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow each member's defragmentation, and to serve again after it.</summary>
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
