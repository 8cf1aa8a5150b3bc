using System.Buffers;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>What is said to one command and what it answers, in turns. A transport's threads carry both.</summary>
internal sealed class SshDialogue
{
    private readonly object _lock = new();
    private ReadOnlyMemory<byte>? _question;
    private Turn _turn = new([]);
    private bool _isEnded;

    /// <summary>The only turn: the command's input ends behind it.</summary>
    public static SshDialogue Of(ReadOnlyMemory<byte> input) => new() { _question = input, _isEnded = true };

    /// <summary>Begins a turn. What was heard before it is forgotten.</summary>
    /// <param name="lastWord">The answer is whole when both streams have said it.</param>
    /// <returns>Ends when it is, so never for a command that ends before; null when the input has ended, and nothing was said.</returns>
    public Task? Ask(ReadOnlyMemory<byte> question, byte[] lastWord)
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

    /// <summary>The command's input ends behind what was asked.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isEnded = true;
            Monitor.Pulse(_lock);
        }
    }

    /// <summary>Blocks until there is more input; null at its end.</summary>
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

    /// <returns>How many bytes that stream has said in this turn.</returns>
    public int Hear(ReadOnlySpan<byte> bytes, bool isError)
    {
        lock (_lock)
        {
            return (isError ? _turn.ErrorOutput : _turn.Output).Add(bytes);
        }
    }

    /// <summary>What was heard in this turn, with how it ended.</summary>
    public SshExecResult Result(int? exitStatus, string? exitSignal)
    {
        lock (_lock)
        {
            return new(exitStatus, exitSignal, _turn.Output.Bytes, _turn.ErrorOutput.Bytes);
        }
    }

    private sealed class Turn(byte[] lastWord)
    {
        public Heard Output { get; } = new(lastWord);
        public Heard ErrorOutput { get; } = new(lastWord);
        public Task Answered => Task.WhenAll(Output.Whole, ErrorOutput.Whole);
    }

    private sealed class Heard(byte[] lastWord)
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
