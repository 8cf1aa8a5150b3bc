using System.Reflection;
using System.Runtime.CompilerServices;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// The non-public APIs of SSH.NET that <see cref="SshChannelGuard"/> and TCP forwarding need. They cannot change unexpectedly, because
/// EtcdHa ships a fixed, tested version. The public forwarding API opens a port to every local user, blocks a pool thread, and does not
/// report why the host refused a connection.
/// </summary>
internal static class SshNetInternals
{
    private static readonly PropertyInfo SessionProperty =
        typeof(BaseClient).GetProperty("Session", BindingFlags.Instance | BindingFlags.NonPublic)
        ?? throw new MissingMemberException(nameof(BaseClient), "Session");

    private static readonly FieldInfo ChannelField =
        typeof(SshCommand).GetField("_channel", BindingFlags.Instance | BindingFlags.NonPublic)
        ?? throw new MissingMemberException(nameof(SshCommand), "_channel");

    private static readonly PropertyInfo ChannelNumberProperty =
        ChannelField.FieldType.GetInterface("IChannel")?.GetProperty("LocalChannelNumber")
        ?? throw new MissingMemberException("IChannel", "LocalChannelNumber");

    /// <summary>The client-side number, by which the host's messages identify the channel.</summary>
    public static uint ChannelNumberOf(SshCommand command) => (uint)ChannelNumberProperty.GetValue(ChannelField.GetValue(command))!;

    /// <summary>The session raises an event for each message that it receives. Null if the client is not connected.</summary>
    public static Session? SessionOf(BaseClient client) => (Session?)SessionProperty.GetValue(client);

    /// <summary>Blocks during a key exchange, and while the host accepts no more data.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "SendMessage")]
    public static extern void SendMessage(Session session, Renci.SshNet.Messages.Message message);
}
