using System.Text;

namespace EtcdHa.Core.Transport.Ssh;

/// <summary>Reads a file that may have no end, such as a device, in as much memory as it has text.</summary>
internal static class BoundedText
{
    /// <returns>Null when it has more characters than the most.</returns>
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
