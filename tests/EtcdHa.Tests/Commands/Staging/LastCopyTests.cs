using System.Management.Automation;
using System.Net;
using System.Net.Sockets;

namespace EtcdHa.Tests.Commands;

/// <summary>Remove-EtcdStaging deletes the last copy of a CA key, and the undo of the last change, only on request.</summary>
public sealed class LastCopyTests : CommandTest
{
    private const string Remove = "Remove-EtcdStaging ./etcd-staging -Confirm:$false";
    private const string Pki = "etcd-staging/pki/etcd";
    private const string Import = $"Import-EtcdCertificateAuthority {Pki}/ca.crt -StagingPath etcd-staging";

    public LastCopyTests() => Run(Stage);

    [Fact]
    public void A_CA_key_that_exists_nowhere_else_stays_until_its_switch_is_given()
    {
        Assert.Contains("-AllowCaKeyLoss", Assert.Single(Run(Remove).Warnings), StringComparison.Ordinal);
        Assert.Equal(["ca.key"], Staged("*.key"));

        Assert.Empty(Run($"{Remove} -AllowCaKeyLoss").Warnings);
        Assert.Empty(Staged("*.key"));
    }

    [Theory]
    [InlineData("-KeyPath ./vault.key")]
    [InlineData("-Key (Get-Content ./vault.key -Raw | ForEach-Object { [Net.NetworkCredential]::new('', $_).SecurePassword })")]
    public void An_imported_CA_key_is_deleted(string key)
    {
        File.Copy(Folder[$"{Pki}/ca.key"], Folder["vault.key"]);
        Run($"{Import} {key}");

        Assert.Empty(Run(Remove).Warnings);

        Assert.Empty(Staged("*.key"));
    }

    [Theory]
    [InlineData("")]
    [InlineData($"-KeyPath {Pki}/ca.key")]
    public void An_import_from_the_staging_folder_itself_shows_no_other_copy(string key)
    {
        Run($"{Import} {key}");

        Run(Remove);

        Assert.Equal(["ca.key"], Staged("*.key"));
    }

    [Fact]
    public void A_CA_key_stays_if_its_host_does_not_answer()
    {
        using Socket closed = new(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Run($"New-EtcdMember infra0 10.0.0.6 -SshTarget 127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port} "
            + "| New-EtcdTopology -EncryptionAlgorithm ECDSA-P256 -CaKeyHost infra0 | New-EtcdKubeadmConfig -StagingPath other "
            + "| New-EtcdCertificateSet");

        string warning = Assert.Single(Run("Remove-EtcdStaging other -Confirm:$false").Warnings);

        Assert.Contains("infra0", warning, StringComparison.Ordinal);
        Assert.Equal([Folder["other/pki/etcd/ca.key"]], Directory.GetFiles(Folder["other"], "*.key", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("pki/etcd/retired-ca-01234567", "retired-ca-01234567.key")]
    [InlineData("infra0/pki/etcd/ca", "ca.key")]
    [InlineData("pki/etcd/new-ca", "ca.key new-ca.key")] // An unfinished rotation also needs the imported key.
    public void The_key_of_another_CA_does_not_leave_with_the_imported_key(string name, string expected)
    {
        File.Copy(Folder[$"{Pki}/ca.key"], Folder["vault.key"]);
        Run($"{Import} -KeyPath ./vault.key; $topology | New-EtcdCertificateAuthority -StagingPath other");
        File.Copy(Folder["other/pki/etcd/ca.key"], Folder[$"etcd-staging/{name}.key"]);
        File.Copy(Folder["other/pki/etcd/ca.crt"], Folder[$"etcd-staging/{name}.crt"], overwrite: true);

        Run(Remove);

        Assert.Equal(expected.Split(' '), Staged("*.key"));
        Assert.True(File.Exists(Folder[$"etcd-staging/{name}.key"]));
    }

    [Theory]
    [InlineData("", "", "3")]
    [InlineData("-KeepCaKey", "", "3")]
    [InlineData("-AllowCaKeyLoss", "", "3")]
    [InlineData("", "-after-break", "2 3")] // The newest snapshot may lack the data.
    [InlineData("-AllowSnapshotLoss", "-after-break", "")]
    public void The_latest_undo_snapshot_stays_and_the_older_ones_are_deleted(string option, string mark, string expected)
    {
        Folder.Write("etcd-staging/snapshot-20270101T000000Z-before-upgrade.db", "1");
        Folder.Write("etcd-staging/snapshot-20270102T000000Z.db", "2");
        Folder.Write($"etcd-staging/snapshot-20270103T000000Z{mark}.db", "3");

        Run($"{Remove} {option}");

        Assert.Equal(expected, string.Join(' ', Staged("*.db").Select(name => File.ReadAllText(Folder[$"etcd-staging/{name}"]))));
    }

    [Theory]
    [InlineData("", "-AllowCaKeyLoss -AllowSnapshotLoss")]
    [InlineData("-AllowCaKeyLoss", "-AllowSnapshotLoss")]
    [InlineData("-AllowSnapshotLoss", "-AllowCaKeyLoss")]
    public void Clearing_a_folder_with_a_last_copy_is_refused_before_any_change(string given, string missing)
    {
        Folder.Write("etcd-staging/snapshot-20270102T000000Z.db", "secrets");
        IReadOnlyList<string> before = Folder.Tree();

        ErrorRecord error = Refusal($"{Remove} -All {given}", "StagingHasLastCopy", "RemoveEtcdStaging");

        Assert.Contains(missing, error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        Assert.Equal(before, Folder.Tree());
        Run($"{Remove} -All {given} {missing}");
        Assert.False(Directory.Exists(Folder["etcd-staging"]));
    }

    [Fact]
    public void WhatIf_names_the_files_that_stay()
    {
        Run("Remove-EtcdStaging ./etcd-staging -WhatIf");

        Assert.Contains("except pki/etcd/ca.key", Session.Host.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_CA_key_cannot_be_both_kept_and_given_up()
        => Refusal($"{Remove} -KeepCaKey -AllowCaKeyLoss", "ParameterHasNoEffect", "RemoveEtcdStaging");

    [Fact]
    public void A_command_that_lacks_the_staging_folder_does_not_advise_downloading_the_CA_key()
    {
        Run($"{Topology} -CaKeyHost infra0 | Export-EtcdTopology ./clone/etcd.yaml");
        File.AppendAllText(Folder["clone/etcd.yaml"], "clusterId: 88eb37b11ee1aad3\n");

        ErrorRecord error = Refusal("New-EtcdCertificateAuthority ./clone/etcd.yaml", "CaOfExistingCluster", "NewEtcdCertificateAuthority");

        Assert.DoesNotContain("-IncludeCaKey", error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
    }

    private string[] Staged(string pattern) =>
    [
        .. Directory.GetFiles(Folder["etcd-staging"], pattern, SearchOption.AllDirectories).Select(file => Path.GetFileName(file))
            .Order(StringComparer.Ordinal),
    ];
}
