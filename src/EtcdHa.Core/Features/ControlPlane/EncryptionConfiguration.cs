using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The providers and the key names in an API server's EncryptionConfiguration. The keys themselves never leave the host.</summary>
internal sealed record EncryptionConfiguration(IReadOnlyList<string> Providers, IReadOnlyList<string> Names)
{
    // The file is YAML or JSON in any layout. A key is base64, so it has no colon and cannot match.
    private const string Script = """
        [ -f "$file" ] || exit 0
        echo 'encryption|'
        fields() { sed -E 's/(^|[[:space:]])#.*//' "$file" | tr -d "\"'\r" | grep -oE "$1" || :; }
        fields '(aescbc|aesgcm|secretbox|kms) *:' | sed 's/^/encryption-provider|/; s/ *:$//'
        fields '(^|[^A-Za-z])name *: *[^,}]+' | sed 's/^[^:]*: */encryption-name|/; s/[[:space:]]*$//'

        """;

    public static EncryptionConfiguration None { get; } = new([], []);

    /// <summary>Returns a query whose result is null if the file does not exist.</summary>
    public static HostQuery<EncryptionConfiguration?> Query(string path) => new(
        $"file={PosixShell.Quote(path)}\n{Script.ReplaceLineEndings("\n")}",
        answer => answer.Value("encryption") is null ? null : new(answer.Values("encryption-provider"), answer.Values("encryption-name")));

    public bool Has(EncryptionKey key) => Providers.Contains(key.Provider) && Names.Contains(key.Name);
}
