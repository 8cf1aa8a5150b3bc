using System.Globalization;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A port that a host's connections are tried to, and whether anybody listens there.</summary>
/// <param name="IsListening">Whether etcd or a temporary listener does; null when the host could not be looked at.</param>
internal sealed record ReachableEndpoint(EtcdMember Member, int Port, bool? IsListening)
{
    /// <summary><c>infra1:2380</c>.</summary>
    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Member.Name}:{Port}");
}

/// <summary>Real connections from one host to the client and peer ports of all others.</summary>
internal static class ReachabilityCheck
{
    /// <param name="endpoints">Where to; their addresses are those their peers use.</param>
    public static string Script(IEnumerable<(EtcdMember Member, int Port)> endpoints) => PreflightFunctions.Connect + $$"""
        reach() { printf 'reach|%s:%s|%s\n' "$1" "$3" "$(connect "$2" "$3")"; }
        {{string.Join('\n', endpoints.Select(e => $"reach {Words(e.Member)} {e.Port} &"))}}
        wait
        """.ReplaceLineEndings("\n");

    private static string Words(EtcdMember member) => PosixShell.Join(member.Name, member.DnsName ?? member.Address);

    /// <summary>Judges what <see cref="Script"/> printed; one result an endpoint.</summary>
    public static IEnumerable<CheckResult> Evaluate(RemoteAnswer answer, EtcdMember from, IEnumerable<ReachableEndpoint> endpoints)
    {
        ILookup<string, string[]> answers = answer.Rows("reach", 3).ToLookup(f => f[0]);
        return endpoints.Select(e => Of(answers[e.Name].FirstOrDefault(), from, e) with { Target = e.Name });
    }

    private static CheckResult Of(string[]? answer, EtcdMember from, ReachableEndpoint to)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Reachability;
        if (answer is not [_, var code, var said])
        {
            return Unknown(Kind, $"whether it reaches {to.Name}");
        }

        bool isRefused = said.Contains("refused", StringComparison.OrdinalIgnoreCase);
        string open = $"Open TCP port {to.Port} on {to.Member.Name} ({to.Member.Address}) for {from.Name} ({from.Address}), "
            + "in the firewalls of both hosts and between them.";
        return code == "0" ? Pass(Kind, $"{to.Name} takes a connection")
            : code == "no-tool" ? Inform(Kind, "not tried: the host has neither bash, python3 nor nc")
            : to.IsListening is null ? Inform(Kind, $"{to.Name} did not answer, and that host could not be looked at")
            : IsSilent(code, said)
                ? Error(
                    Kind, $"{to.Name} does not answer within {PreflightFunctions.ConnectSeconds} s: packets are dropped on the way", open)
            : isRefused && to.IsListening == false
                ? Inform(Kind, $"not tried: nothing listens at {to.Name}, and nothing was started there")
            : isRefused ? Error(Kind, $"{to.Name} refuses the connection, though something listens there: a firewall rejects it", open)
            : Error(
                Kind, $"{to.Name} cannot be reached: {Reason(said)}",
                "See ip route get and getent hosts on the host: it has no way there, or does not know the name.");
    }

    /// <summary>Why a connection did not come about, in words.</summary>
    public static string Why(string code, string said)
        => IsSilent(code, said) ? $"no answer within {PreflightFunctions.ConnectSeconds} s" : Reason(said);

    /// <summary>What stands behind the last colon: the reason, in "mkdir: cannot create directory 'x': Permission denied".</summary>
    public static string Reason(string said) => said[(said.LastIndexOf(": ", StringComparison.Ordinal) is >= 0 and int at ? at + 2 : 0)..];

    private static bool IsSilent(string code, string said)
        => code is "124" or "143" || said.Contains("timed out", StringComparison.OrdinalIgnoreCase);
}
