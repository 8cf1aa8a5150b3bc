using System.Globalization;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>A member's client port or peer port, as the target of a connection test.</summary>
/// <param name="IsListening">Whether etcd or a temporary listener listens on the port; null if the host could not be inspected.</param>
internal sealed record ReachableEndpoint(EtcdMember Member, int Port, bool? IsListening)
{
    /// <summary>Null unless the host was inspected and has the member's address.</summary>
    public HostFirewall? Firewall { get; init; }

    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Member.Name}:{Port}");
}

/// <summary>Tests real TCP connections from one host to the client and peer ports of all other hosts.</summary>
internal static class ReachabilityCheck
{
    /// <summary>Connects to each member's address, so that the result does not depend on DNS.</summary>
    /// <param name="lookups">The <see cref="NameCheck.Script"/> for the same members, which runs at the same time.</param>
    public static string Script(IEnumerable<(EtcdMember Member, int Port)> endpoints, string lookups) => CheckFunctions.Connect + $$"""
        {{(lookups.Length == 0 ? "" : $"(\n{lookups}) &")}}
        reach() { printf 'reach|%s:%s|%s\n' "$1" "$3" "$(connect "$2" "$3")"; }
        {{string.Join('\n', endpoints.Select(e => $"reach {PosixShell.Join(e.Member.Name, e.Member.Address)} {e.Port} &"))}}
        printf 'reach-self|%s\n' "$(connect 127.0.0.1 1)"
        wait
        """.ReplaceLineEndings("\n");

    /// <summary>Requires that a host can reach ports on which etcd may not listen yet. "Connection refused" counts as reachable.</summary>
    /// <param name="from">The name and the address of the session's host.</param>
    /// <exception cref="EtcdHostException"><c>PreflightFailed</c>.</exception>
    public static async Task RequireAsync(
        HostSession session, EtcdMember from, IReadOnlyList<(EtcdMember Member, int Port)> endpoints, CancellationToken cancellationToken)
    {
        NamedEndpoint[] names =
            [.. endpoints.Where(e => e.Member.DnsName is not null).Select(e => new NamedEndpoint(e.Member, e.Member.DnsName!, e.Port))];
        string script = HostQuery.Join([Script(endpoints, NameCheck.Script(names, from.Name))], mayFail: true);
        RemoteOutput output = await session.RunAsync("test a connection", script, TimeSpan.FromSeconds(30), cancellationToken);
        RemoteAnswer answer = output.ThrowIfFailed().Answer;
        IEnumerable<ReachableEndpoint> closed = endpoints.Select(e => new ReachableEndpoint(e.Member, e.Port, IsListening: false));
        CheckResult? wrongName = names.Select(name => NameCheck.Evaluate(name, [new(from.Name, answer)]))
            .FirstOrDefault(result => result.Severity == EtcdCheckSeverity.Error);
        CheckResult? closedPort = Evaluate(answer, from, closed).FirstOrDefault(result => result.Severity >= EtcdCheckSeverity.Warning);
        if ((wrongName ?? closedPort) is { } failure)
        {
            throw new EtcdHostException(EtcdError.PreflightFailed, session.HostName, $"{failure.Finding}. {failure.Remedy}")
            {
                Subject = from,
            };
        }
    }

    /// <summary>Tests one connection from the session's host to a member's address.</summary>
    public static async Task<ConnectResult> ConnectAsync(HostSession session, EtcdMember to, int port, CancellationToken cancellationToken)
    {
        RemoteOutput output =
            await session.RunAsync("test a connection", Script([(to, port)], lookups: ""), TimeSpan.FromSeconds(30), cancellationToken);
        RemoteAnswer answer = output.ThrowIfFailed().Answer;
        return answer.Rows("reach", 3).FirstOrDefault() is [_, var code, var message]
            ? ResultOf(answer, code, message)
            : ConnectResult.Unknown;
    }

    /// <summary>Returns one result per endpoint from the output of <see cref="Script"/>.</summary>
    public static IEnumerable<CheckResult> Evaluate(RemoteAnswer answer, EtcdMember from, IEnumerable<ReachableEndpoint> endpoints)
    {
        ILookup<string, string[]> answers = answer.Rows("reach", 3).ToLookup(f => f[0]);
        bool isSlow = IsSlow(answer);
        return endpoints.Select(e => ResultFor(e) with { Target = e.Name });

        CheckResult ResultFor(ReachableEndpoint to)
        {
            // Behind NAT, the peers need no route to the member's own address. NameCheck has tested the address that they use.
            string[]? resolved = to.Member.DnsName is { } name ? new NameAnswer(from.Name, answer).OnHost(name) : null;
            if (resolved is { Length: > 0 } && !resolved.Contains(to.Member.Address))
            {
                return Inform(EtcdHostCheckKind.Reachability, $"not tested: {to.Member.DnsName} does not resolve to {to.Member.Address}");
            }

            return ReadResult(answers[to.Name].FirstOrDefault(row => !isSlow || !IsTimeout(row[1], row[2])), from, to);
        }
    }

    /// <summary>Interprets the exit code and the message that the shell function <c>connect</c> has printed in an answer.</summary>
    public static ConnectResult ResultOf(RemoteAnswer answer, string code, string output)
    {
        if (code == "no-tool" || (IsTimeout(code, output) && IsSlow(answer)))
        {
            return ConnectResult.Unknown;
        }

        if (code == "0")
        {
            return ConnectResult.Accepted;
        }

        return output.Contains("refused", StringComparison.OrdinalIgnoreCase) ? ConnectResult.Refused : ConnectResult.Failed;
    }

    /// <summary>Checks whether only a firewall explains a failed connection.</summary>
    public static bool ShowsFirewall(RemoteAnswer answer, ReachableEndpoint to)
        => answer.Rows("reach", 3).Any(row => row[0] == to.Name && ShowsFirewall(row[2], to));

    // "No route to host" is also the message for a missing ARP answer, so it counts only if the host has rules.
    private static bool ShowsFirewall(string output, ReachableEndpoint to)
        => to.IsListening == true && (!IsProhibited(output) || to.Firewall is { Tool: not null });

    // A host that is too slow to connect to itself says nothing about the network.
    private static bool IsSlow(RemoteAnswer answer) => answer.Rows("reach-self", 2).Any(row => row[0] is "124" or "143");

    private static CheckResult ReadResult(string[]? answer, EtcdMember from, ReachableEndpoint to)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Reachability;
        if (answer is not [_, var code, var output])
        {
            return Unknown(Kind, $"whether it can reach {to.Name}");
        }

        bool isRefused = output.Contains("refused", StringComparison.OrdinalIgnoreCase);
        string open = $"Open TCP port {to.Port} on {to.Member.Name} ({to.Member.Address}) for connections from {from.Name} "
            + $"({from.Address}). Check the firewalls on both hosts and any firewall between them.";
        string route = $"Check the route from {from.Name} ({from.Address}) to {to.Member.Name} ({to.Member.Address}), and that TCP port "
            + $"{to.Port} is allowed on the way.";
        bool isFirewall = ShowsFirewall(output, to);
        CheckResult Blocked(string finding) => to.Firewall is { Tool: not null } firewall
            && firewall.Open(to.Member, [to.Port]) is var (remedy, commands)
            ? Error(Kind, finding, remedy) with { Commands = commands, Value = to }
            : Error(Kind, finding, isFirewall ? open : route) with { Value = to };

        return code switch
        {
            "0" => Pass(Kind, $"{to.Name} accepts connections"),
            "no-tool" => Inform(Kind, "not tested: the host has no bash, python3 or nc"),
            _ when to.IsListening is null => Inform(Kind, $"{to.Name} did not respond, and its host could not be inspected"),
            _ when IsTimeout(code, output)
                => Blocked($"{to.Name} did not respond within {CheckFunctions.ConnectSeconds} s: packets are being dropped"),
            _ when isRefused && to.IsListening == false
                => Inform(Kind, $"not tested: nothing listens on {to.Name}, and EtcdHa started no temporary listener for the test"),
            _ when isRefused
                => Blocked($"{to.Name} refused the connection although a process is listening: a firewall rejects the connection"),

            // firewalld answers with an ICMP message that the kernel reports like this.
            _ when to.Firewall is not null && IsProhibited(output)
                => Blocked($"{to.Name} cannot be reached ({Reason(output)}) although its host is up"
                    + (isFirewall ? ": a firewall rejects the connection" : "")),
            _ => Error(Kind, $"{to.Name} cannot be reached: {Reason(output)}", route),
        };
    }

    public static bool IsRefused(RemoteAnswer answer, ReachableEndpoint to)
        => answer.Rows("reach", 3).Any(row => row[0] == to.Name && row[2].Contains("refused", StringComparison.OrdinalIgnoreCase));

    public static string DescribeFailure(string code, string output)
        => IsTimeout(code, output) ? $"no response within {CheckFunctions.ConnectSeconds} s" : Reason(output);

    /// <summary>
    /// The text after the last colon, such as "Permission denied" in "mkdir: cannot create directory 'x': Permission denied".
    /// </summary>
    public static string Reason(string output)
    {
        int colon = output.LastIndexOf(": ", StringComparison.Ordinal);
        return colon < 0 ? output : output[(colon + 2)..];
    }

    private static bool IsProhibited(string output)
        => output.Contains("No route to host", StringComparison.Ordinal) || output.Contains("Permission denied", StringComparison.Ordinal);

    private static bool IsTimeout(string code, string output)
        => code is "124" or "143" || output.Contains("timed out", StringComparison.OrdinalIgnoreCase);
}
