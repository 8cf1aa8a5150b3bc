using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Engine;

public sealed class PlanPromptTests
{
    [Fact]
    public void A_warning_is_not_repeated_and_stays_in_the_window_with_the_prompt()
    {
        string details = string.Join('\n', Enumerable.Range(0, 30).Select(i => $"infra{i}: etcd.yaml"));

        string[] lines = Prompt(details, ["The CA expires soon.", "The disk is slow.", "Swap is on."]);

        Assert.InRange(lines.Length + 3, 24, 25);
        Assert.DoesNotContain(lines, line => line.Contains("warning", StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public void The_prompt_refers_to_warnings_that_do_not_fit_the_window()
    {
        string[] lines = Prompt(null, [.. Enumerable.Range(1, 40).Select(number => $"Problem {number}.")]);

        Assert.Equal(["Before you answer, read the 40 warnings above this plan.", "Data loss: none.", "Downtime: none."], lines[^3..]);
    }

    [Fact]
    public void The_same_warning_for_several_hosts_is_shown_once() => Assert.Equal(
        ["a@10.0.0.6, a@10.0.0.8: no runtime.", "a@10.0.0.7: no swap."],
        SameCause.MergeEqual(["a@10.0.0.6: no runtime.", "a@10.0.0.7: no swap.", "a@10.0.0.8: no runtime."]));

    [Theory]
    [InlineData("a@10.0.0.6, a@10.0.0.8: no runtime: x, y.", "a@10.0.0.6: no runtime: x, y.", "a@10.0.0.8: no runtime: x, y.")]
    [InlineData("No host, no colon.", "No host, no colon.")]
    public void A_joined_warning_stands_for_that_of_each_host(string joined, params string[] parts)
        => Assert.Equal(parts, SameCause.Split(joined));

    [Fact]
    public void A_diff_is_cut_only_between_files_and_the_hidden_lines_are_counted()
    {
        string[] files = [.. Enumerable.Range(0, 9).Select(i => $"infra{i}: etcd.yaml\n  removed: --flag=old\n  added:   --flag=new{i}")];

        string[] lines = Prompt(string.Join('\n', files.Prepend("Plan: 9 to update")), []);

        int shown = lines.Count(line => line.StartsWith("infra", StringComparison.Ordinal));
        Assert.InRange(lines.Length, 20, 25);
        Assert.Equal(2 * shown, lines.Count(line => line.Contains("--flag", StringComparison.Ordinal)));
        Assert.Contains($"Not shown: {2 * (9 - shown)} changed lines.", lines);
    }

    [Fact]
    public void A_prompt_that_has_no_room_for_a_diff_still_names_its_settings()
    {
        string details = "Plan: 2 to update\ninfra0: etcd.yaml\n  removed: --flag=old\n  added:   --flag=new\n"
            + "infra0: server.crt\n  added:   SAN IP fd00::1";

        string[] lines = Prompt(details, [.. Enumerable.Range(1, 14).Select(number => $"Problem {number}.")]);

        Wording.Mentions(string.Join(' ', lines), "Not shown", "--flag", "SAN IP fd00::1");
    }

    [Fact]
    public void A_preview_hides_an_idle_phase_but_never_a_check_or_the_point_of_no_return()
    {
        Phase idle = new("idle", "Idle") { Pending = Change.OnCluster("change"), IsExpectedIdle = true };
        Phase check = idle with { Id = "check", Verify = _ => Task.CompletedTask };
        Phase[] phases = [idle, check, idle with { Id = "swap", IsPointOfNoReturn = true }];

        PlanPrompt prompt = PlanPrompt.Of(new("Restore", phases), Context(), []);

        Assert.All([prompt.Full, prompt.Brief], text =>
        {
            Wording.Mentions(text, " 1. check", " 2. swap", "POINT OF NO RETURN");
            Assert.DoesNotContain("idle:", text, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_slow_disk_on_each_host_is_one_warning_with_the_worst_measurement()
    {
        EtcdTopology topology = Make.Topology();
        IEnumerable<EtcdHostCheck> rows = topology.Members.Zip([12.5, 140.1, 30.0], (member, ms) => new EtcdHostCheck
        {
            Topology = topology,
            Member = member,
            HostName = member.Name,
            Check = EtcdHostCheckKind.DiskLatency,
            Severity = EtcdCheckSeverity.Warning,
            Finding = FormattableString.Invariant($"synced within {ms} ms"),
            Remedy = "Use an SSD.",
            Value = TimeSpan.FromMilliseconds(ms),
        });

        Assert.Equal(
            ["infra0, infra1, infra2: DiskLatency: synced within 140.1 ms (measured on infra1). Use an SSD."],
            InstallPreflight.Warnings(rows));
    }

    private static string[] Prompt(string? details, string[] warnings)
    {
        var plan = new ProcedurePlan("Restart", [new("restart", "Restart the members") { Pending = Change.OnCluster("restart") }])
        {
            BriefDetails = details,
            DataLoss = "none.",
            Downtime = "none.",
        };
        return PlanPrompt.Of(plan, Context(), [.. warnings]).Brief.TrimEnd().Split('\n');
    }

    private static ClusterContext Context()
    {
        return new(Make.Topology(), "staging", new ClusterHosts(null!, Target), new FakeHealth());

        static ResolvedSshTarget Target(EtcdMember member)
            => new(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.Zero);
    }
}
