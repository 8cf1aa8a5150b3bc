namespace EtcdHa.Core.Transport.Shell;

/// <summary>The exit code and output of a script, without text from login banners and shell profiles.</summary>
/// <param name="ExitCode">The script's exit code, 0 to 255.</param>
/// <param name="Output">The script's raw standard output.</param>
internal sealed record RemoteOutput(string Host, string Step, int ExitCode, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    // The exit code if a file cannot be renamed into place from another file system. The script prints the destination directory.
    private const int OtherFileSystem = 75;

    public string Text => RemoteText.Decode(Output.Span);

    public RemoteAnswer Answer => new(Host, Text);

    public string ErrorText => RemoteText.Decode(ErrorOutput.Span);

    private string LastErrorLines => RemoteText.LastLines(ErrorOutput.Span);

    /// <exception cref="EtcdHostException"><c>RemoteCommandFailed</c>, with the last lines of standard error.</exception>
    public RemoteOutput ThrowIfFailed() => ExitCode == 0
        ? this
        : throw new EtcdHostException(EtcdError.RemoteCommandFailed, Host, Step, ExitCode, LastErrorLines) { Subject = Host };

    /// <summary>Throws if a script that writes files did not complete.</summary>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>, <c>HostFileSystemReadOnly</c>, <c>HostFileSystemMismatch</c>, or
    /// <c>RemoteCommandFailed</c> for any other cause.</exception>
    public void ThrowIfNotWritten()
    {
        // English text is reliable here, because all scripts run with LC_ALL=C.
        bool ErrorContains(string words) => ErrorText.Contains(words, StringComparison.OrdinalIgnoreCase);
        EtcdError? id = ExitCode switch
        {
            0 => null,
            OtherFileSystem => EtcdError.HostFileSystemMismatch,
            _ when ErrorContains("No space left on device") || ErrorContains("Disk quota exceeded") => EtcdError.HostDiskFull,
            _ when ErrorContains("Read-only file system") => EtcdError.HostFileSystemReadOnly,
            _ => null,
        };
        if (id is not null)
        {
            throw new EtcdHostException(id.Value, Host, LastErrorLines) { Subject = Host };
        }

        ThrowIfFailed();
    }
}
