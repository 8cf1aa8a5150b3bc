using System.Management.Automation;
using EtcdHa.Tests.Commands;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Stored;

/// <summary>Changes stored examples as a newer version, or damage, would change them.</summary>
public sealed class NewerFormatTests : CommandTest
{
    // The encrypted example is the newer one. No reader can look into its snapshot.
    private const string Older = "prod-2027-01-08T094632Z-r3";
    private const string Newer = "prod-2027-01-08T094710Z-r3";
    private const string Restore = "Restore-EtcdCluster -ClusterName prod -Destination ./new -WhatIf";

    public NewerFormatTests()
    {
        Run($"""
            $null = New-Item backups -ItemType Directory
            Copy-Item '{StoredExample.Root}/0.1.0/backups/plain/*', '{StoredExample.Root}/0.1.0/backups/encrypted/*' backups -Recurse
            """);
    }

    [Theory]
    [InlineData("\"path\":", "\"apiVersion\": \"etcdha/v2\", \"path\":", "etcdha/v2", "update")]
    [InlineData("\"compression\": \"Gzip\"", "\"compression\": \"Brotli\"", "snapshot.compression", "update")]
    [InlineData("\"path\":", "\"apiVersion\": 2, \"path\":", "apiVersion", "update")]
    [InlineData("\"path\":", "\"apiVersion\": \"etcdha.io/v2\", \"path\":", "apiVersion", "update")]
    [InlineData("\"compression\": \"Gzip\"", "\"compression\": 9", "snapshot.compression", "update")]
    [InlineData("\"timeline\": \"9aa9dc669b7c236e", "\"timeline\": \"1,9aa9dc669b7c236e:merge:3", "timeline", "update")]
    [InlineData("\"source\":", "\"origin\":", "backup.json", "update")]
    [InlineData("\"source\":", "\"source\"", "not valid JSON")]
    [InlineData("\"path\":", "\"apiVersion\": \"\\ud800\", \"path\":", "not valid JSON")]
    public void A_backup_whose_description_cannot_be_read_is_listed_last_with_the_reason(string old, string edit, params string[] reason)
    {
        Edit(Newer, "backup.json", old, edit);

        ScriptResult result = Run("Get-EtcdBackup backups");

        EtcdBackup[] backups = [.. result.As<EtcdBackup>()];
        Assert.Equal([Older + ".db", Newer + ".db.gz.cms"], backups.Select(backup => Path.GetFileName(backup.Path)));
        Assert.Equal((false, false), (backups[1].IsVerified, backups[1].IsComplete));
        Assert.Equal(new DateTimeOffset(2027, 1, 8, 9, 47, 10, TimeSpan.Zero), backups[1].Time);
        Wording.Mentions(One<string>("(Get-EtcdBackup backups)[1].Problem"), reason);
        Wording.Mentions(Assert.Single(result.Warnings), [Newer, .. reason]);
    }

    [Theory]
    [InlineData("Remove-Item $file", "missing")]
    [InlineData("Clear-Content $file", "empty")]
    [InlineData("Set-Content $file '[]'", "no JSON object")]
    [InlineData("Add-Content $file (' ' * 1MB)", "1 MiB")]
    public void A_backup_without_a_usable_description_file_is_listed_with_the_reason(string change, string reason)
    {
        Run($"$file = 'backups/{Newer}.cluster/backup.json'; {change}");

        Wording.Mentions(One<string>("(Get-EtcdBackup backups)[1].Problem"), reason);
    }

    [Theory]
    [InlineData(Older)]
    [InlineData(Newer)]
    public void A_backup_whose_description_cannot_be_read_is_neither_deleted_nor_counted(string name)
    {
        Edit(name, "backup.json", "\"source\":", "\"origin\":");

        ScriptResult result = Run("Remove-EtcdBackup backups -KeepLast 1 -Confirm:$false -PassThru");

        Assert.Empty(result.As<EtcdBackup>());
        Wording.Mentions(Assert.Single(result.Warnings), name);
        Assert.Equal(2, All<EtcdBackup>("Get-EtcdBackup backups").Length);
    }

    // The hosts name their copies after the cluster ID.
    [Theory]
    [InlineData("prod")]
    [InlineData("9aa9dc669b7c236e")]
    public void A_restore_from_a_folder_does_not_pass_over_a_newer_backup_whose_description_cannot_be_read(string prefix)
    {
        Edit(Newer, "backup.json", "\"source\":", "\"origin\":");
        Run($"@(Get-Item backups/{Newer}.* -Exclude {prefix}*) | Rename-Item -NewName {{ $_.Name -replace '^prod', '{prefix}' }}");

        ErrorRecord error = Refusal($"{Restore} -BackupPath backups", "RestoreBackupUnreadable", "RestoreEtcdCluster");

        Wording.Mentions(error.Exception.Message, Newer["prod".Length..], "update");
        Wording.Mentions(error.ErrorDetails.RecommendedAction, Older);
    }

    [Fact]
    public void An_older_backup_whose_description_cannot_be_read_does_not_stop_a_restore_from_its_folder()
    {
        Run($"Copy-Item backups/{Older}.db backups/prod-2027-01-07T000000Z-r2.db; Remove-Item backups/{Newer}.* -Recurse");
        Run("New-Item backups/prod-2027-01-07T000000Z-r2.cluster -ItemType Directory");

        Run($"{Restore} -BackupPath backups");
    }

    [Theory]
    [InlineData($"{Restore} -BackupPath backups")]
    [InlineData($"Get-EtcdBackup backups | {Restore}")]
    public void The_only_backup_is_restored_only_by_name_if_its_description_cannot_be_read(string script)
    {
        Run($"Remove-Item backups/{Newer}.* -Recurse");
        Edit(Older, "backup.json", "\"source\":", "\"origin\":");

        ErrorRecord error = Refusal(script, "RestoreBackupUnreadable", "RestoreEtcdCluster");

        Wording.Mentions(error.Exception.Message, Older, "update");
        Run($"{Restore} -BackupPath backups/{Older}.db");
    }

    [Fact]
    public void A_backup_with_a_newer_topology_is_listed_with_the_reason_and_a_rebuild_says_to_update_the_module()
    {
        Edit(Older, "topology.yaml", "etcdha/v1", "etcdha/v2");

        Wording.Mentions(One<EtcdBackup>($"Get-EtcdBackup backups/{Older}.db").Problem, "topology.yaml", "update");
        Refusal($"{Restore} -BackupPath backups/{Older}.db", "TopologyFileNewer", "RestoreEtcdCluster");
    }

    [Theory]
    [InlineData("etcdha/v2")]
    [InlineData("etcdha/v2\nfutureField: 1")]
    [InlineData("etcdha/v10beta1")]
    public void A_topology_of_a_newer_format_says_to_update_the_module(string version)
    {
        Edit(Older, "topology.yaml", "etcdha/v1", version);

        ErrorRecord error =
            Refusal($"Import-EtcdTopology backups/{Older}.cluster/topology.yaml", "TopologyFileNewer", "ImportEtcdTopology");

        // The status shows only the message.
        Wording.Mentions(error.Exception.Message, "update the module");
    }

    [Fact]
    public void Encrypting_a_backup_keeps_the_fields_that_a_newer_version_has_added()
    {
        Edit(Older, "backup.json", "\"source\":", "\"futureField\": [1], \"source\":");
        Run($"""
            $key = [Security.Cryptography.RSA]::Create(2048)
            $request = [Security.Cryptography.X509Certificates.CertificateRequest]::new(
                'CN=backup', $key, 'SHA256', [Security.Cryptography.RSASignaturePadding]::Pkcs1)
            Set-Content backup.crt $request.CreateSelfSigned((Get-Date).AddDays(-1), (Get-Date).AddDays(1)).ExportCertificatePem()
            Protect-EtcdSnapshot backups/{Older}.db -CertificatePath backup.crt
            """);

        Wording.Mentions(One<string>($"Get-Content backups/{Older}.cluster/backup.json -Raw"), "futureField", "encryptedSha256");
    }

    private void Edit(string backup, string file, string old, string edit)
    {
        string path = Path.Combine(Folder.Path, "backups", backup + ".cluster", file);
        string text = File.ReadAllText(path);
        int start = text.IndexOf(old, StringComparison.Ordinal);
        File.WriteAllText(path, text[..start] + edit + text[(start + old.Length)..]);
    }
}
