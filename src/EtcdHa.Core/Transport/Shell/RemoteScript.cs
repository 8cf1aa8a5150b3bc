namespace EtcdHa.Core.Transport.Shell;

/// <summary>A shell script to run on a host, with its inputs.</summary>
/// <param name="Step">The script's purpose, as a phrase that completes "failed to …" in an error, such as
/// <c>read /etc/os-release</c>.</param>
/// <param name="Text">The script in POSIX sh. It runs in a subshell with <c>set -eu</c>, umask 077, LC_ALL=C, working directory <c>/</c>
/// and empty standard input. The shell function <c>input</c> prints the next item of <see cref="Inputs"/>, and fails if the connection
/// broke before the item was fully received. Neither the script nor the inputs appear in a process list.</param>
internal sealed record RemoteScript(string Step, string Text)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Whether the script runs as root: directly for a root login, otherwise through sudo (<see cref="RemoteSudo"/>).</summary>
    public bool AsRoot { get; init; }

    /// <summary>The items that the shell function <c>input</c> prints, one per call. They may be secrets.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Inputs { get; init; } = [];

    /// <summary>
    /// The binary data that the script reads or writes; null for none. Such a script never shares a remote shell with other scripts, and
    /// its <see cref="Timeout"/> starts again whenever data is transferred.
    /// </summary>
    public RemoteStream? Stream { get; init; }

    /// <summary>Counts from sending the script until the last byte of its output arrives.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>
    /// A cleanup script for a cancellation, but not for a timeout; empty for none. For speed it is sent with the signals that stop the main
    /// script, so it may start before that script has exited.
    /// </summary>
    public string OnCancelled { get; init; } = "";

    /// <summary>Only <see cref="Step"/>, because the text and the inputs may contain secrets.</summary>
    public override string ToString() => Step;
}
