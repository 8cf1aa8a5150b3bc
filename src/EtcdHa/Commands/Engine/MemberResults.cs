using System.Collections.Concurrent;
using EtcdHa.Async;

namespace EtcdHa.Commands;

/// <summary>
/// Holds the results of one step of the guide, and adds the failed members to each result at the end. Most failed members have no result,
/// so the next cmdlet could not otherwise distinguish them from those that the operator filtered out.
/// </summary>
internal sealed class MemberResults(string command, IReadOnlyList<MemberWork> selected, IReadOnlyList<EtcdFailedMember> failedEarlier)
{
    private readonly ConcurrentQueue<EtcdMemberResult> _results = [];
    private readonly ConcurrentQueue<(string?, string, string)> _failed = [];

    /// <summary>Identifies a member across cmdlets, each of which has its own copy of the topology.</summary>
    public static (string? StagingPath, string Name, string Address) KeyOf(string? stagingPath, EtcdMember member)
        => (stagingPath, member.Name, member.Address);

    public void Add(EtcdMemberResult result) => _results.Enqueue(result);

    /// <summary>Counts a member as failed even if it has a result, such as a manifest with which etcd does not start.</summary>
    public void AddFailure(string stagingPath, EtcdMember member) => _failed.Enqueue(KeyOf(stagingPath, member));

    public void WriteTo(IPipeline pipeline)
    {
        EtcdFailedMember[] failed =
        [
            .. failedEarlier,
            .. selected
                .ExceptBy(
                    _results.Select(result => KeyOf(result.StagingPath, result.Member)).Except(_failed),
                    work => KeyOf(work.StagingPath, work.Member))
                .Select(work => new EtcdFailedMember
                {
                    Topology = work.Topology, Member = work.Member, StagingPath = work.StagingPath, Command = command,
                }),
        ];
        pipeline.WriteObjects(_results.Select(result => result with { FailedMembers = failed }));
    }
}
