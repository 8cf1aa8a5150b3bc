using System.Buffers.Binary;
using System.Text;
using EtcdHa.Core.Transport.Ssh.HostKeys;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>Well-formed public keys in wire format, each derived from one number. They have no private key.</summary>
internal static class PublicKeys
{
    public static SshHostKey Ed25519(byte seed) => Make("ssh-ed25519", Filled(32, seed));

    public static SshHostKey Rsa(byte seed) => Make("ssh-rsa", [1, 0, 1], [0, .. Filled(256, (byte)(seed | 0x80))]);

    public static SshHostKey Make(string type, params byte[][] fields) =>
        SshHostKey.FromBlob([.. fields.Prepend(Encoding.ASCII.GetBytes(type)).SelectMany(Field)])!;

    private static byte[] Filled(int length, byte value) => [.. Enumerable.Repeat(value, length)];

    private static byte[] Field(byte[] bytes)
    {
        byte[] field = new byte[sizeof(int) + bytes.Length];
        BinaryPrimitives.WriteInt32BigEndian(field, bytes.Length);
        bytes.CopyTo(field, sizeof(int));
        return field;
    }
}
