using System.Reflection;
using System.Runtime.CompilerServices;
using Renci.SshNet;
using Renci.SshNet.Messages;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Accesses non-public members of SSH.NET. With only the public API, a forwarded TCP connection would need a port that every local user can
/// connect to, would block a thread pool thread, and would not report why the host refused it. <see cref="SshChannelGuard"/> also needs
/// these members. The module ships the SSH.NET version that it was tested with.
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

    /// <summary>Returns the local channel number of a command, which the host's messages use to identify the channel.</summary>
    public static uint ChannelNumberOf(SshCommand command) => (uint)ChannelNumberProperty.GetValue(ChannelField.GetValue(command))!;

    /// <summary>Returns a client's session, which raises an event for each received message.</summary>
    /// <returns>The session; null if the client is not connected.</returns>
    public static Session? SessionOf(BaseClient client) => (Session?)SessionProperty.GetValue(client);

    /// <summary>Sends a message. Blocks during key exchange and while the peer accepts no more data.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "SendMessage")]
    public static extern void SendMessage(Session session, Message message);
}
