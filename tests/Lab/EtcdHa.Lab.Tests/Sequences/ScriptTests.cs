using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;
using FsCheck.Fluent;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Tests of the generator and the script format. They need no hosts.</summary>
[Integration]
public sealed partial class ScriptTests
{
    [Fact]
    public void Every_cmdlet_that_changes_a_host_has_a_step()
    {
        LabHost host = Commands.ControlPlane;
        var facts = new HostFacts(host) { IsReachable = true, Data = new(1, 1, new Dictionary<string, long>()) };
        var seen = new Observation(new Dictionary<LabHost, HostFacts> { [host] = facts }, [], []);
        var call = new Call(new("any"), 1, new([new("member", host)], null, false), seen, [host, host], "backups", "snapshot.db");

        Assert.Empty(
            HostChangingCommands.Names().Except(Commands.All.SelectMany(c => Cmdlet().Matches(c.Text(call) ?? "")).Select(m => m.Value)));
    }

    [Fact]
    public void The_generator_uses_every_step_and_no_other()
    {
        string[] all =
        [
            .. Commands.All.Select(c => c.Name), .. InjectedFaults.Names, Step.Advice, Step.Again,
            Step.Follow, Step.Import, Step.Rehearsal, Step.Timer, Step.EndFaults, Step.Recover,
        ];

        IEnumerable<Step> steps = Generate(1, steps: 5000).Steps.Concat(Generate(1, steps: 1000, isStacked: true).Steps);

        Assert.Equal(all.Order(), steps.Select(step => step.Name).Distinct().Order());
    }

    [Fact]
    public void A_seed_determines_its_script_and_the_printed_script_can_be_parsed_again()
    {
        string text = Generate(1, steps: 100).ToString();

        Assert.Equal(text, Generate(1, steps: 100).ToString());
        Assert.NotEqual(text, Generate(2, steps: 100).ToString());
        Assert.Equal(text, Script.Parse(text).ToString());
    }

    [Fact]
    public void A_printed_script_of_a_stacked_cluster_is_parsed_as_stacked()
        => Assert.True(Script.Parse(Generate(1, steps: 100, isStacked: true).ToString()).IsStacked);

    [Fact]
    public void Shrinking_leaves_only_the_steps_that_cause_the_failure()
    {
        Script script = Script.Parse("cluster 3 3.5.30 ca-key; renew; stop 0 stale=1; backup; cut 1; add kill=2.0; install 1,2 kill=3.1");
        Script? simplest = null;

        Assert.ThrowsAny<Exception>(() => SequenceCheck.ForSeed(1, Arb.From(Gen.Constant(script), s => s.Shrink()), candidate =>
        {
            bool fails = candidate.Steps.Any(step => step.Name == "stop");
            if (fails)
            {
                simplest = candidate;
            }

            return !fails;
        }));

        Assert.Equal("cluster 3 3.5.30 ca-key; stop 0; install 1,2", simplest?.ToString());
    }

    private static Script Generate(ulong seed, int steps, bool isStacked = false)
    {
        Script? generated = null;
        SequenceCheck.ForSeed(seed, Arb.From(isStacked ? ScriptGenerator.StackedScripts(steps) : ScriptGenerator.Scripts(steps)), script =>
        {
            generated = script;
            return true;
        });
        return generated!;
    }

    [GeneratedRegex(@"\w+-Etcd\w+", RegexOptions.None, 1000)]
    private static partial Regex Cmdlet();
}
