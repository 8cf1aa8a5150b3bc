using System.Globalization;
using System.Net;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Listens on a member's client and peer port where nobody does yet, so that its peers can try a real connection. It is systemd's own
/// systemd-socket-activate, which every host has: it accepts, starts <c>true</c> and hangs up. It ends when it is told to, and after
/// <see cref="LongestLife"/> in any case.
/// </summary>
internal static class TemporaryListener
{
    /// <summary>After so long it ends by itself: the workstation or the connection may be gone.</summary>
    public static readonly TimeSpan LongestLife = TimeSpan.FromSeconds(45);

    /// <summary>Starts it and prints the ports. Where a manifest is, the port is left to etcd. setsid: sudo ends its own session.</summary>
    public static string Script(PreflightSubject subject, string marker) => $$"""
        [ ! -e {{PosixShell.Quote(MemberSteps.ManifestPath)}} ] || exit 0
        for program in systemd-socket-activate /usr/lib/systemd/systemd-activate /lib/systemd/systemd-activate; do
            if command -v "$program" >/dev/null; then break; else program=; fi
        done
        if [ -z "$program" ]; then echo 'listener-missing|'; exit 0; fi
        look() {
            taken=$(sed -En 's/.*: ({{Address(subject.Member)}}|0{8}|0{32})(:.{4}) [0-9A-F]*:0000 0A .*/\2/p' \
                /proc/net/tcp /proc/net/tcp6 2>/dev/null) || :
        }
        is_taken() { case $taken in *":$(printf %04X "$1")"*) ;; *) return 1 ;; esac; }
        look
        set -f
        options= ports=
        for port in {{PosixShell.Join(Ports(subject).Select(p => p.ToString(CultureInfo.InvariantCulture)))}}; do
            if ! is_taken "$port"; then options="$options -l {{Literal(subject.Member)}}:$port" ports="$ports $port"; fi
        done
        [ -n "$ports" ] || exit 0
        echo 'listener-started|'
        setsid timeout {{(int)LongestLife.TotalSeconds}} "$program" --accept $options /bin/true {{marker}} </dev/null >/dev/null 2>&1 3<&- &
        tries=0
        while [ "$tries" -lt 100 ] && kill -0 $! 2>/dev/null && ! is_taken "${ports##* }"; do tries=$((tries + 1)); sleep 0.02; look; done
        for port in $ports; do if is_taken "$port"; then printf 'listener|%s\n' "$port"; fi; done

        """;

    /// <summary>Ends it, waits until it is gone, and prints whether it was still there.</summary>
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

    public static int[] Ports(PreflightSubject subject)
        => [subject.Member.EffectiveClientPort(subject.Topology), subject.Member.EffectivePeerPort(subject.Topology)];

    // As /proc/net/tcp has it: words of four bytes in the machine's order.
    private static string Address(EtcdMember member)
        => Convert.ToHexString([.. IPAddress.Parse(member.Address).GetAddressBytes().Chunk(4).SelectMany(Enumerable.Reverse)]);

    private static string Literal(EtcdMember member) => IpLiteral.IsIPv6(member.Address) ? $"[{member.Address}]" : member.Address;
}
