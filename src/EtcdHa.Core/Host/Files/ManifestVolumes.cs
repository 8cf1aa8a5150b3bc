using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>What the volumes of a member's manifest contain on its host. Paths are host paths.</summary>
/// <param name="Same">Directories that are the topology's data directory, possibly under another name.</param>
/// <param name="Empty">Directories without a write-ahead log.</param>
/// <param name="ConfigLines">The relevant lines of etcd's configuration file, by file path.</param>
internal sealed record ManifestVolumes(IReadOnlyList<string> Same, IReadOnlyList<string> Empty, ILookup<string, string> ConfigLines)
{
    // A shell cannot parse YAML, and a second round trip would slow down every poll. So the script reports on each path that the data
    // directory or the configuration file could map to, and the reader picks the path that PodVolumes resolves.
    private static string Function => EtcdProcess.FileFunctions + ShellScript.Load("manifest-volumes.sh");

    /// <summary>The value for a host whose volumes are unknown.</summary>
    public static ManifestVolumes None { get; } = Read(new RemoteAnswer("", ""));

    public static HostQuery<ManifestVolumes> Query(EtcdTopology topology) => new(
        $"{Function}volumes {PosixShell.Join(topology.DataDirectory, MemberSteps.ManifestPath, MemberSteps.StoppedManifestPath)}", Read);

    private static ManifestVolumes Read(RemoteAnswer answer) => new(
        [.. answer.Values("volume-same").Select(PodVolumes.Normalize)],
        [.. answer.Values("volume-empty").Select(PodVolumes.Normalize)],
        answer.Rows("volume-config", 2).SelectMany(row => EtcdProcess.Words(row[1]), (row, line) => (Path: row[0], Line: line))
            .ToLookup(found => PodVolumes.Normalize(found.Path), found => found.Line));
}
