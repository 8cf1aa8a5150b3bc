using System.Management.Automation;
using System.Text.Json.Nodes;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Compatibility;

/// <summary>Tests the rule for the public surface with small inputs.</summary>
public sealed class SurfaceReviewTests
{
    private const string Type = "type Backup";
    private const string Property = "property Backup.Path: String";
    private const string Step = "- **`Backup.Path` is removed.** Use `File`.";

    private static readonly string Approved = SurfaceReview.Format([Type, Property]);

    [Fact]
    public void An_unchanged_surface_needs_no_approval()
    {
        SurfaceReview review = Review(Approved, "", Type, Property);

        Assert.Null(review.Refusal);
        Assert.Empty(review.Changes);
        Assert.Equal(Approved, review.Text);
    }

    [Fact]
    public void A_new_line_needs_an_approval_but_no_step()
    {
        SurfaceReview review = Review(Approved, "", Type, Property, "error New");

        Assert.Null(review.Refusal);
        Assert.Equal(["error New"], review.Changes);
    }

    [Theory]
    [InlineData(Step)]
    [InlineData("- **`Other` and\n  `Backup.Path` are removed.** Use `File`.")]
    [InlineData("  | Old | New |\n  | --- | --- |\n  | `Other`, `Backup.Path` | `File` |")]
    public void A_step_that_starts_with_the_qualified_name_allows_a_removal(string step)
        => Assert.Equal([$"removed in 2.0: {Property}"], Review(Approved, step, Type).Changes);

    [Theory]
    [InlineData("")]
    [InlineData("- **`Path` is removed.**")]
    [InlineData("- **Backup.Path is removed.**")]
    [InlineData("- **`Backup` has changed.**")]
    [InlineData("- **`Backup.PathName` is removed.**")]
    [InlineData("- **`Backup.File` is removed.** Use `Backup.Path`.")]
    [InlineData("| `Backup.File` | `Backup.Path` |")]
    [InlineData("### Fixes\n\n" + Step)]
    [InlineData("## 1.5\n\n### Upgrade from 1.0\n\n" + Step)]
    public void Any_other_mention_does_not_allow_a_removal_or_its_approval(string text)
    {
        SurfaceReview review = Review(Approved, text, Type);

        Wording.Mentions(review.Refusal, Property, "## 2.0", "### Upgrade from 1.", "- **`Backup.Path` ");
        Assert.Equal(Approved, review.Text);
    }

    [Fact]
    public void One_step_covers_a_removed_type_with_its_properties() => Assert.Null(Review(Approved, "- **`Backup` is removed.**").Refusal);

    [Fact]
    public void A_file_that_was_edited_by_hand_is_refused()
    {
        Wording.Mentions(Review(Approved.Replace(Property + "\n", "", StringComparison.Ordinal), "", Type).Refusal, "git checkout");
        Wording.Mentions(Review("", "", Type).Refusal, "git checkout");
    }

    [Fact]
    public void A_step_is_still_required_after_the_approval()
    {
        string afterRemoval = Review(Approved, Step, Type).Text;

        Assert.Equal(afterRemoval, Review(afterRemoval, Step, Type).Text);
        Wording.Mentions(Review(afterRemoval, "", Type).Refusal, Property);
    }

    [Fact]
    public void A_line_that_returns_is_promised_again()
        => Assert.Equal(Approved, Review(Review(Approved, Step, Type).Text, "", Type, Property).Text);

    [Fact]
    public void In_the_next_version_a_removed_line_passes_and_an_approval_deletes_it()
    {
        var review = SurfaceReview.Of(Review(Approved, Step, Type).Text, SurfaceOf(Type), "## 3.0\n\n" + Changelog(Step));

        Assert.Null(review.Refusal);
        Assert.Empty(review.Changes);
        Assert.Equal(SurfaceReview.Format([Type]), review.Text);
    }

    [Theory]
    [InlineData(typeof(WithOptionalPath), null)]
    [InlineData(typeof(WithNewSetAndAlias), null)]
    [InlineData(typeof(WithNewMandatoryParameter), "Get-Thing")]
    [InlineData(typeof(WithSeparatedParameters), "Get-Thing")]
    [InlineData(typeof(WithRenamedPath), "Get-Thing -Path")]
    [InlineData(typeof(WithoutPosition), "Get-Thing -Path")]
    public void A_changed_cmdlet_needs_a_step_only_if_a_call_can_break(Type changed, string? subject)
        => AssertNeedsStep(subject, SurfaceOf(typeof(Original)), SurfaceOf(changed));

    [Theory]
    [InlineData("""{ "properties": { "a": { "enum": ["x", "y", "z"] }, "b": { "type": "string" } } }""", null)]
    [InlineData("""{ "required": ["a"], "properties": { "a": { "enum": ["x"] } } }""", "topology.a")]
    [InlineData("""{ "required": ["a", "b"], "properties": { "a": { "enum": ["x", "y"] }, "b": { "type": "string" } } }""", "topology")]
    public void A_changed_schema_needs_a_step_only_if_a_file_can_break(string changed, string? subject)
    {
        Surface before = new(), after = new();
        before.AddTopologySchema(JsonNode.Parse("""{ "required": ["a"], "properties": { "a": { "enum": ["x", "y"] } } }""")!);
        after.AddTopologySchema(JsonNode.Parse(changed)!);

        AssertNeedsStep(subject, before, after);
    }

    private static void AssertNeedsStep(string? subject, Surface before, Surface after)
    {
        string approved = SurfaceReview.Format(before.Lines);
        var review = SurfaceReview.Of(approved, after, Changelog(""));
        if (subject is null)
        {
            Assert.Null(review.Refusal);
            Assert.Equal(SurfaceReview.Format([.. before.Lines, .. review.Changes]), review.Text);
            return;
        }

        Wording.Mentions(review.Refusal, $"- **`{subject}` ");
        Assert.Null(SurfaceReview.Of(approved, after, Changelog($"- **`{subject}` has changed.**")).Refusal);
    }

    private static SurfaceReview Review(string approved, string steps, params string[] lines)
        => SurfaceReview.Of(approved, SurfaceOf(lines), Changelog(steps));

    private static string Changelog(string steps) => $"# Changelog\n\n## 2.0\n\n### Upgrade from 1.0\n\n{steps}\n\n## 1.0\n";

    private static Surface SurfaceOf(params string[] lines)
    {
        var surface = new Surface();
        foreach (string line in lines)
        {
            surface.Add(line);
        }

        return surface;
    }

    private static Surface SurfaceOf(Type cmdlet)
    {
        using var session = new PowerShellSession(import: false, cmdlet);
        var surface = new Surface();
        surface.AddCmdlet(Assert.Single(session.Invoke("Get-Command Get-Thing").As<CmdletInfo>()));
        return surface;
    }

    [Cmdlet(VerbsCommon.Get, "Thing")]
    public class Original : PSCmdlet
    {
        [Parameter(Mandatory = true, Position = 0)]
        public string? Path { get; set; }

        [Parameter]
        public SwitchParameter Force { get; set; }
    }

    [Cmdlet(VerbsCommon.Get, "Thing")]
    public sealed class WithOptionalPath : Original
    {
        [Parameter(Position = 0)]
        public new string? Path { get; set; }
    }

    [Cmdlet(VerbsCommon.Get, "Thing", DefaultParameterSetName = nameof(Path))]
    public sealed class WithNewSetAndAlias : Original
    {
        [Parameter(Mandatory = true, Position = 0, ParameterSetName = nameof(Path)), Alias("File")]
        public new string? Path { get; set; }

        [Parameter(Mandatory = true, ParameterSetName = nameof(Id))]
        public int Id { get; set; }
    }

    [Cmdlet(VerbsCommon.Get, "Thing")]
    public sealed class WithNewMandatoryParameter : Original
    {
        [Parameter(Mandatory = true)]
        public int Id { get; set; }
    }

    [Cmdlet(VerbsCommon.Get, "Thing")]
    public sealed class WithSeparatedParameters : PSCmdlet
    {
        [Parameter(Mandatory = true, Position = 0, ParameterSetName = nameof(Path))]
        public string? Path { get; set; }

        [Parameter(ParameterSetName = nameof(Force))]
        public SwitchParameter Force { get; set; }
    }

    [Cmdlet(VerbsCommon.Get, "Thing")]
    public sealed class WithRenamedPath : PSCmdlet
    {
        [Parameter(Mandatory = true, Position = 0)]
        public string? File { get; set; }

        [Parameter]
        public SwitchParameter Force { get; set; }
    }

    [Cmdlet(VerbsCommon.Get, "Thing")]
    public sealed class WithoutPosition : Original
    {
        [Parameter(Mandatory = true)]
        public new string? Path { get; set; }
    }
}
