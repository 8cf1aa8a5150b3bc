using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>The directories and files that a member's manifest mounts as volumes. All paths are host paths.</summary>
/// <param name="Same">The paths that resolve to the topology's data directory, however they are spelled.</param>
/// <param name="Empty">The directories that contain no write-ahead log.</param>
/// <param name="ConfigLines">Lines by file path. All mounted files are read, because any could be etcd's configuration file.</param>
internal sealed record ManifestVolumes(IReadOnlyList<string> Same, IReadOnlyList<string> Empty, ILookup<string, string> ConfigLines)
{
    // A shell cannot parse YAML, so the function reports every path that could be the data directory or the configuration file, and
    // PodVolumes selects among them. Parsing the manifest first would cost another round trip in every status query.
    private static string Function => EtcdProcess.FileFunctions + ShellScript.Load("manifest-volumes.sh");

    /// <summary>Used when the volumes are unknown.</summary>
    public static ManifestVolumes None { get; } = Read(new RemoteAnswer("", ""));

    public static HostQuery<ManifestVolumes> Query(EtcdTopology topology) => new(
        $"{Function}volumes {PosixShell.Join(topology.DataDir, MemberItems.ManifestPath, MemberItems.StoppedManifestPath)}", Read);

    private static ManifestVolumes Read(RemoteAnswer answer) => new(
        [.. answer.Values("volume-same").Select(PodVolumes.Normalize)],
        [.. answer.Values("volume-empty").Select(PodVolumes.Normalize)],
        answer.Rows("volume-config", 2).SelectMany(row => EtcdProcess.Words(row[1]), (row, line) => (Path: row[0], Line: line))
            .ToLookup(found => PodVolumes.Normalize(found.Path), found => found.Line));
}
