using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>An external CA. A second staging folder plays the CA, and issues certificates for the keys of the first folder.</summary>
public sealed class ExternalCaCommandTests : CommandTest
{
    [Fact]
    public void One_request_is_created_per_certificate_and_a_second_run_changes_nothing()
    {
        EtcdCertificateRequest[] requests =
            All<EtcdCertificateRequest>("($topology = " + Topology + ") | New-EtcdCertificateRequest -StagingPath ./mine");
        IReadOnlyList<string> before = Folder.Tree();
        Assert.Equal(12, requests.Length);
        Assert.All(requests, r => Assert.True(File.Exists(r.Path) && File.Exists(r.KeyPath)));
        Assert.All(
            All<EtcdCertificateRequest>("$topology | New-EtcdCertificateRequest -StagingPath ./mine"),
            r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void An_invalid_request_is_an_error_and_Reissue_recreates_it()
    {
        Run("$topology = " + Topology + "; $null = $topology | New-EtcdCertificateRequest");
        Folder.Write("etcd-staging/infra1/pki/etcd/peer.csr", "x");
        ErrorRecord error =
            Refusal("$null = $topology | New-EtcdCertificateRequest", "CertificateRequestsInvalid", "NewEtcdCertificateRequest");
        Wording.Approve(error.ErrorDetails.Message);
        Assert.Equal(
            EtcdChange.Updated,
            Assert.Single(
                All<EtcdCertificateRequest>("$topology | New-EtcdCertificateRequest -Reissue"),
                r => r.Status != EtcdChange.Unchanged).Status);
    }

    [Theory]
    [InlineData("$topology | Import-EtcdCertificate -StagingPath ./mine -Path ./signed/*.pem")]
    [InlineData("$files | Import-EtcdCertificate -Topology $topology -StagingPath ./mine")]
    [InlineData("$requests | Import-EtcdCertificate -LiteralPath $files.PSPath")]
    [InlineData("$ca | Import-EtcdCertificate -Topology $topology -Path ./signed/infra0*, ./signed/infra[12]*")]
    public void Signed_certificates_are_imported_as_sets_that_pipe_into_Copy_EtcdMemberFiles(string import)
    {
        Sign();
        EtcdCertificateSet[] sets = All<EtcdCertificateSet>("($sets = " + import + ")");
        Assert.Equal(["infra0", "infra1", "infra2"], sets.Select(s => s.Member.Name));
        Assert.All(sets, s => Assert.Equal((EtcdChange.Created, 4), (s.Status, s.Certificates.Count)));
        Assert.False(File.Exists(Folder["mine/pki/etcd/ca.key"]));
        Assert.All(All<EtcdCertificateSet>(import), s => Assert.Equal(EtcdChange.Unchanged, s.Status));

        // No host is contacted, but -WhatIf reads all the files that would be copied.
        int before = Session.Host.Lines.Count;
        Run("$null = $topology | New-EtcdKubeadmConfig -StagingPath ./mine; $sets | Copy-EtcdMemberFiles -WhatIf");
        Assert.Contains("infra0, infra1, infra2: ", Assert.Single(Session.Host.Lines.Skip(before)), StringComparison.Ordinal);
    }

    [Fact]
    public void Missing_certificates_cause_a_warning_and_imported_certificates_are_returned()
    {
        Sign();
        ScriptResult result = Run(
            "$topology | Import-EtcdCertificate -StagingPath ./mine -Path ./signed/infra0*, "
            + "./signed/infra1-etcd-server.pem -WarningVariable warnings; $warnings");
        Assert.Equal("infra0", Assert.Single(result.Output.Select(o => o.BaseObject).OfType<EtcdCertificateSet>()).Member.Name);
        EtcdMemberCertificate certificate = Assert.Single(result.Output.Select(o => o.BaseObject).OfType<EtcdMemberCertificate>());
        Assert.Equal(("infra1", "etcd/server", EtcdChange.Created), (certificate.Member.Name, certificate.Name, certificate.Status));
        Wording.Approve(One<string>("\"$warnings\""));
    }

    [Theory]
    [InlineData("./theirs/pki/etcd/ca.crt", "CertificateRequestNotFound")]
    [InlineData("./absent.crt", "PathNotFound")]
    [InlineData("./theirs/infra0/pki/etcd/peer.crt", "CertificateAlreadyExists")]
    public void If_one_file_is_refused_no_file_is_imported(string file, string errorId)
    {
        Sign();

        // This issues a second certificate for the same request.
        File.Delete(Folder["theirs/infra0/pki/etcd/peer.crt"]);
        Run("$null = $topology | New-EtcdCertificateSet -StagingPath ./theirs");
        IReadOnlyList<string> before = Folder.Tree();

        ScriptResult result = Session.Invoke($"$topology | Import-EtcdCertificate -StagingPath ./mine -Path ./signed/*, {file}");

        Assert.Equal([errorId], result.ErrorIds);
        Assert.Empty(result.Output);
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void A_missing_path_is_an_error()
    {
        Sign();
        Refusal("$topology | Import-EtcdCertificate -StagingPath ./mine -Path ./absent.crt", "PathNotFound", "ImportEtcdCertificate");
    }

    // New-EtcdCertificateSet issues a certificate for a key that has none. So copy the keys of the requests to a second folder, and take
    // only the certificates from it.
    private void Sign()
    {
        EtcdCertificateRequest[] requests = All<EtcdCertificateRequest>(
            "$topology = " + Topology + "; ($requests = $topology | New-EtcdCertificateRequest -StagingPath ./mine)");
        foreach (EtcdCertificateRequest request in requests)
        {
            string key = request.KeyPath.Replace(Folder["mine"], Folder["theirs"], StringComparison.Ordinal);
            Directory.CreateDirectory(Path.GetDirectoryName(key)!);
            File.Copy(request.KeyPath, key);
        }

        Run("$null = $topology | New-EtcdCertificateAuthority -StagingPath ./theirs | New-EtcdCertificateSet");
        Directory.CreateDirectory(Folder["signed"]);
        foreach (EtcdCertificateRequest request in requests)
        {
            File.Copy(
                Folder[$"theirs/{request.Member}/pki/{request.Name}.crt"],
                Folder[$"signed/{request.Member}-{request.Name.Replace('/', '-')}.pem"]);
        }

        Run(
            "$ca = Import-EtcdCertificateAuthority ./theirs/pki/etcd/ca.crt -StagingPath ./mine; "
            + "$files = [IO.Directory]::GetFiles(\"$PWD/signed\") | ForEach-Object { [pscustomobject] @{ PSPath = $_ } }");
    }
}
