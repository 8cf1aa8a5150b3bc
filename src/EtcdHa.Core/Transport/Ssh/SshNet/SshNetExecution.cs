using EtcdHa.Core.Transport.Shell;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>A command's output exceeded the size limit.</summary>
internal sealed class SshOutputLimitException : Exception;

/// <summary>
/// Runs one remote command on an SSH channel. Writes the command's standard input, and reads its standard output and standard error at the
/// same time.
/// </summary>
internal sealed class SshNetExecution(SshChannelGuard channel, SshDialogue dialogue)
{
    private const int BufferLength = 32 << 10;

    private Task _allEnded = Task.CompletedTask;

    /// <param name="cancellationToken">Only stops the wait. The caller must then call <see cref="TerminateAsync"/>.</param>
    public async Task<SshExecResult> RunAsync(CancellationToken cancellationToken)
    {
        SshCommand command = channel.Command;

        // Opening the channel blocks until the host responds. The outer task completes when the channel is open, and the inner one when the
        // command ends.
        Task<Task> opened = Blocking.Run(() => command.ExecuteAsync(CancellationToken.None));
        _allEnded = opened;
        Task ended = await opened.WaitAsync(cancellationToken);
        Task output = Blocking.Run(() => Read(command.OutputStream, isError: false));
        Task errorOutput = Blocking.Run(() => Read(command.ExtendedOutputStream, isError: true));
        Task written = Blocking.Run(Write);

        // After a lost connection, the writer could otherwise wait forever for the host to accept more data.
        Blocking.CleanUpAfter(ended, channel.StopSending);
        _allEnded = Task.WhenAll(ended, output, errorOutput, written);

        // Stop at the first failure. Do not wait for the writer, which may be blocked waiting for more input.
        List<Task> running = [ended, output, errorOutput];
        while (running.Count > 0)
        {
            Task first = await Task.WhenAny(running).WaitAsync(cancellationToken);
            await first;
            running.Remove(first);
        }

        return dialogue.Result(command.ExitStatus, command.ExitSignal);
    }

    /// <summary>Sends SIGTERM to the remote command and closes the command's SSH channel.</summary>
    /// <returns>A task that succeeds once the channel is closed.</returns>
    public Task TerminateAsync(int signalTimeoutMilliseconds) => Blocking.Run(() =>
    {
        if (_allEnded is Task<Task> { IsCompletedSuccessfully: false })
        {
            throw new SshConnectionException("The channel was not opened.");
        }

        channel.Send(() => channel.Command.CancelAsync(forceKill: false, millisecondsTimeout: 0));
        channel.ClosedByHost.Wait(signalTimeoutMilliseconds);
        channel.Dispose();
    });

    public void DisposeInBackground() => Blocking.CleanUpAfter(_allEnded, () => SshNetTransport.DisposeQuietly(channel));

    private void Read(Stream stream, bool isError)
    {
        byte[] buffer = new byte[BufferLength];
        int count;
        while ((count = stream.Read(buffer, 0, buffer.Length)) > 0)
        {
            channel.Consumed(isError ? 0 : count);
            if (dialogue.Receive(buffer.AsSpan(0, count), isError) > SshNetTransport.MaximumOutput)
            {
                throw new SshOutputLimitException();
            }
        }
    }

    private void Write()
    {
        try
        {
            Stream input = channel.Command.CreateInputStream();
            while (dialogue.NextInput() is { } next)
            {
                if (!channel.Write(input, next))
                {
                    return;
                }
            }

            // Disposing of the stream sends EOF.
            channel.Send(input.Dispose);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A command may exit without reading all its input. The exit status shows whether it succeeded.
        }
    }
}
