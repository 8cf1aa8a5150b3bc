using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The cases of the <see cref="Casebook"/> with a damaged database. Only those named "salvage" offer one.</summary>
internal static class SalvageCases
{
    public const string OlderCluster = "salvage: the stopped member holds an older cluster";
    public const string OlderClusterWithFault = "salvage: an older cluster, and a fault keeps etcd down";
    public const string OlderClusterWithBackup = "salvage: an older cluster, and a backup that may be of the emptied one";
    public const string OlderClusterOnSurvivor = "salvage: the only survivor holds an older cluster";
    public const string OlderClusterSalvaged = "no salvage: the older cluster has been salvaged";
    public const string OlderClusterWithoutKubelet = "salvage: an older cluster, and the kubelet is stopped";
    public const string OlderClusterSalvagedWithoutKubelet = "no salvage: the older cluster has been salvaged, and the kubelet is stopped";
    public const string IntactWithoutKubelet = "no salvage: the kubelet is stopped, and the scan has found nothing";
    public const string NewestClusterSalvaged = "salvage: only the emptied cluster has been salvaged";
    public const string BothClustersSalvaged = "no salvage: both clusters have been salvaged";
    public const string StoppedEmptied = "salvage: the emptied member was stopped, and no older cluster was found";
    public const string StoppedEmptiedSalvaged = "no salvage: the emptied member was stopped and salvaged, but not scanned";

    private const string Copied = "/root/etcd-copy-1700000000/member/snap/db";
    private const string Own = "/var/lib/etcd/member/snap/db";
    private const string Aside = "/var/lib/etcd/member.bak/snap/db";

    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };
    private static readonly ModelHost Dead = Exited with { IsReachable = false };

    public static IReadOnlyDictionary<string, Func<StatusFacts>> All { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["salvage: no backup"] = () => Damaged(Panicking) with { Snapshots = [] },
        ["salvage: an old backup"] = () => Damaged(Panicking) with { Now = ModelFacts.Now.AddDays(9) },
        ["salvage: etcd's log is gone"] = () => Damaged(Stacked(Up with { Pod = Pod.Stopped })) with { Snapshots = [] },
        ["salvage: the data was moved aside"] = () => Damaged(Stacked(Up with { Trouble = Trouble.StartedEmpty }), path: Aside)
            .WithHosts(host => host with { OtherDatabases = [new(Aside) { WasRead = true }] }) with
        { Snapshots = [] },
        ["salvage: the data was moved aside, and the emptied member was stopped"] = ()
            => Damaged(Stacked(Up with { Pod = Pod.Stopped }), path: Aside)
                .WithHosts(host => host with { OtherDatabases = [new(Aside) { WasRead = true }], Records = [], HasUidKey = null }) with
            { Snapshots = [] },
        ["salvage: the folder has the salvage of an earlier outage"] = () => Salvaged(Damaged(Panicking), revision: 40),
        ["no salvage: it is done"] = () => Salvaged(Damaged(Panicking), revision: 900),
        ["no salvage: the backup is as new"] = () => Damaged(Panicking, revision: Panicking.Snapshots[0].Revision.Revision),
        ["no salvage: a quorum serves"] = () => Damaged(Logging(Stacked(Exited, Up, Up), Panic)),
        ["no salvage: a quorum can start"] = () => Damaged(Logging(Stacked(Exited, Exited, Exited), Panic)),
        ["no salvage: only the log is damaged"] = () => Logging(Stacked(Exited), BadLog) with { Snapshots = [] },
        ["no salvage: the database was not read in time"] = ()
            => Stacked(Exited).WithHosts(host => host.WithPosition(null)) with { Snapshots = [] },
        ["no salvage: the log has added revisions to the salvage"] = () => Salvaged(Damaged(Panicking), revision: 950),
        ["salvage: only the write-ahead log is left"] = () => Damaged(Panicking, revision: 0) with { Snapshots = [] },
        ["salvage: only the write-ahead log is left, and a backup"] = () => Damaged(Panicking, revision: 0),
        ["no salvage: neither a key nor a log is left"] = () => Damaged(Stacked(Up with { Trouble = Trouble.StartedEmpty }), 0, Aside)
            .WithHosts(host => host with { OtherDatabases = [new(Aside) { WasRead = true }] }) with
        { Snapshots = [] },
        [OlderCluster] = () => WithOlderCluster(Stopped) with { Snapshots = [] },
        [OlderClusterWithFault] = () => WithOlderCluster(Stacked(Exited with { Trouble = Trouble.FixableCause })) with { Snapshots = [] },
        [OlderClusterWithBackup] = () => WithOlderCluster(Stopped) with
        {
            Snapshots = [ModelFacts.Backup(Stopped.Topology, Stopped.History.Current!, "/prod/later.db", revision: 900)],
        },
        [OlderClusterOnSurvivor] = () => WithOlderCluster(Stacked(Exited, Dead, Dead)),
        [OlderClusterSalvaged] = () => Salvaged(WithOlderCluster(Stopped), Stopped.Hosts[0].Position!.Revision),
        [OlderClusterWithoutKubelet] = () => OlderClusterBehind("stopped kubelet"),
        [OlderClusterSalvagedWithoutKubelet] = () => Salvaged(OlderClusterBehind("stopped kubelet"), Stopped.Hosts[0].Position!.Revision),
        [IntactWithoutKubelet] = () => WithFirstHost(StoppedBy("stopped kubelet"), host => host with
        {
            Verified = new Dictionary<string, VerifiedDatabase> { [Own] = new(Damage: null) { Revision = host.Position!.Revision } },
        }),
        [NewestClusterSalvaged] = () => WithNewestSalvaged(WithOlderCluster(Stopped) with { Snapshots = [] }),
        [BothClustersSalvaged] = () => WithNewestSalvaged(Salvaged(WithOlderCluster(Stopped), Stopped.Hosts[0].Position!.Revision)),
        ["no salvage: the newest cluster of a damaged database has been salvaged"] = ()
            => WithNewestSalvaged(Damaged(Panicking, Panicking.Hosts[0].Position!.Revision) with { Snapshots = [] }),
        [StoppedEmptied] = () => WithCopyFromStop(Stopped),
        ["salvage: the emptied member was stopped, and there is no backup"] = () => WithCopyFromStop(Stopped) with { Snapshots = [] },
        [StoppedEmptiedSalvaged] = () => Salvaged(WithCopyFromStop(Stopped), Stopped.Hosts[0].Position!.Revision),
    };

    /// <summary>The operator has recovered from an empty start, and has later stopped the healthy cluster in the same way.</summary>
    public static StatusFacts StoppedAfterRecovery(string movedAside) => WithFirstHost(WithCopyFromStop(Stopped), host =>
    {
        const string CopiedEarlier = "/root/etcd-copy-1600000000/member/snap/db";
        EtcdSnapshot emptied = host.OtherDatabases[0].Content! with { Revision = 24, ConsistentIndex = 30 };
        VerifiedDatabase scanned = new(Damage: null) { ContainsOlderCluster = true, Revision = 24 };
        return host with
        {
            OtherDatabases = [.. host.OtherDatabases, Emptied(CopiedEarlier), Emptied(movedAside)],
            Verified = new Dictionary<string, VerifiedDatabase> { [CopiedEarlier] = scanned },
        };

        OtherDatabase Emptied(string path) => new(path) { WasRead = true, Content = emptied with { Path = path } };
    });

    /// <param name="cause">The name of one of <see cref="CauseCases.Recorded"/>.</param>
    public static StatusFacts OlderClusterBehind(string cause) => WithOlderCluster(StoppedBy(cause)) with { Snapshots = [] };

    // Moves a recorded cause to a single node.
    private static StatusFacts StoppedBy(string cause)
    {
        StatusFacts recorded = CauseCases.All[$"cause: {cause}"]();
        HostCause found = recorded.Causes.Causes[0];
        bool isKubeletRunning = recorded.HostOf(found.Member)!.Etcd.IsKubeletRunning;
        StatusFacts facts = Stacked(Exited).WithHosts(host => host with { Etcd = host.Etcd with { IsKubeletRunning = isKubeletRunning } });
        EtcdMember member = facts.Topology.Members[0];
        return facts with { Causes = new([found with { Member = member, Stops = [member.Name] }], []) };
    }

    private static StatusFacts WithNewestSalvaged(StatusFacts facts)
    {
        SavedSnapshot saved = Salvaged(facts, facts.Hosts[0].Position!.Revision, "/prod/emptied.db").Snapshots[0];
        EtcdBackup backup = saved.Backup! with { IsNewestOfSeveralClusters = true };
        return facts with { Snapshots = [new(saved.Content, backup), .. facts.Snapshots] };
    }

    private static StatusFacts WithCopyFromStop(StatusFacts facts) => WithFirstHost(facts, host =>
    {
        EtcdSnapshot content = facts.Snapshots[0].Content with
        {
            Path = Copied,
            Revision = host.Position!.Revision,
            ConsistentIndex = host.Position.Index,
        };
        return host with { OtherDatabases = [new(Copied) { WasRead = true, Content = content }] };
    });

    private static StatusFacts Stopped => Stacked(Up with { Pod = Pod.Stopped });

    // The step that has stopped etcd has also copied its directory.
    private static StatusFacts WithOlderCluster(StatusFacts facts) => WithFirstHost(facts, host =>
    {
        VerifiedDatabase database = new(Damage: null) { ContainsOlderCluster = true, Revision = host.Position!.Revision };
        return host with { Verified = new Dictionary<string, VerifiedDatabase> { [Copied] = database, [Own] = database } };
    });

    private static StatusFacts Panicking => Logging(Stacked(Exited), Panic);

    private static StatusFacts Damaged(StatusFacts facts, long revision = 900, string path = Own) => WithFirstHost(facts, h => h with
    {
        Verified = new Dictionary<string, VerifiedDatabase> { [path] = new("page 7 has the wrong page ID") { Revision = revision } },
    });

    private static StatusFacts Salvaged(StatusFacts facts, long revision, string path = "/prod/salvaged.db")
    {
        SavedSnapshot saved = ModelFacts.Backup(facts.Topology, facts.History.Current!, path, revision);
        EtcdSnapshot content = saved.Content with { IsSalvaged = true };
        return facts with { Snapshots = [new(content, saved.Backup! with { Snapshot = content })] };
    }
}
