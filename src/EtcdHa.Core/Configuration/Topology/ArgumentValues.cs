using System.Globalization;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Warns about values of extra arguments that kubeadm accepts, but that etcd rejects or interprets unexpectedly.</summary>
internal static class ArgumentValues
{
    private const string Heartbeat = "heartbeat-interval";
    private const string Election = "election-timeout";

    /// <summary>
    /// The smallest positive value of each integer flag that causes no warning. Zero selects etcd's default, and a negative
    /// quota-backend-bytes disables the quota.
    /// </summary>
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

    public static IEnumerable<string> Check(EtcdTopology topology) =>
    [
        .. topology.ExtraArgs.Where(IsInvalidNumber).Select(a => string.Create(
            CultureInfo.InvariantCulture,
            $"The argument {a} must be an integer of at least {Numbers[a.Name]}. "
            + $"Specify a size in bytes or a time in milliseconds, without a unit suffix.")),
        .. Elections(topology),
        .. Repeats(topology),
    ];

    /// <summary>etcd's tuning guide requires the same heartbeat interval and election timeout on all members.</summary>
    public static IEnumerable<string> TimerMismatchWarnings(EtcdTopology topology)
        => from timer in new[] { Heartbeat, Election }
           where topology.Members.DistinctBy(m => m.ExtraValue(topology, timer)).Count() > 1
           select $"The etcd argument {timer} is not the same on all members. Different values can disrupt leader elections.";

    // etcd exits if the value is not a number. A small value can make it unusable: with a quota of a few bytes, it rejects every write.
    private static bool IsInvalidNumber(EtcdNameValue argument)
    {
        if (!Numbers.TryGetValue(argument.Name, out long least))
        {
            return false;
        }

        bool isNumber = long.TryParse(argument.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        return !isNumber || (number > 0 && number < least);
    }

    // etcd refuses to start if the election timeout is out of range. 100 ms and 1000 ms are its defaults.
    private static IEnumerable<string> Elections(EtcdTopology topology)
    {
        long heartbeat = Milliseconds(topology, Heartbeat) ?? 100;
        long election = Milliseconds(topology, Election) ?? 1000;
        if (election > 50_000 || election / 5 < heartbeat)
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"{Election} is {election} and {Heartbeat} is {heartbeat}. etcd requires an election timeout of at least 5 times the "
                + $"heartbeat interval, and at most 50000 ms.");
        }
    }

    private static long? Milliseconds(EtcdTopology topology, string flag)
        => long.TryParse(topology.ExtraArgs.LastOrDefault(a => a.Name == flag)?.Value, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    // etcd uses the value that comes last in the manifest. Some kubeadm versions sort the values, so it may not be the topology's last.
    // feature-gates is exempt, because etcd merges its values (pkg/featuregate).
    private static IEnumerable<string> Repeats(EtcdTopology topology)
    {
        bool areSorted = VersionGate.ShapeOf(topology).SortsExtraArgs;
        foreach (IGrouping<string, string> flag in topology.ExtraArgs.ToLookup(a => a.Name, a => a.Value))
        {
            string taken = areSorted ? flag.Max(StringComparer.Ordinal)! : flag.Last();
            string others = string.Join(" and ", flag.Distinct().Where(value => value != taken).Select(value => $"'{value}'"));
            if (others.Length > 0 && flag.Key != EtcdFlags.FeatureGates)
            {
                string why = areSorted
                    ? $", because kubeadm {topology.KubernetesVersion} sorts the values of a repeated argument and etcd uses the last one"
                    : "";
                yield return $"The argument {flag.Key} is set more than once. etcd uses '{taken}'{why}. Ignored values: {others}.";
            }
        }
    }
}
