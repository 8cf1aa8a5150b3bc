namespace EtcdHa.Core.Transport.Shell;

/// <summary>What a script left behind, without the noise of login banners and profiles.</summary>
/// <param name="ExitCode">The script's exit code, 0 to 255.</param>
/// <param name="Output">Its standard output, byte for byte.</param>
internal sealed record RemoteOutput(string Host, string Step, int ExitCode, ReadOnlyMemory<byte> Output, ReadOnlyMemory<byte> ErrorOutput)
{
    // Exit status of a script that places files: a stage directory is on another file system than the directory it prints.
    private const int OtherFileSystem = 75;

    /// <summary>Standard output, as <see cref="RemoteText.Decode"/> makes it a text.</summary>
    public string Text => RemoteText.Decode(Output.Span);

    /// <summary>Standard output for a reader of lines.</summary>
    public RemoteAnswer Answer => new(Host, Text);

    public string ErrorText => RemoteText.Decode(ErrorOutput.Span);

    private string LastWords => RemoteText.LastLines(ErrorOutput.Span);

    /// <summary>Refuses an exit code other than 0.</summary>
    /// <exception cref="EtcdHostException"><c>RemoteCommandFailed</c>, with the last lines of standard error.</exception>
    public RemoteOutput ThrowIfFailed() => ExitCode == 0
        ? this
        : throw new EtcdHostException(EtcdError.RemoteCommandFailed, Host, Step, ExitCode, LastWords) { Subject = Host };

    /// <summary>Refuses the output of a script that writes files and did not do everything.</summary>
    /// <exception cref="EtcdHostException">
    /// <c>HostDiskFull</c>, <c>HostReadOnly</c>, <c>HostFileSystemsDiffer</c>, or <c>RemoteCommandFailed</c> for anything else.
    /// </exception>
    public void ThrowIfNotWritten()
    {
        // Programs speak English: LC_ALL is C.
        bool Said(string words) => ErrorText.Contains(words, StringComparison.OrdinalIgnoreCase);
        EtcdError? id = ExitCode == 0 ? null
            : ExitCode == OtherFileSystem ? EtcdError.HostFileSystemsDiffer
            : Said("No space left on device") || Said("Disk quota exceeded") ? EtcdError.HostDiskFull
            : Said("Read-only file system") ? EtcdError.HostReadOnly
            : null;
        if (id is not null)
        {
            throw new EtcdHostException(id.Value, Host, LastWords) { Subject = Host };
        }

        ThrowIfFailed();
    }
}
