using System.Globalization;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>The space that is available on a file system of a host.</summary>
/// <param name="FreeInodes">Null if the file system does not count inodes.</param>
internal sealed record DiskSpace(long FreeBytes, long? FreeInodes)
{
    /// <summary>
    /// Defines <c>nearest PATH</c>, which prints the path if it is a directory, or otherwise its nearest existing parent directory.
    /// </summary>
    public const string NearestFunction = """
        nearest() {
            near=$1
            while [ ! -d "$near" ]; do near=${near%/*}; [ -n "$near" ] || near=/; done
            printf '%s\n' "$near"
        }

        """;

    /// <summary>Returns the query for the file system of a directory, which need not exist yet. The result is null if unknown.</summary>
    public static HostQuery<DiskSpace?> Query(string directory) => new(
        NearestFunction + $"""
            path={PosixShell.Quote(directory)}
            printf 'space|%s|%s\n' "$(stat -f -c '%a|%S|%d|%c' -- "$(nearest "$path")")" "$path"
            """.ReplaceLineEndings("\n"),
        answer => answer.Rows("space", 5).Where(row => row[4] == directory).Select(Read).FirstOrDefault());

    private static DiskSpace? Read(string[] row)
        => row[..4].Select(Number).ToArray() is [{ } blocks, { } blockSize, { } freeInodes, { } allInodes]
            ? new(blocks * blockSize, allInodes == 0 ? null : freeInodes)
            : null;

    private static long? Number(string text)
        => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
}
