namespace EtcdHa.Core.Spec.Releases;

/// <summary>
/// Renames a topology's extra etcd arguments to the flag names that the topology's etcd version expects. etcd 3.6 replaced each
/// <c>experimental-</c> flag with either a feature gate or a flag without that prefix. etcd 3.7 no longer accepts the old names. An
/// argument is renamed in only two cases: the etcd version rejects the old name, or the etcd manifest would otherwise contain both the old
/// name and the new name.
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

        // Rename can convert an experimental etcd flag into a --feature-gates argument. The new argument would override an inherited
        // --feature-gates argument, and the inherited gates would be lost. (A member inherits arguments from the topology, and the topology
        // inherits kubeadm's default arguments.) Therefore, pass the inherited arguments to Rename, so that Rename can copy their gates
        // into the new argument.
        EtcdNameValue[] beside = [.. VersionGate.DefaultArguments(topology)];
        EtcdNameValue[] all = Rename(topology.ExtraArgs, etcd, beside);
        beside = [.. all, .. beside.Where(b => all.All(a => a.Name != b.Name))];
        return topology with
        {
            ExtraArgs = all,
            Members = [.. topology.Members.Select(m => m with { ExtraArgs = Rename(m.ExtraArgs, etcd, beside) })],
        };
    }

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
