using System.Management.Automation;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Invalid input that is detected without a host. Each case has its own error ID, and writes nothing.</summary>
public sealed class BadInputTests : CommandTest
{
    private const string ImportCa = "Import-EtcdCertificateAuthority -StagingPath ./etcd-staging";

    [Theory]
    [InlineData("infra_0 10.0.0.6", "MemberNameInvalid", "infra_0")]
    [InlineData("Infra0 10.0.0.6", "MemberNameInvalid", "Infra0")]
    [InlineData("infra0 127.0.0.1 -SshTarget 10.0.0.6", "MemberAddressLoopback", "127.0.0.1")]
    [InlineData("infra0 ::1 -SshTarget 10.0.0.6", "MemberAddressLoopback", "::1")]
    [InlineData("infra0 0.0.0.0", "MemberAddressUnspecified", "0.0.0.0")]
    [InlineData("infra0 '::'", "MemberAddressUnspecified", "::")]
    [InlineData("infra0 10.0.0.06", "MemberAddressInvalid", "10.0.0.06")]
    [InlineData("infra0 localhost", "MemberAddressUnresolved", "localhost")]
    [InlineData("infra0 10.0.0.6 -ClientPort 70000", "PortInvalid", "70000")]
    [InlineData("infra0 10.0.0.6 -ServerCertSans 'not a name'", "SanInvalid", "not a name")]
    public void An_invalid_member_is_refused(string arguments, string errorId, string named) =>
        Expect($"New-EtcdMember {arguments}", errorId, "NewEtcdMember", named);

    [Theory]
    [InlineData("(New-EtcdMember infra0 10.0.0.6), (New-EtcdMember infra0 10.0.0.7)", "", "MemberNameDuplicate", "infra0")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6), (New-EtcdMember infra1 10.0.0.6)", "", "MemberAddressDuplicate", "10.0.0.6")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6), (New-EtcdMember infra1 127.0.0.1)", "", "MemberAddressLoopback", "127.0.0.1")]
    [InlineData("(New-EtcdMember infra0 127.0.0.1), (New-EtcdMember infra1 127.0.0.1)", "", "MemberPortDuplicate", "2379")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6), (New-EtcdMember infra1 fd00::7)", "", "MemberAddressFamilyMixed", "fd00::7")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-KubernetesVersion v1.99.0", "KubernetesVersionUnsupported", "1.99.0")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-KubernetesVersion latest", "KubernetesVersionInvalid", "latest")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-ClientPort 2380", "PortDuplicate", "2380")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-DataDir etcd", "PathNotAbsolute", "etcd")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-InitialClusterToken 'a b'", "InitialClusterTokenInvalid", "a b")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-ExtraArgs name=x", "ExtraArgConflict", "name")]
    [InlineData("(New-EtcdMember infra0 10.0.0.6)", "-IdentityFile Env:/x", "PathNotFileSystem", "Env:/x")]
    [InlineData("@()", "", "TopologyHasNoMembers", "")]
    public void An_invalid_topology_is_refused_before_anything_is_written(
        string members, string arguments, string errorId, string named) =>
        Expect($"{members} | New-EtcdTopology {arguments}", errorId, "NewEtcdTopology", named);

    [Theory]
    [InlineData("New-EtcdExternalConfig -Force", "NewEtcdExternalConfig", "-Force")]
    [InlineData("Get-EtcdCluster -SkipHostCheck -ThrottleLimit 1", "GetEtcdCluster", "-ThrottleLimit")]
    [InlineData("Test-EtcdQuorum -Action Add -Member infra0", "TestEtcdQuorum", "-Member")]
    public void A_parameter_that_would_have_no_effect_is_refused(string command, string cmdlet, string named) =>
        Expect($"New-EtcdTopology infra0=192.0.2.1 -WarningAction Ignore | {command}", "ParameterHasNoEffect", cmdlet, named);

    [Theory]
    [InlineData("Install-EtcdKubeletService")]
    [InlineData("Copy-EtcdMemberFiles")]
    [InlineData("Install-EtcdStaticPod")]
    [InlineData("Install-EtcdCluster -Confirm:$false")]
    [InlineData("Uninstall-EtcdCluster -Confirm:$false")]
    [InlineData("Import-EtcdCluster -StagingPath ./other")]
    [InlineData("Test-EtcdClusterHealth -From infra0")]
    public void A_command_that_connects_to_hosts_refuses_a_topology_on_loopback(string command)
    {
        Run(
            "$topology = New-EtcdTopology infra0=127.0.0.1 -EncryptionAlgorithm ECDSA-P256; "
            + "$topology | New-EtcdKubeadmConfig | New-EtcdCertificateSet");

        Assert.Equal(["MemberAddressLoopback"], Session.Invoke($"$topology | {command}").ErrorIds);
    }

    [Theory]
    [InlineData("Clear-EtcdHost", "MemberRequired", "ClearEtcdHost", "infra0")]
    public void A_removal_without_a_member_is_refused_before_any_host_is_contacted(
        string command, string errorId, string cmdlet, string named) =>
        Expect(
            $"(New-EtcdMember infra0 192.0.2.6 -SshTarget 127.0.0.1:1), (New-EtcdMember infra1 192.0.2.7 -SshTarget 127.0.0.1:2) "
                + $"| New-EtcdTopology -WarningAction Ignore | {command} -Confirm:$false",
            errorId,
            cmdlet,
            named);

    [Fact]
    public void Changing_the_address_of_two_members_in_one_command_is_refused() => Expect(
        "(New-EtcdMember infra0 192.0.2.6 -SshTarget 127.0.0.1:1), (New-EtcdMember infra1 192.0.2.7 -SshTarget 127.0.0.1:2) "
            + "| New-EtcdTopology -WarningAction Ignore | Set-EtcdMember -Address 192.0.2.9 -Confirm:$false",
        "SingleMemberRequired", "SetEtcdMember", "infra0, infra1");

    [Fact]
    public void An_even_number_of_members_is_a_warning()
    {
        ScriptResult result =
            Run("(New-EtcdMember infra0 10.0.0.6), (New-EtcdMember infra1 10.0.0.7) | New-EtcdTopology -KubernetesVersion v1.36.3");
        Assert.Single(result.Output);
        Assert.Contains("2 members", Assert.Single(result.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_default_Kubernetes_version_is_a_warning()
        => Assert.Contains(
            "-KubernetesVersion",
            Assert.Single(Run("New-EtcdTopology a=10.0.0.6, b=10.0.0.7, c=10.0.0.8").Warnings),
            StringComparison.Ordinal);

    [Fact]
    public void An_invalid_member_can_be_caught_by_exception_type_with_ErrorAction_Stop()
    {
        string caught = One<string>(
            """
            try { New-EtcdMember infra_0 10.0.0.6 -ErrorAction Stop; 'not caught' }
            catch [EtcdHa.EtcdTopologyException] { "$($_.Exception.ErrorId) $($_.Exception.RecommendedAction -ne '')" }
            """);
        Assert.Equal("MemberNameInvalid True", caught);
    }

    [Fact]
    public void An_invalid_topology_file_stops_the_script_only_with_ErrorAction_Stop()
    {
        Folder.Write("etcd.yaml", "members: []\n");
        Assert.Equal("after", Assert.Single(Session.Invoke("Import-EtcdTopology ./etcd.yaml; 'after'").As<string>()));
        ScriptResult stopped = Session.Invoke("$ErrorActionPreference = 'Stop'; Import-EtcdTopology ./etcd.yaml; 'after'");
        Assert.Empty(stopped.Output);
        Assert.StartsWith("TopologyFile", stopped.Terminating!.ErrorRecord.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_that_is_not_a_CA_is_refused()
    {
        Make(isCa: false, DateTimeOffset.UtcNow.AddDays(1));
        ErrorRecord error = Expect(
            $"{ImportCa} ./ca.crt ./ca.key", "CertificateNotCa", "ImportEtcdCertificateAuthority", Folder["ca.crt"]);
        Assert.Equal(ErrorCategory.InvalidData, error.CategoryInfo.Category);
    }

    [Fact]
    public void A_CA_without_a_topology_or_a_staging_folder_is_refused()
        => Refusal("Import-EtcdCertificateAuthority ./ca.crt ./ca.key", "CaDestinationMissing", "ImportEtcdCertificateAuthority");

    [Fact]
    public void An_expired_CA_is_refused()
    {
        Make(isCa: true, DateTimeOffset.UtcNow.AddMinutes(-1));
        Expect(
            $"{ImportCa} ./ca.crt ./ca.key", "CertificateExpired", "ImportEtcdCertificateAuthority", Folder["ca.crt"]);
    }

    [Fact]
    public void A_key_that_does_not_match_the_CA_certificate_is_refused()
    {
        Make(isCa: true, DateTimeOffset.UtcNow.AddDays(1));
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Folder.Write("ca.key", other.ExportPkcs8PrivateKeyPem());
        Expect(
            $"{ImportCa} ./ca.crt ./ca.key",
            "CertificateKeyMismatch",
            "ImportEtcdCertificateAuthority",
            Folder["ca.crt"]);
    }

    [Theory]
    [InlineData("./nothing.crt", "CertificateFileUnreadable", "nothing.crt")]
    [InlineData("./text.crt", "CertificateUnreadable", "text.crt")]
    public void A_missing_or_unreadable_certificate_file_is_refused(string path, string errorId, string named)
    {
        Folder.Write("text.crt", "hello");
        Expect($"{ImportCa} {path}", errorId, "ImportEtcdCertificateAuthority", named);
    }

    [Fact]
    public void A_CA_that_differs_from_the_staged_CA_is_refused_without_ReplaceCa()
    {
        Run(Stage);
        Make(isCa: true, DateTimeOffset.UtcNow.AddDays(1));
        Expect($"{ImportCa} ./ca.crt ./ca.key", "CaAlreadyExists", "ImportEtcdCertificateAuthority", "ca.crt");
        Assert.Equal(
            EtcdChange.Updated, One<EtcdCertificateAuthority>($"{ImportCa} ./ca.crt ./ca.key -ReplaceCa").Status);
    }

    [Theory]
    [InlineData("$topology | New-EtcdKubeadmConfig", "NewEtcdKubeadmConfig")]
    [InlineData("$topology | New-EtcdCertificateAuthority", "NewEtcdCertificateAuthority")]
    [InlineData("$topology | New-EtcdCertificateSet", "NewEtcdCertificateSet")]
    public void A_staging_folder_that_is_a_file_is_refused(string step, string command)
    {
        Folder.Write("etcd-staging", "a file");
        Run($"$topology = {Topology}");
        Expect(step, "StagingPathIsFile", command, Folder["etcd-staging"]);
    }

    [Fact]
    public void An_import_into_a_staging_folder_that_is_not_empty_is_refused()
    {
        Folder.Write("etcd-staging/notes.txt", "");
        Expect("Import-EtcdCluster ubuntu@192.0.2.6", "StagingFolderNotEmpty", "ImportEtcdCluster", Folder["etcd-staging"]);
    }

    [Fact]
    public void A_staging_path_outside_the_file_system_is_refused() =>
        Expect($"{Topology} | New-EtcdKubeadmConfig -StagingPath Env:/x", "PathNotFileSystem", "NewEtcdKubeadmConfig", "Env:/x");

    [Fact]
    public void The_health_check_names_the_missing_client_certificate_file() =>
        Expect(
            $"{WithoutSsh} | Test-EtcdClusterHealth",
            "ClientCertificateMissing",
            "TestEtcdClusterHealth",
            Folder["etcd-staging/pki/etcd/ca.crt"]);

    [Theory]
    [InlineData("Test-EtcdClusterHealth -CaPath Env:/x", "PathNotFileSystem", "TestEtcdClusterHealth")]
    [InlineData("Export-EtcdTopology Env:/x", "PathNotFileSystem", "ExportEtcdTopology")]
    public void A_path_outside_the_file_system_is_refused(string step, string errorId, string command) =>
        Expect($"{Topology} | {step}", errorId, command, "Env:/x");

    private ErrorRecord Expect(string script, string errorId, string command, string named)
    {
        IReadOnlyList<string> before = Folder.Tree();
        ErrorRecord error = Refusal(script, errorId, command);
        Assert.Contains(named, error.ErrorDetails.Message, StringComparison.Ordinal);
        Assert.Equal(before, Folder.Tree());
        return error;
    }

    private void Make(bool isCa, DateTimeOffset notAfter)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=mine", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCa, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-2), notAfter);
        Folder.Write("ca.crt", certificate.ExportCertificatePem() + "\n");
        Folder.Write("ca.key", key.ExportPkcs8PrivateKeyPem() + "\n");
    }
}
