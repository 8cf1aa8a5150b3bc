using System.Threading.Channels;
using EtcdHa.Core.Transport.Ssh.SshNet;
using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Connection;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>
/// A TCP connection that is forwarded through an SSH host (RFC 4254, 7.2). SSH flow control limits the buffer of received, unread data to 2
/// MiB.
/// </summary>
internal sealed class SshDirectChannel : Stream
{
    private const int Window = 2 << 20;
    private const int Packet = 32 << 10;

    private readonly Session _session;
    private readonly uint _number;
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<ReadOnlyMemory<byte>> _received = Channel.CreateUnbounded<ReadOnlyMemory<byte>>();
    private readonly object _lock = new();
    private readonly object _sending = new();
    private uint _peer;
    private long _peerWindow;
    private int _peerPacket;
    private int _credit = Window;
    private ReadOnlyMemory<byte> _unread;
    private int _read;
    private bool _isOver;
    private bool _isDisposed;
    private bool _isCloseSent;

    private SshDirectChannel(Session session, uint number)
    {
        _session = session;
        _number = number;
        session.ChannelOpenConfirmationReceived += OnOpened;
        session.ChannelOpenFailureReceived += OnRefused;
        session.ChannelDataReceived += OnData;
        session.ChannelWindowAdjustReceived += OnWindow;
        session.ChannelEofReceived += OnEof;
        session.ChannelCloseReceived += OnClose;
        session.Disconnected += OnDisconnected;
        session.ErrorOccured += OnDisconnected;
    }

    /// <param name="number">Must be unique within the SSH connection.</param>
    /// <param name="host">The address or name to connect to, as seen from the SSH host.</param>
    /// <exception cref="SshChannelRefusedException">The SSH host refused or failed to open the TCP connection.</exception>
    /// <exception cref="SshConnectionException">The SSH connection was lost.</exception>
    public static async Task<SshDirectChannel> OpenAsync(
        Session session, uint number, string host, int port, CancellationToken cancellationToken)
    {
        SshDirectChannel channel = new(session, number);
        try
        {
            ChannelOpenMessage open = new(number, Window, Packet, new DirectTcpipInfo(host, port));
            await Blocking.Run(() => SshNetInternals.SendMessage(session, open)).WaitAsync(cancellationToken);
            await channel._opened.Task.WaitAsync(cancellationToken);
            return channel;
        }
        catch
        {
            channel.Dispose();
            throw;
        }
    }

    public override bool CanRead => true;
    public override bool CanWrite => true;
    public override bool CanSeek => false;
    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unread.IsEmpty)
        {
            if (!await _received.Reader.WaitToReadAsync(cancellationToken))
            {
                return 0;
            }

            _received.Reader.TryRead(out _unread);
        }

        int length = Math.Min(buffer.Length, _unread.Length);
        _unread[..length].CopyTo(buffer);
        _unread = _unread[length..];
        _read += length;
        if (_read >= Window / 2)
        {
            GiveCredit(_read);
            _read = 0;
        }

        return length;
    }

    /// <summary>
    /// Blocks while the flow-control window is full. After the host has closed the channel, the data is silently discarded; only a read
    /// reports the close.
    /// </summary>
    public override void Write(byte[] buffer, int offset, int count)
    {
        int sent = 0;
        while (sent < count)
        {
            int size = TakeWindow(count - sent);
            if (size <= 0)
            {
                return;
            }

            Send(new ChannelDataMessage(_peer, buffer, offset + sent, size));
            sent += size;
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // After a cancellation, the caller may reuse its buffer while the background thread is still sending.
        byte[] bytes = buffer.ToArray();
        await Blocking.Run(() => Write(bytes, 0, bytes.Length)).WaitAsync(cancellationToken);
    }

    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    /// <summary>Does not wait for the host.</summary>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
        }

        End();
        _session.ChannelDataReceived -= OnData;
        _session.ChannelWindowAdjustReceived -= OnWindow;
        _session.ChannelEofReceived -= OnEof;
        _session.ChannelCloseReceived -= OnClose;
        if (_opened.Task.IsCompletedSuccessfully)
        {
            _ = Blocking.Run(() => Send(new ChannelCloseMessage(_peer)));
        }

        if (_opened.Task.IsCompleted)
        {
            Unsubscribe();
        }
    }

    // If the caller has already stopped waiting for the confirmation, the channel is closed immediately.
    private void OnOpened(object? sender, MessageEventArgs<ChannelOpenConfirmationMessage> e)
    {
        if (e.Message.LocalChannelNumber != _number)
        {
            return;
        }

        bool isLate;
        lock (_lock)
        {
            _peer = e.Message.RemoteChannelNumber;
            _peerWindow = e.Message.InitialWindowSize;
            _peerPacket = (int)Math.Min(e.Message.MaximumPacketSize, Packet);
            isLate = _isDisposed;
            _opened.TrySetResult();
        }

        if (isLate)
        {
            Unsubscribe();
            _ = Blocking.Run(() => Send(new ChannelCloseMessage(_peer)));
        }
    }

    private void OnRefused(object? sender, MessageEventArgs<ChannelOpenFailureMessage> e)
    {
        if (e.Message.LocalChannelNumber == _number)
        {
            _opened.TrySetException(new SshChannelRefusedException(e.Message.ReasonCode, e.Message.Description));
            Unsubscribe();
        }
    }

    private void OnData(object? sender, MessageEventArgs<ChannelDataMessage> e)
    {
        if (e.Message.LocalChannelNumber != _number)
        {
            return;
        }

        bool isWithinWindow;
        lock (_lock)
        {
            _credit -= e.Message.Size;
            isWithinWindow = _credit >= 0;
        }

        if (isWithinWindow)
        {
            // Copy the data, because SSH.NET reuses the buffer for the next message.
            _received.Writer.TryWrite(e.Message.Data.AsSpan(e.Message.Offset, e.Message.Size).ToArray());
        }
        else
        {
            End();
        }
    }

    private void OnWindow(object? sender, MessageEventArgs<ChannelWindowAdjustMessage> e)
    {
        if (e.Message.LocalChannelNumber == _number)
        {
            lock (_lock)
            {
                _peerWindow += e.Message.BytesToAdd;
                Monitor.PulseAll(_lock);
            }
        }
    }

    private void OnEof(object? sender, MessageEventArgs<ChannelEofMessage> e)
    {
        if (e.Message.LocalChannelNumber == _number)
        {
            _received.Writer.TryComplete();
        }
    }

    private void OnClose(object? sender, MessageEventArgs<ChannelCloseMessage> e)
    {
        if (e.Message.LocalChannelNumber == _number)
        {
            End();
        }
    }

    private void OnDisconnected(object? sender, EventArgs e)
    {
        _opened.TrySetException(new SshConnectionException("The connection was lost."));
        End();
        Unsubscribe();
    }

    // Data that was already received can still be read.
    private void End()
    {
        _received.Writer.TryComplete();
        lock (_lock)
        {
            _isOver = true;
            Monitor.PulseAll(_lock);
        }
    }

    private void Unsubscribe()
    {
        _session.ChannelOpenConfirmationReceived -= OnOpened;
        _session.ChannelOpenFailureReceived -= OnRefused;
        _session.Disconnected -= OnDisconnected;
        _session.ErrorOccured -= OnDisconnected;
    }

    private void GiveCredit(int bytes)
    {
        lock (_lock)
        {
            _credit += bytes;
            if (_isOver)
            {
                return;
            }
        }

        Send(new ChannelWindowAdjustMessage(_peer, (uint)bytes));
    }

    private int TakeWindow(int requested)
    {
        lock (_lock)
        {
            while (_peerWindow == 0 && !_isOver)
            {
                Monitor.Wait(_lock);
            }

            int size = _isOver ? 0 : (int)Math.Min(Math.Min(requested, _peerPacket), _peerWindow);
            _peerWindow -= size;
            return size;
        }
    }

    // A message after the close message would make the host end the whole connection.
    private void Send(Renci.SshNet.Messages.Message message)
    {
        try
        {
            lock (_sending)
            {
                if (_isCloseSent)
                {
                    return;
                }

                _isCloseSent = message is ChannelCloseMessage;
                SshNetInternals.SendMessage(_session, message);
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The SSH connection was lost.
            End();
        }
    }
}
