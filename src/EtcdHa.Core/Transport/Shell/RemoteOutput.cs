namespace EtcdHa.Core.Transport.Shell;

/// <summary>The exit code and output of a script, without text from login banners and shell profiles.</summary>
/// <param name="ExitCode">The script's exit code, 0 to 255.</param>
/// <param name="Output">The script's raw standard output.</param>
internal sealed record RemoteOutput(string Host, string Step, int ExitCode, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    // The exit code of a script that cannot rename a file into place, because its temporary directory and the destination directory are on
    // different file systems. The script prints the destination directory.
    private const int OtherFileSystem = 75;

    /// <summary>Standard output as text, decoded by <see cref="RemoteText.Decode"/>.</summary>
    public string Text => RemoteText.Decode(Output.Span);

    /// <summary>The script's standard output, parsed as lines of the form <c>name|value</c>.</summary>
    public RemoteAnswer Answer => new(Host, Text);

    public string ErrorText => RemoteText.Decode(ErrorOutput.Span);

    private string LastErrorLines => RemoteText.LastLines(ErrorOutput.Span);

    /// <summary>Throws if the exit code is not 0.</summary>
    /// <exception cref="EtcdHostException"><c>RemoteCommandFailed</c>, with the last lines of standard error.</exception>
    public RemoteOutput ThrowIfFailed() => ExitCode == 0
        ? this
        : throw new EtcdHostException(EtcdError.RemoteCommandFailed, Host, Step, ExitCode, LastErrorLines) { Subject = Host };

    /// <summary>Throws if a script that writes files did not complete.</summary>
    /// <exception cref="EtcdHostException">The error is <c>HostDiskFull</c>, <c>HostFileSystemReadOnly</c> or <c>HostFileSystemMismatch</c>
    /// if the cause of the failure is recognized. If the cause is not recognized, the error is <c>RemoteCommandFailed</c>.</exception>
    public void ThrowIfNotWritten()
    {
        // Searching the script's error output for English text is reliable, because all scripts run with LC_ALL=C.
        bool ErrorContains(string words) => ErrorText.Contains(words, StringComparison.OrdinalIgnoreCase);
        EtcdError? id = ExitCode == 0 ? null
            : ExitCode == OtherFileSystem ? EtcdError.HostFileSystemMismatch
            : ErrorContains("No space left on device") || ErrorContains("Disk quota exceeded") ? EtcdError.HostDiskFull
            : ErrorContains("Read-only file system") ? EtcdError.HostFileSystemReadOnly
            : null;
        if (id is not null)
        {
            throw new EtcdHostException(id.Value, Host, LastErrorLines) { Subject = Host };
        }

        ThrowIfFailed();
    }
}
