using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>The files other than etcd.yaml in a host's static pod folder. The kubelet treats each as a pod manifest.</summary>
/// <param name="Others">Includes symbolic links, but not names that start with a dot, which the kubelet ignores.</param>
/// <param name="OtherEtcds">The first five of <paramref name="Others"/> that are etcd manifests.</param>
internal sealed record ManifestFolder(IReadOnlyList<string> Others, IReadOnlyList<OtherManifest> OtherEtcds)
{
    private static readonly string Script = $"manifests={EtcdTopology.DefaultManifestDirectory} manifest={MemberItems.ManifestPath}\n"
        + ShellScript.Load("manifest-folder.sh");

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
