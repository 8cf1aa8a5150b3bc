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

    /// <summary>
    /// The data to send to the script. Each call of the shell function <c>input</c> in the script prints the next item. The items may be
    /// secrets.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Inputs { get; init; } = [];

    /// <summary>
    /// The binary data that the script reads or writes; null for none. Such a script never shares a remote shell with other scripts, and
    /// its <see cref="Timeout"/> starts again whenever data is transferred.
    /// </summary>
    public RemoteStream? Stream { get; init; }

    /// <summary>The script's timeout, measured from sending the script to the host until the last byte of its output arrives.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>
    /// A cleanup script that runs if the caller cancels the main script; empty for no cleanup. The cleanup script does not run if the main
    /// script times out. To keep cancellation fast, the cleanup script is sent together with the signals that stop the main script. It may
    /// therefore start before the main script has exited.
    /// </summary>
    public string OnCancelled { get; init; } = "";

    /// <summary>
    /// Returns only the script's purpose (<see cref="Step"/>), because the script text and the inputs may contain secrets that must not be
    /// logged.
    /// </summary>
    public override string ToString() => Step;
}
