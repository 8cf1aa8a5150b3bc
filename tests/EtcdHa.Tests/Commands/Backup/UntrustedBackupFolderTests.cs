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

    [Theory]
    [InlineData("\"cluster\": null")]
    [InlineData("\"images\": [null]")]
    [InlineData("\"snapshot\": { \"path\": \"\", \"length\": 4, \"sha256\": \"\", \"findings\": null }")]
    [InlineData("\"snapshot\": { \"path\": \"\", \"length\": 4, \"sha256\": \"\", \"members\": [{}] }")]
    public void A_record_with_missing_values_does_not_hide_the_other_backups(string field)
    {
        WriteBackup("good");
        string record = Path.Combine(WriteBackup("bad"), "backup.json");
        File.WriteAllText(record, $"{File.ReadAllText(record)[..^1]}, {field} }}");

        EtcdBackup[] backups = All<EtcdBackup>("Get-EtcdBackup .");

        Assert.Equal([false, true], backups.Select(backup => backup.Problem is not null));
        Assert.Contains("good", backups[0].Path, StringComparison.Ordinal);
    }

    [Fact]
    public void A_record_of_many_megabytes_is_not_read()
    {
        File.AppendAllText(Path.Combine(WriteBackup("large"), "backup.json"), new string(' ', 2 << 20));

        Wording.Mentions(One<EtcdBackup>("Get-EtcdBackup .").Problem, "larger than");
    }

    [Theory]
    [InlineData(".db")]
    [InlineData(".cluster/backup.json", "backup.json is behind a symbolic link")]
    public void A_link_in_a_backup_folder_is_not_followed(string ending, params string[] problems)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Creating a link needs a privilege.");
        string file = Path.ChangeExtension(WriteBackup("linked"), null) + ending;
        File.Move(file, Folder["local"]);
        File.CreateSymbolicLink(file, Folder["local"]);

        Assert.Equal(problems, All<EtcdBackup>("Get-EtcdBackup .").Select(backup => backup.Problem));
    }

    // Returns the folder NAME.cluster.
    private string WriteBackup(string name)
    {
        // Windows allows no control character in a file name.
        string path = Path.Combine(Folder.Path, OperatingSystem.IsWindows() ? name + "-title" : name + Escape);
        string text = System.Text.Json.JsonSerializer.Serialize("prod" + Escape);
        File.WriteAllText(path + ".db", "data");
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(path + ".cluster").FullName, "backup.json"), $$"""
            { "path": "", "cluster": {{text}}, "clusterId": {{text}}, "source": {{text}}, "time": "2026-12-23T04:17:31Z",
              "snapshot": { "path": "", "length": 4, "sha256": "" } }
            """);
        return path + ".cluster";
    }
}
