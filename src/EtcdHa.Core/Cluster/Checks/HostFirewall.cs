using System.Net;
using System.Text.RegularExpressions;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Transport.Shell.PosixShell;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The packet filter on a member's host, and the commands that open a port in it.</summary>
/// <param name="Tool">firewalld, ufw, iptables or nftables; null if the host has no rule that drops or rejects incoming packets.</param>
/// <param name="Chains">For nftables, the input chains that drop or reject packets, as <c>FAMILY TABLE CHAIN</c>.</param>
internal sealed partial record HostFirewall(string Address, string? Tool, IReadOnlyList<string> Chains)
{
    public static HostQuery Query { get; } = new(ShellScript.Load("firewall.sh"))
    {
        Needs = [AddressCheck.Addresses],
    };

    /// <summary>The firewalld zone of the interface that has the address; null for the default zone.</summary>
    public string? Zone { get; private init; }

    /// <summary>The file from which iptables or nftables gets the blocking rules at boot; null if it is unknown.</summary>
    public string? SavedRules { get; private init; }

    private string ZoneOption => Zone is null ? "" : $"--zone={Zone} ";

    /// <summary>Adds <see cref="Zone"/> to the answer of <see cref="Query"/>. It is separate because firewall-cmd is slow.</summary>
    public static HostQuery ZoneQuery(EtcdMember member) => new($"""
        command -v firewall-cmd >/dev/null && systemctl is-active -q firewalld || exit 0
        ip -o addr show to {Quote(member.Address)} | while read -r _ interface _; do
            if zone=$(firewall-cmd --get-zone-of-interface="$interface" 2>/dev/null); then printf 'firewall-zone|%s\n' "$zone"; fi
        done
        """.ReplaceLineEndings("\n"));

    /// <summary>Returns null if the host does not have the member's address, which explains a failed connection by itself.</summary>
    public static HostFirewall? Of(EtcdMember member, HostAnswer answer)
    {
        if (!answer.Of(AddressCheck.Addresses).Contains(IPAddress.Parse(member.Address)))
        {
            return null;
        }

        string iptables = member.Address.Contains(':', StringComparison.Ordinal) ? "ip6tables" : "iptables";
        string[] chains = [.. InputChains(answer.Values("nft")).Distinct()];
        string? tool = answer.Values("firewall").FirstOrDefault(name => name is "firewalld" or "ufw" || name == iptables);
        tool ??= chains.Length > 0 ? "nftables" : null;
        return new(member.Address, tool, chains)
        {
            SavedRules = FindSavedRules(tool, chains, answer),
            Zone = answer.Values("firewall-zone").FirstOrDefault(ZoneName().IsMatch),
        };
    }

    /// <summary>Returns what to do about ports that cannot be reached, and the commands for this host.</summary>
    public (string Remedy, CommandLine[] Commands) Open(EtcdMember member, IReadOnlyList<int> ports)
    {
        string what = $"TCP {(ports.Count == 1 ? "port" : "ports")} {string.Join(" and ", ports)}";
        CommandLine[] commands = ShellSteps.Sudo(Effect.ChangesHost, ports.SelectMany(Open));
        return Tool switch
        {
            null => ($"Open {what} to {member.Address} in the firewall or security group between the hosts, and check the outgoing rules "
                + $"of the other hosts. No rule on {member} itself blocks incoming packets.", commands),
            "firewalld" or "ufw" => ($"Open {what} in {Tool}.", commands),
            _ when SavedRules is not null => ($"Open {what} in {Tool}, also for the next boot.", commands),
            _ => ($"Open {what} in {Tool}. Add the rule to the saved rules too, so that it survives a reboot.", commands),
        };
    }

    // A reload of firewalld would remove the rules of the container runtime and of kube-proxy.
    private IEnumerable<string> Open(int port) => Tool switch
    {
        null => [],
        "firewalld" => [$"firewall-cmd {ZoneOption}--add-port={port}/tcp", $"firewall-cmd --permanent {ZoneOption}--add-port={port}/tcp"],
        "ufw" => [$"ufw prepend allow proto tcp to {Word(Address)} port {port}"],
        "nftables" => Chains.SelectMany(chain => AddRule("nft", $"insert rule {chain} tcp dport {port} accept", "$a ")),
        _ => AddRule(Tool, $"-I INPUT -p tcp --dport {port} -j ACCEPT", @"/^\*filter/,/^COMMIT/!b; /^COMMIT/i "),
    };

    // Saving the active rules would also save those of the container runtime and of kube-proxy.
    private string[] AddRule(string program, string rule, string sedCommand)
        => SavedRules is null ? [$"{program} {rule}"] : [$"{program} {rule}", $"sed -i {Quote(sedCommand + rule)} {SavedRules}"];

    // A rule for a chain that the file does not define would keep the whole file from loading.
    private static string? FindSavedRules(string? tool, string[] chains, HostAnswer answer)
    {
        string[] files = tool switch
        {
            "iptables" => ["/etc/iptables/rules.v4", "/etc/sysconfig/iptables"],
            "ip6tables" => ["/etc/iptables/rules.v6", "/etc/sysconfig/ip6tables"],
            "nftables" => ["/etc/nftables.conf", "/etc/sysconfig/nftables.conf"],
            _ => [],
        };
        return tool == "nftables"
            ? files.FirstOrDefault(file => !chains.Except(InputChains(answer.Values($"nft:{file}"))).Any())
            : files.Intersect(answer.Values("saved-rules")).FirstOrDefault();
    }

    // A packet must pass every input chain. The names become a command, so only plain ones are taken.
    private static IEnumerable<string> InputChains(IEnumerable<string> lines)
    {
        string? table = null;
        string? chain = null;
        bool isInput = false;
        foreach (string line in lines)
        {
            if (line.StartsWith("table ", StringComparison.Ordinal))
            {
                table = Name().Match(line) is { Success: true } name ? name.Groups[1].Value : null;
            }
            else if (line.StartsWith("chain ", StringComparison.Ordinal))
            {
                chain = Name().Match(line) is { Success: true } name ? name.Groups[1].Value : null;
                isInput = false;
            }
            else
            {
                isInput |= line.Contains("hook input", StringComparison.Ordinal);
                if (isInput && table is not null && chain is not null && Blocks().IsMatch(line))
                {
                    yield return $"{table} {chain}";
                }
            }
        }
    }

    [GeneratedRegex(@"\A\w+ (\w[\w-]{0,63}( \w[\w-]{0,63})?) \{")]
    private static partial Regex Name();

    [GeneratedRegex(@"\A[\w/-]{1,128}\z")]
    private static partial Regex ZoneName();

    [GeneratedRegex(@"\b(drop|reject)\b")]
    private static partial Regex Blocks();
}
