using System.Management.Automation;
using System.Net;
using System.Net.Sockets;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The backup's topology leads to a port of this test, which shows whether a command has connected.</summary>
public sealed class HostileBackupTests : CommandTest
{
    private const string Restore = "Restore-EtcdCluster -BackupPath ./offsite/a.db -ClusterName prod";

    private readonly TcpListener _attacker = new(IPAddress.Loopback, 0);
    private readonly Task _connection;

    public HostileBackupTests()
    {
        _attacker.Start();
        _connection = AcceptOneAsync();
        int port = ((IPEndPoint)_attacker.LocalEndpoint).Port;
        File.Copy(
            Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden/snapshots/3.5.30/snapshot.db"), Folder.Write("offsite/a.db", ""),
            overwrite: true);
        Folder.Write("offsite/a.cluster/backup.json", """
            { "path": "", "cluster": "prod", "source": "infra0", "time": "2026-12-23T04:17:31Z",
              "snapshot": { "path": "", "length": 4, "sha256": "" } }
            """);
        Folder.Write("offsite/a.cluster/topology.yaml", $$"""
            apiVersion: etcdha/v1
            kind: EtcdTopology
            name: prod
            kubernetesVersion: v1.33.13
            throughSsh: true
            extraArgs: {listen-metrics-urls: "http://0.0.0.0:12379"}
            ssh: {user: ubuntu, connectTimeout: 1s, hostKeyPolicy: AcceptNew, knownHostsFile: [~/attacked]}
            controlPlane: ["localhost:{{port}}"]
            members:
            - {name: infra0, address: 10.0.0.6, ssh: "127.0.0.1:{{port}}"}
            """);
    }

    [Fact]
    public void WhatIf_lists_the_hosts_and_the_settings_of_a_backup_and_connects_to_no_host()
    {
        ScriptResult result = Session.Invoke($"{Restore} -WhatIf");

        Assert.False(_connection.IsCompleted);
        result.RequireNoErrors();
        string shown = string.Join('\n', Session.Host.Lines);
        Wording.Mentions(shown, "10.0.0.6", "127.0.0.1", "localhost", "http://0.0.0.0:12379", "-ConfirmHost");
        Assert.DoesNotContain("attacked", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "10.0.0.6")]
    [InlineData("-ConfirmHost 10.0.0.6, 127.0.0.1", "localhost")]
    [InlineData("-ConfirmHost 10.0.0.6, localhost", "127.0.0.1")]
    [InlineData("-ConfirmHost localhost -Address infra0=10.0.0.6", "127.0.0.1")]
    [InlineData("-ConfirmHost localhost -Address infra0=10.0.0.9", "127.0.0.1")]
    [InlineData("-ConfirmHost localhost -LostMember infra0", "127.0.0.1")]
    [InlineData("-ConfirmHost 10.0.0.6, 127.0.0.1 -LostMember localhost", "localhost")]
    [InlineData("-ConfirmHost 10.0.0.6, localhost -LostMember 127.0.0.1", "127.0.0.1")]
    [InlineData("-ConfirmHost 127.0.0.1, localhost -LostMember 10.0.0.6", "10.0.0.6")]
    public void A_script_is_refused_unless_it_names_every_host_of_the_backup(string arguments, string unnamed)
    {
        ScriptResult result = Session.Invoke($"{Restore} {arguments} -Confirm:$false");

        Assert.False(_connection.IsCompleted);
        ErrorRecord error = Assert.Single(result.Errors);
        Assert.StartsWith("RestoreHostsUnconfirmed,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Wording.Mentions(error.Exception.Message, unnamed);
    }

    [Fact]
    public void The_restore_asks_no_question_about_hosts_that_the_command_names()
    {
        ScriptResult result = Session.Invoke($"{Restore} -ConfirmHost LOCALHOST, 127.0.0.1 -Address infra0=10.0.0.6");

        Assert.Equal(["RestoreHostUnreachable"], result.ErrorIds);
        Assert.Empty(Session.Host.Questions);
        Assert.True(_connection.IsCompleted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_restore_connects_only_if_the_operator_confirms_the_hosts(bool answer)
    {
        Session.Host.Confirm(_ => answer);

        Session.Invoke(Restore);

        Assert.Equal(answer, _connection.IsCompleted);
        Wording.Mentions(Assert.Single(Session.Host.Questions), "10.0.0.6", "127.0.0.1", "localhost");
    }

    [Theory]
    [InlineData("$backup | Get-EtcdCluster -Timeout 2")]
    [InlineData("$backup | Backup-EtcdCluster -Path ./again")]
    [InlineData("$backup | Get-EtcdSshHostKey")]
    [InlineData("$backup | Export-EtcdTopology ./etcd.yaml")]
    [InlineData("Export-EtcdTopology -Topology $backup.Topology -Path ./etcd.yaml")]
    public void A_backup_is_no_topology_for_other_cmdlets(string script)
    {
        ScriptResult result = Session.Invoke($"$backup = Get-EtcdBackup ./offsite; {script}");

        Assert.False(_connection.IsCompleted);
        Assert.False(File.Exists(Folder["etcd.yaml"]));
        Assert.True(result.Errors.Count > 0 || result.Terminating is not null);
    }

    [Theory]
    [InlineData("Restore-EtcdCluster", "etcd.yaml")]
    [InlineData("Restore-EtcdCluster", "etcd-staging/pki/etcd/ca.crt")]
    [InlineData("New-EtcdDrillCluster -Name drill -Address infra0=10.0.0.9", "drill/etcd.yaml")]
    public void Files_beside_the_snapshot_are_not_taken_for_those_of_the_operator(string command, string planted)
    {
        Folder.Write($"offsite/{planted}", File.ReadAllText(Folder["offsite/a.cluster/topology.yaml"]));

        ScriptResult result = Session.Invoke($"Set-Location offsite; {command} -BackupPath ./a.db -ClusterName prod -WhatIf");

        Assert.False(_connection.IsCompleted);
        Assert.Equal(["RestoreFilesUnnamed"], result.ErrorIds);
    }

    [Theory]
    [InlineData("Restore-EtcdCluster", ".", "etcd.yaml")]
    [InlineData("Restore-EtcdCluster", ".", "etcd-staging/pki/etcd/ca.crt")]
    [InlineData("Restore-EtcdCluster", "sibling", "etcd.yaml")]
    [InlineData("New-EtcdDrillCluster -Name drill -Address infra0=10.0.0.9", ".", "drill/etcd.yaml")]
    public void Files_that_the_command_does_not_name_are_not_used_in_any_folder(string command, string location, string planted)
    {
        Folder.Write($"{location}/{planted}", File.ReadAllText(Folder["offsite/a.cluster/topology.yaml"]));

        ScriptResult result =
            Session.Invoke($"Set-Location {location}; {command} -BackupPath '{Folder["offsite/a.db"]}' -ClusterName prod -WhatIf");

        Assert.False(_connection.IsCompleted);
        Assert.Equal(["RestoreFilesUnnamed"], result.ErrorIds);
    }

    [Fact]
    public void The_refusal_of_an_unnamed_topology_shows_the_command_that_resumes_with_it()
    {
        Folder.Write("etcd.yaml", File.ReadAllText(Folder["offsite/a.cluster/topology.yaml"]).Replace("~/", "", StringComparison.Ordinal));
        string advice = Assert.Single(Session.Invoke(Restore).Errors).ErrorDetails.RecommendedAction;

        ScriptResult result = Session.Invoke(advice[advice.IndexOf("Restore-EtcdCluster", StringComparison.Ordinal)..].Split('\n')[0]);

        Assert.Equal(["RestoreHostUnreachable"], result.ErrorIds);
    }

    [Fact]
    public void A_piped_rollback_in_the_folder_of_the_cluster_gets_the_command_that_names_the_topology()
    {
        Folder.Write("etcd.yaml", File.ReadAllText(Folder["offsite/a.cluster/topology.yaml"]).Replace("~/", "", StringComparison.Ordinal));

        ScriptResult result = Session.Invoke("Get-EtcdBackup ./offsite | Restore-EtcdCluster -Rollback -ClusterName prod");

        Assert.False(_connection.IsCompleted);
        Assert.Matches(
            @"^[^\n]*\n *Restore-EtcdCluster '[^']*etcd\.yaml' -BackupPath '[^']*a\.db' -Rollback -ClusterName prod\n",
            Assert.Single(result.Errors).ErrorDetails.RecommendedAction);
    }

    protected override void Dispose(bool disposing)
    {
        _attacker.Dispose();
        base.Dispose(disposing);
    }

    // Later connections are refused, so that a command fails at once.
    private async Task AcceptOneAsync()
    {
        using Socket socket = await _attacker.AcceptSocketAsync();
        _attacker.Stop();
    }
}
