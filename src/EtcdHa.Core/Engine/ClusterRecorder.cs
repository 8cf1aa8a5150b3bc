using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>Records a cluster's UID in etcd, and its UID, timeline and revision on the hosts and in the staging folder.</summary>
internal static class ClusterRecorder
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Updates etcd's key and the records of the locked hosts. Does nothing without a quorum. A failure is only a warning: the next command
    /// that changes the cluster tries again.
    /// </summary>
    public static async Task UpdateAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        EtcdMember[] locked = [.. context.Topology.Members.Where(member => context.Hosts.LockedSession(member) is not null)];
        if (locked.Length == 0 || context.Topology.ClusterUid is null)
        {
            return;
        }

        try
        {
            HostAnswer[] answers = await Task.WhenAll(locked.Select(member => context.Hosts.LockedSession(member)!
                .QueryAsync(
                    [ClusterRecord.Query, ScheduledBackup.Query, DataDirectoryState.Query(context.Topology, member)], cancellationToken)));
            ClusterView view = await context.ObserveAsync([], cancellationToken);
            ClusterHistory history = HistoryOf(context, ClusterIdentity.Of(context.Topology), view, locked.Zip(answers));
            EtcdQuorum quorum = view.Quorum;
            IReadOnlyDictionary<EtcdMember, UidKey> keys =
                await UidKey.ReadAllAsync(context.Etcd, quorum, context.Events.Verbose, cancellationToken);
            bool hasQuorum = quorum.Healthy > 0;
            bool isSameCluster = quorum.ClusterId == context.Topology.ClusterId;
            bool mayRecord = !LacksDisks(keys, locked.Zip(answers)) || history.BreakOf(quorum.ClusterId, keys) is not null;
            if (hasQuorum && isSameCluster && mayRecord)
            {
                ClusterRecord record = await RecordAsync(context, view, history, quorum.ClusterId!, keys, cancellationToken);

                // A member that is down may still have the data from before a break.
                await WriteAsync(context, record.Timeline.IsOpen ? locked.Where(keys.ContainsKey) : locked, [record], cancellationToken);
            }
        }
        catch (EtcdHaException e)
        {
            context.Events.Warning($"The cluster's UID and revision were not recorded. {e.Message}");
        }
    }

    /// <summary>Records the topology's settings on the locked hosts and in the staging folder. A failure is only a warning.</summary>
    public static async Task RecordSettingsAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        // A recovery from a stale folder leaves the colleague's topology as the latest one.
        ClusterFacts facts = context.Facts;
        if (context.Topology.ClusterUid is null || FreshnessRule.UnseenSettings(facts).Count > 0)
        {
            return;
        }

        SettingsRecord previous = FreshnessRule.RecordedSettings(facts) ?? SettingsRecord.Of(facts.Staged.Topology ?? context.Topology);
        SettingsRecord record = SettingsRecord.Of(context.Topology).After(previous);
        IEnumerable<EtcdMember> outdated = context.Topology.Members.Where(
            member => context.Hosts.LockedSession(member) is not null && facts.HostOf(member)?.AppliedSettings.Record != record);
        try
        {
            await RunAsync(context, outdated, "record the applied settings", record.WriteScript, cancellationToken);
            SeenSettings.Write(context.Staging, record);
        }
        catch (EtcdHaException e)
        {
            context.Events.Warning($"The applied settings were not recorded. {e.Message}");
        }
    }

    /// <summary>
    /// Raises the revision in the staging folder's record to one that all members have reached, so that a later loss shows. For commands
    /// that change no host.
    /// </summary>
    /// <param name="first">The record to begin with if the folder has none; null to write nothing then.</param>
    public static void StageRevision(StagingFolder folder, IReadOnlyList<EtcdEndpointHealth> rows, ClusterRecord? first = null)
        => StageIfWritable(() =>
        {
            if ((folder.Record ?? first) is { Timeline.IsOpen: false } record
                && rows.All(row => row.Healthy && row.ClusterId == record.ClusterId)
                && rows.Min(row => row.Revision) is { } revision && revision > Math.Max(record.Revision, KnownRevision.Empty))
            {
                Stage(folder, record with { Revision = revision });
            }
        });

    /// <summary>Ignores a failure, because a monitor or a nightly job may have only read access to the staging folder.</summary>
    public static void StageIfWritable(Action write)
    {
        try
        {
            write();
        }
        catch (EtcdStagingException)
        {
            // The next command with write access records it.
        }
    }

    /// <summary>
    /// Returns the history from which a record is made. A host outside the quorum counts only with its record of the running cluster ID:
    /// its other records may be from another side of a split, and must not spread to the side that the operator keeps.
    /// </summary>
    /// <param name="hosts">The answers to <see cref="ClusterRecord.Query"/> and <see cref="ScheduledBackup.Query"/>.</param>
    public static ClusterHistory HistoryOf(
        ClusterContext context, ClusterIdentity cluster, ClusterView view, IEnumerable<(EtcdMember Member, HostAnswer Answer)> hosts)
    {
        return ClusterHistory.Of(
            cluster,
            context.Staging.Record,
            hosts.Select(host => (host.Member, RecordsOf(host.Member, host.Answer), host.Answer.Of(ScheduledBackup.Query))));

        IReadOnlyList<ClusterRecord> RecordsOf(EtcdMember member, HostAnswer answer)
            => view.Quorum.ClusterId is { } running && !view.IsHealthy(member)
                ? [.. answer.Of(ClusterRecord.Query).Where(record => record.ClusterId == running)]
                : answer.Of(ClusterRecord.Query);
    }

    /// <summary>Deletes the records that a host has of its earlier data, because it has joined the cluster.</summary>
    public static async Task ForgetOthersAsync(
        ClusterContext context, EtcdMember member, string clusterId, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        (await session.ChangeAsync("delete old records", ClusterRecord.KeepOnlyScript(clusterId), WriteTimeout, cancellationToken))
            .ThrowIfNotWritten();
    }

    /// <summary>
    /// Records the timeline and the revision in the staging folder. Writes the UID key to etcd if it is missing, unless the cluster's
    /// history has a break: the missing key is evidence of that break.
    /// </summary>
    /// <returns>The cluster's record. Its revision is 0 if the key was not written, for example because the database is full.</returns>
    public static async Task<ClusterRecord> RecordAsync(
        ClusterContext context, ClusterView view, ClusterHistory history, string clusterId, IReadOnlyDictionary<EtcdMember, UidKey> keys,
        CancellationToken cancellationToken)
    {
        string uid = history.Cluster.Uid!;
        ClusterRecord record = new(history.TimelineOf(clusterId, hasKey: true, revision: null), uid, 0);
        try
        {
            if (history.BreakOf(clusterId, keys) is { } broken)
            {
                record = new(broken.Timeline, uid, broken.Revision) { HasUidKey = keys.Values.All(history.HasOwnUid) };
            }
            else if (keys.Values.Any(history.HasOwnUid) || await MayWriteKeyAsync(context, view, keys, cancellationToken))
            {
                UidKey key = keys.Values.Where(history.HasOwnUid).MaxBy(found => found.Revision)
                    ?? await context.Etcd.CallAsync(context.Topology, keys.Keys.First(), UidKey.Write(uid), cancellationToken);
                record = new(history.TimelineOf(clusterId, hasKey: true, key.Revision), uid, key.Revision);
            }

            Stage(context.Staging, record);
        }
        catch (EtcdHaException e)
        {
            // A backup job may have only read access to etcd or to the staging folder.
            context.Events.Verbose(e.Message);
        }

        return record;
    }

    /// <summary>Saves a record in the staging folder, unless it has no revision or the folder belongs to another cluster.</summary>
    public static void Stage(StagingFolder folder, ClusterRecord record)
    {
        if (record.Revision > 0 && StagedTopology.Find(folder.Path)?.ClusterUid == record.Uid)
        {
            folder.Files.WriteText(folder.RecordPath, $"{record}\n");
        }
    }

    /// <summary>
    /// Saves a new break in the staging folder, if it is writable. The revision catches up by itself, and the break would then vanish
    /// before the operator has answered it. A break that rests on the records of one of several hosts is not saved, because that host
    /// may be wrong. If a member has the lost data itself, the break is saved, so that its repair stays a question.
    /// </summary>
    public static void StageBreak(ClusterFacts facts)
    {
        bool isUnsettled = facts.ListVerdict.Is(MemberListDoubt.Disputed) || facts.Topology.MemberListGuessed
            || UnfinishedRule.IsRestoring(facts);
        if (facts is not { Data.Break: { } found, Identity.Uid: { } uid } || isUnsettled
            || found.Timeline.Is(facts.Staged.Record?.Timeline))
        {
            return;
        }

        if (facts.Topology.Members.Count > 1 && !facts.Hosts.All(IsShownWithout) && !facts.Topology.Members.Any(facts.Data.KeepsLostData))
        {
            return;
        }

        bool hasKey = facts.Data.Keys.Values.All(facts.History.HasOwnUid);
        ClusterRecord record = new(found.Timeline, uid, found.Revision) { HasUidKey = hasKey };
        StageIfWritable(() => Stage(new(facts.Staged.Path), record));

        bool IsShownWithout(HostFacts host) => facts.Without(host).Data.Break is not null;
    }

    public static Task WriteAsync(
        ClusterContext context, IEnumerable<EtcdMember> members, IReadOnlyList<ClusterRecord> records, CancellationToken cancellationToken)
        => RunAsync(context, members, "record the cluster's UID", ClusterRecord.WriteScript(records), cancellationToken);

    /// <summary>Records the hosts that a restore has declared lost. The caller must hold the members' locks.</summary>
    public static Task RememberAsync(
        ClusterContext context, IEnumerable<EtcdMember> members, IReadOnlyList<LostHost> lost, CancellationToken cancellationToken)
        => RunAsync(context, lost.Count == 0 ? [] : members, "record the lost hosts", LostHost.AppendScript(lost), cancellationToken);

    /// <summary>Adds hosts to those that the staging folder remembers as lost.</summary>
    public static void StageLost(StagingFolder folder, IReadOnlyList<LostHost> lost)
    {
        if (lost.Count > 0)
        {
            LostHost[] known = LostHost.ParseLines(folder.Files.ReadText(folder.LostHostsPath));
            folder.Files.WriteText(folder.LostHostsPath, LostHost.ToLines(known.Union(lost)));
        }
    }

    /// <summary>Checks whether only members without their data disks are known to serve the data. It is then not the cluster's.</summary>
    /// <param name="hosts">The answers must include <see cref="DataDirectoryState.Query"/>.</param>
    public static bool LacksDisks(IReadOnlyDictionary<EtcdMember, UidKey> keys, IEnumerable<(EtcdMember Member, HostAnswer Answer)> hosts)
        => hosts.Where(host => keys.ContainsKey(host.Member)).ToArray() is [_, ..] serving
            && serving.All(host => MissingMount.Read(host.Answer) is not null);

    // The key lets the majority win against a member with other data. So it must not reach a majority that has started empty, whether the
    // members with the old data have returned or not. A restore has a new cluster ID, which no such member shares.
    private static async Task<bool> MayWriteKeyAsync(
        ClusterContext context, ClusterView view, IReadOnlyDictionary<EtcdMember, UidKey> keys, CancellationToken cancellationToken)
    {
        if (keys.Count == 0)
        {
            return false;
        }

        if (context.Guard?.Request is RestoreRequest)
        {
            return true;
        }

        IReadOnlyList<EtcdMember> withoutData = context.Guard?.MembersWithoutData ?? [];
        IEnumerable<EtcdQuorumMember> down = view.Quorum.Members.Where(member => !member.IsLearner && !ClusterView.IsHealthy(member));
        if (down.Any(member => !withoutData.Any(empty => empty.Name == member.Member?.Name)))
        {
            return false;
        }

        return DataComparison.Sides(await DataComparison.CompareAsync(context.Etcd, view, cancellationToken)).Length <= 1;
    }

    private static Task RunAsync(
        ClusterContext context, IEnumerable<EtcdMember> members, string step, string script, CancellationToken cancellationToken)
        => Task.WhenAll(members.Select(async member =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
            (await session.ChangeAsync(step, script, WriteTimeout, cancellationToken)).ThrowIfNotWritten();
        }));
}
