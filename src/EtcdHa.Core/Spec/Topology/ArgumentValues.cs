using System.Globalization;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>Values of extra arguments that kubeadm takes, and so does a topology, but etcd does not, or not as they are meant.</summary>
internal static class ArgumentValues
{
    private const string Heartbeat = "heartbeat-interval";
    private const string Election = "election-timeout";

    /// <summary>Flags that take a whole number, and the least that makes sense; 0 is etcd's default, and a quota below it none.</summary>
    private static readonly Dictionary<string, long> Numbers = new(StringComparer.Ordinal)
    {
        ["quota-backend-bytes"] = 1 << 20,
        ["max-request-bytes"] = 1024,
        ["snapshot-count"] = 1,
        [Heartbeat] = 1,
        [Election] = 5,
        ["max-snapshots"] = 1,
        ["max-wals"] = 1,
        ["max-txn-ops"] = 1,
    };

    /// <summary>A sentence for each such value.</summary>
    public static IEnumerable<string> Check(EtcdTopology topology) =>
    [
        .. topology.ExtraArgs.Where(IsNoNumber).Select(a => string.Create(
            CultureInfo.InvariantCulture,
            $"{a}: etcd wants a whole number there, in bytes or milliseconds, of at least {Numbers[a.Name]}.")),
        .. Elections(topology),
        .. Repeats(topology),
        .. TlsVersion(topology),
    ];

    /// <summary>etcd's tuning guide wants both timers the same on all members.</summary>
    public static IEnumerable<string> Differing(EtcdTopology topology)
        => from timer in new[] { Heartbeat, Election }
           where topology.Members.DistinctBy(m => m.ExtraValue(topology, timer)).Count() > 1
           select $"{timer} is not the same on all members: that disturbs elections.";

    // etcd ends with its usage text, or, with a quota of a few bytes, refuses every write from then on.
    private static bool IsNoNumber(EtcdNameValue argument) => Numbers.TryGetValue(argument.Name, out long least)
        && (!long.TryParse(argument.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            || (number > 0 && number < least));

    // "--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[250ms]": one alone meets the other's default.
    private static IEnumerable<string> Elections(EtcdTopology topology)
    {
        (long heartbeat, long election) = (Milliseconds(topology, Heartbeat) ?? 100, Milliseconds(topology, Election) ?? 1000);
        if (election > 50_000 || election / 5 < heartbeat)
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"{Election} is {election} and {Heartbeat} {heartbeat}: etcd wants the first five times the second, 50000 at most.");
        }
    }

    private static IEnumerable<string> TlsVersion(EtcdTopology topology)
    {
        if (topology.ExtraArgs.LastOrDefault(a => a.Name == "tls-min-version")?.Value == "TLS1.3")
        {
            yield return "tls-min-version=TLS1.3: EtcdHa cannot connect to etcd from Windows 10, Windows Server 2019 and earlier, or "
                + "macOS, even with -ThroughSsh. PowerShell supports only TLS 1.2 there.";
        }
    }

    private static long? Milliseconds(EtcdTopology topology, string flag)
        => long.TryParse(topology.ExtraArgs.LastOrDefault(a => a.Name == flag)?.Value, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    // etcd takes the last value of its command line, but of feature-gates each (etcd: pkg/featuregate). Some kubeadms sort them.
    private static IEnumerable<string> Repeats(EtcdTopology topology)
    {
        bool areSorted = VersionGate.ShapeOf(topology).SortsExtraArgs;
        foreach (IGrouping<string, string> flag in topology.ExtraArgs.ToLookup(a => a.Name, a => a.Value))
        {
            string taken = areSorted ? flag.Max(StringComparer.Ordinal)! : flag.Last();
            string others = string.Join(" and ", flag.Distinct().Where(value => value != taken).Select(value => $"'{value}'"));
            if (others.Length > 0 && flag.Key != EtcdFlags.FeatureGates)
            {
                string why = areSorted ? $", as kubeadm {topology.KubernetesVersion} sorts them" : "";
                yield return $"{flag.Key} is given more than once: etcd takes '{taken}'{why}; {others} has no effect.";
            }
        }
    }
}
