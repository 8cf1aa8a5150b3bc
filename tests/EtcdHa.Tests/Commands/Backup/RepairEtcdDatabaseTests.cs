using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class RepairEtcdDatabaseTests : CommandTest
{
    private const string Repair = "Repair-EtcdDatabase -Source ./data -Path ./backups";

    public RepairEtcdDatabaseTests()
    {
        byte[] snapshot = File.ReadAllBytes(Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden/snapshots/3.5.30/snapshot.db"));
        File.WriteAllBytes(Folder.Write("data/member/snap/db", ""), [.. new byte[8192], .. snapshot[8192..^32]]);
        Folder.Write("text.db", "no database");
    }

    [Fact]
    public void The_source_is_unchanged_and_the_backup_is_marked_as_salvaged_even_if_its_snapshot_is_copied_alone()
    {
        IReadOnlyList<string> before = Folder.Tree();

        EtcdDatabaseRepair result = One<EtcdDatabaseRepair>(Repair);

        Assert.Empty(before.Except(Folder.Tree()));
        Assert.Equal(result.Backup.Snapshot.Keys, result.Types.Sum(type => type.Keys));
        Assert.False(One<EtcdBackup>("Get-EtcdBackup ./backups").IsVerified);
        File.Copy(result.Path, Folder["alone.db"]);
        EtcdSnapshot alone = Session.Invoke("Test-EtcdSnapshot alone.db").As<EtcdSnapshot>().Single();
        Assert.Equal((EtcdSnapshotIntegrity.Salvaged, false), (alone.Integrity, alone.Passed));
    }

    [Fact]
    public void The_findings_are_saved_beside_the_backup()
    {
        EtcdDatabaseRepair result = One<EtcdDatabaseRepair>($"{Repair} -ExcludeKey *1");

        IEnumerable<string> saved =
            Session.Invoke($"Import-Csv '{result.FindingsPath}' | ForEach-Object {{ $_.State + $_.Key + $_.Reason }}").As<string>();
        Assert.NotEmpty(saved);
        Assert.Equal(result.Findings.Select(finding => finding.State + finding.Key + finding.Reason), saved);
    }

    [Fact]
    public void Excluded_keys_are_listed_and_left_out()
    {
        long? all = One<EtcdDatabaseRepair>(Repair).Backup.Snapshot.Keys;

        EtcdDatabaseRepair result = One<EtcdDatabaseRepair>($"{Repair} -ExcludeKey *1");

        Assert.Equal(all - result.Findings.Count(finding => finding.State == EtcdSalvageState.Excluded), result.Backup.Snapshot.Keys);
        Assert.NotEqual(all, result.Backup.Snapshot.Keys);
    }

    [Theory]
    [InlineData("Repair-EtcdDatabase -Source text.db -Path ./backups", "NothingToSalvage")]
    [InlineData("Repair-EtcdDatabase -Source . -Path ./backups", "SnapshotUnreadable")]
    [InlineData("Repair-EtcdDatabase -Source ./data -Path text.db", "SnapshotUnwritable")]
    [InlineData($"{Repair} -ExcludeKey /typo", "ExcludedKeyNotFound")]
    [InlineData($"{Repair} -ClusterNumber 2", "SalvageClusterNotFound")]
    [InlineData($"{Repair} -WhatIf", null)]
    public void Nothing_is_written_after_an_error_or_with_WhatIf(string script, string? error)
    {
        IReadOnlyList<string> before = Folder.Tree();

        Assert.Equal(error, ErrorOf(script));
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void A_folder_does_not_stand_for_its_salvaged_backup()
    {
        string cluster = One<EtcdDatabaseRepair>(Repair).Backup.Cluster;

        Assert.Equal("RestoreBackupNotFound", ErrorOf($"Restore-EtcdCluster -BackupPath ./backups -ClusterName {cluster} -WhatIf"));
    }

    private string? ErrorOf(string script) => Session.Invoke($"try {{ {script} -ErrorAction Stop }} catch {{ $_.FullyQualifiedErrorId }}")
        .As<string>().SingleOrDefault()?.Split(',')[0];
}
