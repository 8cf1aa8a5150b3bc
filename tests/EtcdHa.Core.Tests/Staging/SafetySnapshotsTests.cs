using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

public sealed class SafetySnapshotsTests
{
    [Fact]
    public void D13_Pruning_keeps_the_new_snapshot_and_the_two_newest_others()
    {
        using var files = new TemporaryFolder();
        SafetySnapshots snapshots = new StagingFolder(files["staging"]).Snapshots;
        string[] paths = [.. Enumerable.Range(0, 5).Select(day => snapshots.Prepare(DateTimeOffset.UnixEpoch.AddDays(day)))];
        Array.ForEach(paths, path => File.WriteAllText(path, "secrets"));

        // The clock was set back before the new snapshot was saved.
        snapshots.Prune(paths[0]);

        Assert.Equal([paths[4], paths[3], paths[0]], snapshots.List());
    }
}
