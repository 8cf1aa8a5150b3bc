namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Reads parts of a seekable stream through one buffer, which is as large as the largest part.</summary>
internal sealed class FileWindow(Stream file, int readAhead)
{
    private byte[] _buffer = new byte[readAhead];
    private long _start;
    private int _count;

    public long Length { get; } = file.Length;

    /// <summary>Returns fewer bytes at the end of the file. They are valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(long offset, int length)
    {
        length = (int)Math.Clamp(Length - offset, 0, length);
        if (length == 0)
        {
            return [];
        }

        if (offset < _start || offset + length > _start + _count)
        {
            if (length > _buffer.Length)
            {
                _buffer = new byte[length];
            }

            file.Position = offset;
            _start = offset;
            _count = file.ReadAtLeast(_buffer.AsSpan(0, Math.Max(length, readAhead)), length);
        }

        return _buffer.AsSpan((int)(offset - _start), length);
    }
}

/// <summary>Bytes in a database or a log. They stay in the file until they are needed.</summary>
internal readonly record struct FilePart(FileWindow File, long Offset, int Length)
{
    /// <inheritdoc cref="FileWindow.Read"/>
    public ReadOnlySpan<byte> Read() => File.Read(Offset, Length);
}
