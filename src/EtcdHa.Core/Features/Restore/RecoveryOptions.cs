using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Finds the options for recovering a cluster. Changes nothing.</summary>
internal sealed class RecoveryOptions(ClusterContext context)
{
    private static readonly TimeSpan HostTime = TimeSpan.FromSeconds(15);

    /// <summary>Inspects the members' hosts and lists the ways in which the cluster can be recovered.</summary>
    /// <param name="snapshots">The intact snapshots that are available for a restore. A snapshot of another cluster is listed in the result
    /// as unusable.</param>
    /// <returns>The recovery options, best first. Empty if all members are healthy.</returns>
    public async Task<IReadOnlyList<EtcdRecoveryOption>> FindAsync(
        IReadOnlyList<EtcdSnapshot> snapshots, CancellationToken cancellationToken)
    {
        EtcdQuorum now = (await context.ObserveAsync([], cancellationToken)).Quorum;
        MemberData[] targets = await Task.WhenAll(context.Topology.Members.Select(m => ObserveHostAsync(m, now, cancellationToken)));
        if (now.HasQuorum == true)
        {
            return Numbered([.. targets.Where(s => s.Service != EtcdServingState.Serving).SelectMany(WithQuorum)]);
        }

        // Find the members that could form a quorum if they were started. Include members whose data could not be inspected, because their
        // data may still be intact.
        MemberData[] able = [.. targets.Where(s => s.Data is null), .. DataGroup.Largest(targets, s => s.Data)];
        bool mayServe = able.Length > context.Topology.Members.Count / 2;
        ILookup<EtcdRecoveryMethod, EtcdRecoveryOption> files = snapshots.Select(FromSnapshot).ToLookup(o => o.Method);
        IEnumerable<EtcdRecoveryOption> survivors = targets.Where(s => s.Data is { Metadata: not null }).Select(FromMember);
        return Numbered(
        [
            .. mayServe ? [Start(able)] : Array.Empty<EtcdRecoveryOption>(),
            .. NewestFirst([.. survivors, .. files[EtcdRecoveryMethod.RestoreFromSnapshot]]).Select(o => WithLostHosts(o, targets)),
            .. targets.Where(s => s.Data is not { Metadata: not null } && !(mayServe && s.Data is null)).Select(Unusable),
            .. files[EtcdRecoveryMethod.None],
        ]);
    }

    private static EtcdRecoveryOption[] Numbered(EtcdRecoveryOption[] options)
        => [.. options.Select((option, index) => option.Method == EtcdRecoveryMethod.None ? option : option with { Number = index + 1 })];

    // Adds to a restore option what the unreachable hosts require. A restore can leave out fewer than half of the members.
    private static EtcdRecoveryOption WithLostHosts(EtcdRecoveryOption restore, MemberData[] targets)
    {
        string[] lost = [.. targets.Where(s => s.IsUnreachable).Select(s => s.Member.Name)];
        string names = string.Join(", ", lost);
        return lost.Length == 0 ? restore
            : lost.Length < targets.Length - lost.Length ? restore with
            {
                Description = $"{restore.Description} This leaves out {names}. Use it only if their hosts are gone permanently.",
                Command = $"{restore.Command} -LostMember {names}",
            }
            : restore with
            {
                Description = $"{restore.Description} Before you run the command, set up new hosts for {names}, "
                    + "and put their addresses in the topology. If more than half of the members have a host, "
                    + "you can leave out the others with -LostMember.",
            };
    }

    private EtcdRecoveryOption[] WithQuorum(MemberData target)
        => target.IsUnreachable ? [Start([target]), Replace(target)] : [target.CanStart ? Start([target]) : Repair(target)];

    // Sorts the recovery options so that the newest data comes first: by etcd revision, then by Raft index, never by file time. The Raft
    // index alone is unreliable, because every restore resets it.
    private static IEnumerable<EtcdRecoveryOption> NewestFirst(IReadOnlyList<EtcdRecoveryOption> all)
    {
        long? newest = all.Max(o => o.Revision);
        return all.OrderByDescending(o => (o.Revision, o.Index))
            .Select(o => o with { DataLoss = o.DataLoss + RevisionRange(o.Revision, newest) });
    }

    private async Task<MemberData> ObserveHostAsync(EtcdMember member, EtcdQuorum now, CancellationToken cancellationToken)
    {
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(context.Topology, member);
        HostQuery<long?> size = DataDirectoryState.SizeQuery(context.Topology);
        HostQuery<HostEtcd> etcd = HostEtcd.Query(context.Topology, member);
        HostQuery<Seen> all = new("", answer => new(answer.Of(data), answer.Of(size), answer.Of(etcd))) { Needs = [data, size, etcd] };
        EtcdQuorumMember? found = now.Members.FirstOrDefault(m => m.Member == member);
        Seen? seen = await context.Hosts.TryQueryAsync(member, all, HostTime, cancellationToken);
        if (seen is not null
            && NextStartRule.DataUnavailable(context.Hosts.NameOf(member), context.Topology, member, seen.Etcd) is { } obstacle)
        {
            return new(member, found?.ServingState ?? EtcdServingState.NotServing, "", null, null) { Obstacle = obstacle };
        }

        return new(member, found?.ServingState ?? EtcdServingState.NotServing, found?.Reason ?? "", seen?.Data, seen?.Size)
        {
            Position = seen?.Size is null || found?.ServingState == EtcdServingState.Serving
                ? null : await HostDatabase.PositionAsync(context.Hosts, member, HostDatabase.PathOf(context.Topology), cancellationToken),
        };
    }

    private string Restore(string source)
        => CommandText.For(context.Topology, "Restore-EtcdCluster", $"{source} -ClusterName {CommandText.Quote(context.Topology.ToString())}");

    private EtcdRecoveryOption Start(IReadOnlyList<MemberData> targets) => new()
    {
        Topology = context.Topology,
        Method = EtcdRecoveryMethod.Start,
        Description = targets.Where(s => s.IsUnreachable).Select(s => s.Member.Name).ToArray() is { Length: > 0 } unreachable
            ? $"Start the {(unreachable.Length == 1 ? "host" : "hosts")} of {string.Join(", ", unreachable)}, or fix the network."
            : $"Start etcd on {string.Join(", ", targets.Select(s => s.Member.Name))} with the existing data.",
        Source = string.Join(", ", targets.Select(s => s.Member.Name)),
        AvailableData = string.Join("; ", targets.Select(s => $"{s.Member.Name}: {s.DescribeData(context.Topology)}")),
        Command = targets.Any(s => s.Data is null) ? "" : CommandText.For(context.Topology, "Install-EtcdCluster"),
    };

    private EtcdRecoveryOption Repair(MemberData target) => Of(target, EtcdRecoveryMethod.Repair) with
    {
        Description = $"Remove {target.Member.Name} from the cluster and add it again. "
            + "The member then copies the data from the other members.",
        Command = CommandText.For(context.Topology, "Repair-EtcdMember", $"-Member {target.Member.Name}"),
    };

    private EtcdRecoveryOption Replace(MemberData target) => Of(target, EtcdRecoveryMethod.Repair) with
    {
        Description = $"If the host of {target.Member.Name} is gone permanently, replace it with a new host.",
        Command = CommandText.For(context.Topology, "Repair-EtcdMember", $"-Member {target.Member.Name} -Address <new host>"),
    };

    private EtcdRecoveryOption FromMember(MemberData target) => Of(target, EtcdRecoveryMethod.RestoreFromMember) with
    {
        Description = $"Restore the cluster from the data of {target.Member.Name}.",
        DataLoss = target.Position is null
            ? "possibly all data, because the member's database cannot be read"
            : "writes that had not reached this member",
        Command = Restore($"-FromMember {target.Member.Name}"),
    };

    private EtcdRecoveryOption FromSnapshot(EtcdSnapshot snapshot) => RestoreRule.WhyForeign(snapshot, context.Topology) is { } why
        ? new() { Topology = context.Topology, Method = EtcdRecoveryMethod.None, Source = snapshot.Path, AvailableData = why }
        : new()
        {
            Topology = context.Topology,
            Method = EtcdRecoveryMethod.RestoreFromSnapshot,
            Description = $"Restore the cluster from the snapshot {Path.GetFileName(snapshot.Path)}.",
            Source = snapshot.Path,
            AvailableData = string.Create(CultureInfo.InvariantCulture, $"{snapshot.Integrity}, keys: {snapshot.Keys}"),
            DataLoss = "writes made since the snapshot",
            Revision = DataPosition.Of(snapshot).Revision,
            Index = snapshot.ConsistentIndex,
            Term = snapshot.Term,
            WrittenAt = new BackupFiles(snapshot.Path).Read()?.Time,
            Size = snapshot.DatabaseSize,
            Command = Restore($"-SnapshotPath {CommandText.Quote(snapshot.Path)}")
                + (snapshot.Integrity == EtcdSnapshotIntegrity.Verified ? "" : " -SkipHashCheck"),
        };

    private EtcdRecoveryOption Unusable(MemberData target) => Of(target, EtcdRecoveryMethod.None);

    private EtcdRecoveryOption Of(MemberData target, EtcdRecoveryMethod method) => new()
    {
        Topology = context.Topology,
        Method = method,
        Source = target.Member.Name,
        AvailableData = target.DescribeData(context.Topology),
        Revision = target.Position?.Revision,
        Index = target.Position?.Index,
        Term = target.Position?.Term,
        WrittenAt = target.Data?.WrittenAt,
        Size = target.Size,
    };

    private static string RevisionRange(long? revision, long? newest)
        => revision is null ? "" : $" (after revision {revision}" + (newest > revision ? $", up to at least {newest})" : ")");

    private sealed record Seen(DataDirectoryState Data, long? Size, HostEtcd Etcd);

    // The state of one member and of the etcd data on its host. Data is null if the host is unreachable, or if etcd keeps its data
    // somewhere other than the topology's data directory.
    private sealed record MemberData(EtcdMember Member, EtcdServingState Service, string Reason, DataDirectoryState? Data, long? Size)
    {
        public DataPosition? Position { get; init; }

        /// <summary>
        /// The error that explains why the member's etcd data is unavailable although its host is reachable. For example, the data
        /// directory is not mounted.
        /// </summary>
        public EtcdHostException? Obstacle { get; init; }

        /// <summary>
        /// Whether starting the member may be enough to recover it. True if the member has data but is not running. Also true if the
        /// member's data could not be inspected.
        /// </summary>
        public bool CanStart => Data is null || (Data.Metadata is not null && Service == EtcdServingState.NotServing);

        public bool IsUnreachable => Data is null && Obstacle is null;

        public string DescribeData(EtcdTopology topology) => Obstacle is not null ? $"{Obstacle.Message} {Obstacle.RecommendedAction}"
            : Data is null ? $"the host does not answer ({Reason})"
            : DataOwnership.Of(topology, Member, Data).Text is { Length: > 0 } text ? text
            : "no data";
    }
}
