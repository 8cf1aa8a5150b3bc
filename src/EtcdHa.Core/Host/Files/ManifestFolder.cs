namespace EtcdHa.Core.Host.Files;

/// <summary>What else the kubelet runs from its manifest folder, beside the member's manifest.</summary>
/// <param name="Others">Paths of files, links among them; the kubelet passes over names with a leading dot.</param>
/// <param name="OtherEtcds">Those of them that are manifests of etcd.</param>
internal sealed record ManifestFolder(IReadOnlyList<string> Others, IReadOnlyList<string> OtherEtcds)
{
    private const string Script = $$"""
        folder={{EtcdTopology.DefaultManifestDirectory}}
        others() { find "$folder/" -maxdepth 1 ! -type d ! -name etcd.yaml ! -name '.*' "$@"; }
        if [ -d "$folder" ]; then
            others -exec printf 'foreign|%s\n' {} +
            others -exec grep -lE '^  name: "?etcd"?$|component: "?etcd"?$' {} + | sed 's/^/foreign-etcd|/'
        fi
        echo 'folder|'
        """;

    /// <summary>Null when the host does not tell.</summary>
    public static HostQuery<ManifestFolder?> Query { get; } = new(
        Script, answer => answer.Value("folder") is null ? null : new(answer.Values("foreign"), answer.Values("foreign-etcd")));
}
