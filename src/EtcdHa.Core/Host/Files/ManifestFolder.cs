using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>The files other than etcd.yaml in a host's static pod folder. The kubelet treats each as a pod manifest.</summary>
/// <param name="Others">Includes symbolic links, but not names that start with a dot, which the kubelet ignores.</param>
/// <param name="OtherEtcds">The first five of <paramref name="Others"/> that are etcd manifests.</param>
internal sealed record ManifestFolder(IReadOnlyList<string> Others, IReadOnlyList<OtherManifest> OtherEtcds)
{
    private static readonly string Script = $$"""
        peer_port() { regular_text "$1" | sed -n 's/.*--listen-peer-urls=.*:\([0-9]*\).*/\1/p'; }
        set --
        for file in {{EtcdTopology.DefaultManifestDirectory}}/*; do
            [ "${file##*/}" != etcd.yaml ] || continue
            if [ -L "$file" ] || { [ -e "$file" ] && [ ! -d "$file" ]; }; then set -- "$@" "$file"; fi
        done
        if [ $# -gt 0 ]; then
            printf 'foreign|%s\n' "$@"
            port=$(peer_port {{MemberSteps.ManifestPath}})
            grep -lE '^  name: "?etcd"?$|component: "?etcd"?$' "$@" | head -n 5 | while IFS= read -r file; do
                # A pod with another name and another port is a second etcd, such as one for Kubernetes' events.
                grep -qE '^  name: "?etcd"?$' "$file" || [ -z "$port" ] || [ "$port" = "$(peer_port "$file")" ] || continue
                printf 'foreign-etcd|%s|%s\n' "$(regular_text "$file" | base64 -w0)" "$file"
                [ -L "$file" ] || [ "$(readlink -f {{MemberSteps.ManifestPath}})" != "$(readlink -f "$file")" ] || echo "linked|$file"
            done
        fi
        echo 'folder|'
        """;

    /// <summary>The result is null if the host did not list the folder.</summary>
    public static HostQuery<ManifestFolder?> Query { get; } = new(
        Script, answer => answer.Value("folder") is null ? null : new(answer.Values("foreign"), [.. OtherEtcdsIn(answer)]));

    private static IEnumerable<OtherManifest> OtherEtcdsIn(RemoteAnswer answer) => answer.Rows("foreign-etcd", 2)
        .Select(row => new OtherManifest(row[1], ServiceSettings.Decode(row[0]) ?? "")
        {
            IsLinkTarget = answer.Value("linked") == row[1],
        });
}

/// <summary>A file besides etcd.yaml that defines the etcd pod.</summary>
internal sealed record OtherManifest(string Path, string Text)
{
    /// <summary>Whether etcd.yaml is only a symbolic link to this file.</summary>
    public bool IsLinkTarget { get; init; }
}
