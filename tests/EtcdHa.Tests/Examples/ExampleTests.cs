using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using EtcdHa.Tests.Commands;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Examples;

/// <summary>Runs the scripts in examples/ as processes, as a scheduler or an operator does.</summary>
[Integration]
public sealed class ExampleTests : CommandTest
{
    [Theory]
    [InlineData("Build-EtcdCluster.ps1")]
    [InlineData("Build-EtcdClusterOldPage.ps1")]
    [InlineData("Test-EtcdCluster.ps1")]
    public void An_error_gives_exit_code_1_and_says_what_to_do(string script)
    {
        string topology = Folder.Write(
            "etcd.yaml",
            "kind: EtcdTopology\napiVersion: etcdha/v1\nkubernetesVersion: v1.36.3\nmembers:\n- name: infra0\n  adress: 10.0.0.6\n");
        PwshResult result = Pwsh.Run(Command(script, topology));
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("adress", result.Errors, StringComparison.Ordinal);
        Assert.Contains("Recommendation: ", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_check_script_exits_with_1_for_an_unhealthy_cluster()
    {
        Folder.WriteIdentity("id_rsa");
        Run(
            "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" "
            + "-SshTarget \"ubuntu@127.0.0.1:$($_ + 1)\" } | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256 -IdentityFile ./id_rsa");
        Run(
            "$topology | Export-EtcdTopology ./etcd.yaml; $topology | New-EtcdKubeadmConfig "
            + "| New-EtcdCertificateAuthority | New-EtcdCertificateSet");
        PwshResult result = Pwsh.Run(Command("Test-EtcdCluster.ps1", Folder["etcd.yaml"]));
        Assert.Equal(1, result.ExitCode);
        Assert.Matches(@"https://10\.0\.0\.6:2379 +infra0 +False", result.Output);
    }

    [Fact]
    public async Task Ctrl_C_stops_a_script_whose_host_does_not_answer()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Signals are sent with kill.");
        using var host = new TcpListener(IPAddress.Loopback, 0);
        host.Start();
        Folder.WriteIdentity("id_rsa");
        string target =
            $"New-EtcdSshTarget 127.0.0.1 -Port {((IPEndPoint)host.LocalEndpoint).Port} -UserName ubuntu "
            + $"-IdentityFile ./id_rsa -ConnectTimeout 10m";
        Run($"New-EtcdMember infra0 10.0.0.6 -SshTarget ({target}) | New-EtcdTopology | Export-EtcdTopology ./etcd.yaml");
        using Process process = Pwsh.Start(Command("Build-EtcdCluster.ps1", Folder["etcd.yaml"]));
        Task<TcpClient> connection = host.AcceptTcpClientAsync(TestContext.Current.CancellationToken).AsTask();
        await Task.WhenAny(connection, process.WaitForExitAsync(TestContext.Current.CancellationToken));
        Assert.False(process.HasExited, "The script ended before it reached the host.");
        using TcpClient client = await connection;
        process.Signal("INT");

        // The connect timeout is longer than Finish waits, so the test need not measure time, which fails on a busy machine.
        PwshResult result = process.Finish();
        Assert.Equal("", result.Errors);
    }

    private string[] Command(string script, string topology)
    {
        string path = Path.Combine(BuiltModule.Root, "examples", script);
        return
        [
            "-Command",
            $"Import-Module '{BuiltModule.Manifest}'; & '{path}' -TopologyPath '{topology}' -StagingPath '{Folder["etcd-staging"]}'; "
                + $"exit $LASTEXITCODE",
        ];
    }
}
