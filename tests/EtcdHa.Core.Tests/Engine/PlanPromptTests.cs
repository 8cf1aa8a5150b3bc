using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Engine;

public sealed class PlanPromptTests
{
    [Fact]
    public void A_long_warning_is_shortened_so_that_the_warnings_after_it_are_still_shown()
    {
        string[] lines = Prompt(string.Join(' ', Enumerable.Repeat("long", 500)), "The CA expires soon.");

        Assert.InRange(lines.Length, 5, 25);
        Assert.EndsWith("long ...", lines[^4], StringComparison.Ordinal);
        Assert.Equal(["Warning: The CA expires soon.", "Data loss: none.", "Downtime: none."], lines[^3..]);
    }

    [Fact]
    public void Warnings_that_do_not_fit_the_window_are_counted()
    {
        string[] lines = Prompt([.. Enumerable.Range(1, 40).Select(number => $"Problem {number}.")]);

        int shown = lines.Count(line => line.StartsWith("Warning: Problem", StringComparison.Ordinal));
        Assert.InRange(lines.Length, 5, 25);
        Assert.Equal($"Warning: {40 - shown} more. Scroll up to read them.", lines[^3]);
    }

    private static string[] Prompt(params string[] warnings)
    {
        var hosts = new ClusterHosts(null!, Target);
        var context = new ClusterContext(Make.Topology(), "staging", hosts, new FakeHealth());
        var plan = new ProcedurePlan("Restart", [new("restart", "Restart the members") { Pending = Change.OnCluster("restart") }])
        {
            DataLoss = "none.",
            Downtime = "none.",
        };
        return PlanPrompt.Of(plan, context, warnings).Brief.TrimEnd().Split('\n');

        static ResolvedSshTarget Target(EtcdMember member)
            => new(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.Zero);
    }
}
