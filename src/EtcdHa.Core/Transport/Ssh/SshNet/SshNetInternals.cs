using System.Reflection;
using System.Runtime.CompilerServices;
using Renci.SshNet;
using Renci.SshNet.Messages;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// The members of SSH.NET that are used though they are not public: without them a connection that a host makes would need a port that
/// every local user can connect to, block a thread of the pool, and not tell why a host refuses. <see cref="SshChannelGuard"/> needs them
/// too. SSH.NET is part of the module, in the version it was tested with.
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

    /// <summary>The number by which the host's messages name a command's channel.</summary>
    public static uint ChannelNumberOf(SshCommand command) => (uint)ChannelNumberProperty.GetValue(ChannelField.GetValue(command))!;

    /// <summary>A connected client's session: its events are the messages received.</summary>
    /// <returns>Null when it is not connected.</returns>
    public static Session? SessionOf(BaseClient client) => (Session?)SessionProperty.GetValue(client);

    /// <summary>Sends a message. Blocks while keys are exchanged and while the peer takes no more.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "SendMessage")]
    public static extern void SendMessage(Session session, Message message);
}
