using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

public sealed class SafetySnapshotsTests
{
    [Fact]
    public void Pruning_keeps_the_new_snapshot_and_the_two_newest_others()
    {
        using var files = new TemporaryFolder();
        SafetySnapshots snapshots = new StagingFolder(files["staging"]).Snapshots;
        string[] paths = [.. Enumerable.Range(0, 5).Select(day => snapshots.Prepare(DateTimeOffset.UnixEpoch.AddDays(day)))];
        foreach (string path in paths)
        {
            File.WriteAllText(path, "secrets");
        }

        // The clock was set back before the new snapshot was saved.
        snapshots.Prune(paths[0]);

        Assert.Equal([paths[4], paths[3], paths[0]], snapshots.List());
    }

    [Fact]
    public void The_first_snapshot_of_the_last_upgrade_is_kept_in_addition()
    {
        using var files = new TemporaryFolder();
        SafetySnapshots snapshots = new StagingFolder(files["staging"]).Snapshots;
        string[] paths = [.. Enumerable.Range(0, 6).Select(day => snapshots.Prepare(DateTimeOffset.UnixEpoch.AddDays(day)))];
        foreach (string path in paths)
        {
            File.WriteAllText(path, "secrets");
        }

        string[] marked = [.. paths[..2].Select(SafetySnapshots.MarkBeforeUpgrade)];

        snapshots.Prune(paths[5]);

        Assert.Equal([paths[5], paths[4], paths[3], marked[1]], snapshots.List());
    }

    [Fact]
    public void Snapshots_from_after_a_break_are_pruned_before_an_older_one()
    {
        using var files = new TemporaryFolder();
        SafetySnapshots snapshots = new StagingFolder(files["staging"]).Snapshots;
        string[] paths = [.. Enumerable.Range(0, 4).Select(day => snapshots.Prepare(DateTimeOffset.UnixEpoch.AddDays(day)))];
        foreach (string path in paths)
        {
            File.WriteAllText(path, "secrets");
        }

        string[] marked = [.. paths[1..3].Select(SafetySnapshots.MarkAfterBreak)];

        snapshots.Prune(paths[3]);

        Assert.Equal([paths[3], marked[1], paths[0]], snapshots.List());
        Assert.Equal([paths[3], paths[0]], snapshots.WithoutBreak());
    }
}
