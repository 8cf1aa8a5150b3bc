using System.Buffers;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// The input and output of one remote command, exchanged in turns of request and response. The transport's threads move the data.
/// </summary>
internal sealed class SshDialogue
{
    private readonly object _lock = new();
    private ReadOnlyMemory<byte>? _question;
    private Turn _turn = new([]);
    private bool _isEnded;

    /// <summary>Creates a dialogue with a single turn. The command's input is closed after that turn.</summary>
    public static SshDialogue Of(ReadOnlyMemory<byte> input) => new() { _question = input, _isEnded = true };

    /// <summary>Starts a turn by sending input to the command. Discards the output of earlier turns.</summary>
    /// <param name="lastWord">The terminator. The response is complete when both output streams have printed it.</param>
    /// <returns>A task that completes when the response is complete, and never if the command exits first. Null if the input is already
    /// closed, in which case nothing was sent.</returns>
    public Task? Send(ReadOnlyMemory<byte> question, byte[] lastWord)
    {
        lock (_lock)
        {
            if (_isEnded)
            {
                return null;
            }

            (_question, _turn) = (question, new(lastWord));
            Monitor.Pulse(_lock);
            return _turn.Answered;
        }
    }

    /// <summary>Closes the command's input after any pending input has been sent.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isEnded = true;
            Monitor.Pulse(_lock);
        }
    }

    /// <summary>Blocks until more input is available. Returns null once the input is closed.</summary>
    public ReadOnlyMemory<byte>? NextInput()
    {
        lock (_lock)
        {
            while (_question is null && !_isEnded)
            {
                Monitor.Wait(_lock);
            }

            (ReadOnlyMemory<byte>? next, _question) = (_question, null);
            return next;
        }
    }

    /// <returns>The number of bytes received on that stream in this turn.</returns>
    public int Receive(ReadOnlySpan<byte> bytes, bool isError)
    {
        lock (_lock)
        {
            return (isError ? _turn.ErrorOutput : _turn.Output).Add(bytes);
        }
    }

    /// <summary>Returns the output of the current turn, with the given exit status or signal.</summary>
    public SshExecResult Result(int? exitStatus, string? exitSignal)
    {
        lock (_lock)
        {
            return new(exitStatus, exitSignal, _turn.Output.Bytes, _turn.ErrorOutput.Bytes);
        }
    }

    private sealed class Turn(byte[] lastWord)
    {
        public ResponseBuffer Output { get; } = new(lastWord);
        public ResponseBuffer ErrorOutput { get; } = new(lastWord);
        public Task Answered => Task.WhenAll(Output.Whole, ErrorOutput.Whole);
    }

    private sealed class ResponseBuffer(byte[] lastWord)
    {
        private readonly ArrayBufferWriter<byte> _bytes = new();
        private readonly TaskCompletionSource _whole = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ReadOnlyMemory<byte> Bytes => _bytes.WrittenMemory;
        public Task Whole => _whole.Task;

        public int Add(ReadOnlySpan<byte> bytes)
        {
            int unsearched = Math.Max(0, _bytes.WrittenCount - lastWord.Length);
            _bytes.Write(bytes);
            if (_bytes.WrittenSpan[unsearched..].IndexOf(lastWord) >= 0)
            {
                _whole.TrySetResult();
            }

            return _bytes.WrittenCount;
        }
    }
}
