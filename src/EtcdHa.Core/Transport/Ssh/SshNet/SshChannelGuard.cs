using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Connection;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>Keeps an SSH.NET command from sending anything after SSH_MSG_CHANNEL_CLOSE. sshd has then freed the channel, so late data, an
/// EOF or a signal would end the whole connection, or apply to a new channel with the same number.</summary>
/// <remarks>SSH.NET has a race: it checks that the channel is open and then sends, but the host's close or a Dispose can come in between.
/// In both cases, this class waits for a send in progress and blocks all further ones.</remarks>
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

    /// <exception cref="SshConnectionException">The SSH client is not connected.</exception>
    public SshChannelGuard(SshClient client, string commandText)
    {
        // Subscribe before creating the command, so that these handlers run before those of SSH.NET.
        _session = SshNetInternals.SessionOf(client) ?? throw new SshConnectionException("The client is not connected.");
        _session.ChannelOpenConfirmationReceived += OnOpened;
        _session.ChannelWindowAdjustReceived += OnWindow;
        _session.ChannelDataReceived += OnData;
        _session.ChannelCloseReceived += OnClose;
        Command = client.CreateCommand(commandText);
        _number = SshNetInternals.ChannelNumberOf(Command);
    }

    public SshCommand Command { get; }

    public Task ClosedByHost => _closedByHost.Task;

    /// <summary>Does nothing if the channel is closed.</summary>
    /// <param name="send">Must not wait for a reply from the host, because the thread that receives replies may be waiting for it.</param>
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

    /// <summary>Blocks while the flow-control window is full. If the channel closes, discards the rest and returns false.</summary>
    public bool Write(Stream input, ReadOnlyMemory<byte> data)
    {
        // Wait for room in the window before taking the send lock. Otherwise SSH.NET would block under that lock, and the channel could not
        // be closed.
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

    /// <summary>First waits for a message that is being sent.</summary>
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
