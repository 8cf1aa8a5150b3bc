namespace EtcdHa.Tests.Commands.Backup;

/// <summary>Anybody who can write to the storage of the backups controls the names and the content of these files.</summary>
public sealed class UntrustedBackupFolderTests : CommandTest
{
    // Sets the title of the terminal.
    private const string Escape = "\e]0;title\a";

    [Theory]
    [InlineData("Get-EtcdBackup . | Out-String")]
    [InlineData("Get-EtcdBackup . | Format-List Cluster, ClusterId, Source | Out-String")]
    [InlineData("Remove-EtcdBackup . -KeepLast 1 -Confirm:$false 3>&1 | Out-String")]
    [InlineData("try { Restore-EtcdCluster -BackupPath . -ClusterName other -WhatIf } catch { \"$_\" }")]
    public void Terminal_escapes_in_the_names_and_records_of_backups_are_not_printed(string script)
    {
        WriteBackup("first");
        WriteBackup("second");

        string printed = One<string>(script);

        Assert.Contains("title", printed, StringComparison.Ordinal);
        Assert.DoesNotContain("\e]", printed, StringComparison.Ordinal);
    }

    private void WriteBackup(string name)
    {
        // Windows allows no control character in a file name.
        string path = Path.Combine(Folder.Path, OperatingSystem.IsWindows() ? name + "-title" : name + Escape);
        string text = System.Text.Json.JsonSerializer.Serialize("prod" + Escape);
        File.WriteAllText(path + ".db", "data");
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(path + ".cluster").FullName, "backup.json"), $$"""
            { "path": "", "cluster": {{text}}, "clusterId": {{text}}, "source": {{text}}, "time": "2026-12-23T04:17:31Z",
              "snapshot": { "path": "", "length": 4, "sha256": "" } }
            """);
    }
}
