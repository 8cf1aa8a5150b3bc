using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Detects that the topology or the staging folder is older than the hosts.</summary>
internal static class LocalStateFindings
{
    /// <summary>Reports only the most serious way in which the local files are stale.</summary>
    public static IEnumerable<Finding> FindStaleLocalState(StatusFacts facts)
    {
        // Neither side of a split, nor a cluster that went back in time, shows the topology to be older than the hosts.
        if ((facts.Membership.IsSplit || facts.IsReverted) && !UnfinishedRule.IsRestoring(facts))
        {
            yield break;
        }

        Finding? finding = FindOtherIdentity(facts)
            ?? FindMigratedCluster(facts)
            ?? FindClusterRestoredByHand(facts)
            ?? FindMissingCa(facts)
            ?? FindOutdatedFiles(facts);
        if (finding is not null)
        {
            yield return finding;
        }
    }

    /// <summary>Reports the peers that only the hosts' configurations name, and that do not answer.</summary>
    public static IEnumerable<Finding> FindSilentPeers(StatusFacts facts)
    {
        if (facts.Membership.Current is not null || facts.UnlistedMembers.OrNull?.Count > 0 || facts.Topology.MemberListGuessed)
        {
            yield break;
        }

        // A refresh cannot log in at an invalid URL. The advice for a restore names such a peer.
        IEnumerable<string> peers = OldPeers.InConfigurations(facts)
            .Where(peer => !peer.MayBeSilent && peer.Url is not null)
            .Select(peer => peer.Address);
        string[] silent = [.. peers.Distinct().Where(address => !facts.Topology.HasMemberAt(address))];
        if (silent.Length > 0)
        {
            string addresses = TerminalText.List(silent, MostHosts.MaxAddresses);
            yield return new Finding(
                CheckFailed, NotChecked, null,
                $"it is unknown whether the cluster has a member at {addresses}. The hosts' configuration names it, but the topology does "
                    + "not, and no etcd answers there",
                facts.Commands.Refresh().Noting("The refresh logs in to that host.").If(Questions.MayBeOwnHost.About(addresses)));
        }
    }

    private static Finding? FindOtherIdentity(StatusFacts facts)
    {
        List<string> differences = IdentityDifferences(facts);
        if (differences.Count == 0)
        {
            return null;
        }

        bool isDueToRestore = UnfinishedRule.IsRestoring(facts) && UnfinishedRestore.Find(facts) is not null;
        bool isReplaced = facts.Successor is { Answers: true };
        return new Finding(LocalStateStale, Warning, null, DescribeDifferences(differences), facts.Commands.Refresh())
        {
            CausedBy = isDueToRestore ? RestoreUnfinished : null,
            BlocksLaterSteps = isReplaced ? new("a restore has replaced this cluster, so refresh the topology first") : null,
        };
    }

    private static Finding? FindMigratedCluster(StatusFacts facts)
    {
        if (!facts.HasLeftOldMembers || facts.Claims.Migration is not null || MayHostsHaveData(facts))
        {
            return null;
        }

        // A refresh cannot help, because no host in the topology knows the current members.
        Proposal import = Proposals.Manual(
            Effect.Reads, "In a new folder, run:" + new CommandLine("Import-EtcdCluster <new host> | Export-EtcdTopology ./etcd.yaml"));
        return new Finding(
            LocalStateStale, Warning, null, "the topology may be out of date: its hosts have no etcd data, as after a migration",
            import.If(Questions.ClusterWasMigrated));
    }

    private static bool MayHostsHaveData(StatusFacts facts)
    {
        if (facts.OwnHosts.Any(facts.Roles.HasOwnData))
        {
            return true;
        }

        // With assumed settings, the status may have inspected the wrong directory.
        if (facts.Topology.Members.Any(member => member.UnknownSettings is not null))
        {
            return true;
        }

        return facts.Copies.Any(copy => copy.Kind == EtcdDataCopyKind.Directory && !OtherDatabase.IsLeftOnPurpose(copy.Path));
    }

    private static Finding? FindClusterRestoredByHand(StatusFacts facts)
    {
        if (OtherCluster.Unconfirmed(facts) is not { } found)
        {
            return null;
        }

        // A plain refresh does not help, because the hosts count as another cluster's. It does once the operator names that cluster.
        Proposal refresh = facts.Commands.Refresh().With(Proposals.SourceCluster, found.Name) with { Helps = true };
        return new Finding(
            LocalStateStale, Warning, null, $"the hosts have the topology's member names, but run the cluster {found.Name}",
            refresh.If(Questions.RestoredByHand));
    }

    private static Finding? FindMissingCa(StatusFacts facts)
    {
        if (facts.Staged.Ca is not null || !facts.Members.Any())
        {
            return null;
        }

        // A healthy cluster can be monitored without a staging folder, but the commands that repair a cluster need one.
        EtcdFindingSeverity severity = facts.IsComplete ? Info : Warning;
        return new Finding(LocalStateStale, severity, null, $"the staging folder {facts.Staged.Path} has no CA", facts.Commands.Refresh());
    }

    private static Finding? FindOutdatedFiles(StatusFacts facts)
    {
        string[] differences = [.. FreshnessRule.FileDifferences(facts)];
        if (differences.Length == 0)
        {
            return null;
        }

        return new Finding(LocalStateStale, Info, null, DescribeDifferences(differences), facts.Commands.Refresh());
    }

    private static List<string> IdentityDifferences(StatusFacts facts)
    {
        List<string> differences = [.. FreshnessRule.IdentityDifferences(facts)];
        if (differences.Count == 0 && facts.IsOtherCluster && facts.RunningClusterId is not null)
        {
            differences.Add($"the members have cluster ID {facts.RunningClusterId}, which is not the topology's");
        }

        if (differences.Count == 0 && facts.Successor is { Answers: true } successor)
        {
            differences.Add($"a restore has replaced this cluster with the cluster ID {successor.Timeline.ClusterId}");
        }

        if (facts.StagingError is { } error)
        {
            differences.Insert(0, error.Message.TrimEnd('.'));
        }

        return differences;
    }

    private static string DescribeDifferences(IEnumerable<string> differences)
        => $"the topology or the staging folder is out of date: {string.Join("; ", differences)}";
}
