using System.Globalization;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Checks the values of the extra etcd arguments in a topology. Warns about values that kubeadm accepts, but that etcd rejects or
/// interprets unexpectedly.
/// </summary>
internal static class ArgumentValues
{
    private const string Heartbeat = "heartbeat-interval";
    private const string Election = "election-timeout";

    /// <summary>
    /// Maps each integer flag of etcd to the smallest positive value that EtcdHa accepts without a warning. The minimum does not apply to
    /// zero or negative values: 0 selects etcd's default, and a negative quota-backend-bytes disables the quota.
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

    /// <summary>
    /// Returns a warning for each extra etcd argument of the topology whose value etcd would reject or interpret unexpectedly.
    /// </summary>
    public static IEnumerable<string> Check(EtcdTopology topology) =>
    [
        .. topology.ExtraArgs.Where(IsInvalidNumber).Select(a => string.Create(
            CultureInfo.InvariantCulture,
            $"The argument {a} must be an integer of at least {Numbers[a.Name]}. "
            + $"Specify a size in bytes or a time in milliseconds, without a unit suffix.")),
        .. Elections(topology),
        .. Repeats(topology),
        .. TlsVersion(topology),
    ];

    /// <summary>
    /// Warns if the heartbeat interval or election timeout differs between members. etcd's tuning guide requires equal values.
    /// </summary>
    public static IEnumerable<string> TimerMismatchWarnings(EtcdTopology topology)
        => from timer in new[] { Heartbeat, Election }
           where topology.Members.DistinctBy(m => m.ExtraValue(topology, timer)).Count() > 1
           select $"The etcd argument {timer} is not the same on all members. Different values can disrupt leader elections.";

    // Checks whether an integer etcd flag has a value that is not a number or is too small. etcd exits if the value is not a number. A
    // small value can make etcd unusable: for example, with a quota-backend-bytes of a few bytes, etcd rejects every write.
    private static bool IsInvalidNumber(EtcdNameValue argument) => Numbers.TryGetValue(argument.Name, out long least)
        && (!long.TryParse(argument.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            || (number > 0 && number < least));

    // Warns if etcd would refuse to start because of its election-timeout flag. The value must be at least 5 times heartbeat-interval, and
    // at most 50000 ms. If the topology does not set one of these two flags, the check uses etcd's default for that flag.
    private static IEnumerable<string> Elections(EtcdTopology topology)
    {
        (long heartbeat, long election) = (Milliseconds(topology, Heartbeat) ?? 100, Milliseconds(topology, Election) ?? 1000);
        if (election > 50_000 || election / 5 < heartbeat)
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"{Election} is {election} and {Heartbeat} is {heartbeat}. etcd requires an election timeout of at least 5 times the "
                + $"heartbeat interval, and at most 50000 ms.");
        }
    }

    private static IEnumerable<string> TlsVersion(EtcdTopology topology)
    {
        if (topology.ExtraArgs.LastOrDefault(a => a.Name == "tls-min-version")?.Value == "TLS1.3")
        {
            yield return "With tls-min-version=TLS1.3, EtcdHa cannot connect to etcd from Windows 10, Windows Server 2019 and earlier, or "
                + "macOS, even with -ThroughSsh. PowerShell supports only TLS 1.2 on those systems.";
        }
    }

    private static long? Milliseconds(EtcdTopology topology, string flag)
        => long.TryParse(topology.ExtraArgs.LastOrDefault(a => a.Name == flag)?.Value, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    // Returns a warning for each etcd flag that the topology's extra arguments set more than once. etcd uses only the value that comes last
    // in the manifest. That may not be the last value in the topology, because some kubeadm versions sort the values. A repeated
    // feature-gates flag causes no warning, because etcd merges its values (see pkg/featuregate in etcd).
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
