using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Whether Get-EtcdBackup searches a folder or the hosts. The hosts refuse every connection.</summary>
public sealed class GetEtcdBackupTests : CommandTest
{
    private const string Describe = $"$topology = {WithoutSsh}; $topology | Export-EtcdTopology ./etcd.yaml;";

    [Theory]
    [InlineData("Get-EtcdBackup ./etcd.yaml")]
    [InlineData("Get-EtcdBackup $topology")]
    [InlineData("$topology | Get-EtcdBackup")]
    [InlineData("Get-Item ./etcd.yaml | Get-EtcdBackup")]
    [InlineData("Get-EtcdBackup")]
    public void A_host_that_cannot_be_searched_is_an_error_and_not_a_host_without_backups(string command)
    {
        ScriptResult result = Session.Invoke(Describe + command);

        Assert.Equal(["SshHostUnreachable"], result.ErrorIds.Distinct());
        Assert.Empty(result.Output);
    }

    [Theory]
    [InlineData("Get-EtcdBackup ./backups")]
    [InlineData("Get-EtcdBackup ./back*")]
    [InlineData("'./backups' | Get-EtcdBackup")]
    [InlineData("Get-Item ./backups | Get-EtcdBackup")]
    [InlineData("Copy-Item ./etcd.yaml ./backups; Set-Location ./backups; Get-EtcdBackup")]
    public void A_folder_is_listed_without_a_connection(string command)
    {
        Folder.Write("backups/a.db", "data");
        Folder.Write("backups/a.cluster/backup.json", """
            { "path": "", "cluster": "prod", "source": "infra0", "time": "2026-12-23T04:17:31Z",
              "snapshot": { "path": "", "length": 4, "sha256": "" } }
            """);

        Assert.Equal("prod", One<EtcdBackup>(Describe + command).Cluster);
    }
}
