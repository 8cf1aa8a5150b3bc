using System.Text;

namespace EtcdHa.Core.Transport.Ssh;

/// <summary>
/// Reads text up to a size limit, because some files, such as /dev/zero, never end. Memory is allocated only for the text that is actually
/// read, so a high limit costs nothing.
/// </summary>
internal static class BoundedText
{
    /// <summary>Null if the text is longer than <paramref name="most"/> characters.</summary>
    public static string? Read(TextReader reader, int most)
    {
        StringBuilder text = new();
        char[] buffer = new char[4096];
        while (text.Length <= most && reader.Read(buffer) is > 0 and int length)
        {
            text.Append(buffer, 0, length);
        }

        return text.Length <= most ? text.ToString() : null;
    }
}
