using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Connection;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Wraps a remote command of SSH.NET, and ensures that the client sends no data, EOF or signal on the command's channel after
/// SSH_MSG_CHANNEL_CLOSE. sshd frees the channel when it receives the close message. If another message follows, sshd either ends the whole
/// connection or applies the message to a new channel with the same number.
/// </summary>
/// <remarks>
/// SSH.NET can send such a late message, because it does not hold its lock between checking that a channel is open and sending. SSH.NET
/// closes a channel when the host closes it, and when the command is disposed. In both cases, this class first waits for any send in
/// progress, and then blocks further messages.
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

    /// <summary>
    /// Writes data to the remote command's standard input. Blocks while the SSH channel's flow control window is full. If the channel
    /// closes, the unsent data is discarded.
    /// </summary>
    public void Write(Stream input, ReadOnlyMemory<byte> data)
    {
        // Wait for room in the SSH flow control window before taking the send lock. Otherwise, SSH.NET would wait for room while the lock
        // is held, and the channel could not be closed during that wait.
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
