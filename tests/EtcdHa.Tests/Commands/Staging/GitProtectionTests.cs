using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>What the real git stages after a command has written a snapshot or a key into the operator's repository.</summary>
[Integration]
public sealed class GitProtectionTests : CommandTest
{
    private static readonly string Snapshot =
        Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden/snapshots/3.5.30/snapshot.db");

    private readonly TemporaryFolder _outside = new();

    public GitProtectionTests()
    {
        File.Copy(Snapshot, _outside.Write("data/member/snap/db", ""), overwrite: true);
        Folder.Write("etcd.yaml", "the operator's");
    }

    [Theory]
    [InlineData("./backups")]
    [InlineData("./new")]
    [InlineData(".")]
    [InlineData("./before-upgrade.db")]
    [InlineData("./backups/#1 [old].db.gz")]
    public void A_backup_is_not_staged_and_the_operators_files_are(string path)
    {
        Folder.Write("backups/inventory.db", "the operator's");

        Salvage(path);

        Folder.Write("new/notes.txt", "the operator's");
        Assert.Equal(["backups/inventory.db", "etcd.yaml", "new/notes.txt"], Staged());
    }

    [Fact]
    public void The_operators_rules_stay_and_later_backups_add_no_line()
    {
        Folder.Write(".gitignore", "*.log");
        Folder.Write("debug.log", "");

        Salvage(".");
        string rules = File.ReadAllText(Folder[".gitignore"]);
        Salvage(".");

        Assert.Equal(["etcd.yaml"], Staged());
        Assert.Equal(rules, File.ReadAllText(Folder[".gitignore"]));
    }

    [Theory]
    [InlineData("git checkout --quiet .")]
    [InlineData("git clean --quiet -fd")]
    [InlineData("git stash --quiet --include-untracked")]
    public void A_backup_stays_ignored_when_git_discards_uncommitted_changes(string discard)
    {
        Folder.Write(".gitignore", "*.log\n");
        Run("git init --quiet; git config user.name ops; git config user.email ops@example.org; git add --all; git commit --quiet -m one");
        Salvage("./backups");
        Salvage("./before-upgrade.db");

        Run(discard);

        Assert.Equal(["etcd.yaml"], Staged());
        Assert.Single(Directory.GetFiles(Folder["backups"], "*.db"));
    }

    [Fact]
    public void An_exception_in_the_operators_rules_does_not_expose_a_new_backup()
    {
        Folder.Write("backups/.gitignore", "*\n!*.db\n");

        Salvage("./backups");

        Assert.Equal(["etcd.yaml"], Staged());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_gitignore_that_cannot_be_changed_neither_blocks_nor_exposes_a_backup(bool isLink)
    {
        Run("git init --quiet");
        string target = _outside.Write("profile", "unchanged");
        Directory.CreateDirectory(Folder[isLink ? "backups" : "backups/.gitignore"]);
        if (isLink)
        {
            File.CreateSymbolicLink(Folder["backups/.gitignore"], target);
        }

        Salvage("./backups");

        Assert.Single(Directory.GetFiles(Folder["backups"], "*.db"));
        Assert.Equal(["etcd.yaml"], Staged());
        Assert.Equal("unchanged", File.ReadAllText(target));
    }

    [Fact]
    public void A_decrypted_snapshot_is_not_staged()
    {
        using var key = RSA.Create(2048);
        using X509Certificate2 certificate = new CertificateRequest("CN=backup", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        string certificatePath = _outside.Write("backup.crt", certificate.ExportCertificatePem());
        string keyPath = _outside.Write("backup.key", key.ExportPkcs8PrivateKeyPem());
        File.Copy(Snapshot, _outside["etcd.db"]);
        Run($"Protect-EtcdSnapshot '{_outside["etcd.db"]}' -CertificatePath '{certificatePath}'");
        File.Copy(_outside["etcd.db.cms"], Folder["etcd.db.cms"]);

        Run($"Unprotect-EtcdSnapshot ./etcd.db.cms -KeyPath '{keyPath}'");

        Assert.True(File.Exists(Folder["etcd.db"]));
        Assert.Equal(["etcd.db.cms", "etcd.yaml"], Staged());
    }

    [Theory]
    [InlineData(".", null)]
    [InlineData(".", "*.log\n")]
    [InlineData("prod", "!*.key\n")]
    public void A_staging_folder_with_the_operators_files_hides_its_keys_and_not_those_files(string staging, string? rules)
    {
        Folder.Write("prod/notes.txt", "the operator's");
        if (rules is not null)
        {
            Folder.Write($"{staging}/.gitignore", rules);
        }

        Run($"{Topology} | New-EtcdKubeadmConfig -StagingPath {staging} | New-EtcdCertificateSet");

        string[] staged = Staged();
        Assert.Equal(13, Directory.GetFiles(Folder.Path, "*.key", SearchOption.AllDirectories).Length);
        Assert.DoesNotContain(staged, file => File.ReadAllText(Folder[file]).Contains("PRIVATE KEY", StringComparison.Ordinal));
        Assert.Superset(new HashSet<string> { "etcd.yaml", "prod/notes.txt" }, staged.ToHashSet());
    }

    [Fact]
    public void A_backup_in_the_staging_folder_stays_out_of_git_after_the_folder_is_cleared()
    {
        Run($"{Topology} | New-EtcdKubeadmConfig");
        Salvage("./etcd-staging/mine.db");

        Run("Remove-EtcdStaging ./etcd-staging -All -Confirm:$false");

        Assert.Equal(["etcd.yaml"], Staged());
    }

    protected override void Dispose(bool disposing)
    {
        _outside.Dispose();
        base.Dispose(disposing);
    }

    private void Salvage(string path) => Run($"Repair-EtcdDatabase -Source '{_outside["data"]}' -Path '{path}'");

    // The repository may also begin after the command.
    private string[] Staged() =>
    [
        .. All<string>("git init --quiet 2>$null; git add --all 2>$null; git ls-files")
            .Where(file => Path.GetFileName(file) != ".gitignore"),
    ];
}
