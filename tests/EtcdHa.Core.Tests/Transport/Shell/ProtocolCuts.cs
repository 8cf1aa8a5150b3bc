namespace EtcdHa.Core.Tests.Transport.Shell;

/// <summary>The positions in a request at which tests break the connection.</summary>
internal static class ProtocolCuts
{
    /// <summary>Four positions in every line: the start, after the first byte, the middle, and before the line break.</summary>
    public static IEnumerable<int> Of(byte[] sent)
    {
        int start = 0;
        while (start < sent.Length)
        {
            int end = Array.IndexOf(sent, (byte)'\n', start);
            foreach (int cut in (int[])[start, start + 1, (start + end) / 2, end])
            {
                yield return cut;
            }

            start = end + 1;
        }
    }
}
