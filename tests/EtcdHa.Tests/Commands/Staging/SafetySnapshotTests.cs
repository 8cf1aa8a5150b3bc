namespace EtcdHa.Tests.Commands;

/// <summary>The snapshots that commands save into the staging folder hold every secret of the cluster.</summary>
public sealed class SafetySnapshotTests : CommandTest
{
    private readonly string _snapshot;

    public SafetySnapshotTests()
    {
        Session.Invoke($"{Topology} | New-EtcdKubeadmConfig -StagingPath staging").RequireNoErrors();
        _snapshot = Path.Combine(Folder["staging"], "snapshot-20261225T182541Z.db");
        File.WriteAllText(_snapshot, "secrets");
    }

    [Fact]
    public void WhatIf_lists_the_safety_snapshots()
    {
        Run("Remove-EtcdStaging staging -WhatIf");
        Assert.Contains($"1 safety snapshot: {Path.GetFileName(_snapshot)}", Session.Host.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_staging_folder_is_ignored_by_Git()
        => Assert.Contains("*", File.ReadAllLines(Path.Combine(Folder["staging"], ".gitignore")));

    [Fact]
    public void Safety_snapshots_are_removed_with_the_keys_and_other_snapshots_stay()
    {
        string own = Path.Combine(Folder["staging"], "snapshot-before-the-move.db");
        File.WriteAllText(own, "secrets");
        File.WriteAllText($"{_snapshot}.{Guid.NewGuid():N}.part", "secrets");
        Session.Invoke("Remove-EtcdStaging staging -AllowSnapshotLoss -Confirm:$false").RequireNoErrors();
        Assert.Equal([own], Directory.GetFiles(Folder["staging"], "snapshot-*"));
    }

    [Fact]
    public void Safety_snapshots_are_removed_with_the_folder()
    {
        Assert.Empty(Run("Remove-EtcdStaging staging -All -AllowSnapshotLoss -Confirm:$false").Warnings);
        Assert.False(Directory.Exists(Folder["staging"]));
    }
}
