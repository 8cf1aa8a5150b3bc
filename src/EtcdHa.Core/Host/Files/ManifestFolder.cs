namespace EtcdHa.Core.Host.Files;

/// <summary>The files other than etcd.yaml in a host's static pod folder. The kubelet treats each as a pod manifest.</summary>
/// <param name="Others">Includes symbolic links, but not names that start with a dot, which the kubelet ignores.</param>
/// <param name="OtherEtcds">Those of <paramref name="Others"/> that are etcd manifests.</param>
internal sealed record ManifestFolder(IReadOnlyList<string> Others, IReadOnlyList<string> OtherEtcds)
{
    private const string Script = $$"""
        set --
        for file in {{EtcdTopology.DefaultManifestDirectory}}/*; do
            [ "${file##*/}" != etcd.yaml ] || continue
            if [ -L "$file" ] || { [ -e "$file" ] && [ ! -d "$file" ]; }; then set -- "$@" "$file"; fi
        done
        if [ $# -gt 0 ]; then
            printf 'foreign|%s\n' "$@"
            grep -lE '^  name: "?etcd"?$|component: "?etcd"?$' "$@" | prefixed 'foreign-etcd|'
        fi
        echo 'folder|'
        """;

    /// <summary>The result is null if the host did not list the folder.</summary>
    public static HostQuery<ManifestFolder?> Query { get; } = new(
        Script, answer => answer.Value("folder") is null ? null : new(answer.Values("foreign"), answer.Values("foreign-etcd")));
}
