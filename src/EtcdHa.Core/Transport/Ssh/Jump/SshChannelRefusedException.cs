using Renci.SshNet.Common;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>A host did not open a channel.</summary>
/// <param name="reason">The reason as a number (RFC 4254, 5.1).</param>
internal sealed class SshChannelRefusedException(uint reason, string description) : SshException(description)
{
    public const uint Prohibited = 1;
    public const uint ConnectFailed = 2;
    public const uint UnknownType = 3;

    public uint Reason { get; } = reason;
}
