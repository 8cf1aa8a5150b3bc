using System.Buffers;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Buffers the input and output of one remote command, so that a caller can repeatedly send a request and wait for its response. The
/// threads of the SSH connection send the buffered input and deliver the output.
/// </summary>
internal sealed class SshDialogue
{
    private readonly object _lock = new();
    private ReadOnlyMemory<byte>? _question;
    private Turn _turn = new([], null);
    private Func<ReadOnlyMemory<byte>>? _moreInput;
    private bool _isEnded;

    /// <summary>Returns a dialogue that sends the input and then closes standard input.</summary>
    /// <param name="moreInput">Returns the bytes that follow <paramref name="input"/>, and no bytes at the end.</param>
    /// <param name="sink">Takes most of the standard output while the command runs.</param>
    public static SshDialogue Of(ReadOnlyMemory<byte> input, Func<ReadOnlyMemory<byte>>? moreInput = null, OutputSink? sink = null)
        => new() { _question = input, _moreInput = moreInput, _turn = new([], sink), _isEnded = true };

    /// <summary>Sends the next request, and discards the output of earlier ones.</summary>
    /// <param name="lastWord">The response is complete when this has appeared on both stdout and stderr.</param>
    /// <returns>A task for the whole response, which never completes if the command exits first. Null if standard input is already closed;
    /// nothing is then sent.</returns>
    public Task? Send(ReadOnlyMemory<byte> question, byte[] lastWord)
    {
        lock (_lock)
        {
            if (_isEnded)
            {
                return null;
            }

            _turn = new(lastWord, null);
            _question = question;
            Monitor.Pulse(_lock);
            return _turn.Answered;
        }
    }

    /// <summary>Closes the remote command's standard input after all pending data has been sent.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isEnded = true;
            Monitor.Pulse(_lock);
        }
    }

    /// <summary>Blocks until there is more input for the command. Returns null after the input has been closed.</summary>
    public ReadOnlyMemory<byte>? NextInput()
    {
        lock (_lock)
        {
            while (_question is null && !_isEnded)
            {
                Monitor.Wait(_lock);
            }

            ReadOnlyMemory<byte>? next = _question;
            _question = null;
            if (next is not null)
            {
                return next;
            }
        }

        // The cast prevents the implicit conversion of null to empty memory.
        return _moreInput?.Invoke() is { IsEmpty: false } more ? more : (ReadOnlyMemory<byte>?)null;
    }

    /// <returns>The number of bytes that are stored for that stream since the last call of <see cref="Send"/>.</returns>
    public int Receive(ReadOnlySpan<byte> bytes, bool isError)
    {
        lock (_lock)
        {
            return (isError ? _turn.ErrorOutput : _turn.Output).Add(bytes);
        }
    }

    /// <summary>The result has the output since the last <see cref="Send"/>.</summary>
    public SshExecResult Result(int? exitStatus, string? exitSignal)
    {
        lock (_lock)
        {
            return new(exitStatus, exitSignal, _turn.Output.Bytes, _turn.ErrorOutput.Bytes);
        }
    }

    /// <summary>Takes the output that follows the bytes <paramref name="Start"/>. The end of the output stays in the result.</summary>
    internal sealed record OutputSink(byte[] Start, Action<ReadOnlyMemory<byte>> Write);

    private sealed class Turn(byte[] lastWord, OutputSink? sink)
    {
        public ResponseBuffer Output { get; } = new(lastWord, sink);
        public ResponseBuffer ErrorOutput { get; } = new(lastWord, null);
        public Task Answered => Task.WhenAll(Output.Completed, ErrorOutput.Completed);
    }

    private sealed class ResponseBuffer(byte[] lastWord, OutputSink? sink)
    {
        private const int DrainLength = 1 << 20;

        // The end of the output is never drained, because it contains the script's end marker and any text that the login shell prints.
        private const int KeptLength = 64 << 10;

        private readonly ArrayBufferWriter<byte> _bytes = new();
        private readonly TaskCompletionSource _completed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ReadOnlyMemory<byte> Bytes => _bytes.WrittenMemory;
        public Task Completed => _completed.Task;

        public int Add(ReadOnlySpan<byte> bytes)
        {
            int unsearched = Math.Max(0, _bytes.WrittenCount - lastWord.Length);
            _bytes.Write(bytes);
            if (_bytes.WrittenSpan[unsearched..].IndexOf(lastWord) >= 0)
            {
                _completed.TrySetResult();
            }

            if (sink is not null && _bytes.WrittenCount >= DrainLength)
            {
                Drain(sink);
            }

            return _bytes.WrittenCount;
        }

        private void Drain(OutputSink target)
        {
            int found = _bytes.WrittenSpan.IndexOf(target.Start);
            int start = found + target.Start.Length;
            int end = _bytes.WrittenCount - KeptLength;
            if (found >= 0 && start < end)
            {
                target.Write(_bytes.WrittenMemory[start..end]);
                byte[] kept = _bytes.WrittenSpan[end..].ToArray();
                _bytes.ResetWrittenCount();
                _bytes.Write(target.Start);
                _bytes.Write(kept);
            }
        }
    }
}
