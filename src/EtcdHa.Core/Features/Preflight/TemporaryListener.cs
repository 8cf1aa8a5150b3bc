using System.Globalization;
using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Listens on a member's client and peer ports while etcd does not use them, so that the other hosts can test their connections. It uses
/// systemd-socket-activate, which every host with systemd has, and runs <c>true</c> for each connection.
/// </summary>
internal static class TemporaryListener
{
    /// <summary>The start of the word that marks a listener's command line.</summary>
    public const string MarkerPrefix = "etcdha-preflight-";

    /// <summary>
    /// The listener then exits by itself, which frees the ports even if the workstation crashes or the connection is lost.
    /// </summary>
    public static readonly TimeSpan MaxLifetime = TimeSpan.FromSeconds(45);

    /// <summary>
    /// Starts the listener and prints its ports. A host with an etcd manifest gets no listener, so that the ports stay free for etcd.
    /// setsid keeps the listener running after sudo has exited.
    /// </summary>
    public static string Script(CheckSubject subject, string marker) => $$"""
        [ ! -e {{PosixShell.Quote(MemberSteps.ManifestPath)}} ] || exit 0
        for program in systemd-socket-activate /usr/lib/systemd/systemd-activate /lib/systemd/systemd-activate; do
            if command -v "$program" >/dev/null; then break; else program=; fi
        done
        if [ -z "$program" ]; then echo 'listener-missing|'; exit 0; fi
        read_sockets() {
            taken=$(sed -En 's/.*: ({{Address(subject.Member)}}|0{8}|0{32})(:.{4}) [0-9A-F]*:0000 0A .*/\2/p' \
                /proc/net/tcp /proc/net/tcp6 2>/dev/null) || :
        }
        is_taken() { case $taken in *":$(printf %04X "$1")"*) ;; *) return 1 ;; esac; }
        read_sockets
        set -f
        options= ports=
        for port in {{PosixShell.Join(Ports(subject).Select(p => p.ToString(CultureInfo.InvariantCulture)))}}; do
            if ! is_taken "$port"; then options="$options -l {{Literal(subject.Member)}}:$port" ports="$ports $port"; fi
        done
        [ -n "$ports" ] || exit 0
        echo 'listener-started|'
        setsid timeout {{(int)MaxLifetime.TotalSeconds}} "$program" --accept $options /bin/true {{marker}} </dev/null >/dev/null 2>&1 3<&- &
        tries=0
        while [ "$tries" -lt 100 ] && kill -0 $! 2>/dev/null && ! is_taken "${ports##* }"; do
            tries=$((tries + 1)); sleep 0.02; read_sockets
        done
        for port in $ports; do if is_taken "$port"; then printf 'listener|%s\n' "$port"; fi; done

        """;

    /// <summary>Stops the listener, waits for it to exit, and prints whether it was still running.</summary>
    public static string StopScript(string marker) => HostProcesses.MarkedFunction([marker]) + """
        was=ended signal=TERM tries=0
        ids=$(marked)
        for pid in $ids; do
            case $(cat "/proc/$pid/comm" 2>/dev/null) in systemd-*) was=listening ;; esac
        done
        while [ "$tries" -lt 200 ] && [ -n "$ids" ]; do
            [ "$tries" -lt 100 ] || signal=KILL
            kill -"$signal" $ids 2>/dev/null || :
            tries=$((tries + 1))
            sleep 0.01
            ids=$(marked)
        done
        printf 'listener-was|%s\n' "$was"

        """;

    /// <summary>
    /// Returns a query that stops the listeners of earlier commands if the given process is one of them. The result says whether it was.
    /// </summary>
    public static HostQuery<bool> StopLeftover(int processId) => new(
        HostProcesses.MarkedFunction([MarkerPrefix])
            + string.Create(CultureInfo.InvariantCulture, $"marked | grep -qx {processId} || exit 0\n") + StopScript(MarkerPrefix),
        answer => answer.Value("listener-was") is not null);

    public static int[] Ports(CheckSubject subject)
        => [subject.Member.EffectiveClientPort(subject.Topology), subject.Member.EffectivePeerPort(subject.Topology)];

    // The format of /proc/net/tcp: hex, as four-byte words in host byte order.
    private static string Address(EtcdMember member)
        => Convert.ToHexString([.. IPAddress.Parse(member.Address).GetAddressBytes().Chunk(4).SelectMany(Enumerable.Reverse)]);

    private static string Literal(EtcdMember member) => IpLiteral.IsIPv6(member.Address) ? $"[{member.Address}]" : member.Address;
}
