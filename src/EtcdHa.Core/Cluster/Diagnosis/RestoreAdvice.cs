using System.Globalization;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Finds the ways to restore a cluster, with the newest data first.</summary>
internal static class RestoreAdvice
{
    public const string FromMember = "FromMember";
    public const string SnapshotPath = "SnapshotPath";

    /// <summary>Returns the restore commands, or the step that must come before a restore.</summary>
    public static IEnumerable<Proposal> Of(Advice advice)
    {
        StatusFacts facts = advice.Facts;
        EtcdMember[] unreachable = [.. facts.Unreachable];
        IEnumerable<Proposal> proposals = Prerequisite(advice) is { } first ? [first, .. OfLastSurvivor(advice)] : Restores(advice);
        return unreachable.Length == 0 ? proposals : proposals.Select(p => p.If(
            EtcdActionCondition.HostIsGone,
            $"If {Proposals.HostsOf(unreachable)} {(unreachable.Length == 1 ? "is" : "are")} gone permanently"));
    }

    /// <summary>Returns the hosts whose data can be the source of a restore. Data of an unrelated cluster is left out.</summary>
    public static IEnumerable<InspectedHost> Survivors(StatusFacts facts) => facts.OwnHosts.Where(
        h => facts.Cluster.RoleOf(h) == HostRole.Member || (h.ClusterId is not null && facts.Cluster.TrustsStagedCa(h) == true));

    private static Proposal? Prerequisite(Advice advice)
    {
        StatusFacts facts = advice.Facts;

        // After a rebuild from another workstation, the members have a new cluster ID and new certificates, but their names and their CA.
        if (facts.AreAllForeignWithOwnNames && facts.Topology.Members.All(m => facts.Cluster.TrustsStagedCa(facts.HostOf(m)!) == true))
        {
            return advice.Commands.Refresh();
        }

        if (!advice.Commands.CanLock)
        {
            EtcdMember[] lost = [.. facts.Topology.Members.Where(m => !facts.CanChange(m))];
            return Proposals.Manual(
                $"Set up new hosts for {Proposals.Names(lost)}, and put their addresses in the topology. A restore needs a host for more "
                + "than half of the members. Then run Get-EtcdRecoveryOption.", lost);
        }

        if (facts.Cluster.Staged.Ca is null)
        {
            return advice.Commands.Refresh();
        }

        // A restore is refused while a majority of the hosts have data of the same cluster. If that data has a different cluster ID than
        // the topology and is the newest data, the cluster was restored from another workstation.
        InspectedHost[] blocking =
        [
            .. advice.Commands.BlockingRestore().OrderBy(h => Position(facts, h))
                .ThenBy(h => facts.View.Find(h.Member)?.Health?.MemberId is not null),
        ];
        return blocking.Length == 0 ? null
            : blocking[^1].ClusterId != facts.Cluster.ClusterId && facts.Cluster.TrustsStagedCa(blocking[^1]) == true
                && Survivors(facts).MaxBy(h => Position(facts, h))!.ClusterId == blocking[^1].ClusterId ? advice.Commands.Refresh()
            : advice.Commands.Uninstall([.. blocking.SkipLast(facts.Topology.Members.Count / 2).Select(h => h.Member)]);
    }

    // A single member needs no new hosts, so it is the fastest way out when most hosts are lost.
    private static IEnumerable<Proposal> OfLastSurvivor(Advice advice)
        => Survivors(advice.Facts).Where(_ => !advice.Commands.CanLock)
            .OrderBy(h => advice.Facts.IsDamaged(h.Member)).ThenByDescending(h => Position(advice.Facts, h)).Take(1)
            .Select(h => advice.Commands.RestoreAlone(h.Member) with { DataLoss = OfMember(advice, h.Member).DataLoss });

    // Sorts by etcd revision and then by Raft index, never by file time. The Raft index alone is unreliable, because a restore resets it.
    private static (long?, ulong?) Position(StatusFacts facts, InspectedHost host)
        => (facts.DetailsOf(host.Member).Position?.Revision, facts.DetailsOf(host.Member).Position?.Index);

    private static IEnumerable<Proposal> Restores(Advice advice)
    {
        StatusFacts facts = advice.Facts;
        InspectedHost[] survivors = [.. Survivors(facts).OrderByDescending(h => Position(facts, h))];
        (Proposal Restore, DataPosition? Position)[] sources =
        [
            // A rollback, which separate clusters need, takes only snapshots.
            .. survivors.Where(h => !facts.IsDamaged(h.Member) && !facts.ServesSeparateClusters)
                .Select(h => (OfMember(advice, h.Member), facts.DetailsOf(h.Member).Position)),
            .. facts.Snapshots.Where(s => RestoreRule.WhyForeign(s, facts.Topology) is null)
                .Select(s => (OfSnapshot(advice, s), (DataPosition?)DataPosition.Of(s))),
        ];
        long? newest = sources.Select(s => s.Position).Concat(survivors.Select(h => facts.DetailsOf(h.Member).Position))
            .Max(position => position?.Revision);
        IEnumerable<Proposal> intact = sources.Length == 0 ? OfEarlierAddresses(advice).DefaultIfEmpty(OfUnknownSnapshot(advice))
            : sources.OrderByDescending(s => (s.Position?.Revision, s.Position?.Index))
                .Select(s => WithLoss(s.Restore, s.Position?.Revision));

        // etcd also panics on a valid database that is older than its write-ahead log. The restore verifies the database first.
        return intact.Concat(survivors.Where(h => facts.IsDamaged(h.Member) && !facts.ServesSeparateClusters).Select(
            h => OfMember(advice, h.Member).If(EtcdActionCondition.ProblemPersists, "If no other data is recent enough")));

        Proposal WithLoss(Proposal restore, long? revision)
        {
            restore = restore with { DataLoss = restore.DataLoss + RevisionRange(revision, newest) };

            // The histories of separate clusters have diverged, so even a snapshot with a higher revision can lack their writes.
            return facts.ServesSeparateClusters
                ? restore.If(EtcdActionCondition.DataIsUnwanted, "If the writes to the separate clusters are saved or not needed")
                : restore;
        }
    }

    private static Proposal OfMember(Advice advice, EtcdMember survivor)
        => advice.Commands.Restore($"Restore the cluster from the data of {survivor}.", FromMember, survivor.Name) with
        {
            Members = [survivor],
            DataLoss = advice.Facts.DetailsOf(survivor).Position is null || advice.Facts.IsDamaged(survivor)
                ? "possibly all data, because the member's database cannot be read"
                : "writes that had not reached this member",
        };

    private static Proposal OfSnapshot(Advice advice, EtcdSnapshot snapshot)
    {
        Proposal restore = OfFile(advice, $"Restore the cluster from the snapshot {Path.GetFileName(snapshot.Path)}.", snapshot.Path);
        return snapshot.Integrity == EtcdSnapshotIntegrity.Verified ? restore : restore.With("SkipHashCheck", true);
    }

    // After all hosts were replaced, only the member names link a snapshot to the cluster. Other clusters may use the same names.
    private static IEnumerable<Proposal> OfEarlierAddresses(Advice advice) =>
        from snapshot in advice.Facts.Snapshots
        where snapshot.Members.Any(old => advice.Facts.Topology.Members.Any(m => m.Name == old.Name))
        orderby DataPosition.Of(snapshot).Revision descending
        select OfSnapshot(advice, snapshot).With("AllowForeignSnapshot", true).If(
            EtcdActionCondition.SnapshotIsOfThisCluster,
            $"If this cluster had the peer URLs {string.Join(", ", snapshot.Members.SelectMany(m => m.PeerUrls))} earlier");

    private static Proposal OfUnknownSnapshot(Advice advice) => OfFile(
        advice,
        "Restore the cluster from a backup, because no reachable member has data. To compare your backups, run Get-EtcdRecoveryOption "
            + "with -BackupPath." + (advice.Facts.Topology.BackupSchedule is null ? "" : " Copy-EtcdBackup downloads scheduled backups."),
        new Placeholder("snapshot"));

    private static Proposal OfFile(Advice advice, string description, object path)
        => advice.Commands.Restore(description, SnapshotPath, path) with { DataLoss = "writes made since the snapshot" };

    private static string RevisionRange(long? revision, long? newest) => revision is null ? "" : string.Create(
        CultureInfo.InvariantCulture, $" (after revision {revision}{(newest > revision ? $", up to at least {newest}" : "")})");
}
