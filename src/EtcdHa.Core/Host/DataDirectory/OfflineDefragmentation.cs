using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Defragments a data directory while etcd is stopped.</summary>
internal static class OfflineDefragmentation
{
    /// <summary>Allows for etcd's recommended maximum database size of 8 GiB.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Returns a script that defragments the database after <see cref="MoveAsideScript.Stop"/> has stopped etcd by moving its manifest
    /// away. The script puts the manifest back even if it fails. The database file keeps its owner.
    /// </summary>
    /// <remarks>
    /// etcd must not start while the container is still writing, so a failed script first stops the container. The output is captured,
    /// because a lost connection would otherwise end the container's client.
    /// </remarks>
    public static string Run(EtcdTools tools, string data) => "back_at_end\n" + tools.Functions(data) + $$"""
        db=$folder/member/snap/db
        owner=$(stat -c %u:%g -- "$db")
        {{PosixShell.AtExit("stop_containers \"$folder\"; chown -- \"$owner\" \"$db\" || :; back")}}
        tool_output=$(run {{tools.Program}} defrag --data-dir /work 2>&1) || { printf '%s\n' "$tool_output" >&2; exit 1; }
        chown -- "$owner" "$db"

        """.ReplaceLineEndings("\n");

    /// <summary>Finds the tool in the manifest's image. It must have the member's version, which may differ from the topology's.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdToolUnavailable</c>.</exception>
    public static Task<EtcdTools> FindToolsAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, string manifest, CancellationToken cancellationToken)
        => EtcdTools.FindAsync(session, member, EtcdManifest.ImageOf(topology, manifest, isUnchanged: true), "defrag", cancellationToken);
}
