using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Connection;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Creates a command, and ensures that no data, EOF or signal is sent after the client's SSH_MSG_CHANNEL_CLOSE. sshd frees the channel on
/// that message. A later message makes sshd end the whole connection, or is applied to a new channel with the same number.
/// </summary>
/// <remarks>
/// SSH.NET checks whether the channel is open outside the lock that it uses to close the channel, so the check can be outdated when a
/// message is sent. SSH.NET closes a channel when the host's close arrives and when the command is disposed of. In both cases, this class
/// first takes the send lock and blocks further messages.
/// </remarks>
internal sealed class SshChannelGuard : IDisposable
{
    private readonly Session _session;
    private readonly uint? _number;
    private readonly TaskCompletionSource _closedByHost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly object _sending = new();
    private readonly object _windowLock = new();
    private long _window;
    private bool _isClosed;

    /// <exception cref="SshConnectionException">The client is not connected.</exception>
    public SshChannelGuard(SshClient client, string commandText)
    {
        // Subscribe to the session's events before creating the command, so that this class's handlers run before SSH.NET's own handlers.
        _session = SshNetInternals.SessionOf(client) ?? throw new SshConnectionException("The client is not connected.");
        _session.ChannelOpenConfirmationReceived += OnOpened;
        _session.ChannelWindowAdjustReceived += OnWindow;
        _session.ChannelCloseReceived += OnClose;
        Command = client.CreateCommand(commandText);
        _number = SshNetInternals.ChannelNumberOf(Command);
    }

    public SshCommand Command { get; }

    /// <summary>Completes when the host has closed the channel.</summary>
    public Task ClosedByHost => _closedByHost.Task;

    /// <summary>Runs an action that sends a message on the SSH channel. Does nothing if the channel is closed.</summary>
    /// <param name="send">The action. It must not wait for a reply from the host. That could deadlock, because the thread that receives
    /// replies may be waiting for this action.</param>
    public void Send(Action send)
    {
        lock (_sending)
        {
            if (!_isClosed)
            {
                send();
            }
        }
    }

    /// <summary>Writes to the command's input. Blocks while the host's window is full. Drops the rest if the channel closes.</summary>
    public void Write(Stream input, ReadOnlyMemory<byte> data)
    {
        // Wait for SSH window space here, so that SSH.NET never blocks on a full window while the send lock is held.
        while (TakeWindow(data.Length) is > 0 and int size)
        {
            Send(() => input.Write(data.Span[..size]));
            data = data[size..];
        }
    }

    /// <summary>Waits until any message in progress has been sent, and blocks all further messages.</summary>
    public void StopSending()
    {
        lock (_sending)
        {
            lock (_windowLock)
            {
                _isClosed = true;
                Monitor.PulseAll(_windowLock);
            }
        }
    }

    /// <summary>Closes the channel and disposes the command.</summary>
    public void Dispose()
    {
        StopSending();
        _session.ChannelOpenConfirmationReceived -= OnOpened;
        _session.ChannelWindowAdjustReceived -= OnWindow;
        _session.ChannelCloseReceived -= OnClose;
        Command.Dispose();
    }

    private int TakeWindow(int requested)
    {
        const int Packet = 32 << 10;
        lock (_windowLock)
        {
            while (requested > 0 && _window == 0 && !_isClosed)
            {
                Monitor.Wait(_windowLock);
            }

            int size = _isClosed ? 0 : (int)Math.Min(Math.Min(requested, Packet), _window);
            _window -= size;
            return size;
        }
    }

    private void OnOpened(object? sender, MessageEventArgs<ChannelOpenConfirmationMessage> e)
        => AddWindow(e.Message, e.Message.InitialWindowSize);

    private void OnWindow(object? sender, MessageEventArgs<ChannelWindowAdjustMessage> e) => AddWindow(e.Message, e.Message.BytesToAdd);

    private void AddWindow(ChannelMessage message, uint bytes)
    {
        if (message.LocalChannelNumber == _number)
        {
            lock (_windowLock)
            {
                _window += bytes;
                Monitor.PulseAll(_windowLock);
            }
        }
    }

    private void OnClose(object? sender, MessageEventArgs<ChannelCloseMessage> e)
    {
        if (e.Message.LocalChannelNumber == _number)
        {
            StopSending();
            _closedByHost.TrySetResult();
        }
    }
}
