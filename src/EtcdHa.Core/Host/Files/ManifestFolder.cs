namespace EtcdHa.Core.Host.Files;

/// <summary>The files in the static pod folder other than the member's manifest. The kubelet runs these files too.</summary>
/// <param name="Others">The paths of the files and links. Names with a leading dot are excluded, because the kubelet ignores them.</param>
/// <param name="OtherEtcds">The subset of those paths that are etcd manifests.</param>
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

    /// <summary>The query for the folder's contents. The result is null if the host does not report them.</summary>
    public static HostQuery<ManifestFolder?> Query { get; } = new(
        Script, answer => answer.Value("folder") is null ? null : new(answer.Values("foreign"), answer.Values("foreign-etcd")));
}
