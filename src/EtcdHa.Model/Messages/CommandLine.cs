namespace EtcdHa;

/// <summary>The language of a <see cref="CommandLine"/>.</summary>
internal enum CommandShell
{
    /// <summary>PowerShell on the workstation.</summary>
    PowerShell,

    /// <summary>A POSIX shell on a host.</summary>
    Posix,
}

/// <summary>A command for the operator to paste. Only <see cref="MessageRenderer"/> breaks it into lines.</summary>
/// <param name="Text">The command on one line, with absolute paths.</param>
/// <param name="Shell">The shell that runs it.</param>
internal sealed record CommandLine(string Text, CommandShell Shell = CommandShell.PowerShell)
{
    /// <summary>The paths on the workstation that <see cref="Text"/> has in single quotes. The console may shorten them.</summary>
    public IReadOnlyList<string> LocalPaths { get; private init; } = [];

    public static Message operator +(Message before, CommandLine command) => before + (Message)command;

    /// <summary>Returns a copy that knows more local paths. A null path is ignored.</summary>
    public CommandLine WithPaths(params IEnumerable<string?> paths)
        => this with { LocalPaths = [.. LocalPaths, .. paths.OfType<string>()] };

    /// <summary>Returns a copy with more arguments, or with the rest of a pipeline.</summary>
    public CommandLine Append(string text) => this with { Text = $"{Text} {text.Trim()}".TrimEnd() };

    public bool Equals(CommandLine? other) => Text == other?.Text && Shell == other.Shell;

    public override int GetHashCode() => HashCode.Combine(Text, Shell);

    public override string ToString() => Text;
}
