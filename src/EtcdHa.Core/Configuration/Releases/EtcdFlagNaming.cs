namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// Renames extra arguments for an etcd version. etcd 3.6 replaced each <c>experimental-</c> flag with a feature gate or a flag without the
/// prefix, and 3.7 rejects the old names. An argument is renamed only if etcd rejects its name, or the manifest would have both names.
/// </summary>
internal static class EtcdFlagNaming
{
    /// <summary>An argument is left unchanged if the topology's etcd version has no equivalent flag.</summary>
    public static EtcdTopology Rename(EtcdTopology topology)
    {
        if (EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is not { } etcd)
        {
            return topology;
        }

        // A member inherits the topology's arguments, which inherit kubeadm's defaults. A new --feature-gates argument overrides an
        // inherited one, so Rename needs the inherited gates to copy them.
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
        if (Knows(argument.Name) && EtcdFlagConflicts.Find([argument, .. beside]) is null)
        {
            return [argument];
        }

        if (EtcdFlagConflicts.Features.TryGetValue(argument.Name, out string? feature) && Knows(EtcdFlags.FeatureGates))
        {
            return [new(EtcdFlags.FeatureGates, $"{feature}={argument.Value}")];
        }

        if (argument.Name == EtcdFlags.FeatureGates)
        {
            return argument.Value.Split(',').Select(gate => OldName(gate, argument));
        }

        return Knows(other) ? [new(other, argument.Value)] : [argument];
    }

    private static EtcdNameValue OldName(string gate, EtcdNameValue argument)
    {
        string? old = EtcdFlagConflicts.Features.FirstOrDefault(f => IsSame(f.Value, gate)).Key;
        return old is null ? argument : new(old, gate.Split('=', 2)[^1]);
    }

    private static bool IsSame(string gate, string other) => gate.Split('=')[0] == other.Split('=')[0];
}
