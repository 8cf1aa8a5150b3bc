using System.Security.Cryptography;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

public sealed class SshPlatformErrorTests
{
    [Fact]
    public async Task A_local_cryptography_error_is_not_reported_as_a_host_error()
    {
        Assert.Equal("SshCryptographyFailed", await IdOfAsync(new PlatformNotSupportedException("no Curve25519")));
        Assert.Equal("SshCryptographyFailed", await IdOfAsync(new SshException("failed", new CryptographicException("no provider"))));
        Assert.Equal("SshConnectFailed", await IdOfAsync(new SshException("bad packet")));
    }

    private static async Task<string> IdOfAsync(Exception cause)
    {
        ResolvedSshTarget target = new SshTargetResolver(new SshEnvironment("me", "/home/me", "/known", _ => false)).Resolve(new("host"));
        using var method = new NoneAuthenticationMethod("me");
        Exception error = await SshErrors.ConnectingAsync(
            cause, target, null, null, new ConnectionInfo("host", "me", method), null!, null, TestContext.Current.CancellationToken);
        return Assert.IsType<EtcdSshException>(error).ErrorId;
    }
}
