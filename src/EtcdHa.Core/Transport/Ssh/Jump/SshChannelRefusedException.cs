using Renci.SshNet.Common;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>The host refused to open an SSH channel.</summary>
/// <param name="reason">The reason code (RFC 4254, 5.1).</param>
internal sealed class SshChannelRefusedException(uint reason, string description) : SshException(description)
{
    public const uint Prohibited = 1;
    public const uint ConnectFailed = 2;
    public const uint UnknownType = 3;

    public uint Reason { get; } = reason;

    /// <summary>Whether the destination has refused the connection. OpenSSH and Dropbear send the text of the system's error.</summary>
    public bool IsPortClosed { get; } = description.Contains("refused", StringComparison.OrdinalIgnoreCase) && reason == ConnectFailed;
}
