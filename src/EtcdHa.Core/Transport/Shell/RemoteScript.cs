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
    /// Whether a program in the script reads descriptor 3 directly. Such a program may read past its own input, so no other script reuses
    /// the shell.
    /// </summary>
    public bool ReadsInputItself { get; init; }

    /// <summary>The time limit, from sending the request to receiving the last byte of output.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>
    /// A separate cleanup script that runs if the caller cancels this script; empty for none. The cleanup is sent together with the stop
    /// signals, because there is time for only one round trip, so it may run while the stopped script is still cleaning up. The cleanup
    /// does not run after a timeout.
    /// </summary>
    public string OnCancelled { get; init; } = "";

    /// <summary>Returns only the step, because the script text and the inputs may contain secrets that must not be logged.</summary>
    public override string ToString() => Step;
}
