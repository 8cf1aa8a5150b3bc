using System.Security;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>One caller's handle to a pooled connection. Disposing of the handle returns the connection to the pool.</summary>
/// <param name="giveBack">Returns the connection to the pool. The argument is true if the connection must not be handed out again.</param>
internal sealed class PooledSshTransport(ISshTransport connection, Action<bool> giveBack) : ISshTransport
{
    private volatile bool _isDoubtful;
    private int _isGivenBack;

    public bool IsOpen => connection.IsOpen;
    public bool SupportsDialogue => connection.SupportsDialogue;
    public SecureString? LoginPassword => connection.LoginPassword;

    public PasswordTrial? TrialOf(SecureString password) => connection.TrialOf(password);

    public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken) =>
        WatchAsync(() => connection.ExecuteAsync(command, standardInput, cancellationToken));

    public Task<SshExecResult> ExecuteDialogueAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken) =>
        WatchAsync(() => connection.ExecuteDialogueAsync(command, dialogue, cancellationToken));

    public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken) =>
        WatchAsync(() => connection.ConnectAsync(host, port, cancellationToken));

    public ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isGivenBack, 1) == 0)
        {
            giveBack(_isDoubtful);
        }

        return ValueTask.CompletedTask;
    }

    private async Task<T> WatchAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e) when (e is OperationCanceledException or EtcdSshException { Id: EtcdError.SshConnectionLost })
        {
            // The host may have stopped responding. A new connection detects that faster than another command on this one.
            _isDoubtful = true;
            throw;
        }
    }
}
