using System.Diagnostics;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Runs a command until it finishes without an interruption. Each run starts from a new copy of the operator's folder.</summary>
internal sealed partial class Interrupter(IReadOnlyList<LabHost> hosts) : IDisposable
{
    private OperatorFolder? _folder;

    /// <summary>The operator's folder. Each interruption replaces it with a copy.</summary>
    public OperatorFolder Folder
    {
        get => _folder ?? throw new InvalidOperationException("The test has not set the operator's folder.");
        set => _folder = value;
    }

    /// <summary>When each phase is interrupted, as numbers of verbose lines after its start.</summary>
    public int[] Moments { get; set; } = [0, 1, 5];

    /// <summary>If set, the command is killed only once, at the first line that matches.</summary>
    public Func<VerboseLine, bool>? KillAt { get; set; }

    /// <summary>What is piped to the command.</summary>
    public string Input { get; set; } = "T | ";

    public void Dispose() => _folder?.Dispose();

    /// <summary>The finished error is the one with which the command refuses to run once its work is done.</summary>
    public void Interrupt(string command, Action beforeRun, string? finishedError = null)
    {
        HashSet<(string Phase, int Moment)> visited = [];
        while (true)
        {
            beforeRun();
            (bool wasInterrupted, string error) = Run(command, SignalAt);
            if (!wasInterrupted)
            {
                Assert.True(error.Length == 0 || error.StartsWith(finishedError + ",", StringComparison.Ordinal), error);
                Assert.NotEmpty(visited);
                return;
            }

            using OperatorFolder lost = Folder;
            Folder = lost.Copy("+");
            Directory.Delete(lost.Path, recursive: true);
            Folder.Succeed("if (Test-Path ./etcd.yaml) { T | Unlock-EtcdHost | Out-Null }");

            // A host that is being added or removed is not in the topology.
            Parallel.ForEach(hosts, host => host.Root("[ ! -e /run/etcdha/lock ] || flock /run/etcdha/step rm -f /run/etcdha/lock"));
        }

        string? SignalAt(VerboseLine line)
        {
            bool isDue = KillAt is null ? Moments.Contains(line.Moment) : visited.Count == 0 && KillAt(line);
            if (!isDue || !visited.Add((line.Phase, line.Moment)))
            {
                return null;
            }

            return KillAt is not null || visited.Count % 2 == 0 ? "KILL" : "INT";
        }
    }

    // "[3/9] swap-data: Verify again …"
    [GeneratedRegex(@"^\[\d+/\d+\] (?<id>\S+): ", RegexOptions.None, 1000)]
    private static partial Regex PhaseStart();

    private (bool WasInterrupted, string Error) Run(string command, Func<VerboseLine, string?> signalAt)
    {
        using Process process = Folder.Start($$"""
            try { {{Input}}{{command}} -Verbose 3>$null 4>&1 6>$null | ForEach-Object { [Console]::WriteLine("$_") } }
            catch { [Console]::Error.WriteLine("$($_.FullyQualifiedErrorId) $_") }
            """);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string? phase = null;
        int moment = 0;
        while (process.StandardOutput.ReadLine() is { } line)
        {
            if (PhaseStart().Match(line) is { Success: true } start)
            {
                phase = start.Groups["id"].Value;
                moment = 0;
            }
            else
            {
                moment++;
            }

            bool isResult = line.EndsWith(": Completed", StringComparison.Ordinal);
            if (phase is not null && !isResult && signalAt(new(phase, moment, line)) is { } signal)
            {
                process.Signal(signal);
                TestContext.Current.TestOutputHelper?.WriteLine($"SIG{signal} in {phase}: {line}");
                process.StandardOutput.ReadToEnd();
                process.WaitForExit();
                return (true, "");
            }
        }

        process.WaitForExit();
        return (false, errors.Result);
    }

    /// <param name="Phase">The ID of the running phase.</param>
    /// <param name="Moment">The number of verbose lines since the start of the phase.</param>
    /// <param name="Text">The line.</param>
    public sealed record VerboseLine(string Phase, int Moment, string Text);
}
