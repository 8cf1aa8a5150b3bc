using EtcdHa.Lab.Tests.Lab;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Runs scripts on the lab, logs each step, and shrinks a script that fails. The number of replays for shrinking is
/// limited, because each replay builds a new cluster.</summary>
internal sealed class SequenceCheck(OwnClusters clusters, int maxReplays, bool isVerbose)
{
    private readonly LabClock _clock = new();
    private readonly List<string> _failures = [];
    private int _scripts;
    private int _steps;
    private int _skipped;

    public double Seconds => _clock.Seconds;

    /// <summary>Passes the script of a seed to a property. FsCheck shrinks the script if the property returns false.</summary>
    public static void ForSeed(ulong seed, Arbitrary<Script> scripts, Func<Script, bool> property) => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(1).WithQuietOnSuccess(true).WithReplay(new Replay(new Rnd(seed), null)),
        Prop.ForAll(scripts, property));

    public void Run(ulong seed, int steps, bool isStacked = false)
        => Run($"seed {seed}", seed, isStacked ? ScriptGenerator.StackedScripts(steps) : ScriptGenerator.Scripts(steps));

    public void Run(string name, Script script) => Run(name, 0, Gen.Constant(script));

    /// <summary>Logs the totals, and fails the test if a script has failed.</summary>
    public void Finish()
    {
        Log($"{_steps} steps ({_skipped} skipped) in {_scripts} sequences, {_failures.Count} failed, "
            + $"{Seconds:f0} s, {Seconds / Math.Max(1, _steps):f1} s per step");
        Assert.True(_failures.Count == 0, string.Join("\n\n", _failures));
    }

    // The test's own output appears only when the test ends, and also has a line for each PowerShell script.
    private static void Log(string line) => Console.WriteLine(line);

    private void Run(string name, ulong seed, Gen<Script> scripts)
    {
        Failure? first = null;
        Failure? simplest = null;
        int replays = 0;
        _scripts++;
        try
        {
            ForSeed(seed, Arb.From(scripts, _ => simplest?.Script.Shrink().TakeWhile(_ => replays < maxReplays) ?? []), script =>
            {
                bool isReplay = first is not null;
                if (isReplay)
                {
                    replays++;
                }

                Failure? failure = Execute(isReplay ? $"{name} replay {replays}" : name, script, isReplay);
                first ??= failure;
                bool isSameFailure = failure is not null && failure.Rule == first!.Rule;
                if (isSameFailure)
                {
                    simplest = failure;
                }

                return !isSameFailure;
            });
        }
        catch (Exception) when (simplest is not null)
        {
            _failures.Add($"""
                FAILED: {name}, step {first!.Script.Steps.Count}: {simplest.Message}
                To reproduce: ETCDHA_SEQUENCE_SCRIPT='{simplest.Script}'
                {simplest.Details}
                """);
            Log(_failures[^1]);
        }
    }

    private Failure? Execute(string name, Script script, bool isReplay)
    {
        Log($"{name}: {script}");
        using var run = new SequenceRun(clusters.Reset(), script);
        int number = 0;
        try
        {
            run.Build();
            foreach (Step step in script.Steps)
            {
                var clock = new LabClock();
                if (!isReplay)
                {
                    _steps++;
                }

                number++;
                string outcome = run.Run(step, number);
                if (!isReplay && outcome.StartsWith("skipped", StringComparison.Ordinal))
                {
                    _skipped++;
                }

                if (isVerbose)
                {
                    foreach (string line in run.Details)
                    {
                        Log("    " + line.ReplaceLineEndings("\n    "));
                    }
                }

                Log($"{name} {number,3}  {step,-40} {clock.Seconds,5:f1} s  {outcome}");
            }

            return null;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // A hanging command and a failure of the test itself are reported like a violation.
            var violation = error as ViolationException;
            string rule = violation?.Rule ?? "";
            string message = violation?.Message ?? error.ToString();
            return new(script with { Steps = [.. script.Steps.Take(number)] }, rule, message, string.Join('\n', run.Details.TakeLast(60)));
        }
    }

    private sealed record Failure(Script Script, string Rule, string Message, string Details);
}
