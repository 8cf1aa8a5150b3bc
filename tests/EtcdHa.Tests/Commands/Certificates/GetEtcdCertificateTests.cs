using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The hosts are unreachable, and so is etcd through SSH: nothing listens on ports 1 and 2 of this machine.</summary>
public sealed class GetEtcdCertificateTests : CommandTest
{
    private const string Dead = """
        $topology = 0..1 | ForEach-Object { New-EtcdMember "infra$_" "192.0.2.$($_ + 6)" -SshTarget "ada@127.0.0.1:$($_ + 1)" } |
            New-EtcdTopology -EncryptionAlgorithm ECDSA-P256 -CertificateValidityPeriod 10d -ThroughSsh -WarningAction Ignore
        $null = $topology | New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet

        """;

    [Fact]
    public void Unreachable_hosts_give_one_error_each_and_the_certificates_are_still_listed()
    {
        ScriptResult result = Session.Invoke(Dead + "$topology | Get-EtcdCertificate");
        Assert.Equal(2, result.Errors.Count);
        Assert.All(result.Errors, error => Assert.IsAssignableFrom<EtcdSshException>(error.Exception));

        EtcdCertificateStatus[] rows = [.. result.As<EtcdCertificateStatus>()];
        Assert.Equal(4 + 8 + 1, rows.Length);
        Assert.All(rows[..4], row => Assert.Equal((EtcdCertificateState.NotServed, EtcdCertificateSource.Served), (row.State, row.Source)));
        Assert.All(rows[4..12], row => Assert.Equal((EtcdCertificateState.Expiring, 9), (row.State, row.DaysLeft)));
        Assert.Equal(("etcd/ca", EtcdCertificateState.Ok, null), (rows[12].Name, rows[12].State, rows[12].Member));
        Assert.Equal(Folder["etcd-staging/pki/etcd/ca.crt"], rows[12].Path);
    }

    [Fact]
    public void Unknown_certificates_pass_the_expiry_filters_and_make_Quiet_false()
    {
        ScriptResult result = Session.Invoke(Dead + """
            $all = $topology | Get-EtcdCertificate -ErrorAction Ignore
            @($all | Where-Object DaysLeft -LT 3).Count
            @($topology | Get-EtcdCertificate -Within 3d -ErrorAction Ignore).Count
            $topology | Get-EtcdCertificate -Quiet -Within 3d -ErrorAction Ignore
            @($all | Get-EtcdCertificate -ErrorAction Ignore).Count
            """);
        Assert.Equal([4, 4, false, 13], result.Output.Select(o => o!.BaseObject));
    }

    [Fact]
    public void A_missing_staging_folder_is_refused_by_name()
    {
        ErrorRecord error = Refusal($"{Topology} | Get-EtcdCertificate -StagingPath ./mistyped", "PathNotFound", "GetEtcdCertificate");
        Assert.Equal("./mistyped", error.TargetObject);
    }
}
