using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>An upgrade of SSH.NET that lacks what is not public fails here first, without a host.</summary>
public sealed class SshNetInternalsTests
{
    [Fact]
    public void A_client_still_has_a_session()
    {
        using SshClient client = new("10.0.0.6", "ubuntu", "secret");

        Assert.Null(SshNetInternals.SessionOf(client));
    }

    // Were the method not there, it would be a MissingMethodException.
    [Fact]
    public void A_session_still_sends_messages() =>
        Assert.Throws<NullReferenceException>(() => SshNetInternals.SendMessage(null!, null!));
}
