using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Describes the host directories and files that a member's static pod manifest mounts as volumes. All paths are host paths.
/// </summary>
/// <param name="Same">The mounted paths that resolve to the data directory that the topology specifies, even if they are spelled
/// differently.</param>
/// <param name="Empty">The mounted directories that contain no etcd write-ahead log.</param>
/// <param name="ConfigLines">Lines from the mounted files, keyed by file path. All mounted files are read, because any of them could be
/// etcd's configuration file.</param>
internal sealed record ManifestVolumes(IReadOnlyList<string> Same, IReadOnlyList<string> Empty, ILookup<string, string> ConfigLines)
{
    // The shell function that inspects the volumes of etcd's static pod manifest on a host. A shell cannot parse YAML, so the function
    // reports every host path that could be etcd's data directory or configuration file. On the workstation, the PodVolumes class then
    // selects the paths that etcd actually uses. Downloading and parsing the manifest before inspecting the volumes would cost an extra SSH
    // round trip in every status query.
    private static string Function => EtcdProcess.FileFunctions + ShellScript.Load("manifest-volumes.sh");

    /// <summary>An empty set of volumes, used when the volumes of a host's etcd manifest are unknown.</summary>
    public static ManifestVolumes None { get; } = Read(new RemoteAnswer("", ""));

    public static HostQuery<ManifestVolumes> Query(EtcdTopology topology) => new(
        $"{Function}volumes {PosixShell.Join(topology.DataDirectory, MemberSteps.ManifestPath, MemberSteps.StoppedManifestPath)}", Read);

    private static ManifestVolumes Read(RemoteAnswer answer) => new(
        [.. answer.Values("volume-same").Select(PodVolumes.Normalize)],
        [.. answer.Values("volume-empty").Select(PodVolumes.Normalize)],
        answer.Rows("volume-config", 2).SelectMany(row => EtcdProcess.Words(row[1]), (row, line) => (Path: row[0], Line: line))
            .ToLookup(found => PodVolumes.Normalize(found.Path), found => found.Line));
}
