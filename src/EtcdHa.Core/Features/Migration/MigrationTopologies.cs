using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Features.Migration;

/// <summary>The topologies of a cluster before, during and after its migration to new hosts.</summary>
/// <param name="Combined">The old members followed by the new members.</param>
internal sealed record MigrationTopologies(EtcdTopology Combined, IReadOnlyList<EtcdMember> Old, IReadOnlyList<EtcdMember> New)
{
    /// <summary>The topology after the migration. The CA key stays in the staging folder.</summary>
    public EtcdTopology Destination => With(New) with { ManagedBy = EtcdManager.EtcdHa };

    /// <summary>Combines the topology of the old cluster with its new members. They inherit the settings that fit any host.</summary>
    /// <param name="source">The topology. It may already list new members if it was refreshed during the migration.</param>
    /// <exception cref="EtcdTopologyException">A new member is invalid, or has the name or the address of an old member.</exception>
    /// <exception cref="EtcdClusterException"><c>MigrationRefused</c>: the topology lists no old member.</exception>
    public static MigrationTopologies Of(EtcdTopology source, IEnumerable<EtcdMember> newMembers)
    {
        EtcdMember[] added = [.. newMembers.Select(TopologyRules.ValidateMemberOnHost)];
        EtcdMember[] old = [.. source.Members.Where(m => !added.Any(a => (a.Name, a.Address) == (m.Name, m.Address)))];
        if (old.Length == 0)
        {
            throw MigrationErrors.Refused(source, "-NewMember lists its current members", "Specify new hosts.");
        }

        var hostSpecific = new HostSpecificSettings(source, old);
        EtcdNameValue[] hostArguments = [.. source.ExtraArgs.Where(hostSpecific.Includes)];
        EtcdPatch[] hostPatches = [.. source.Patches.Where(hostSpecific.Includes)];
        EtcdTopology combined = TopologyRules.Validate(source with
        {
            CaKeyHost = EtcdTopology.NoCaKeyHost,
            ExtraArgs = [.. source.ExtraArgs.Concat(AgreedFlags(source, old)).Where(argument => !hostSpecific.Includes(argument))],
            Patches = [.. source.Patches.Where(patch => !hostSpecific.Includes(patch))],
            Members =
            [
                .. old.Select(m => m with
                {
                    ExtraArgs = [.. hostArguments.ExceptBy(m.ExtraArgs.Select(a => a.Name), a => a.Name), .. m.ExtraArgs],
                    Patches = [.. hostPatches, .. m.Patches],
                }),
                .. added,
            ],
        }).Topology;
        return new(combined, [.. combined.Members.Take(old.Length)], [.. combined.Members.Skip(old.Length)]);
    }

    /// <summary>Returns the topology that has only the given members, in the order of <see cref="Combined"/>.</summary>
    public EtcdTopology With(IEnumerable<EtcdMember> members) => Combined with { Members = [.. Combined.Members.Intersect(members)] };

    /// <summary>Returns an error if a new member would lack a setting of an old one, other than a URL or a path; otherwise null.</summary>
    /// <param name="ofServices">The settings with which the old members' services run.</param>
    public EtcdHaException? SettingsRefusal(IEnumerable<EtcdNameValue> ofServices)
    {
        IEnumerable<EtcdNameValue> own = Old.SelectMany(member => member.ExtraArgs.Concat(AsFlags(member.ExtraEnvs)))
            .Where(flag => LimitsAccess(flag) || !IsPathOrUrl(flag));
        string[] lost = [.. own.Concat(ofServices.Where(LimitsAccess)).Select(flag => flag.Name).Distinct().Where(IsMissing)];
        if (lost.Length > 0)
        {
            return MigrationErrors.Refused(
                Combined, $"the new members would lack these etcd settings of the old members: {string.Join(", ", lost)}",
                "Set them for the whole cluster in the topology, or for each new member with New-EtcdMember. Put a file that they name in "
                    + $"{Combined.CertificatesDir}/etcd on each new host. To go without a setting, delete it from the topology, and from "
                    + "a service that has it.");
        }

        return New.Select(member => SecretVariables.Refusal(Combined, member)).FirstOrDefault(refusal => refusal is not null);

        bool IsMissing(string flag) => New.Select(Combined.For).Any(
            view => !view.ExtraArgs.Concat(AsFlags(view.ExtraEnvs)).Any(set => set.Name == flag));
    }

    /// <summary>Returns an error if etcd's member list cannot be explained by an interrupted migration; otherwise null.</summary>
    /// <param name="refresh">The command that updates the topology.</param>
    public EtcdClusterException? Mismatch(EtcdQuorum cluster, CommandLine refresh)
    {
        EtcdQuorumMember?[] known = [.. Combined.Members.Select(m => MemberListRule.Find(cluster, m))];
        if (cluster.Members.Except(known).FirstOrDefault() is { } other)
        {
            EtcdMember healthy = Combined.Members.MaxBy(m => MemberListRule.Find(cluster, m)?.ServingState == EtcdServingState.Serving)!;
            return MigrationErrors.Refused(
                Combined, $"its member {other.Name} ({string.Join(", ", other.PeerUrls)}) is in neither the topology nor -NewMember",
                "If an earlier migration added this member, add it to -NewMember. If its host is gone, remove it. "
                + ShellSteps.RemoveMember(Combined, healthy, other.Id!) + "Otherwise, run:" + refresh);
        }

        string? difference = FindDifference(cluster);
        return difference is null ? null : new(EtcdError.MemberListMismatch, Combined, difference, refresh) { Subject = cluster };
    }

    // Returns the flags of single members that can apply to all: those with one value, and the largest quota, which every database fits.
    private static IEnumerable<EtcdNameValue> AgreedFlags(EtcdTopology source, EtcdMember[] old)
    {
        // etcd exits if it gets a setting both as a flag and as a variable.
        IEnumerable<EtcdEnvironmentVariable> variables = source.ExtraEnvs.Concat(source.Members.SelectMany(member => member.ExtraEnvs));
        HashSet<string> taken = [.. source.ExtraArgs.Concat(AsFlags(variables)).Select(flag => flag.Name)];
        foreach (IGrouping<string, EtcdNameValue> same in old.SelectMany(member => member.ExtraArgs).Distinct().GroupBy(flag => flag.Name))
        {
            bool needsOldHost = same.Any(flag => IsPathOrUrl(flag) || flag.Value.Contains("$(", StringComparison.Ordinal));
            if (needsOldHost || taken.Contains(same.Key))
            {
                continue;
            }

            if (same.Key == EtcdQuota.Flag)
            {
                yield return same.MaxBy(flag => EtcdQuota.Parse(flag.Value))!;
            }
            else if (same.Count() == 1)
            {
                yield return same.First();
            }
        }
    }

    private static IEnumerable<EtcdNameValue> AsFlags(IEnumerable<EtcdEnvironmentVariable> variables) =>
        from variable in variables
        let flag = ArgumentRules.FlagOf(variable.Name)
        where flag is not null
        select new EtcdNameValue(flag, variable.Value);

    private static bool IsPathOrUrl(EtcdNameValue flag) => flag.Value.Contains('/', StringComparison.Ordinal);

    private static bool LimitsAccess(EtcdNameValue flag)
        => flag.Name.Contains("allowed-", StringComparison.Ordinal) || flag.Name.EndsWith("-crl-file", StringComparison.Ordinal);

    private string? FindDifference(EtcdQuorum cluster)
    {
        if (Combined.ClusterId is not null && Combined.ClusterId != cluster.ClusterId)
        {
            return $"the cluster ID is {cluster.ClusterId}";
        }

        // The migration removes an old member only after it has added a new one.
        bool hasBegun = New.Any(member => MemberListRule.Find(cluster, member) is not null);
        foreach (EtcdMember member in Old)
        {
            EtcdQuorumMember? listed = MemberListRule.Find(cluster, member);
            if (listed is null && !hasBegun)
            {
                return $"{member} is not a member";
            }

            if (listed is { IsLearner: true })
            {
                return $"{member} is a learner";
            }
        }

        return null;
    }
}
