using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>Describes the host directories and files that a member's manifest mounts as volumes. All paths are host paths.</summary>
/// <param name="Same">The mounted directories that are the same directory as the topology's data directory, even if the path
/// differs.</param>
/// <param name="Empty">Directories without a write-ahead log.</param>
/// <param name="ConfigLines">The relevant lines of etcd's configuration file, by file path.</param>
internal sealed record ManifestVolumes(IReadOnlyList<string> Same, IReadOnlyList<string> Empty, ILookup<string, string> ConfigLines)
{
    // A shell cannot parse the manifest's YAML, so the script reports on every host path that could be etcd's data directory or
    // configuration file. PodVolumes then picks the correct path on the workstation. This avoids a second round trip, which would slow down
    // every poll.
    private static string Function => EtcdProcess.FileFunctions + ShellScript.Load("manifest-volumes.sh");

    /// <summary>An empty instance, for a host whose manifest volumes are unknown.</summary>
    public static ManifestVolumes None { get; } = Read(new RemoteAnswer("", ""));

    public static HostQuery<ManifestVolumes> Query(EtcdTopology topology) => new(
        $"{Function}volumes {PosixShell.Join(topology.DataDirectory, MemberSteps.ManifestPath, MemberSteps.StoppedManifestPath)}", Read);

    private static ManifestVolumes Read(RemoteAnswer answer) => new(
        [.. answer.Values("volume-same").Select(PodVolumes.Normalize)],
        [.. answer.Values("volume-empty").Select(PodVolumes.Normalize)],
        answer.Rows("volume-config", 2).SelectMany(row => EtcdProcess.Words(row[1]), (row, line) => (Path: row[0], Line: line))
            .ToLookup(found => PodVolumes.Normalize(found.Path), found => found.Line));
}
