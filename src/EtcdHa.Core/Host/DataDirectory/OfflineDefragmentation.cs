using System.Globalization;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Shell text that defragments a data directory while its etcd is stopped, with the tool of etcd's own image: hosts have none, and
/// a container that ended has none either.</summary>
internal static class OfflineDefragmentation
{
    /// <summary>Exit status: the image has no tool that runs on the host.</summary>
    public const int NoTool = 76;

    /// <summary>Time it may take: etcd advises 8 GiB at most.</summary>
    public static readonly TimeSpan Time = TimeSpan.FromMinutes(30);

    /// <summary>Keeps the tool open before etcd ends. Its name is gone at once, so that nothing of it stays on the host.</summary>
    /// <param name="processId">The running etcd's.</param>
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

    /// <summary>Defragments after <see cref="AsideScript.Stop"/>; the manifest goes back whatever comes of it. The database keeps its
    /// owner.</summary>
    public static string Run(string data) => $$"""
        back_at_end
        db={{PosixShell.Quote(data)}}/member/snap/db
        owner=$(stat -c %u:%g -- "$db")
        ETCDCTL_API=3 /proc/self/fd/7 defrag --data-dir {{PosixShell.Quote(data)}} >&2
        chown -- "$owner" "$db"

        """.ReplaceLineEndings("\n");
}
