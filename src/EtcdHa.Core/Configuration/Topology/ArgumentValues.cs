using System.Globalization;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Warns about values of extra arguments that kubeadm accepts, but that etcd rejects or interprets unexpectedly. The status and a recovery
/// need such a topology, so only the commands that would write a rejected value refuse it.
/// </summary>
internal static class ArgumentValues
{
    /// <summary>
    /// The smallest positive size that causes no warning. Zero selects etcd's default, and a negative quota disables the quota.
    /// </summary>
    private static readonly Dictionary<string, long> Sizes = new(StringComparer.Ordinal)
    {
        ["quota-backend-bytes"] = 1 << 20,
        ["max-request-bytes"] = 1024,
    };

    public static IEnumerable<string> Check(EtcdTopology topology)
    {
        RejectedSetting[] rejected = [.. RejectedSetting.InValues(topology.ExtraArgs, EtcdImage.VersionOf(EtcdImage.TagOf(topology)))];
        IEnumerable<EtcdNameValue> accepted = topology.ExtraArgs.Where(argument => rejected.All(one => one.Flag != argument.Name));
        return
        [
            .. rejected.Select(one => $"etcd would exit, because {one.Reason}."),
            .. accepted.Select(WhyUnexpected).OfType<string>(),
            .. Repeats(topology),
        ];
    }

    /// <summary>etcd's tuning guide requires the same heartbeat interval and election timeout on all members.</summary>
    public static IEnumerable<string> TimerMismatchWarnings(EtcdTopology topology)
        => from timer in new[] { RejectedSetting.Heartbeat, RejectedSetting.Election }
           where topology.Members.DistinctBy(m => m.ExtraValue(topology, timer)).Count() > 1
           select $"The etcd argument {timer} is not the same on all members. Different values can disrupt leader elections.";

    private static string? WhyUnexpected(EtcdNameValue argument)
    {
        if (argument.Value is ['“' or '”' or '„' or '‘' or '’', ..])
        {
            return $"The argument {argument.Name} has typographic quotes, which etcd takes for part of the value.";
        }

        // With a quota of a few bytes, etcd rejects every write.
        Int128? size = EtcdFlagTypes.ParseInteger(argument.Value);
        return Sizes.TryGetValue(argument.Name, out long least) && size > 0 && size < least
            ? string.Create(CultureInfo.InvariantCulture, $"The argument {argument} is a size in bytes, and should be at least {least}.")
            : null;
    }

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
