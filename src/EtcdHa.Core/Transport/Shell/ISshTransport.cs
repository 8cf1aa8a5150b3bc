using System.Security;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>An open SSH connection to one host. Commands and forwarded TCP connections are multiplexed over this connection.</summary>
internal interface ISshTransport : IAsyncDisposable
{
    /// <summary>False once the connection is known to be lost. It stays true for a host that merely stops responding.</summary>
    bool IsOpen => true;

    /// <summary>
    /// Whether <c>ExecuteDialogueAsync</c> may keep a command running. That occupies a session, so it is false if sshd allows too few.
    /// </summary>
    bool SupportsDialogue => false;

    /// <summary>The password that the host has accepted for this login; null if the login needed none.</summary>
    SecureString? LoginPassword => null;

    /// <summary>Returns what the hosts of the pipeline have said about a password of this login's user; null if that is unknown.</summary>
    PasswordTrial? TrialOf(SecureString password) => null;

    /// <summary>Runs one command on the host through the SSH user's login shell, without a terminal.</summary>
    /// <param name="command">It is visible in the host's process list, so it must not contain a secret.</param>
    /// <param name="cancellationToken">On cancellation, the method returns within 2 seconds and asks sshd to send SIGTERM to the command.
    /// The signal does not reach a command that runs under sudo. Before OpenSSH 9.8, the signal is also not delivered if the SSH user is
    /// root.</param>
    /// <exception cref="EtcdSshException">The connection was lost.</exception>
    Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken);

    /// <summary>
    /// Runs a long-lived command that answers requests from its standard input. It occupies one SSH session. If another command needs that
    /// session, this one is ended by closing its standard input.
    /// </summary>
    /// <returns>The command's exit status, and any output that the command wrote after the last request.</returns>
    Task<SshExecResult> ExecuteDialogueAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken)
        => throw new NotSupportedException();

    /// <summary>Opens a TCP connection through the host (a direct-tcpip channel). No port is opened on the workstation.</summary>
    /// <exception cref="EtcdSshException"><c>SshJumpForwardingRefused</c>, <c>SshUnreachableFromJumpHost</c>, <c>SshJumpChannelRefused</c>:
    /// the SSH host could not open the TCP connection. <c>SshConnectionLost</c>: the SSH connection was lost.</exception>
    Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken);
}

/// <summary>The exit status and output of a command.</summary>
/// <param name="ExitStatus">Null if a signal ended the command or the host reported no status.</param>
/// <param name="ExitSignal">The signal's name without SIG; null if the command exited normally.</param>
internal sealed record SshExecResult(int? ExitStatus, string? ExitSignal, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    public bool IsConnectionLost => ExitStatus is null && ExitSignal is null;
}
