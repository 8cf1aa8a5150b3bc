using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>What the volumes of a member's manifest contain on its host. Paths are host paths.</summary>
/// <param name="Same">Directories that are the topology's data directory, possibly under another name.</param>
/// <param name="Empty">Directories without a write-ahead log.</param>
/// <param name="ConfigLines">The settings that matter here from etcd's configuration file, by its path.</param>
internal sealed record ManifestVolumes(IReadOnlyList<string> Same, IReadOnlyList<string> Empty, ILookup<string, string> ConfigLines)
{
    // A shell cannot parse YAML, and a second round trip would slow down every poll. So the script reports on each path that the data
    // directory or the configuration file could map to, and the reader picks the path that PodVolumes resolves.
    private static readonly string Function = EtcdProcess.FileFunctions + $$"""
        describe() {
            if same_file "$1" "$data"; then printf 'volume-same|%s\n' "$1"
            elif [ -d "$1" ]; then
                for wal in "$1"/member/wal/*.wal; do [ -e "$wal" ] || printf 'volume-empty|%s\n' "$1"; done
            elif [ -f "$1" ]; then printf 'volume-config|%s|%s\n' "$1" "$(config_of "$1")"
            fi
        }
        volumes() {
            data=$1 manifest={{MemberSteps.ManifestPath}} roots= subpaths= paths= previous=
            [ -f "$manifest" ] || manifest={{MemberSteps.StoppedManifestPath}}
            [ -f "$manifest" ] || return 0
            for word in $(head -c 65536 "$manifest" | tr -c 'A-Za-z0-9_./@+-' ' '); do
                case $word in - | value) continue ;; esac
                case $previous:$word in
                    path:/*) roots="$roots $word" ;;
                    subPath:*) subpaths="$subpaths /$word" ;;
                    *-data-dir:* | *-config-file:* | ETCD_DATA_DIR:* | ETCD_CONFIG_FILE:*) paths="$paths /${word#/}" ;;
                esac
                previous=$word
            done
            for root in $roots; do for subpath in '' $subpaths; do for rest in $paths; do
                describe "$root$subpath"
                while [ -n "$rest" ]; do
                    describe "$root$subpath$rest"
                    rest=${rest#/}
                    rest=${rest#"${rest%%/*}"}
                done
            done; done; done
        }

        """;

    /// <summary>Nothing is known about the volumes.</summary>
    public static ManifestVolumes None { get; } = Read(new RemoteAnswer("", ""));

    public static HostQuery<ManifestVolumes> Query(EtcdTopology topology)
        => new($"{Function}volumes {PosixShell.Quote(topology.DataDirectory)}", Read);

    private static ManifestVolumes Read(RemoteAnswer answer) => new(
        [.. answer.Values("volume-same").Select(PodVolumes.Normalize)],
        [.. answer.Values("volume-empty").Select(PodVolumes.Normalize)],
        answer.Rows("volume-config", 2).SelectMany(row => EtcdProcess.Words(row[1]), (row, line) => (Path: row[0], Line: line))
            .ToLookup(found => PodVolumes.Normalize(found.Path), found => found.Line));
}
