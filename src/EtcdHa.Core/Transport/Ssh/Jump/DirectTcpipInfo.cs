using System.Text;
using Renci.SshNet.Messages.Connection;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>The request data for a direct-tcpip channel, which makes the host open a TCP connection (RFC 4254, 7.2).</summary>
internal sealed class DirectTcpipInfo(string host, int port) : ChannelOpenInfo
{
    // A fixed address is enough, because the server only logs it.
    private static readonly byte[] Originator = "127.0.0.1"u8.ToArray();

    private readonly byte[] _host = Encoding.UTF8.GetBytes(host);

    public override string ChannelType => "direct-tcpip";

    protected override int BufferCapacity => (4 * sizeof(uint)) + _host.Length + Originator.Length;

    protected override void SaveData()
    {
        WriteBinaryString(_host);
        Write((uint)port);
        WriteBinaryString(Originator);
        Write(0u);
    }
}
