using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.HostKeys;

public sealed class DisabledKnownHostsTests
{
    [Theory]
    [InlineData("/dev/null", "no")]
    [InlineData("/dev/null", "accept-new")]
    [InlineData("NUL", "ask")]
    [InlineData("none", "ask")]
    [InlineData("none", "accept-new")]
    public void An_unknown_key_is_neither_trusted_nor_offered_if_no_file_would_keep_it(string file, string checking)
    {
        ResolvedSshTarget target = TestConfig.Resolve($"UserKnownHostsFile {file}\nStrictHostKeyChecking {checking}");
        HostKeyVerifier verifier = new(target, new KnownHosts([]), TimeProvider.System);

        Assert.False(verifier.Accept([0, 0, 0, 11, .. "ssh-ed25519"u8, 0, 0, 0, 32, .. new byte[32]]));

        EtcdSshHostKeyException error = Assert.IsType<EtcdSshHostKeyException>(verifier.Refusal);
        Assert.Equal(EtcdError.SshKnownHostsDisabled, error.Id);
        Assert.Null(error.KnownHostsLine);
    }
}
