using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Status;

namespace EtcdHa.Core.Tests.Cluster.Diagnosis;

/// <summary>
/// Approved/CasebookTests.txt has the status of each case. After a change to the diagnosis, read its diff as the operator.
/// </summary>
public sealed class CasebookTests
{
    private static readonly string[] Detailed =
    [
        "cause: read-only disk beside a dead host",
        "copies: a new cluster and the snapshot of a lost one",
        "disk: not mounted on three members",
    ];

    public static TheoryData<string> Cases => [.. Casebook.Cases.Keys];

    public static TheoryData<string> DetailedCases => [.. Detailed];

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_status_of(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The approved statuses have Unix paths.");
        EtcdClusterStatus status = ClusterStatus.Of(Casebook.Cases[name]());

        Wording.Approve(string.Join('\n', Lines(status)));
        StatusRules.Check(status);
        Assert.True(status.State == EtcdClusterState.Ok || !name.StartsWith("healthy", StringComparison.Ordinal), "a false alarm");
    }

    [Theory]
    [MemberData(nameof(DetailedCases))]
    public void The_detailed_status_of(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The approved statuses have Unix paths.");

        Wording.Approve(string.Join('\n', Lines(ClusterStatus.Of(Casebook.Cases[name]() with { Parts = FactParts.Detailed }))));
    }

    [Fact]
    public void Every_approved_status_has_a_case()
    {
        Wording.RequireNoOtherEntries(nameof(The_status_of), Casebook.Cases.Keys);
        Wording.RequireNoOtherEntries(nameof(The_detailed_status_of), Detailed);
    }

    [Theory]
    [InlineData("cause: closed peer port on all hosts")]
    [InlineData("cause: read-only disk")]
    [InlineData("member: dead host")]
    [InlineData("member: wiped")]
    public void A_status_with_one_simple_fault_fits_one_screen(string name)
        => Assert.InRange(Lines(ClusterStatus.Of(Casebook.Cases[name]())).Count(), 1, 24);

    [Fact]
    public void The_short_status_shows_a_later_step_with_its_conditions_and_its_loss()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Casebook.Cases["cause: read-only disk of a single node"]());
        EtcdAction restore = status.NextSteps.First(step => step.Kind == EtcdActionKind.Restore);

        Wording.Mentions(StatusView.Of(status).ToString(), [.. restore.Clauses, restore.DataLoss]);
    }

    [Fact]
    public void The_headline_counts_a_voter_that_only_the_stored_member_list_has() => Wording.Mentions(
        Lines(ClusterStatus.Of(Casebook.Cases["quorum: a failed join has left a second voter"]())).First(), "0 of 2 voters", "2 needed");

    [Fact]
    public void Every_finding_has_a_case() => Assert.Empty(Enum.GetValues<EtcdFindingId>()
        .Except(Casebook.Cases.Values.SelectMany(facts => ClusterStatus.Of(facts()).Findings).Select(finding => finding.Id)));

    private static IEnumerable<string> Lines(EtcdClusterStatus status) => new MessageRenderer(100, "/prod").Lines(StatusView.Of(status));
}
