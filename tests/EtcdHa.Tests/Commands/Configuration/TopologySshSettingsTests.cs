using System.Management.Automation;

namespace EtcdHa.Tests.Commands;

public sealed class TopologySshSettingsTests : CommandTest
{
    [Fact]
    public void New_EtcdTopology_has_parameters_only_for_the_common_SSH_settings()
    {
        IEnumerable<string> settings = typeof(EtcdSshSettings).GetProperties().Select(property => property.Name);
        ICollection<string> parameters = One<CmdletInfo>("Get-Command New-EtcdTopology").Parameters.Keys;

        Assert.Equal(["HostKeyPolicy", "IdentityFile", "JumpHost", "KnownHostsFile"], settings.Intersect(parameters).Order());
    }

    [Fact]
    public void The_rare_SSH_settings_are_passed_through_Ssh()
    {
        EtcdSshSettings ssh = One<EtcdTopology>("""
            New-EtcdTopology infra0=10.0.0.6 -SshUser ada -Ssh @{
                UserName = 'ubuntu'; CertificateFile = './key-cert.pub'; IdentitiesOnly = $true; IdentityAgent = 'none'
                ConnectTimeout = '10s'; CommandTimeout = '2m'; SudoMode = 'None'; AllowWeakAlgorithms = $true }
            """).Ssh;

        Assert.Equal("ada", ssh.User);
        Assert.Equal([Folder["key-cert.pub"]], ssh.CertificateFile!);
        Assert.True(ssh.IdentitiesOnly);
        Assert.Equal("none", ssh.IdentityAgent);
        Assert.Equal(TimeSpan.FromSeconds(10), ssh.ConnectTimeout);
        Assert.Equal(TimeSpan.FromMinutes(2), ssh.CommandTimeout);
        Assert.Equal(EtcdSudoMode.None, ssh.SudoMode);
        Assert.True(ssh.AllowWeakAlgorithms);
    }
}
