namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Firewall rules on this machine's side of the lab network. Each rule has its own table, so several can be active. Disposing a rule
/// removes it.
/// </summary>
internal static class Firewall
{
    private static int _count;

    /// <summary>Drops packets from this machine that match a rule such as <c>tcp dport 22</c>.</summary>
    public static IDisposable Drop(string rule) => Inject("inet", "output", rule, "drop");

    /// <summary>Rejects matching TCP packets from this machine, as a closed port does.</summary>
    public static IDisposable Refuse(string rule) => Inject("inet", "output", rule, "reject with tcp reset");

    /// <summary>
    /// Drops packets between hosts in one direction, with a rule such as <c>ip saddr 10.0.0.6 ip daddr 10.0.0.7 tcp dport 2380</c>.
    /// </summary>
    public static IDisposable DropBetweenHosts(string rule) => Inject("bridge", "forward", rule, "drop");

    private static InjectedFault Inject(string family, string hook, string rule, string verdict)
    {
        string table = $"{family} lab_test{Interlocked.Increment(ref _count)}";
        Nft($$"""
            add table {{table}}
            add chain {{table}} faults { type filter hook {{hook}} priority 0; }
            add rule {{table}} faults {{rule}} {{verdict}}

            """);
        return new InjectedFault(() => Nft("delete table " + table));
    }

    private static void Nft(string rules) => LocalProgram.Run("nft", ["-f", "-"], rules, TimeSpan.FromSeconds(10)).RequireSuccess();
}
