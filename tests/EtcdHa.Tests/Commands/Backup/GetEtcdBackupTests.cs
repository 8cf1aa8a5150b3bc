using System.Management.Automation;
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

    [Theory]
    [InlineData("Test-EtcdSnapshot")]
    [InlineData("Compare-EtcdSnapshot -Topology ./etcd.yaml")]
    public void A_command_that_reads_only_local_files_asks_for_the_download_of_a_backup_on_a_host(string command)
    {
        const string Row = """
            [EtcdHa.EtcdScheduledBackup] @{
                Topology = $topology; Cluster = 'prod'; Time = '2026-12-23'; Revision = 7; ClusterId = 'beef'
                Member = $topology.Members[0]; Source = '/var/lib/etcdha/backups/a.db'; StagingPath = './etcd-staging'
            }
            """;

        ErrorRecord error = Assert.Single(Session.Invoke($"{Describe} try {{ {Row} | {command} -ErrorAction Stop }} catch {{ $_ }}")
            .As<ErrorRecord>());

        Assert.StartsWith("BackupOnHost,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_in_place_of_the_topology_is_called_a_folder()
    {
        Folder.Write("prod/etcd.yaml", "");

        Wording.Mentions(Refusal("Get-EtcdCluster ./prod", "TopologyFileUnreadable", "GetEtcdCluster").Exception.Message, "is a folder");
    }
}
