namespace EtcdHa.Core.Transport.Shell;

/// <summary>The exit code and output of a script, without text from login banners and shell profiles.</summary>
/// <param name="ExitCode">The script's exit code, 0 to 255.</param>
/// <param name="Output">The script's raw standard output.</param>
internal sealed record RemoteOutput(string Host, string Step, int ExitCode, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    // The exit status of a script that installs files, if a temporary directory and the directory that the script prints are on different
    // file systems.
    private const int OtherFileSystem = 75;

    /// <summary>Standard output as text, decoded by <see cref="RemoteText.Decode"/>.</summary>
    public string Text => RemoteText.Decode(Output.Span);

    /// <summary>Standard output as named lines, for parsing.</summary>
    public RemoteAnswer Answer => new(Host, Text);

    public string ErrorText => RemoteText.Decode(ErrorOutput.Span);

    private string LastErrorLines => RemoteText.LastLines(ErrorOutput.Span);

    /// <summary>Throws if the exit code is not 0.</summary>
    /// <exception cref="EtcdHostException"><c>RemoteCommandFailed</c>, with the last lines of standard error.</exception>
    public RemoteOutput ThrowIfFailed() => ExitCode == 0
        ? this
        : throw new EtcdHostException(EtcdError.RemoteCommandFailed, Host, Step, ExitCode, LastErrorLines) { Subject = Host };

    /// <summary>Throws if a script that writes files did not complete.</summary>
    /// <exception cref="EtcdHostException">
    /// <c>HostDiskFull</c>, <c>HostFileSystemReadOnly</c>, <c>HostFileSystemMismatch</c>, or <c>RemoteCommandFailed</c> for anything else.
    /// </exception>
    public void ThrowIfNotWritten()
    {
        // Scripts run with LC_ALL=C, so error messages are in English.
        bool Said(string words) => ErrorText.Contains(words, StringComparison.OrdinalIgnoreCase);
        EtcdError? id = ExitCode == 0 ? null
            : ExitCode == OtherFileSystem ? EtcdError.HostFileSystemMismatch
            : Said("No space left on device") || Said("Disk quota exceeded") ? EtcdError.HostDiskFull
            : Said("Read-only file system") ? EtcdError.HostFileSystemReadOnly
            : null;
        if (id is not null)
        {
            throw new EtcdHostException(id.Value, Host, LastErrorLines) { Subject = Host };
        }

        ThrowIfFailed();
    }
}
