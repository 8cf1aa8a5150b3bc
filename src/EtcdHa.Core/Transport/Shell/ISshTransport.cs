namespace EtcdHa.Core.Transport.Shell;

/// <summary>One open SSH connection to one host: commands and the host's own connections are multiplexed over it.</summary>
internal interface ISshTransport : IAsyncDisposable
{
    /// <summary>False once the connection is known to be lost. A host that fell silent is not known to be.</summary>
    bool IsOpen => true;

    /// <summary>False where a command must not wait for more to do: the host has too few sessions for that.</summary>
    bool CanConverse => false;

    /// <summary>Runs one command through the user's login shell, without a terminal.</summary>
    /// <param name="command">The command line; it is visible in the host's process list, so never a secret.</param>
    /// <param name="cancellationToken">
    /// Ends the wait within 2 seconds. The command is sent SIGTERM, which sshd passes on neither through sudo nor, before OpenSSH 9.8, to a
    /// root login.
    /// </param>
    /// <exception cref="EtcdSshException">The connection was lost.</exception>
    Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken);

    /// <summary>The same for a command that is given its input in turns. The dialogue is ended when its session is needed.</summary>
    /// <returns>How it ended, with what it said in its last turn.</returns>
    Task<SshExecResult> ConverseAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken)
        => throw new NotSupportedException();

    /// <summary>Lets the host make a TCP connection (direct-tcpip). No port opens on the workstation.</summary>
    /// <exception cref="EtcdSshException">
    /// The host does not connect, with its own reason: <c>SshJumpForwardingRefused</c>, <c>SshUnreachableFromJumpHost</c>,
    /// <c>SshJumpChannelRefused</c>; or <c>SshConnectionLost</c>.
    /// </exception>
    Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken);
}

/// <summary>What a command left behind.</summary>
/// <param name="ExitStatus">Exit status; null when a signal ended it or the host told none.</param>
/// <param name="ExitSignal">The signal's name without SIG; null when it ended by itself.</param>
internal sealed record SshExecResult(int? ExitStatus, string? ExitSignal, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    /// <summary>True when the host told nothing of its end: the connection was lost.</summary>
    public bool IsCut => ExitStatus is null && ExitSignal is null;
}
