using EtcdHa.Core.Cluster.Facts;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed class MemberListVerdictTests
{
    private static readonly MemberListEvidence Alone = new("infra0", Listed: 1) { IsStacked = true, Known = 1, Stored = new([], []) };
    private static readonly MemberListEvidence Shrunk = Alone with { Stored = new([], ["2"]) };

    private static readonly Dictionary<string, (MemberListEvidence Seen, MemberListDoubt Doubts, int InDoubt)> Table = new()
    {
        ["a single node"] = (Alone, MemberListDoubt.None, 0),
        ["beside a wiped node"] = (Beside(Alone, HostContent.NoData), MemberListDoubt.StartedAlone, 1),
        ["beside a wiped node, database unread"] = (Beside(Alone with { Stored = null }, HostContent.NoData), MemberListDoubt.None, 1),
        ["beside a wiped external host"] = (Beside(Alone with { IsStacked = false }, HostContent.NoData), MemberListDoubt.None, 0),
        ["beside a dead node"] = (Beside(Alone, HostContent.Unreachable), MemberListDoubt.None, 1),
        ["restored beside a dead node"]
            = (Beside(Alone with { IsShrinkingExplained = true }, HostContent.Unreachable), MemberListDoubt.None, 0),
        ["beside a node with data"] = (Beside(Alone, HostContent.OwnData), MemberListDoubt.Disputed, 1),
        ["beside a removed node"] = (Beside(Shrunk, HostContent.OwnData), MemberListDoubt.None, 0),
        ["beside a removed node that answers"] = (Beside(Shrunk, HostContent.OwnData, answers: true), MemberListDoubt.Disputed, 1),
        ["files name a silent peer"] = (Alone with { NamedPeer = "10.0.0.7" }, MemberListDoubt.MayBeIncomplete, 0),
        ["files name a removed peer"] = (Shrunk with { NamedPeer = "10.0.0.7" }, MemberListDoubt.None, 0),
        ["a break"] = (Alone with { HasBreak = true }, MemberListDoubt.Outdated, 0),
        ["a break among unknown members"] = (Alone with { HasBreak = true, Listed = 3 }, MemberListDoubt.None, 0),
        ["a guess and a split"] =
            (Alone with { WasGuessed = true, Sides = 2 }, MemberListDoubt.MayBeIncomplete | MemberListDoubt.Disputed, 0),
    };

    public static TheoryData<string> Situations => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Situations))]
    public void The_verdict_has_the_doubts_and_the_members_that_were_never_removed(string situation)
    {
        (MemberListEvidence seen, MemberListDoubt doubts, int inDoubt) = Table[situation];

        var verdict = MemberListVerdict.Of(seen);

        Assert.Equal((doubts, inDoubt), (verdict.Doubts, verdict.InDoubt.Count));
    }

    private static MemberListEvidence Beside(MemberListEvidence seen, HostContent content, bool answers = false)
        => seen with { Absent = [new(new("infra1", "10.0.0.7"), content, content == HostContent.OwnData ? "2" : null, answers)] };
}
