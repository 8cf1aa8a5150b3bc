using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The names of the keys in an API server's EncryptionConfiguration. The keys themselves never leave the host.</summary>
internal sealed record EncryptionConfiguration(IReadOnlyList<EncryptionKey> Keys)
{
    // The file is YAML or JSON in any layout. A key is base64, so it has no colon and cannot match. The pipelines would hide a
    // failed read, so cat comes first.
    private const string Script = """
        if [ -d "$file" ] || is_absent "$file"; then exit 0; fi
        cat -- "$file" >/dev/null
        echo 'encryption|'
        text() { sed -E 's/(^|[[:space:]])#.*//' "$file" | tr -d "\"'\r"; }
        text | grep -oE '(providers|identity|aescbc|aesgcm|secretbox|kms) *:|(^|[^A-Za-z])name *: *[^,}]+' |
            sed -E 's/^.?name *: */name|/; t field; s/^([a-z]*) *:$/provider|\1/; :field; s/[[:space:]]*$//; s/^/encryption-field|/'
        text | grep -oF -e '*.' "$@" | sed 's/^/encryption-type|/'

        """;

    public static EncryptionConfiguration None { get; } = new([]);

    /// <summary>The key for new values, for each group of resource types. It is null for a group that is written unencrypted.</summary>
    public IReadOnlyList<EncryptionKey?> WriteKeys { get; init; } = [];

    /// <summary>Those of the query's resource types that occur in the file, or all of them if the file has a wildcard.</summary>
    public IReadOnlyList<string> ResourceTypes { get; init; } = [];

    /// <summary>Returns a query whose result is null if the file does not exist.</summary>
    public static HostQuery<EncryptionConfiguration?> Query(string path, params IReadOnlyList<string> resourceTypes) => new(
        $"file={PosixShell.Quote(path)}\nset --{string.Concat(resourceTypes.Select(type => $" -e {PosixShell.Quote(type)}"))}\n"
            + Script.ReplaceLineEndings("\n"),
        answer => answer.Value("encryption") is null ? null : Parse(answer, resourceTypes));

    public bool Has(EncryptionKey key) => Keys.Contains(key);

    // Each name belongs to the last provider before it. The first entry of a list of providers encrypts.
    private static EncryptionConfiguration Parse(HostAnswer answer, IReadOnlyList<string> resourceTypes)
    {
        List<EncryptionKey> keys = [];
        List<EncryptionKey?> writeKeys = [];
        string provider = "";
        bool isFirst = false;
        foreach (string[] field in answer.Rows("encryption-field", 2))
        {
            switch (field)
            {
                case ["provider", "providers"]:
                    isFirst = true;
                    break;
                case ["provider", "identity"]:
                    AddIfFirst(null);
                    break;
                case ["provider", var name]:
                    provider = name;
                    break;
                default:
                    keys.Add(new(provider, field[1]));
                    AddIfFirst(keys[^1]);
                    break;
            }
        }

        string[] types = answer.Values("encryption-type");
        return new(keys) { WriteKeys = writeKeys, ResourceTypes = types.Contains("*.") ? resourceTypes : types };

        void AddIfFirst(EncryptionKey? key)
        {
            if (isFirst)
            {
                writeKeys.Add(key);
            }

            isFirst = false;
        }
    }
}
