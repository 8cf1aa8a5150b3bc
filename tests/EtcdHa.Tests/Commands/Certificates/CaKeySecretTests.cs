using System.Management.Automation;

namespace EtcdHa.Tests.Commands;

/// <summary>Import-EtcdCertificateAuthority with the key in a SecureString.</summary>
public sealed class CaKeySecretTests : CommandTest
{
    private const string KeyFile = "etcd-staging/pki/etcd/ca.key";
    private const string Import = "Import-EtcdCertificateAuthority ./etcd-staging/pki/etcd/ca.crt -StagingPath ./etcd-staging";

    private readonly string _key;

    public CaKeySecretTests()
    {
        Run($"$topology = {Topology}; $null = $topology | New-EtcdCertificateAuthority");
        _key = File.ReadAllText(Folder[KeyFile]);
        Run($"$key = Get-Content {KeyFile} -Raw; Remove-Item {KeyFile}");
    }

    [Theory]
    [InlineData("$key")]
    [InlineData("$key.Trim().Replace(\"`n\", \"`r`n\")")]
    public void The_key_is_written_to_the_staging_folder_and_the_secret_can_be_used_again(string text)
    {
        Run($"$secret = {text} | ConvertTo-SecureString -AsPlainText");

        Assert.Equal(EtcdChange.Updated, One<EtcdCertificateAuthority>(Import + " -Key $secret").Status);
        Assert.Equal(_key, File.ReadAllText(Folder[KeyFile]));
        Assert.Equal(EtcdChange.Unchanged, One<EtcdCertificateAuthority>(Import + " -Key $secret").Status);
    }

    [Theory]
    [InlineData("Get-Content other/pki/etcd/ca.key -Raw | ConvertTo-SecureString -AsPlainText", "CertificateKeyMismatch")]
    [InlineData("ConvertTo-SecureString Tr0ub4dor -AsPlainText", "CertificateKeyUnreadable")]
    [InlineData("[securestring]::new()", "CertificateKeyUnreadable")]
    public void A_secret_that_is_not_the_key_of_the_CA_is_refused_and_not_shown(string secret, string errorId)
    {
        Run($"$null = $topology | New-EtcdCertificateAuthority -StagingPath other; $secret = {secret}");

        ErrorRecord error = Refusal(Import + " -Key $secret", errorId, "ImportEtcdCertificateAuthority");

        Assert.Contains("-Key", error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        Assert.DoesNotMatch("Tr0ub4dor|BEGIN", $"{error.Exception} {error.ErrorDetails.RecommendedAction}");
        Assert.False(File.Exists(Folder[KeyFile]));
    }

    [Theory]
    [InlineData("-Key $null")]
    [InlineData("-Key ([securestring]::new()) -KeyPath ./ca.key")]
    public void A_missing_secret_or_a_second_key_fails_to_bind(string arguments)
        => Assert.IsAssignableFrom<ParameterBindingException>(Assert.Single(Session.Invoke($"{Import} {arguments}").Errors).Exception);
}
