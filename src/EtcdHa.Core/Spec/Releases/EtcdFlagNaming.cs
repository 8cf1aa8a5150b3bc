namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Converts a topology's extra etcd arguments to the flag names that the topology's etcd version expects. etcd 3.6 replaced each
/// <c>experimental-</c> flag with a feature gate, or with a flag without that prefix. etcd 3.7 no longer accepts the old names. This class
/// renames an argument if the etcd version rejects the old name. It also renames an argument if the etcd manifest would contain both the
/// old name and the new name. All other arguments keep their names.
/// </summary>
internal static class EtcdFlagNaming
{
    /// <summary>
    /// Returns the topology with its extra etcd arguments renamed to the flag names that the topology's etcd version expects. An argument
    /// is left unchanged if that etcd version has no equivalent flag.
    /// </summary>
    public static EtcdTopology Rename(EtcdTopology topology)
    {
        if (EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is not { } etcd)
        {
            return topology;
        }

        // A member inherits etcd arguments from the topology, and the topology inherits kubeadm's default arguments. Pass these inherited
        // arguments to the Rename method, because it may convert an experimental flag into a new --feature-gates argument. That new
        // argument overrides any inherited --feature-gates argument, so the method must copy the inherited feature gates into it.
        EtcdNameValue[] beside = [.. VersionGate.DefaultArguments(topology)];
        EtcdNameValue[] all = Rename(topology.ExtraArgs, etcd, beside);
        beside = [.. all, .. beside.Where(b => all.All(a => a.Name != b.Name))];
        return topology with
        {
            ExtraArgs = all,
            Members = [.. topology.Members.Select(m => m with { ExtraArgs = Rename(m.ExtraArgs, etcd, beside) })],
        };
    }

    /// <summary>Returns all flags of a manifest with the names that an etcd version expects.</summary>
    public static EtcdNameValue[] Rename(EtcdNameValue[] flags, Version etcd) => Rename(flags, etcd, beside: []);

    private static EtcdNameValue[] Rename(IReadOnlyList<EtcdNameValue> arguments, Version etcd, EtcdNameValue[] beside)
    {
        EtcdNameValue[] renamed = [.. arguments.SelectMany(a => Names(a, etcd, beside))];
        EtcdNameValue[] features = [.. renamed.Where(a => a.Name == EtcdFlags.FeatureGates)];
        if (features.Length == 0 || arguments.SequenceEqual(renamed))
        {
            return renamed;
        }

        string[] given = [.. features.SelectMany(f => f.Value.Split(','))];
        string gates = beside.FirstOrDefault(a => a.Name == EtcdFlags.FeatureGates)?.Value ?? "";
        IEnumerable<string> kept = gates.Split(',', StringSplitOptions.RemoveEmptyEntries).Where(gate => !given.Any(g => IsSame(g, gate)));
        return [.. renamed.Except(features), new(EtcdFlags.FeatureGates, string.Join(',', kept.Concat(given)))];
    }

    private static IEnumerable<EtcdNameValue> Names(EtcdNameValue argument, Version etcd, EtcdNameValue[] beside)
    {
        bool Knows(string flag) => EtcdFlags.Find(flag)?.Includes(etcd) == true;
        string other = argument.Name.StartsWith(EtcdFlagConflicts.OldPrefix, StringComparison.Ordinal)
            ? argument.Name[EtcdFlagConflicts.OldPrefix.Length..]
            : EtcdFlagConflicts.OldPrefix + argument.Name;
        return Knows(argument.Name) && EtcdFlagConflicts.Find([argument, .. beside]) is null ? [argument]
            : EtcdFlagConflicts.Features.TryGetValue(argument.Name, out string? feature) && Knows(EtcdFlags.FeatureGates)
                ? [new(EtcdFlags.FeatureGates, $"{feature}={argument.Value}")]
            : argument.Name == EtcdFlags.FeatureGates ? argument.Value.Split(',').Select(gate => OldName(gate, argument))
            : Knows(other) ? [new(other, argument.Value)]
            : [argument];
    }

    private static EtcdNameValue OldName(string gate, EtcdNameValue argument)
    {
        string? old = EtcdFlagConflicts.Features.FirstOrDefault(f => IsSame(f.Value, gate)).Key;
        return old is null ? argument : new(old, gate.Split('=', 2)[^1]);
    }

    private static bool IsSame(string gate, string other) => gate.Split('=')[0] == other.Split('=')[0];
}
