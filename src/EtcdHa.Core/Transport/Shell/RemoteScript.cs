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

    /// <summary>The data that the script reads with <c>input</c>, in order. The items may be secrets.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Inputs { get; init; } = [];

    /// <summary>
    /// Whether a program in the script reads <see cref="Inputs"/> directly from file descriptor 3. If true, the remote shell is not reused
    /// after this script, because the program could also read the input that is meant for the next script.
    /// </summary>
    public bool ReadsInputItself { get; init; }

    /// <summary>The time limit, from sending the request to receiving the last byte of output.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>
    /// A cleanup script that runs if the caller cancels the main script; empty for none. The cleanup script does not run after a timeout.
    /// It is sent together with the stop signals, because a cancellation leaves time for only one round trip. It may therefore run before
    /// the main script has exited.
    /// </summary>
    public string OnCancelled { get; init; } = "";

    /// <summary>
    /// Returns only the script's purpose (<see cref="Step"/>), because the script text and the inputs may contain secrets that must not be
    /// logged.
    /// </summary>
    public override string ToString() => Step;
}
