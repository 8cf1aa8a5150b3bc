using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The names of the keys in an API server's EncryptionConfiguration. The keys themselves never leave the host.</summary>
internal sealed record EncryptionConfiguration(IReadOnlyList<EncryptionKey> Keys)
{
    // The file is YAML or JSON in any layout. A key is base64, so it has no colon and cannot match.
    private const string Script = """
        [ -f "$file" ] || exit 0
        echo 'encryption|'
        sed -E 's/(^|[[:space:]])#.*//' "$file" | tr -d "\"'\r" |
            grep -oE '(aescbc|aesgcm|secretbox|kms) *:|(^|[^A-Za-z])name *: *[^,}]+' |
            sed -E 's/^.?name *: */name|/; t field; s/^(.*):$/provider|\1/; :field; s/[[:space:]]*$//; s/^/encryption-field|/'

        """;

    public static EncryptionConfiguration None { get; } = new([]);

    /// <summary>Returns a query whose result is null if the file does not exist.</summary>
    public static HostQuery<EncryptionConfiguration?> Query(string path) => new(
        $"file={PosixShell.Quote(path)}\n{Script.ReplaceLineEndings("\n")}",
        answer => answer.Value("encryption") is null ? null : Parse(answer.Rows("encryption-field", 2)));

    public bool Has(EncryptionKey key) => Keys.Contains(key);

    // Each name belongs to the last provider before it.
    private static EncryptionConfiguration Parse(IEnumerable<string[]> fields)
    {
        List<EncryptionKey> keys = [];
        string provider = "";
        foreach (string[] field in fields)
        {
            if (field[0] == "provider")
            {
                provider = field[1];
            }
            else
            {
                keys.Add(new(provider, field[1]));
            }
        }

        return new(keys);
    }
}
