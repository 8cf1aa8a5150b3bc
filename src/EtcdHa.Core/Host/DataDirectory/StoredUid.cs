using System.Text;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Finds the last value of <see cref="ClusterUid.Key"/> in a database on a host, without transferring the file.</summary>
/// <remarks>
/// A drill's database also has the original's UID, at a lower revision. The value of any other key can imitate an entry, so the result
/// must not overrule other evidence.
/// </remarks>
internal static partial class StoredUid
{
    /// <summary>Yields an empty string if the database has no UID, or if the search did not reach the end of the file.</summary>
    public static HostQuery<string> Query(string path)
    {
        // An entry can contain a line feed, but no null byte. The exit code is the last output, so it is missing if head cuts the list.
        string script = $$"""
            echo "stored-uid|$({
                code=0
                LC_ALL=C timeout 3 grep -azoE -- '{{ClusterUid.Key}}.{8,34}[0-9a-f-]{36}' {{PosixShell.Quote(path)}} 2>/dev/null || code=$?
                printf 'exit %s' "$code"
            } | head -c 8192 | od -An -v -tx1 | tr -d ' \n')"
            """;
        return new(script.ReplaceLineEndings("\n"), answer => Parse(answer.Value("stored-uid") ?? "") ?? "");
    }

    private static string? Parse(string hex)
    {
        if (hex.Length % 2 != 0 || !hex.All(char.IsAsciiHexDigit))
        {
            return null;
        }

        string found = Encoding.Latin1.GetString(Convert.FromHexString(hex));
        if (!found.EndsWith("\0exit 0", StringComparison.Ordinal))
        {
            return null;
        }

        Match? last = Entry().Matches(found).MaxBy(entry => Varint(entry.Groups["revision"].Value));
        return ClusterUid.Parse(last?.Groups["uid"].Value);
    }

    private static long Varint(string bytes) => bytes.Reverse().Aggregate(0L, (value, next) => (value << 7) + (next & 0x7f));

    // The fields of etcd's KeyValue that follow the key: create_revision, mod_revision, version and value.
    [GeneratedRegex(@"\x10[\x80-\xff]{0,8}[\x01-\x7f]\x18(?<revision>[\x80-\xff]{0,8}[\x01-\x7f])"
        + @"\x20[\x80-\xff]{0,8}[\x01-\x7f]\x2a\x24(?<uid>.{36})")]
    private static partial Regex Entry();
}
