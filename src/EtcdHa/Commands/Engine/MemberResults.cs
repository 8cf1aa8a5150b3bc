using System.Collections.Concurrent;
using EtcdHa.Async;

namespace EtcdHa.Commands;

/// <summary>
/// Holds the results of one step of the guide, and adds the failed members to each result at the end. A failed member has no result, so the
/// next cmdlet could not otherwise distinguish it from one that the operator filtered out.
/// </summary>
internal sealed class MemberResults(string command, IReadOnlyList<MemberWork> selected, IReadOnlyList<EtcdFailedMember> failedEarlier)
{
    private readonly ConcurrentQueue<EtcdMemberResult> _results = [];

    /// <summary>Identifies a member across cmdlets, each of which has its own copy of the topology.</summary>
    public static (string? StagingPath, string Name, string Address) KeyOf(string? stagingPath, EtcdMember member)
        => (stagingPath, member.Name, member.Address);

    public void Add(EtcdMemberResult result) => _results.Enqueue(result);

    public void WriteTo(IPipeline pipeline)
    {
        EtcdFailedMember[] failed =
        [
            .. failedEarlier,
            .. selected
                .ExceptBy(_results.Select(result => KeyOf(result.StagingPath, result.Member)), work => KeyOf(work.StagingPath, work.Member))
                .Select(work => new EtcdFailedMember
                {
                    Topology = work.Topology, Member = work.Member, StagingPath = work.StagingPath, Command = command,
                }),
        ];
        pipeline.WriteObjects(_results.Select(result => result with { FailedMembers = failed }));
    }
}
