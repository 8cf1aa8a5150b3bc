using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>Computes what EtcdHa would observe of a <see cref="ModelCluster"/>.</summary>
internal static class ModelFacts
{
    public static readonly string StagingPath = Path.GetFullPath("/prod/etcd-staging");
    public static readonly DateTimeOffset Now = Make.Now.AddDays(1);

    /// <summary>The SHA-256 of the snapshot of an unfinished restore. The workstation does not have that file.</summary>
    public static readonly string RestoredSnapshot = new('5', 64);

    public const string Uid = "00000000-0000-0000-0000-00000000000a";
    public const string OtherUid = "00000000-0000-0000-0000-00000000000b";

    private const long FewWrites = 5;
    private const string Peer = KubeadmCertificates.PeerName;

    private static readonly EtcdMember[] Members = [.. Enumerable.Range(0, 5).Select(i => new EtcdMember($"infra{i}", $"10.0.0.{6 + i}"))];
    private static readonly PemWithKey Ca = Make.Ca(), OtherCa = Make.Ca();
    private static readonly PlacedCertificate CaFile = new(Ca.Pem, Make.Now), BothCas = new(Ca.Pem + Make.Ca().Pem, Make.Now);
    private static readonly Dictionary<(string, string), PlacedCertificate> Leaves = Issue(Ca, Make.Now);
    private static readonly Dictionary<(string, string), PlacedCertificate> OldLeaves = Issue(Ca, Make.Now.AddHours(-1));
    private static readonly Dictionary<(string, string), PlacedCertificate> ForeignLeaves = Issue(OtherCa, Make.Now);

    private static readonly ConcurrentDictionary<(int, Data, bool), EtcdTopology> Topologies = new();
    private static readonly ConcurrentDictionary<(int, int, Data, Pod, Unfinished, Workstation, bool), ExaminedHost> Hosts = new();
    private static readonly ConcurrentDictionary<EtcdMember, HostCause> ReadOnlyDisks = new();

    /// <param name="model">The true state.</param>
    /// <param name="change">Changes each host in a way that the model cannot express.</param>
    public static StatusFacts Of(ModelCluster model, Func<ExaminedHost, ExaminedHost>? change = null)
    {
        EtcdTopology topology = TopologyOf(model, model.Expected);
        int[] reachable = [.. model.Indexes.Where(i => model.Hosts[i].IsReachable)];

        // The status has recorded the break while the empty members had a quorum.
        bool hasBreak = model.Live is null && model.Hosts.Any(host => host.Trouble == Trouble.StartedEmpty);
        Timeline broken = TimelineOf(model, Data.Own).Next(topology.ClusterId!, 1, TimelineOrigin.Break, RevisionOf(Data.Own));
        StagedFacts staged = new(StagingPath)
        {
            Record = hasBreak ? new(broken, Uid, FewWrites) { HasUidKey = false } : null,
            Topology = topology,
            HasCaKey = true,
            IsRotatingCa = model.Unfinished == Unfinished.CaRotationHere,
            Ca = CaFile,
            Leaves = model.Workstation == Workstation.OldCertificates ? OldLeaves : Leaves,
        };
        ClusterView view = ViewOf(model, topology);
        IEnumerable<ExaminedHost> hosts = reachable.Select(i => WithTrouble(model.Hosts[i], hasBreak, HostOf(model, i) with
        {
            FreeBytes = 10L << 30,
            IsControlPlaneStopped = model.Hosts[i].IsControlPlaneStopped,
            LogErrors = model.IsRejected(i) ? "the member has been permanently removed from the cluster" : "",
            Database = DatabaseSummary.Unknown with
            {
                Position = model.Hosts[i].Data == Data.Empty ? null : new(RevisionOf(model.Hosts[i].Data), 1, 1),
                Members = !model.IsServing(i) ? null
                    : new([], [.. model.Indexes.Where(j => WasRemoved(model.Hosts[i].Data, j)).Select(j => $"{j + 1}")]),
            },
        }));
        EtcdMember[] slow = [.. model.Indexes.Where(i => model.Hosts[i].Trouble == Trouble.Slow).Select(i => Members[i])];
        bool isEmpty = model.Hosts.Any(host => host.RunsEmpty);
        return new StatusFacts(topology, staged, [.. hosts.Select(change ?? (host => host))], Now).With(view) with
        {
            Comparison = view.Quorum.Members.Where(m => model.Live == model.Expected && ClusterView.IsHealthy(m))
                .Select(m => new EtcdDataComparison
                {
                    Topology = topology,
                    Member = m.Member,
                    Name = m.Name,
                    State = EtcdDataState.Consistent,
                    Revision = RevisionOf(model.Expected),
                })
                .ToList(),
            UidKeys = view.Quorum.Members.Where(m => model.Live == model.Expected && m.ServingState == EtcdServingState.Serving)
                .ToDictionary(m => m.Member!, _ => isEmpty ? new UidKey(null, FewWrites) : new(Uid, RevisionOf(model.Expected))),
            Snapshots = [Backup(topology, TimelineOf(model, model.Expected), "/prod/backup.db", revision: 50)],
            Causes = new([.. reachable.Where(i => model.Hosts[i].HasCause).Select(i => ReadOnlyDisk(Members[i]))], []),
            SlowHosts = slow,
            TimedOutHosts = slow,
            Timeout = slow.Length > 0 ? TimeSpan.FromSeconds(60) : null,
        };

        bool WasRemoved(Data data, int index) => !model.IsFirstAlone && model.RoleIn(data, index) == Role.Removed;
    }

    public static EtcdSnapshot Snapshot(EtcdTopology topology, string path, long revision) => new()
    {
        Path = path,
        Length = 1,
        Sha256 = "sha256",
        Revision = revision,
        ClusterUid = Uid,
        Members = [.. topology.Members.Select(m => new EtcdSnapshotMember("1", m.Name) { PeerUrls = [m.PeerUrl(topology)] })],
    };

    public static SavedSnapshot Backup(EtcdTopology topology, Timeline timeline, string path, long revision)
    {
        EtcdSnapshot snapshot = Snapshot(topology, path, revision);
        return new(snapshot, new()
        {
            Path = path,
            Cluster = "prod",
            ClusterId = timeline.ClusterId,
            ClusterUid = Uid,
            Timeline = timeline.ToString(),
            Time = Now,
            Source = "infra0",
            Snapshot = snapshot,
        });
    }

    private static HostCause ReadOnlyDisk(EtcdMember member) => ReadOnlyDisks.GetOrAdd(member, _ =>
    {
        EtcdTopology topology = TopologyOf(new([.. Members.Select(_ => ModelHost.Healthy)]), Data.Own);
        CauseChecks checks = RecordedAnswers.Load("read-only-file-system").ChecksOf(topology, member, "10.0.0.8");
        return checks.FindCauses().Single(cause => cause.Id == EtcdFindingId.DiskReadOnly);
    });

    private static ExaminedHost WithTrouble(ModelHost model, bool hasBreak, ExaminedHost host)
    {
        host = model.RunsEmpty || model.Trouble == Trouble.StartedEmpty
            ? host with { Database = host.Summary with { Position = new(FewWrites, 10, 1) }, HasUidKey = false }
            : host with { HasUidKey = hasBreak && host.Position is not null ? true : null };
        if (model.Trouble != Trouble.Unmounted)
        {
            return host;
        }

        HostEtcd etcd = host.Etcd with { MissingMount = new("/var/lib/etcd", "/etc/fstab") };
        return model.RunsEmpty
            ? host with { Etcd = etcd }
            : host.WithPosition(null) with { Etcd = etcd with { DataIds = null, Data = new(EtcdDataOwner.None, "") } };
    }

    // A restore has replaced the older data with the cluster's own.
    private static Timeline TimelineOf(ModelCluster model, Data data) => data is Data.Own or Data.Empty
        ? TimelineOf(model, Data.Older).Next(TopologyOf(model, Data.Own).ClusterId!, number: 0, TimelineOrigin.Restore, revision: 0)
        : new(TopologyOf(model, data).ClusterId!);

    private static long RevisionOf(Data data) => data == Data.Older ? 100 : 200;

    private static Dictionary<(string, string), PlacedCertificate> Issue(PemWithKey ca, DateTimeOffset time)
        => Members.ToDictionary(m => (m.Name, Peer), m => new PlacedCertificate(Make.Leaf(ca, Make.Profile(Peer, m), time).Pem, time));

    private static EtcdTopology TopologyOf(ModelCluster model, Data data)
        => Topologies.GetOrAdd((model.Hosts.Length, data, model.IsStacked), _ => NewTopology(model, data));

    private static EtcdTopology NewTopology(ModelCluster model, Data data)
    {
        EtcdTopology topology = new()
        {
            Name = "prod",
            Path = Path.GetFullPath("/prod/etcd.yaml"),
            KubernetesVersion = "v1.33.13",
            ImageTag = "3.5.16-0",
            EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256,
            InitialClusterToken = $"token-{data}",
            Members = Members[..model.Hosts.Length],
        };
        topology = topology with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(topology)), ClusterUid = Uid };
        return model.IsStacked ? topology with { ManagedBy = EtcdManager.Kubeadm, InitialClusterToken = null } : topology;
    }

    // kubeadm lists only the members up to the one that joins. kubeadm init leaves out --initial-cluster-state, whose default is "new".
    private static string KubeadmManifest(EtcdTopology topology, int index)
    {
        string manifest = EtcdManifest.Write(topology with { Members = Members[..(index + 1)] }, Members[index]);
        return index == 0 ? manifest.Replace("    - --initial-cluster-state=existing\n", "", StringComparison.Ordinal) : manifest;
    }

    private static ExaminedHost HostOf(ModelCluster model, int index)
    {
        Pod etcd = model.IsRejected(index) ? Pod.Exited : model.Hosts[index].Pod;
        return Hosts.GetOrAdd(
            (model.Hosts.Length, index, model.Hosts[index].Data, etcd, model.Unfinished, model.Workstation, model.IsStacked),
            _ => Inspect(model, index, etcd));
    }

    private static ExaminedHost Inspect(ModelCluster model, int index, Pod etcd)
    {
        EtcdMember member = Members[index];
        Data data = model.Hosts[index].Data;
        int size = model.Hosts.Length;
        Unfinished unfinished = data == Data.Foreign ? Unfinished.None : model.Unfinished;
        EtcdTopology installed = TopologyOf(model, data == Data.Empty ? Data.Own : data);

        // The manifests of the first members keep --initial-cluster-state=new, which makes a host without data dangerous.
        string manifest = model.IsStacked ? KubeadmManifest(installed, index) : EtcdManifest.Write(
            installed with { ClusterId = null, ImageTag = model.IsHeld(index) ? "3.4.23-0" : "3.5.16-0" }, member);
        IReadOnlyList<string> command = ManifestDifference.CommandOf(manifest)!;
        EtcdProcess[] processes = etcd == Pod.Running
            ? [new(1, 1, "", UsesOwnData: true, [], command, EtcdCommandLine.Read(command, [], []))]
            : [];
        EtcdDataOwner owner = data switch
        {
            Data.Empty => EtcdDataOwner.None,
            _ when data == model.Expected => EtcdDataOwner.ThisMember,
            _ => EtcdDataOwner.AnotherCluster,
        };
        HostEtcd host = new(
            processes, processes, IsKubeletRunning: true, etcd is Pod.Running or Pod.Exited ? manifest : null, new(owner, $"{data} data"))
        {
            Stopped = etcd == Pod.Stopped ? manifest : null,
            Kubeconfig = model.IsStacked ? "/etc/kubernetes/kubelet.conf" : null,
            DataIds = data == Data.Empty ? null : new WalMetadata((ulong)index + 1, Convert.ToUInt64(installed.ClusterId, 16)),
        };
        PlacedCertificate ownCa = unfinished is Unfinished.CaRotationHere or Unfinished.CaRotationElsewhere ? BothCas : CaFile;
        Dictionary<(string, string), PlacedCertificate> leaves = data switch
        {
            Data.Foreign => ForeignLeaves,
            Data.Older when model.Workstation == Workstation.OldCertificates => OldLeaves,
            _ => Leaves,
        };
        Dictionary<string, PlacedCertificate> certificates = new()
        {
            [KubeadmCertificates.CaName] = data == Data.Foreign ? new(OtherCa.Pem, Make.Now) : ownCa,
            [Peer] = leaves[(member.Name, Peer)],
        };
        bool isSwapped = unfinished == Unfinished.RestoreSwapped;
        string token = isSwapped ? $"token-{Data.Own}" : "token-next";
        string restoredId = EtcdIds.Hex(EtcdIds.ClusterId(installed with { InitialClusterToken = token, ClusterId = null }));
        RestoreRecord? restore = ModelCluster.IsRestore(unfinished)
            ? new(token, $"{RestoredSnapshot} for {restoredId} by image", new(1, 2), isSwapped, HasFile: true, IsReady: false)
            {
                HasStayedStopped = etcd == Pod.NoManifest ? true : null,
            }
            : null;
        OperationRecord[] records = unfinished switch
        {
            Unfinished.UpgradeHoldsFirst or Unfinished.UpgradeHoldsLast => [new UpgradeRecord("3.5.16")],
            Unfinished.CaRotationHere or Unfinished.CaRotationElsewhere => [new RotationRecord(StagingPath, "ann@laptop")],
            Unfinished.Repair => [new MemberChangeRecord(MemberAction.Repair, $"infra{size - 1}")],
            _ => [],
        };
        return new(new HostFacts(member, $"ubuntu@{member.Address}", host, certificates, restore, records))
        {
            AppliedSettings = new(HasCaKey: true, null),
            Records = [new(TimelineOf(model, data), data == Data.Foreign ? OtherUid : Uid, Revision: 2)],
        };
    }

    private static ClusterView ViewOf(ModelCluster model, EtcdTopology topology)
    {
        Data? live = model.Live;
        string? clusterId = live is null ? null : TopologyOf(model, live.Value).ClusterId;
        string leader = $"{model.Indexes.FirstOrDefault(model.IsServing) + 1}";
        return new()
        {
            Hosts = new Dictionary<string, HostEtcd>(),
            Leader = live is null ? null : (leader, 1),
            Quorum = new()
            {
                Topology = topology,
                ClusterId = clusterId,
                IsMemberListKnown = live is not null,
                Members = [.. model.Indexes.Where(i => live is null || model.RoleIn(live.Value, i) != Role.Removed).Select(Entry)],
            },
        };

        EtcdQuorumMember Entry(int i)
        {
            ModelHost host = model.Hosts[i];
            string id = $"{i + 1}";
            bool isServing = model.IsServing(i);
            bool answers = model.Runs(i) && host.Data is Data.Own or Data.Older;
            bool isLearner = model.RoleIn(live ?? host.Data, i) == Role.Learner && (live is not null || answers);
            bool follows = answers && host.Data == live;
            bool isKnownToBeStopped = host.IsReachable && !model.Runs(i);
            (EtcdServingState state, string reason) = (isServing, answers, isKnownToBeStopped) switch
            {
                (true, _, _) => (EtcdServingState.Serving, ""),
                (_, true, _) => (EtcdServingState.NotServing, "no leader"),
                (_, _, true) => (EtcdServingState.NotServing, "connection refused"),
                _ => (EtcdServingState.Unknown, "connection refused"),
            };
            EtcdEndpointHealth health = new() { Endpoint = "", Member = Members[i], Healthy = follows, Took = default };
            return new()
            {
                Name = Members[i].Name,
                Id = live is not null || answers ? id : null,
                Member = Members[i],
                PeerUrls = live is null ? [] : [$"https://{Members[i].Address}:2380"],
                IsLearner = isLearner,
                IsLeader = isServing && id == leader,
                ServingState = state,
                Reason = reason,
                Health = !answers ? health : health with
                {
                    HasQuorum = isServing,
                    MemberId = id,
                    ClusterId = TopologyOf(model, host.Data).ClusterId,
                    LeaderId = follows ? leader : null,
                    Version = model.IsHeld(i) ? "3.4.23" : "3.5.16",
                    Warning = host.Data == model.Expected ? "" : "another cluster ID",
                },
            };
        }
    }
}
