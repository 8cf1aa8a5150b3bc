using System.Globalization;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Finds the options for restoring a cluster, with the newest data first.</summary>
internal static class RestoreAdvice
{
    public const string FromMember = "FromMember";
    public const string SnapshotPath = "SnapshotPath";
    public const string CannotRegainQuorum = "the members cannot regain the quorum";

    /// <summary>Returns the restore commands, or the step that must come before a restore.</summary>
    public static IEnumerable<Proposal> Of(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        EtcdMember[] unreachable = [.. facts.Unreachable];
        bool isLastResort = RestoreRule.HasIntactMajority(facts);
        IEnumerable<Proposal> proposals = Prerequisite(advice) is { } first
            ? [first, .. OfLastHost(advice), .. OfLastSurvivor(advice)]
            : Restores(advice).Select(p => isLastResort ? p.If(EtcdActionCondition.ProblemPersists, CannotRegainQuorum) : p);
        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa && !facts.CanLock)
        {
            // New hosts would take the cluster away from its manager, so that option comes last.
            proposals = proposals.OrderBy(p => p.Request is null);
        }

        return unreachable.Length == 0 ? proposals : proposals.Select(p => p.If(
            EtcdActionCondition.HostIsGone,
            $"{Proposals.HostsOf(unreachable)} {(unreachable.Length == 1 ? "is" : "are")} gone permanently"));
    }

    /// <summary>Returns the hosts whose data can be the source of a restore.</summary>
    public static IEnumerable<InspectedHost> Survivors(ClusterFacts facts) => facts.OwnHosts.Where(facts.HasOwnData);

    /// <summary>Returns what the operator must do about the refusal of a restore; null if there is none, or no such task.</summary>
    public static string? Preparation(EtcdHaException? refusal)
    {
        string? task = refusal?.Id switch
        {
            EtcdError.SnapshotVersionTooNew => "set imageTag in the topology to the etcd version of the snapshot",
            EtcdError.RestoreQuotaExceeded => $"increase {EtcdQuota.Flag} under extraArgs in the topology",
            EtcdError.RestoreDiskTooSmall => "free up disk space",
            EtcdError.EtcdToolUnavailable => "install the client of the container runtime",
            EtcdError.RestoreCertificatesMissing => "copy the certificates, their keys and both CA files to the host",
            _ => null,
        };
        return task is null ? null : $"First {task}. {Advice.AsEvidence(refusal!.Message)}.";
    }

    private static Proposal? Prerequisite(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        if (!advice.Facts.CanLock)
        {
            EtcdMember[] lost = [.. facts.Topology.Members.Where(m => !facts.CanChange(m))];
            Proposal replace = facts.Topology.ManagedBy != EtcdManager.EtcdHa ? OnNewHosts(advice) : Proposals.Manual(
                $"Set up new hosts for {Proposals.Names(lost)}, and put their addresses in the topology. A restore needs a host for more "
                + "than half of the members. Then run Get-EtcdRecoveryOption.", lost);
            return LocalStateFindings.Unconfirmed(facts) is null ? replace
                : replace.If(EtcdActionCondition.ProblemPersists, "the hosts run another cluster, and this one is gone");
        }

        if (facts.Topology.ManagedBy == EtcdManager.Systemd)
        {
            return null;
        }

        // A restore needs a running kubelet, but that would start the member. A stacked member without data could start an empty cluster.
        bool MustNotStart(InspectedHost host)
            => facts.HoldsLostData(host.Member) || (RestoreRule.IsInPlace(facts.Topology) && host.ClusterId is null);
        if (facts.OwnHosts.FirstOrDefault(h => h.Etcd is { IsKubeletRunning: false, Manifest: not null } && MustNotStart(h)) is { } held)
        {
            return Proposals.StartKubeletWithoutEtcd(held.Member);
        }

        EtcdMember[] idle = [.. facts.OwnHosts.Where(h => !h.Etcd.IsKubeletRunning && facts.CanChange(h.Member)).Select(h => h.Member)];
        if (RestoreRule.IsInPlace(facts.Topology) && idle.Length > 0)
        {
            return Proposals.Manual(
                ShellSteps.Step($"A restore needs the kubelet. On {Proposals.Names(idle)}, run:", "systemctl start kubelet"), idle);
        }

        if (facts.Staged.Ca is null)
        {
            return advice.Commands.Refresh();
        }

        // If a majority of the hosts have the newest data, with a different cluster ID than the topology, the cluster was restored from
        // another workstation.
        InspectedHost[] majority = facts.NeedsRollback ? [] : RestoreRule.Recoverable(facts.Topology, RestoreRule.Intact(facts));
        if (majority.MaxBy(Position) is not { } newest)
        {
            return null;
        }

        bool wasRestoredElsewhere = newest.ClusterId != facts.ClusterId && facts.OwnerOf(newest) == Ownership.Ours
            && Survivors(facts).MaxBy(Position)!.ClusterId == newest.ClusterId;
        return wasRestoredElsewhere ? advice.Commands.Refresh() : null;
    }

    private static Proposal OnNewHosts(Advice advice) => Losing(
        Proposals.Manual(
            "Restore a backup on new hosts, which EtcdHa then manages: use -Address with a new address for each of "
                + $"{Proposals.Names(advice.Facts.Topology.Members)}. See about_EtcdHa_DisasterRecovery."),
        "writes made since the backup");

    // If the only host that is left has no usable data, it can still take a backup's data.
    private static IEnumerable<Proposal> OfLastHost(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        bool hasUsableData = Survivors(facts).Any(host => !IsDoubtful(facts, host));
        if (facts.CanLock || hasUsableData || facts.Topology.Members.Where(facts.CanChange).ToArray() is not [var last])
        {
            return [];
        }

        return facts.Snapshots.Where(s => facts.OwnerOf(s) == Ownership.Ours && s.Content.Integrity == EtcdSnapshotIntegrity.Verified)
            .OrderByDescending(snapshot => facts.History.RankOf(snapshot.Revision)).Take(1)
            .Select(s => Losing(advice.Commands.RestoreAlone(last, s.Content.Path), "writes made since the snapshot"));
    }

    // A single member needs no new hosts, so it is the fastest recovery when most hosts are lost.
    private static IEnumerable<Proposal> OfLastSurvivor(Advice advice)
        => Survivors(advice.Facts).Where(_ => !advice.Facts.CanLock)
            .OrderBy(h => advice.Facts.IsDamaged(h.Member)).ThenByDescending(Position).Take(1)
            .Select(h => Losing(advice.Commands.RestoreAlone(h.Member), OfMember(advice, h.Member).DataLoss));

    // Sorts by etcd revision and then by Raft index, never by file time. The Raft index alone is unreliable, because a restore resets it.
    private static (long? Revision, ulong? Index) Position(InspectedHost host) => (host.Position?.Revision, host.Position?.Index);

    private static IEnumerable<Proposal> Restores(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        ClusterHistory history = facts.History;
        Source[] all = Sources(advice);
        Source[] sources = [.. all.Where(source => facts.DataLoss is not null || !history.IsAfterLoss(source.Copy))];
        long? newest = Survivors(facts).Select(facts.RevisionOf).OfType<KnownRevision>().Where(known => !history.IsAfterLoss(known))
            .Append(history.Highest).Max(known => known?.Revision);
        InspectedHost[] doubtful = facts.NeedsRollback ? [] : [.. Survivors(facts).Where(h => IsDoubtful(facts, h))];
        Proposal[] intact =
        [
            .. sources.Select(source => Losing(source.Restore, source.Restore.DataLoss + RevisionRange(source.Copy, newest))),
            .. doubtful.Where(h => !facts.IsDamaged(h.Member)).Select(h => OfMember(advice, h.Member)),
        ];
        Proposal[] better = [.. Unavailable(advice, sources.FirstOrDefault()?.Copy)];
        IEnumerable<Proposal> restores =
        [
            .. intact.Select(restore => better.Length == 0 ? restore
                : restore.If(EtcdActionCondition.ProblemPersists, "the newer backup cannot be used")),
            .. Unidentified(advice),
        ];

        // etcd also panics on a valid database that is older than its write-ahead log. The restore verifies the database first.
        return
        [
            .. better,
            .. (better.Length > 0 ? restores : restores.DefaultIfEmpty(OfUnknownSnapshot(advice))).Select(WithWritesOfRunningMembers),
            .. all.Except(sources).Select(source => Losing(source.Restore, "all data from before the cluster started empty"))
                .Select(restore => restore.If(EtcdActionCondition.DataIsUnwanted, "you need only what was written since the data loss")),
            .. doubtful.Where(h => facts.IsDamaged(h.Member)).OrderByDescending(Position)
                .Select(h => OfMember(advice, h.Member).If(EtcdActionCondition.ProblemPersists, "no other data is recent enough")),
        ];

        // The histories have diverged, so even a snapshot with a higher revision can lack the writes of the running members.
        Proposal WithWritesOfRunningMembers(Proposal restore)
        {
            if (facts.ServesSeparateClusters)
            {
                return restore.If(EtcdActionCondition.DataIsUnwanted, "the writes to the separate clusters are saved or not needed");
            }

            return facts.NeedsRollback ? restore.AlsoDiscarding("the current data, which is saved as a snapshot") : restore;
        }
    }

    private static bool IsDoubtful(ClusterFacts facts, InspectedHost host)
        => facts.IsDamaged(host.Member) || facts.RevisionOf(host) is null;

    // Returns the copies of the data that a restore can use at once, best first.
    private static Source[] Sources(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        ClusterHistory history = facts.History;
        DataLoss? loss = facts.DataLoss;
        IEnumerable<Source> sources =
        [
            .. from host in Survivors(facts)
               where !facts.ServesSeparateClusters && !IsDoubtful(facts, host)
               let copy = facts.RevisionOf(host)!
               where loss is null || copy.HasUidKey == true || copy.Revision > loss.Revision
               select new Source(OfMember(advice, host.Member), copy, Position(host).Index),
            .. from key in facts.UidKeys
               where loss is not null && history.HasKey(key.Value) && facts.UidKeys.Values.Any(other => !history.HasKey(other))
               select new Source(OfMember(advice, key.Key), new(key.Value.Revision, $"the data of {key.Key}", null), null),
            .. from snapshot in facts.Snapshots
               where facts.OwnerOf(snapshot) == Ownership.Ours && snapshot.Revision.Revision > KnownRevision.Empty
               select new Source(OfSnapshot(advice, snapshot), snapshot.Revision, snapshot.Content.ConsistentIndex),
        ];
        return [.. sources.Where(source => Helps(history, loss, source.Copy)).OrderByDescending(s => (history.RankOf(s.Copy), s.Index))];
    }

    private static bool Helps(ClusterHistory history, DataLoss? loss, KnownRevision copy) => loss switch
    {
        null => true,
        { HasOldData: true } => !copy.IsAfterDataLoss && copy.Revision > loss.Revision,
        _ => !history.IsAfterLoss(copy),
    };

    // Returns the step that makes a backup usable if it is better than every source: a download, or a decryption.
    private static IEnumerable<Proposal> Unavailable(Advice advice, KnownRevision? best)
    {
        ClusterFacts facts = advice.Facts;
        ClusterHistory history = facts.History;
        DataLoss? loss = facts.DataLoss;
        IEnumerable<Source> backups =
        [
            .. from host in facts.OwnHosts
               from backup in host.Backups
               where facts.Identity.Owns(ClusterIdentity.Of(backup)) == Ownership.Ours
                   && facts.Backups?.Any(copy => (copy.ClusterId, copy.Time) == (backup.ClusterId, backup.Time)) != true
               let download = new Proposal(
                   $"Download the scheduled backup with revision {backup.Revision}, and then run Get-EtcdCluster with -BackupPath.",
                   "Copy-EtcdBackup")
               select new Source(
                   download.With("Path", (object?)facts.BackupFolder ?? new Placeholder("folder")), KnownRevision.Of(backup, host.Member),
                   null),
            .. from backup in facts.Backups ?? []
               where backup is { IsEncrypted: true, IsVerified: true }
                   && facts.Identity.Owns(ClusterIdentity.Of(backup)) == Ownership.Ours
               let decrypt = Proposals.Manual($"Decrypt {backup.Path} with Unprotect-EtcdSnapshot, and then run this command again.")
               select new Source(decrypt, KnownRevision.Of(backup), null),
        ];
        return backups.Where(b => Helps(history, loss, b.Copy))
            .Where(b => best is null || history.RankOf(b.Copy).CompareTo(history.RankOf(best)) > 0)
            .OrderByDescending(b => history.RankOf(b.Copy)).Take(1).Select(b => b.Restore);
    }

    private static Proposal OfMember(Advice advice, EtcdMember survivor)
    {
        // etcd also panics on a damaged write-ahead log, which the restore does not use.
        InspectedHost? unhealthy = advice.Facts.UidKeys.ContainsKey(survivor) ? null : advice.Facts.HostOf(survivor);
        string loss = unhealthy switch
        {
            { Position: null } => "possibly all data, because the member's database cannot be read",
            { IsDamaged: true, Position: { } position } => string.Create(
                CultureInfo.InvariantCulture,
                $"writes after revision {position.Revision}; the restore verifies the member's database before it replaces any data"),
            _ => "writes that had not reached this member",
        };
        return Losing(advice.Commands.RestoreFrom(survivor), loss);
    }

    private static Proposal Losing(Proposal restore, string data)
        => restore.Discarding(data, EtcdActionCondition.NoNewerCopyExists, "you have no newer copy of the data");

    private static Proposal OfSnapshot(Advice advice, SavedSnapshot saved)
    {
        EtcdSnapshot snapshot = saved.Content;
        string note = saved.Backup is { HasLeader: false } ? ", which was taken without a leader" : "";
        Proposal restore = OfFile(advice, $"Restore the cluster from the snapshot {Path.GetFileName(snapshot.Path)}{note}.", snapshot.Path);
        return snapshot.Integrity == EtcdSnapshotIntegrity.Verified ? restore : restore.With("SkipHashCheck", true);
    }

    // A shared name or address only selects the snapshots to ask the operator about. Their revisions say nothing about this cluster.
    private static IEnumerable<Proposal> Unidentified(Advice advice) =>
        from snapshot in advice.Facts.Snapshots
        let topology = advice.Facts.Topology
        let members = snapshot.Content.Members
        where advice.Facts.OwnerOf(snapshot) == Ownership.Unknown
            && members.Any(old => topology.Members.Any(m => m.Name == old.Name || old.PeerUrls.Contains(m.PeerUrl(topology))))
        orderby snapshot.Revision.Revision descending
        select OfSnapshot(advice, snapshot).With(Proposals.SourceCluster, snapshot.Identity.Name).If(
            EtcdActionCondition.SnapshotIsOfThisCluster,
            $"the members at {string.Join(", ", members.SelectMany(m => m.PeerUrls))} belonged to this cluster");

    private static Proposal OfUnknownSnapshot(Advice advice) => OfFile(
        advice,
        "Restore the cluster from a backup, because no reachable member has its data. To compare your backups, run "
            + "Get-EtcdRecoveryOption with -BackupPath.",
        new Placeholder("snapshot"));

    private static Proposal OfFile(Advice advice, string description, object path)
        => Losing(advice.Commands.Restore(description, SnapshotPath, path), "writes made since the snapshot");

    private static string RevisionRange(KnownRevision copy, long? newest) => string.Create(
        CultureInfo.InvariantCulture, $" (after revision {copy.Revision}{(newest > copy.Revision ? $", up to at least {newest}" : "")})");

    /// <param name="Index">The Raft index, which decides between copies with the same revision.</param>
    private sealed record Source(Proposal Restore, KnownRevision Copy, ulong? Index);
}
