using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>Reads a whole file that the operator has named. The size is limited, because the path may name a snapshot by mistake.</summary>
internal static class SmallFile
{
    public const int MaximumMiB = 4;
    private const int MaximumLength = MaximumMiB << 20;

    /// <summary>Returns null if the file is too large. Leaves no other copy of the content in memory, because it may be a key.</summary>
    public static byte[]? ReadBytes(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, StagingFiles.Shared, bufferSize: 0);

        // The length of a pipe or a device is not known in advance.
        long expected = file is { CanSeek: true, Length: > 0 } ? Math.Min(file.Length, MaximumLength) : MaximumLength;
        byte[] buffer = new byte[expected + 1];
        int length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        byte[]? content = length > MaximumLength ? null : buffer[..length];
        CryptographicOperations.ZeroMemory(buffer);
        return content;
    }

    /// <summary>Reads UTF-8, or the encoding that a byte order mark names.</summary>
    /// <exception cref="EtcdTopologyException"><c>FileTooLarge</c>, <c>FileEncodingInvalid</c>.</exception>
    public static string ReadText(string path)
    {
        byte[] content = ReadBytes(path) ?? throw new EtcdTopologyException(EtcdError.FileTooLarge, path, MaximumMiB);
        using StreamReader reader = new(new MemoryStream(content), new UTF8Encoding());
        string text = reader.ReadToEnd();

        // The reader replaces invalid bytes with U+FFFD. That character is also valid text, so encode again to detect that.
        Encoding encoding = reader.CurrentEncoding;
        bool isIntact = content.AsSpan(encoding.Preamble.Length).SequenceEqual(encoding.GetBytes(text));
        int invalid = text.IndexOfAny(isIntact ? ['\0'] : ['\0', '\uFFFD']);
        if (invalid >= 0)
        {
            throw new EtcdTopologyException(EtcdError.FileEncodingInvalid, path, text.AsSpan(0, invalid).Count('\n') + 1);
        }

        return text;
    }
}
