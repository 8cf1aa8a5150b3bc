using System.Runtime.ExceptionServices;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Connects a <see cref="RemoteStream"/> to one execution of its script.</summary>
/// <param name="stop">Stops the script if a callback fails, or if no data moves for <paramref name="idleTimeout"/>.</param>
internal sealed class StreamTransfer(RemoteStream stream, CancellationTokenSource stop, TimeSpan idleTimeout)
{
    private readonly object _lock = new();
    private ExceptionDispatchInfo? _failure;
    private bool _isClosed;

    /// <summary>Returns the input and output of the SSH command: the encoded script, followed by the binary data.</summary>
    public SshDialogue Dialogue(ReadOnlyMemory<byte> script, string marker) => SshDialogue.Of(
        script,
        stream.Read is { } read ? () => Call(read) : null,
        stream.Write is { } write ? new(RemoteShellProtocol.Begin(marker), bytes => Call(() => Pass(write, bytes))) : null);

    /// <summary>Delivers the end of the script's output, which is held back until the end marker has been removed from it.</summary>
    public RemoteOutput Finish(RemoteOutput output)
    {
        ThrowIfFailed();
        stream.Write?.Invoke(output.Output);
        return stream.Write is null ? output : output with { Output = default };
    }

    public void ThrowIfFailed() => _failure?.Throw();

    /// <summary>Waits for a running callback and prevents further ones, so that the caller can close or reuse its file.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }

    private static ReadOnlyMemory<byte> Pass(Action<ReadOnlyMemory<byte>> write, ReadOnlyMemory<byte> bytes)
    {
        write(bytes);
        return default;
    }

    private ReadOnlyMemory<byte> Call(Func<ReadOnlyMemory<byte>> callback)
    {
        lock (_lock)
        {
            if (_isClosed || stop.IsCancellationRequested)
            {
                return default;
            }

            try
            {
                stop.CancelAfter(idleTimeout);
                return callback();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
                _ = stop.CancelAsync();
                return default;
            }
        }
    }
}
