using System.Diagnostics;
using System.Security;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>An open SSH.NET connection. Blocking calls run on dedicated threads, so a hung host does not occupy the thread pool.</summary>
internal sealed class SshNetTransport(ResolvedSshTarget target, SshClient client, SshRoute? route, TimeProvider clock) : ISshTransport
{
    /// <summary>The maximum size of each output stream of a command, in bytes.</summary>
    public const int MaximumOutput = 16 << 20;

    /// <summary>The maximum number of concurrent commands. A host may allow fewer (sshd_config(5), MaxSessions, 10 by default).</summary>
    public const int MaximumCommands = 8;

    // The retries when sshd refuses a session although no other command is running. A session that has just finished may still count toward
    // its limit.
    private const int MaximumRefusalsAlone = 8;

    // The first number for channels that EtcdHa opens itself. SSH.NET numbers its channels from 0, so a high number avoids collisions.
    private const uint FirstOwnChannel = 1u << 30;

    // A cmdlet must end within 2 seconds of Ctrl+C, so this timeout plus SignalTimeoutMilliseconds must stay below that.
    private static readonly TimeSpan AbandonTimeout = TimeSpan.FromMilliseconds(1200);
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(2);
    private const int SignalTimeoutMilliseconds = 400;

    private readonly SemaphoreSlim _channels = new(MaximumCommands);
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _crowded = new();
    private Task? _disposed;
    private int _opened;

    public SshPasswords? Passwords { get; init; }

    public SecureString? LoginPassword { get; init; }

    public PasswordTrial? TrialOf(SecureString password) => Passwords?.TrialOf(target.UserName, password);

    public bool IsOpen => !_closing.IsCancellationRequested && client.IsConnected;
    public bool SupportsDialogue => !_crowded.IsCancellationRequested;

    public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
        => ExecuteDialogueAsync(command, SshDialogue.Of(standardInput), cancellationToken);

    public async Task<SshExecResult> ExecuteDialogueAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(command);
        using CancellationTokenRegistration endWhenCrowded = _crowded.Token.Register(dialogue.End);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        try
        {
            for (int refusals = 1, alone = 0; ; refusals++)
            {
                SshException refused;
                await _channels.WaitAsync(stop.Token);
                try
                {
                    return await ExecuteAsync(new SshNetExecution(new SshChannelGuard(client, command), dialogue), stop.Token);
                }
                catch (SshException e) when (client.IsConnected && e is not SshConnectionException)
                {
                    refused = e;
                }
                finally
                {
                    _channels.Release();
                }

                // sshd refused another session. Keep retrying while other commands are running, because each frees a session when it ends.
                await _crowded.CancelAsync();
                if (_channels.CurrentCount == MaximumCommands && ++alone > MaximumRefusalsAlone)
                {
                    throw new EtcdSshException(refused, EtcdError.SshChannelRefused, target.ToString()) { Subject = target.ToString() };
                }

                await Task.Delay(Math.Min(25 << Math.Min(refusals - 1, 5), 500), stop.Token);
            }
        }
        catch (SshOutputLimitException)
        {
            throw new EtcdSshException(EtcdError.SshOutputTooLarge, target.ToString(), MaximumOutput >> 20) { Subject = target.ToString() };
        }
        catch (Exception e) when (e is not EtcdHaException and not OutOfMemoryException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw SshErrors.ConnectionLost(e, target, route?.Command);
        }
        finally
        {
            dialogue.End();
        }
    }

    private async Task<SshExecResult> ExecuteAsync(SshNetExecution execution, CancellationToken cancellationToken)
    {
        try
        {
            return await execution.RunAsync(cancellationToken);
        }
        catch (Exception e) when (e is OperationCanceledException or SshOutputLimitException)
        {
            await AbandonAsync(execution);
            throw;
        }
        finally
        {
            execution.DisposeInBackground();
        }
    }

    public async Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        try
        {
            Session session = SshNetInternals.SessionOf(client) ?? throw SshErrors.ConnectionLost(null, target, route?.Command);
            uint number = FirstOwnChannel + (uint)Interlocked.Increment(ref _opened);
            return await SshDirectChannel.OpenAsync(session, number, host, port, cancellationToken);
        }
        catch (SshChannelRefusedException e)
        {
            throw SshErrors.NotConnected(e, host, port, target);
        }
        catch (Exception e) when (e is not EtcdHaException and not OperationCanceledException and not OutOfMemoryException)
        {
            throw SshErrors.ConnectionLost(e, target, route?.Command);
        }
    }

    /// <summary>Closes the connection. Running commands fail with SshConnectionLost. Never throws, and takes at most 2 seconds.</summary>
    public async ValueTask DisposeAsync()
    {
        Task disposed = TearDown();
        await disposed.WaitAsync(DisposeTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    internal static void DisposeQuietly(IDisposable disposable)
    {
        try
        {
            disposable.Dispose();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The server may already have closed the connection.
            Debug.WriteLine(e);
        }
    }

    // Sends SIGTERM to a remote command. If the command's SSH channel does not close in time, closes the whole SSH connection.
    private async Task AbandonAsync(SshNetExecution execution)
    {
        Task ended = execution.TerminateAsync(SignalTimeoutMilliseconds);
        await ended.WaitAsync(AbandonTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!ended.IsCompletedSuccessfully)
        {
            _ = TearDown();
        }
    }

    private Task TearDown()
    {
        lock (_closing)
        {
            return _disposed ??= Blocking.Run(() =>
            {
                _closing.Cancel();
                DisposeQuietly(client);
                _ = route?.DisposeAsync().AsTask();
            });
        }
    }
}
