using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Approved/CasebookTextTests.txt has the console view of the commonest outages, and of each part of the view. Read its diff as the
/// operator. Keep the selection small enough to read: <see cref="CasebookTests"/> has the decisions of all cases.
/// </summary>
public sealed class CasebookTextTests
{
    private static readonly string[] Short =
    [
        // The commonest outages
        "api server: crash loop",
        "cause: closed peer port on all hosts",
        "cause: full disk",
        "cause: stopped kubelet",
        "data: all members have started empty",
        "data: the database is full",
        "disk: not mounted on one member",
        "kubernetes: old endpoints",
        "member: damaged database",
        "member: dead host",
        "member: wiped",
        "quorum: all members have exited",
        "quorum: single node with a damaged database",
        "quorum: two dead hosts",
        "unfinished: restore",
        "unfinished: upgrade",
        "upkeep: the backups fail",
        "upkeep: the certificates have expired",

        // The other parts of the view: its states, rows, sections, and the commands of other tools
        "copies: an old node has returned beside the restored one",
        "data: the database is nearly full",
        "hazard: hosts that were declared lost have kept serving",
        "healthy: behind a load balancer",
        "hold: volumes are not retained",
        "member: dead stacked node",
        "member: learner",
        "member: slow host",
        "member: wiped service",
        "quorum: no member answers",
        "salvage: the stopped member holds an older cluster",
    ];

    private static readonly string[] Detailed =
    [
        "cause: read-only disk beside a dead host",
        "copies: a new cluster and the snapshot of a lost one",
        "disk: not mounted on three members",
    ];

    public static TheoryData<string> ShortCases => [.. Short];

    public static TheoryData<string> DetailedCases => [.. Detailed];

    [Theory]
    [MemberData(nameof(ShortCases))]
    public void The_status_of(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The approved statuses have Unix paths.");

        Wording.Approve(string.Join('\n', Lines(ClusterStatus.Of(Casebook.Cases[name]()))));
    }

    [Theory]
    [MemberData(nameof(DetailedCases))]
    public void The_detailed_status_of(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The approved statuses have Unix paths.");

        Wording.Approve(string.Join('\n', Lines(ClusterStatus.Of(Casebook.Cases[name]() with { IsDetailed = true }))));
    }

    [Fact]
    public void Every_approved_status_has_a_case()
    {
        Wording.RequireNoOtherEntries(nameof(The_status_of), Short);
        Wording.RequireNoOtherEntries(nameof(The_detailed_status_of), Detailed);
    }

    [Fact]
    public void The_status_of_every_case_shows_each_problem_that_is_no_symptom() => Assert.All(Casebook.Cases, one =>
    {
        EtcdClusterStatus status = ClusterStatus.Of(one.Value());
        IEnumerable<EtcdFinding> problems = status.Findings.Where(finding => finding is { IsProblem: true, CausedBy: null });

        Wording.Mentions(string.Join('\n', Lines(status)), [.. problems.Select(finding => $"[{finding.Id}]")]);
    });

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

    private static IEnumerable<string> Lines(EtcdClusterStatus status) => new MessageRenderer(100, "/prod").Lines(StatusView.Of(status));
}
