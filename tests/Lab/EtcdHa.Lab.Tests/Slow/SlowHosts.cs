using System.Globalization;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Slow;

/// <summary>
/// Runs the module's commands while the hosts have so little processor time that a login takes about ten seconds, and collects their false
/// statements. Between the commands, the hosts have no limit, so the test's own checks see the truth.
/// </summary>
internal sealed class SlowHosts
{
    private const int LoginSeconds = 7;

    // Bounds the duration of the test. A command that is still running goes on at full speed.
    private static readonly TimeSpan LongestSlowness
        = TimeSpan.FromMinutes(int.Parse(Environment.GetEnvironmentVariable("ETCDHA_SLOW_MINUTES") ?? "2", CultureInfo.InvariantCulture));

    private static readonly TimeSpan CommandTimeout = LongestSlowness + OperatorFolder.Timeout;

    private readonly List<string> _falseStatements = [];

    // etcd and the kubelet use a part of the limit, so a host with a running member needs a higher one.
    private readonly Dictionary<bool, int> _percentByEtcdRunning = [];

    /// <summary>
    /// Runs a script on slow hosts. A status, and a script that has failed, also run at full speed. That result is returned, so that the
    /// test can go on after a command could not find something out.
    /// </summary>
    public ScriptResult Run(OperatorFolder folder, string script)
    {
        bool isStatus = script.Contains("Get-EtcdCluster", StringComparison.Ordinal);
        ScriptResult? before = isStatus ? folder.Run(script) : null;
        ScriptResult slow = RunSlowly(folder, script);
        Log(Statements.Describe(slow));
        ScriptResult? after = isStatus || Statements.ErrorsOf(slow).Any() ? folder.Run(script) : null;
        foreach (string statement in Statements.FalseIn(slow, [.. new[] { before, after }.OfType<ScriptResult>()]))
        {
            Log($"FALSE: {statement}");
            _falseStatements.Add($"PS> {script}\n{statement}");
        }

        return after ?? slow;
    }

    public void RequireNoFalseStatement() => Assert.True(_falseStatements.Count == 0, string.Join("\n\n", _falseStatements));

    private static void Log(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private static void Limit(int percent) => LabEnvironment.Lab("throttle", percent.ToString(CultureInfo.InvariantCulture));

    private static void RemoveLimit() => LabEnvironment.Lab("throttle", "off");

    private static int FindPercent(LabHost host)
    {
        int[] percents = [12, 8, 6, 4, 3, 2, 1];
        return percents.FirstOrDefault(IsSlowEnough, percents[^1]);

        bool IsSlowEnough(int percent)
        {
            Limit(percent);
            var clock = new LabClock();
            host.WithNewLogins.TryRoot("true", timeoutSec: 120);
            Log($"With {percent} % of a processor, a login with sudo takes {clock.Seconds:f1} s.");
            return clock.Seconds >= LoginSeconds;
        }
    }

    private ScriptResult RunSlowly(OperatorFolder folder, string script)
    {
        LabHost host = LabEnvironment.Hosts()[0];
        bool isEtcdRunning = host.TryRoot("pgrep -x etcd").ExitCode == 0;
        try
        {
            if (!_percentByEtcdRunning.TryGetValue(isEtcdRunning, out int percent))
            {
                percent = FindPercent(host);
                _percentByEtcdRunning[isEtcdRunning] = percent;
            }

            Limit(percent);
            using var timer = new Timer(_ => RemoveLimit(), null, LongestSlowness, Timeout.InfiniteTimeSpan);
            return folder.Run(script, CommandTimeout);
        }
        finally
        {
            RemoveLimit();
        }
    }
}
