using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>Fails without a host if an upgrade of SSH.NET removes the non-public members that EtcdHa uses.</summary>
public sealed class SshNetInternalsTests
{
    [Fact]
    public void SSH_NET_still_has_the_internal_Session_property()
    {
        using SshClient client = new("10.0.0.6", "ubuntu", "secret");

        Assert.Null(SshNetInternals.SessionOf(client));
    }

    // A missing method would throw MissingMethodException instead.
    [Fact]
    public void SSH_NET_still_has_the_internal_SendMessage_method() =>
        Assert.Throws<NullReferenceException>(() => SshNetInternals.SendMessage(null!, null!));
}
