namespace EtcdHa.Core.Spec.Releases;

/// <summary>Names extra arguments as an etcd knows them: 3.6 made feature gates of some experimental flags and took the prefix from the
/// others, and 3.7 no longer has the old names. What both versions know keeps its name, unless the manifest has the other one.</summary>
internal static class EtcdFlagNaming
{
    /// <summary>The same topology with arguments that the etcd of its image knows, as far as they have a name there.</summary>
    public static EtcdTopology Rename(EtcdTopology topology)
    {
        if (EtcdImage.VersionOf(EtcdImage.TagOf(topology)) is not { } etcd)
        {
            return topology;
        }

        // An argument replaces kubeadm's of the same name, and a member's the topology's: with feature gates go those that stood there.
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
        bool Knows(string flag) => EtcdFlags.Find(flag)?.Holds(etcd) == true;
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
