using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Connection;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Wraps an SSH.NET remote command, and prevents the SSH client from sending anything on the command's channel after SSH_MSG_CHANNEL_CLOSE.
/// sshd frees a channel when it receives that close message. If data, an EOF or a signal arrives later, sshd either ends the whole
/// connection or applies the late message to a new channel with the same number.
/// </summary>
/// <remarks>
/// SSH.NET alone can send such a late message because of a race condition. It checks that the channel is open and then sends, but another
/// thread can close the channel between the check and the send. SSH.NET closes a channel when the host closes it or when the command is
/// disposed. In both cases, this class first waits for any send in progress to finish, and then blocks all further sends.
/// </remarks>
internal sealed class SshChannelGuard : IDisposable
{
    // SSH.NET buffers a command's output without a limit. Receiving pauses while this many bytes are unread.
    private const int MaximumUnread = 4 << 20;

    private readonly Session _session;
    private readonly uint? _number;
    private readonly TaskCompletionSource _closedByHost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly object _sending = new();
    private readonly object _windowLock = new();
    private long _window;
    private long _unread;
    private bool _isClosed;

    /// <summary>
    /// Creates an SSH.NET remote command, and monitors the command's SSH channel so that nothing is sent on the channel after it has
    /// closed.
    /// </summary>
    /// <exception cref="SshConnectionException">The SSH client is not connected.</exception>
    public SshChannelGuard(SshClient client, string commandText)
    {
        // Subscribe to the SSH session's channel events before creating the remote command. This order makes the event handlers of this
        // class run before the handlers that SSH.NET registers for the command.
        _session = SshNetInternals.SessionOf(client) ?? throw new SshConnectionException("The client is not connected.");
        _session.ChannelOpenConfirmationReceived += OnOpened;
        _session.ChannelWindowAdjustReceived += OnWindow;
        _session.ChannelDataReceived += OnData;
        _session.ChannelCloseReceived += OnClose;
        Command = client.CreateCommand(commandText);
        _number = SshNetInternals.ChannelNumberOf(Command);
    }

    public SshCommand Command { get; }

    /// <summary>A task that completes when the remote host has closed the SSH channel.</summary>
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
    /// <returns>False if data was discarded.</returns>
    public bool Write(Stream input, ReadOnlyMemory<byte> data)
    {
        // Wait until the SSH flow control window has room for the data, and only then take the lock that guards sending. If the window were
        // full, SSH.NET would block while that lock is held, and the SSH channel could not be closed in the meantime.
        while (TakeWindow(data.Length) is > 0 and int size)
        {
            Send(() => input.Write(data.Span[..size]));
            data = data[size..];
        }

        return data.IsEmpty;
    }

    /// <summary>Records that bytes of the command's standard output have been read.</summary>
    public void Consumed(int count)
    {
        lock (_windowLock)
        {
            _unread -= count;
            Monitor.PulseAll(_windowLock);
        }
    }

    /// <summary>Stops all sending on the SSH channel. If a message is being sent right now, waits for that message first.</summary>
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

    /// <summary>Closes the SSH channel, and disposes of the SSH.NET remote command that uses it.</summary>
    public void Dispose()
    {
        StopSending();
        _session.ChannelOpenConfirmationReceived -= OnOpened;
        _session.ChannelWindowAdjustReceived -= OnWindow;
        _session.ChannelDataReceived -= OnData;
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

    // Blocks the thread that receives messages, so that TCP's flow control slows down the host.
    private void OnData(object? sender, MessageEventArgs<ChannelDataMessage> e)
    {
        if (e.Message.LocalChannelNumber == _number)
        {
            lock (_windowLock)
            {
                while (_unread >= MaximumUnread && !_isClosed)
                {
                    Monitor.Wait(_windowLock);
                }

                _unread += e.Message.Size;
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
