using System.Management.Automation;

namespace EtcdHa.Tests.Commands;

/// <summary>What Copy-EtcdClientFiles and Test-EtcdClusterHealth -From check before they connect to a host.</summary>
public sealed class CopyEtcdClientFilesTests : CommandTest
{
    // TEST-NET-1: nothing answers there.
    private const string Hosts = "-SshTarget ubuntu@192.0.2.10, '192.0.2.11:2222', ubuntu@192.0.2.10";

    // A plan shows the SSH user, which by default is the user who runs the tests.
    private const string StageForRoot = "$PSDefaultParameterValues['New-EtcdTopology:SshUser'] = 'root'; " + Stage;

    [Fact]
    public void WhatIf_lists_each_host_once_and_writes_nothing()
    {
        Run(StageForRoot);
        IReadOnlyList<string> before = Folder.Tree();
        Assert.Empty(Run($"$topology | Copy-EtcdClientFiles {Hosts} -Member infra[12] -WhatIf").Output);
        Assert.Matches(@"\n +ubuntu@192\.0\.2\.10, \S*@192\.0\.2\.11:2222: ", Assert.Single(Session.Host.Lines));
        Wording.Approve(Session.Host.Lines);
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void Piped_member_results_give_one_plan_that_uses_the_certificate_of_the_first_member()
    {
        Run(StageForRoot + "$topology | New-EtcdCertificateSet | Copy-EtcdClientFiles -ComputerName 192.0.2.10 -WhatIf");
        Wording.Approve(Assert.Single(Session.Host.Lines));
    }

    [Theory]
    [InlineData(null, "StagingFileMissing", "apiserver-etcd-client.key")]
    [InlineData("etcd/peer.key", "ClientFilesInvalid", "apiserver-etcd-client.crt")]
    public void Missing_or_invalid_client_files_are_refused_before_any_host_is_contacted(string? key, string errorId, string named)
    {
        Run(Stage);
        string path = Folder["etcd-staging/infra0/pki/apiserver-etcd-client.key"];
        File.Delete(path);
        if (key is not null)
        {
            File.Copy(Folder["etcd-staging/infra0/pki/" + key], path);
        }

        ErrorRecord error = Refusal($"$topology | Copy-EtcdClientFiles {Hosts}", errorId, "CopyEtcdClientFiles");
        Wording.Mentions(error.ErrorDetails.Message, named);
        Wording.Approve(error.ErrorDetails.Message);
    }

    [Theory]
    [InlineData("etc/pki")]
    [InlineData("/")]
    public void A_certificates_directory_that_is_relative_or_the_root_is_refused(string directory) =>
        Refusal(
            Stage + $"$topology | Copy-EtcdClientFiles -SshTarget 192.0.2.10 -CertificatesDir '{directory}'",
            "HostPathInvalid",
            "CopyEtcdClientFiles");

    [Fact]
    public void Client_and_CertificatePath_together_are_refused() =>
        Refusal(
            Stage + "$topology | Test-EtcdClusterHealth -Client ApiServer -CertificatePath ./x.crt -KeyPath ./x.key",
            "ClientParameterConflict",
            "TestEtcdClusterHealth");

    [Fact]
    public void Client_ApiServer_requires_the_API_server_client_certificate()
    {
        Run(Stage);
        File.Delete(Folder["etcd-staging/infra0/pki/apiserver-etcd-client.key"]);
        ErrorRecord error = Refusal(
            "$topology | Test-EtcdClusterHealth -Client ApiServer -From ubuntu@192.0.2.10",
            "ClientCertificateMissing",
            "TestEtcdClusterHealth");
        Assert.Contains("apiserver-etcd-client.key", error.ErrorDetails.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_From_host_that_does_not_answer_gives_a_timeout_for_every_endpoint()
    {
        Run(Stage);
        string silent = One<string>(
            "$listener = [System.Net.Sockets.TcpListener]::new([ipaddress]::Loopback, 0); $listener.Start(); "
            + "\"127.0.0.1:$($listener.LocalEndpoint.Port)\"");
        try
        {
            Folder.WriteIdentity("id_rsa");
            Folder.Write("known_hosts", "");
            Run(
                "$target = New-EtcdSshTarget 127.0.0.1 -Port $listener.LocalEndpoint.Port -UserName admin -IdentityFile ./id_rsa "
                + "-KnownHostsFile ./known_hosts -ConnectTimeout 30s");
            EtcdEndpointHealth[] rows = All<EtcdEndpointHealth>(
                "$topology | Test-EtcdClusterHealth -From $target -Client ApiServer -ResponseTimeout 1 -ErrorAction Ignore");
            Assert.Equal(3, rows.Length);
            Assert.All(rows, row => Assert.Equal(
                (false, $"no answer within 1 s (SSH connection to admin@{silent})", $"admin@{silent}"),
                (row.Healthy, row.Error, row.From)));
        }
        finally
        {
            Run("$listener.Stop()");
        }
    }
}
