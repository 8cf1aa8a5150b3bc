namespace EtcdHa;

/// <summary>A command for the operator to paste. Only <see cref="MessageRenderer"/> breaks it into lines.</summary>
/// <param name="Text">The command on one line, with absolute paths.</param>
/// <param name="Effects">What a command for a host's POSIX shell does; null for a PowerShell command on the workstation.</param>
internal sealed record CommandLine(string Text, Effect? Effects = null)
{
    /// <summary>The paths on the workstation that <see cref="Text"/> has in single quotes. The console may shorten them.</summary>
    public IReadOnlyList<string> LocalPaths { get; private init; } = [];

    public static Message operator +(Message before, CommandLine command) => before + (Message)command;

    /// <summary>Returns a copy that knows more local paths. A null path is ignored.</summary>
    public CommandLine WithPaths(params IEnumerable<string?> paths)
        => this with { LocalPaths = [.. LocalPaths, .. paths.OfType<string>()] };

    /// <summary>Returns a copy with more arguments, or with the rest of a pipeline.</summary>
    public CommandLine Append(string text) => this with { Text = $"{Text} {text.Trim()}".TrimEnd() };

    public bool Equals(CommandLine? other) => Text == other?.Text && Effects == other.Effects;

    public override int GetHashCode() => HashCode.Combine(Text, Effects);

    public override string ToString() => Text;
}
