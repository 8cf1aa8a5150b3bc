using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>The part that depends on the core. The other part is shared with the cmdlet tests.</summary>
public sealed partial class TestSshd
{
    /// <summary>A target that logs in with the authorized key and trusts the ed25519 host key.</summary>
    internal ResolvedSshTarget Target() => new(
        "127.0.0.1",
        Port,
        UserName,
        [PathOf("user")],
        [KnownHosts("%h " + PublicKey("host_ed25519"))],
        EtcdHostKeyPolicy.Strict,
        null,
        HangGuard.Limit);
}
