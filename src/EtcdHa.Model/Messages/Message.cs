using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>One line of a <see cref="Message"/> before it is wrapped: either prose or a command.</summary>
internal readonly record struct MessageLine(string Prose, CommandLine? Command = null)
{
    /// <summary>The name of a color of <c>$PSStyle.Foreground</c>; null for the default. The words must say the same.</summary>
    public string? Color { get; init; }

    /// <summary>The indentation of the text that a command belongs to.</summary>
    public int TextIndent { get; init; }

    /// <summary>A command stands below its text, and at least so far to the right that it stands out.</summary>
    public string CommandIndent => new(' ', Math.Max(6, TextIndent + 2));
}

/// <summary>
/// Text for the operator that can have commands. Join its parts with <c>+</c>: in an interpolated string, a command would become prose.
/// </summary>
internal sealed record Message(IReadOnlyList<MessageLine> Lines)
{
    public static Message Empty { get; } = "";

    public bool IsEmpty => Equals(Empty);

    public bool HasCommands => Lines.Any(line => line.Command is not null);

    /// <summary>What the shell commands do together.</summary>
    public Effect Effects => Lines.Aggregate(default(Effect), (all, line) => all | (line.Command?.Effects ?? default));

    /// <summary>The text without the commands and the lines that introduce them, for a place where no command could be copied.</summary>
    public string WithoutCommands => string.Join(
        '\n', Lines.Where((line, i) => (line.Command ?? Lines.ElementAtOrDefault(i + 1).Command) is null).Select(line => line.Prose));

    [return: NotNullIfNotNull(nameof(prose))]
    public static implicit operator Message?(string? prose)
        => prose is null ? null : new([.. prose.Split('\n').Select(line => new MessageLine(line))]);

    public static implicit operator Message(CommandLine command) => new([new("", command)]);

    /// <summary>Prose continues the last line of prose. A command always has a line of its own.</summary>
    public static Message operator +(Message left, Message right)
    {
        (MessageLine last, MessageLine first) = (left.Lines[^1], right.Lines[0]);
        IEnumerable<MessageLine> seam = last.Command is null && first.Command is null
            ? [new(last.Prose + first.Prose)]
            : new[] { last with { Prose = last.Prose.TrimEnd() }, first with { Prose = first.Prose.TrimStart() } }
                .Where(line => line.Command is not null || line.Prose.Length > 0);
        return new([.. left.Lines.SkipLast(1), .. seam, .. right.Lines.Skip(1)]);
    }

    /// <summary>Puts messages below one another.</summary>
    public static Message Join(params IEnumerable<Message> messages)
        => new([.. messages.SelectMany(message => message.Lines).DefaultIfEmpty(new(""))]);

    /// <summary>Changes each line of prose. The function also gets the index of the line.</summary>
    public Message WithProse(Func<string, int, string> change)
        => new([.. Lines.Select((line, index) => line.Command is null ? line with { Prose = change(line.Prose, index) } : line)]);

    /// <summary>Returns the prose up to the first command, and then a sentence about where the commands are, if there are any.</summary>
    public string Summary(string whereCommandsAre)
    {
        string prose = new Message([.. Lines.TakeWhile(line => line.Command is null)]).ToString();

        // Of several sentences, the last one only introduces the command.
        int end = prose.EndsWith(':') ? prose.LastIndexOf(". ", StringComparison.Ordinal) : -1;
        return HasCommands ? $"{(end < 0 ? prose.TrimEnd(':', '.') : prose[..end])}. {whereCommandsAre}" : prose;
    }

    public Message In(string? color) => new([.. Lines.Select(line => line with { Color = color })]);

    /// <summary>Puts a label before the first line, and indents the others to match.</summary>
    public Message Labeled(string label, int width) => new([.. Lines.Select((line, index) => line.Command is null
        ? line with { Prose = (index == 0 ? label : "").PadRight(width) + line.Prose }
        : line with { TextIndent = line.TextIndent + width })]);

    /// <summary>Returns the message as an item of a list.</summary>
    public Message AsItem() => Labeled("  -", 4);

    public bool Equals(Message? other) => other is not null && Lines.SequenceEqual(other.Lines);

    public override int GetHashCode() => Lines[0].GetHashCode();

    /// <summary>Returns the text for objects and logs: no line is wrapped, and paths are absolute.</summary>
    public override string ToString() => TerminalText.Sanitize(
        string.Join('\n', Lines.Select(line => line.Command is null ? line.Prose : line.CommandIndent + line.Command.Text)));
}
