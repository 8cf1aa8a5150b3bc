using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

[Integration]
public sealed class NonInteractiveTests : CommandTest
{
    [Theory]
    [InlineData("New-EtcdKubeadmConfig -Confirm")]
    [InlineData("Export-EtcdTopology ./etcd.yaml -Confirm")]
    [InlineData("Backup-EtcdCluster ./backups -Confirm")]
    [InlineData("Install-EtcdImage -Confirm")]
    public void A_confirmation_in_a_noninteractive_session_fails_and_names_the_Confirm_switch(string call)
    {
        PwshResult result = Pwsh.Run(
            "-NonInteractive",
            "-Command",
            $"Import-Module '{BuiltModule.Manifest}'; Set-Location '{Folder.Path}'; "
                + $"try {{ {WithoutSsh} | {call} }} catch {{ $_.FullyQualifiedErrorId; \"$_\" }}");

        Assert.Contains("ConfirmationUnavailable,", result.Output, StringComparison.Ordinal);
        Assert.Contains("-Confirm:$false", result.Output, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(Folder.Path));
    }
}
