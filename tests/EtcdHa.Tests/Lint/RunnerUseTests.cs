using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>Searches the source of the cmdlets for ways around the runner. <c>PhaseLoopTests</c> checks the core.</summary>
public sealed partial class RunnerUseTests
{
    private static readonly (string Name, string Text)[] Commands =
    [
        .. Directory.EnumerateFiles(Path.Combine(BuiltModule.Root, "src/EtcdHa/Commands"), "*.cs", SearchOption.AllDirectories)
            .Select(file => (Path.GetFileNameWithoutExtension(file), File.ReadAllText(file))),
    ];

    [Fact]
    public void No_cmdlet_refers_to_the_quorum_guard_or_a_lock()
        => Assert.Empty(Commands.Where(file => GuardOrLock().IsMatch(file.Text)).Select(file => file.Name));

    [Fact]
    public void Every_cmdlet_that_declares_a_change_creates_a_procedure()
    {
        // These pass the cluster guard, but change none of a member's files.
        string[] others = ["GetEtcdPlanCommand", "MoveEtcdLeaderCommand", "UnlockEtcdHostCommand"];

        Assert.Equal(
            others,
            Commands.Where(file => file.Text.Contains("override ChangeRequest", StringComparison.Ordinal)
                && !file.Text.Contains("override Procedure Create(", StringComparison.Ordinal)).Select(file => file.Name).Order());
    }

    [GeneratedRegex(@"QuorumGuard|StagingLock|ClusterLock|AcquireLockAsync|\.LockAsync", RegexOptions.None, 1000)]
    private static partial Regex GuardOrLock();
}
