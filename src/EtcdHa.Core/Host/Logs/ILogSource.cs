using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

/// <summary>A line that has not been parsed yet. It can contain secrets.</summary>
/// <param name="Time">When the container runtime or the journal received the line; null if the line is damaged.</param>
/// <param name="Run">Identifies the container or the start of the service; empty for a message of systemd.</param>
internal sealed record RawLine(DateTimeOffset? Time, string Text, string Run)
{
    /// <summary>The level if the text has none.</summary>
    public EtcdLogLevel Priority { get; init; } = EtcdLogLevel.Info;

    public override string ToString() => Run;
}

/// <param name="Lines">Oldest first.</param>
/// <param name="HasMore">Whether the host has older lines.</param>
internal sealed record LogWindow(IReadOnlyList<RawLine> Lines, bool HasMore);

/// <summary>Runs a script on the host. Each character of the answer stands for one byte, so that a source can count the bytes.</summary>
internal delegate Task<RemoteAnswer> LogScriptRunner(string script);

/// <summary>One log on one host. It remembers how far it has been read.</summary>
internal interface ILogSource
{
    EtcdLogSource Source { get; }

    /// <summary>The script that prints what was logged since the last read.</summary>
    string NextScript { get; }

    /// <summary>Reads the end of the log.</summary>
    /// <param name="run">Runs the scripts.</param>
    /// <param name="bytes">How much to read.</param>
    /// <param name="runFromEnd">1 selects the newest container or start of the service, and 2 the one before it. Null selects all.</param>
    Task<LogWindow> ReadAsync(LogScriptRunner run, int bytes, int? runFromEnd);

    /// <summary>Returns the new lines in the output of <see cref="NextScript"/>.</summary>
    IReadOnlyList<RawLine> Advance(RemoteAnswer answer);

    /// <summary>Returns the last line, if it was held back because it is incomplete.</summary>
    RawLine? Flush() => null;
}
