namespace EtcdHa.Core.Transport.Shell;

/// <summary>An open SSH connection to one host. Commands and forwarded TCP connections are multiplexed over this connection.</summary>
internal interface ISshTransport : IAsyncDisposable
{
    /// <summary>
    /// False once the SSH connection is known to be lost. A host that merely stops responding is not detected, so the value then stays
    /// true.
    /// </summary>
    bool IsOpen => true;

    /// <summary>
    /// Whether this SSH connection can keep a remote command running, to exchange many requests and responses over its standard input and
    /// output. Such a command occupies one SSH session the whole time, so the value is false if the host's sshd allows too few sessions.
    /// </summary>
    bool SupportsDialogue => false;

    /// <summary>Runs one command on the host through the SSH user's login shell, without a terminal.</summary>
    /// <param name="command">The command line. It is visible in the host's process list, so it must not contain a secret.</param>
    /// <param name="cancellationToken">On cancellation, the method returns within 2 seconds and asks sshd to send SIGTERM to the command.
    /// The signal does not reach a command that runs under sudo. Before OpenSSH 9.8, the signal is also not delivered if the SSH user is
    /// root.</param>
    /// <exception cref="EtcdSshException">The connection was lost.</exception>
    Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken);

    /// <summary>
    /// Runs a long-lived remote command that reads requests from standard input and writes each answer to standard output. The command
    /// occupies one SSH session. If another remote command needs that session, the long-lived command is ended by closing its standard
    /// input.
    /// </summary>
    /// <returns>The command's exit status, and any output that the command wrote after the last request.</returns>
    Task<SshExecResult> ExecuteDialogueAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken)
        => throw new NotSupportedException();

    /// <summary>
    /// Opens a TCP connection that is tunneled through the SSH host (a direct-tcpip channel). No listening port is opened on the
    /// workstation.
    /// </summary>
    /// <exception cref="EtcdSshException"><c>SshJumpForwardingRefused</c>, <c>SshUnreachableFromJumpHost</c>, <c>SshJumpChannelRefused</c>:
    /// the SSH host could not open the TCP connection. <c>SshConnectionLost</c>: the SSH connection was lost.</exception>
    Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken);
}

/// <summary>The exit status and output of a command.</summary>
/// <param name="ExitStatus">The exit status; null if a signal ended the command or the host reported no status.</param>
/// <param name="ExitSignal">The name of the signal that ended the command, without SIG; null if the command exited normally.</param>
internal sealed record SshExecResult(int? ExitStatus, string? ExitSignal, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    /// <summary>Whether the host reported neither an exit status nor a signal, which means that the connection was lost.</summary>
    public bool IsConnectionLost => ExitStatus is null && ExitSignal is null;
}
