using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class TestEtcdSnapshotTests : CommandTest
{
    public TestEtcdSnapshotTests()
    {
        string snapshots = Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden/snapshots");
        File.Copy(Path.Combine(snapshots, "3.5.30/snapshot.db"), Folder["good.db"]);
        File.WriteAllBytes(Folder["copied.db"], File.ReadAllBytes(Folder["good.db"])[..^32]);
        File.WriteAllText(Folder["text.db"], "no snapshot");
    }

    [Theory]
    [InlineData("Test-EtcdSnapshot *.db")]
    [InlineData("Get-ChildItem *.db | Test-EtcdSnapshot")]
    [InlineData("'copied.db', 'good.db', 'text.db' | Test-EtcdSnapshot")]
    [InlineData("Test-EtcdSnapshot -LiteralPath copied.db, good.db, text.db")]
    [InlineData("Test-EtcdSnapshot -BackupPath .")]
    [InlineData("Test-EtcdSnapshot *.db | Test-EtcdSnapshot")]
    public void Each_file_gives_one_result_with_its_integrity(string script)
        => Assert.Equal(
            [
                ("copied.db", EtcdSnapshotIntegrity.NoChecksum),
                ("good.db", EtcdSnapshotIntegrity.Verified),
                ("text.db", EtcdSnapshotIntegrity.Invalid),
            ],
            Session.Invoke(script).As<EtcdSnapshot>().Select(s => (Path.GetFileName(s.Path), s.Integrity)).Order());

    [Fact]
    public void Quiet_is_true_only_if_all_snapshots_are_verified()
    {
        Assert.True(One<bool>("Test-EtcdSnapshot good.db -Quiet"));
        Assert.False(One<bool>("Test-EtcdSnapshot good.db, copied.db -Quiet"));
        Assert.Equal([false], Session.Invoke("Test-EtcdSnapshot good.db, missing.db -Quiet").As<bool>());
    }

    [Theory]
    [InlineData("Test-EtcdSnapshot good.db -Usage")]
    [InlineData("Test-EtcdSnapshot -LiteralPath copied.db -Usage")]
    [InlineData("Get-Item good.db | Test-EtcdSnapshot -Usage")]
    [InlineData("$backup | Test-EtcdSnapshot -Usage")]
    public void Usage_lists_resource_types_and_then_namespaces(string script)
    {
        EtcdBackup backup = new()
        {
            Path = Folder["good.db"],
            Cluster = "prod",
            Time = DateTimeOffset.UnixEpoch,
            Source = "infra0",
            Snapshot = One<EtcdSnapshot>("Test-EtcdSnapshot good.db"),
        };
        Session.Runspace.SessionStateProxy.SetVariable("backup", backup);

        EtcdSnapshotUsage[] rows = All<EtcdSnapshotUsage>(script);

        Assert.Equal([EtcdSnapshotGrouping.Resource, EtcdSnapshotGrouping.Namespace], rows.Select(row => row.GroupedBy).Distinct());
        Assert.Contains(rows, row => row.Name == "pods");
    }

    [Fact]
    public void Usage_of_a_damaged_snapshot_is_an_error()
        => Refusal("Test-EtcdSnapshot text.db -Usage", "SnapshotInvalid", "TestEtcdSnapshot");

    [Fact]
    public void Boot_requires_a_topology_and_one_of_its_members()
    {
        Refusal("Test-EtcdSnapshot good.db -Boot", "BootRequiresTopology", "TestEtcdSnapshot");
        Refusal($"Test-EtcdSnapshot good.db -Topology ({Topology}) -BootMember infra7", "MemberNotFound", "TestEtcdSnapshot");
    }

    [Fact]
    public void An_unreadable_file_is_an_error_and_the_other_files_are_still_checked()
    {
        Directory.CreateDirectory(Folder["folder.db"]);
        Refusal("Test-EtcdSnapshot folder.db", "BackupFolderEmpty", "TestEtcdSnapshot");
        Assert.Single(Session.Invoke("Test-EtcdSnapshot missing.db, good.db").Output);
    }
}
