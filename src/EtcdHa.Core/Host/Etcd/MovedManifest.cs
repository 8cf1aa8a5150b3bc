using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>
/// An etcd manifest outside the kubelet's folder, where a restore by hand or kubeadm upgrade has left it. It may be outdated.
/// </summary>
internal sealed record MovedManifest(string Path, string Text, EtcdCommandLine Settings)
{
    // The manifests that EtcdHa has moved are of members that have left.
    private static readonly string Script = FileSearch.Function + $$"""
        if [ -e {{MemberItems.ManifestPath}} ] || [ -e {{MemberItems.StoppedManifestPath}} ]; then exit 0; fi
        for folder in {{FileSearch.Folders}}; do
            trusted_files "$folder" 3 -uid 0 -name '*etcd*.y*ml*' -size -64k \
                ! -path '{{MemberItems.MovedManifests}}*' ! -path '{{MemberItems.MovedStoppedManifests}}'
        done | head -n 50 | xargs -r grep -lE '^kind: *"?Pod' | xargs -r ls -1tc | head -n 5 | while IFS= read -r file; do
            printf 'moved-manifest|%s|%s\n' "$file" "$(regular_text "$file" | base64 -w0)"
        done
        """;

    /// <summary>The result is the one that was moved or changed last; null if the host has its manifest, or if none was found.</summary>
    public static HostQuery<MovedManifest?> Query { get; } = new(Script.ReplaceLineEndings("\n"), answer => (
        from row in answer.Rows("moved-manifest", 2)
        where Base64.IsValid(row[1])
        let text = Encoding.UTF8.GetString(Convert.FromBase64String(row[1]))
        let settings = ObservedPod.Read(text)?.Settings([])
        where settings?["initial-advertise-peer-urls"] is not null
        select new MovedManifest(row[0], text, settings)).FirstOrDefault());
}
