using System.Reflection;
using System.Runtime.CompilerServices;
using Renci.SshNet;
using Renci.SshNet.Messages;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Gives access to non-public APIs of the SSH.NET library. EtcdHa needs these APIs to implement <see cref="SshChannelGuard"/> and to
/// forward TCP connections. SSH.NET's public forwarding API is not used, for three reasons. It opens a local port that every local user can
/// connect to. It blocks a thread pool thread. It does not report why the host refused a connection. The non-public APIs cannot change
/// unexpectedly, because EtcdHa ships with a fixed, tested version of SSH.NET.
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

    /// <summary>
    /// Returns the client-side number of the SSH channel on which a command runs. SSH messages from the host identify the channel by this
    /// number.
    /// </summary>
    public static uint ChannelNumberOf(SshCommand command) => (uint)ChannelNumberProperty.GetValue(ChannelField.GetValue(command))!;

    /// <summary>
    /// Returns the internal session object of an SSH.NET client. The session raises an event for each SSH message that it receives.
    /// </summary>
    /// <returns>The session; null if the client is not connected.</returns>
    public static Session? SessionOf(BaseClient client) => (Session?)SessionProperty.GetValue(client);

    /// <summary>
    /// Sends an SSH protocol message to the host. The call blocks during an SSH key exchange, and while the host accepts no more data.
    /// </summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "SendMessage")]
    public static extern void SendMessage(Session session, Message message);
}
