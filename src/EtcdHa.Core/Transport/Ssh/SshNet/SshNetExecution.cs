using EtcdHa.Core.Transport.Shell;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>A command's output exceeded the size limit.</summary>
internal sealed class SshOutputLimitException : Exception;

/// <summary>Runs one command on its channel. Writes standard input and reads both output streams concurrently.</summary>
internal sealed class SshNetExecution(SshChannelGuard channel, SshDialogue dialogue)
{
    private const int BufferLength = 32 << 10;

    private Task _allEnded = Task.CompletedTask;

    /// <param name="cancellationToken">Stops the wait; the caller then calls <see cref="TerminateAsync"/>.</param>
    public async Task<SshExecResult> RunAsync(CancellationToken cancellationToken)
    {
        SshCommand command = channel.Command;

        // Opening the channel blocks until the host answers. The inner task completes when the command ends.
        Task<Task> opened = Blocking.Run(() => command.ExecuteAsync(CancellationToken.None));
        _allEnded = opened;
        Task ended = await opened.WaitAsync(cancellationToken);
        Task output = Blocking.Run(() => Read(command.OutputStream, isError: false));
        Task errorOutput = Blocking.Run(() => Read(command.ExtendedOutputStream, isError: true));
        Task written = Blocking.Run(Write);

        // A lost connection ends the command without a close from the host, and the writer may be waiting for the window.
        Blocking.CleanUpAfter(ended, channel.StopSending);
        _allEnded = Task.WhenAll(ended, output, errorOutput, written);

        // Stop waiting as soon as a reader fails, even if the command is still running. Do not wait for the writer, which may be blocked on
        // the dialogue's next input.
        List<Task> running = [ended, output, errorOutput];
        while (running.Count > 0)
        {
            Task first = await Task.WhenAny(running).WaitAsync(cancellationToken);
            await first;
            running.Remove(first);
        }

        return dialogue.Result(command.ExitStatus, command.ExitSignal);
    }

    /// <summary>Sends SIGTERM to the command and closes its channel.</summary>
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

    /// <summary>Frees the channel without waiting for the host.</summary>
    public void DisposeInBackground() => Blocking.CleanUpAfter(_allEnded, () => SshNetTransport.DisposeQuietly(channel));

    private void Read(Stream stream, bool isError)
    {
        byte[] buffer = new byte[BufferLength];
        int count;
        while ((count = stream.Read(buffer, 0, buffer.Length)) > 0)
        {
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
                channel.Write(input, next);
            }

            // Disposing the stream sends EOF.
            channel.Send(input.Dispose);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The command may exit without reading all of its input, as `true` does. Its exit status shows whether it succeeded.
        }
    }
}
