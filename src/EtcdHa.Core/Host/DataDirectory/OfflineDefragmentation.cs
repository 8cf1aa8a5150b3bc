using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Shell scripts that defragment a data directory while etcd is stopped. The hosts do not have etcdutl or etcdctl installed, and these
/// tools cannot be run in a stopped container. The scripts therefore copy one of the tools out of the etcd container before etcd stops.
/// </summary>
internal static class OfflineDefragmentation
{
    /// <summary>
    /// The exit code of the offline defragmentation script if it finds no usable tool. The script tries both etcdutl and etcdctl from the
    /// etcd image.
    /// </summary>
    public const int NoTool = 76;

    /// <summary>The timeout of an offline defragmentation. It allows for etcd's recommended maximum database size of 8 GiB.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Returns a script that copies etcdutl or etcdctl out of the running etcd container, so that the tool can be used after etcd stops.
    /// The script opens the copied file and then deletes it. The tool stays usable through the open file descriptor, and no file is left on
    /// the host.
    /// </summary>
    /// <param name="processId">The process ID of the running etcd.</param>
    public static string Prepare(int processId) => string.Create(CultureInfo.InvariantCulture, $$"""
        tool=
        kept=$(mktemp /var/lib/etcdha/defrag.XXXXXX)
        for name in etcdutl etcdctl; do
            if cp -- "/proc/{{processId}}/root/usr/local/bin/$name" "$kept" 2>/dev/null && chmod 700 "$kept" &&
                ETCDCTL_API=3 "$kept" defrag --help 2>/dev/null | grep -q -e --data-dir; then tool=$name; break; fi
        done
        exec 7<"$kept"
        rm -f -- "$kept"
        [ -n "$tool" ] || exit {{NoTool}}

        """).ReplaceLineEndings("\n");

    /// <summary>
    /// Returns a script that defragments the database after <see cref="MoveAsideScript.Stop"/> has stopped etcd by moving its manifest
    /// away. The script puts the manifest back even if it fails. The database file keeps its owner.
    /// </summary>
    public static string Run(string data) => $$"""
        back_at_end
        db={{PosixShell.Quote(data)}}/member/snap/db
        owner=$(stat -c %u:%g -- "$db")
        ETCDCTL_API=3 /proc/self/fd/7 defrag --data-dir {{PosixShell.Quote(data)}} >&2
        chown -- "$owner" "$db"

        """.ReplaceLineEndings("\n");
}
