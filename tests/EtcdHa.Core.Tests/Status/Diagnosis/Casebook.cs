using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Named situations, as facts. After you add, change or delete one, run <c>build.ps1 -Task Approve -Part casebook</c>. It needs no lab.
/// <see cref="CauseCases"/> has the faults of a host.
/// </summary>
internal static class Casebook
{
    public const string Panic = "panic: freepages: failed to get all reachable pages";
    public const string BadLog = "failed to read WAL, cannot be repaired: walpb: crc mismatch";

    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };
    private static readonly ModelHost Stopped = Up with { Pod = Pod.Stopped };
    private static readonly ModelHost Disabled = Up with { Pod = Pod.NoManifest };
    private static readonly ModelHost Dead = Exited with { IsReachable = false };
    private static readonly ModelHost Wiped = Exited with { Data = Data.Empty };
    private static readonly ModelHost Blank = Disabled with { Data = Data.Empty };
    private static readonly ModelHost Old = Up with { Data = Data.Older };
    private static readonly ModelHost ReadOnly = Exited with { Trouble = Trouble.FixableCause };
    private static readonly ModelHost Empty = Up with { Trouble = Trouble.StartedEmpty };
    private static readonly ModelHost EmptyWithoutDisk = Up with { Trouble = Trouble.Unmounted };
    private static readonly ModelHost DownWithoutDisk = Exited with { Trouble = Trouble.Unmounted };

    public static IReadOnlyDictionary<string, Func<StatusFacts>> Cases { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["healthy: three members"] = () => Healthy,
        ["healthy: single node"] = () => Stacked(Up),
        ["healthy: reached through SSH, and locked"] = () => Locked() with { Tunneled = Healthy.Topology.Members },
        ["install: nothing is installed"] = () => New(External(Blank, Blank, Blank)) with { Snapshots = [] },
        ["install: no member has ever started"] = () => New(External(Wiped, Wiped, Wiped)) with { Snapshots = [] },

        ["member: stopped on purpose"] = () => External(Up, Up, Stopped),
        ["member: exited"] = () => External(Up, Up, Exited),
        ["member: dead host"] = () => External(Up, Up, Dead),
        ["member: dead stacked node"] = () => Stacked(Dead, Up, Up),
        ["member: slow host"] = () => External(Up, Up, Dead with { Trouble = Trouble.Slow }),
        ["member: wiped"] = () => External(Up, Wiped, Up),
        ["member: wiped stacked node"] = () => Stacked(Up, Wiped, Up),
        ["member: wiped service"] = () => Service(External(Blank, Up, Up)),
        ["member: damaged database"] = () => Logging(Stacked(Exited, Up, Up), Panic),
        ["member: damaged log"] = () => Logging(External(Exited, Up, Up), BadLog),
        ["member: a copy of another member's data"] = () => WithLastHost(
            External(Up, Up, Exited), host => host with { Etcd = host.Etcd with { DataIds = Healthy.Hosts[1].Etcd.DataIds } }),
        ["member: learner"] = () => External(Up, Up, Up with { Role = Role.Learner }),
        ["member: removed with etcdctl"] = () => External(Up, Up, Up with { Role = Role.Removed }),
        ["member: added with etcdctl"] = () => WithStranger(name: "infra9"),
        ["member: a failed join"] = () => WithStranger(name: null),
        ["member: host of another cluster"] = () => External(Up, Up, Up with { Data = Data.Foreign }),

        ["peer URL: a loopback URL on a single node"] = () => WithPeerUrl(Stacked(Up), "https://127.0.0.1:2380", false, true),
        ["peer URL: a loopback URL in a guessed member list"]
            = () => Guessed(WithPeerUrl(Stacked(Up), "http://localhost:2380", false, true)),
        ["peer URL: a loopback URL and a failed join"] = () => WithPeerUrl(
            Stacked(Up, Wiped with { Role = Role.Learner }), "http://localhost:2380", false, true),
        ["peer URL: a loopback URL of a dead host"] = () => WithPeerUrl(Stacked(Dead, Up, Up), "http://localhost:2380", null, null),
        ["peer URL: an old address of a service"] = () => Service(WithPeerUrl(Healthy, "https://10.0.0.99:2380", false, true)),
        ["peer URL: an old address that drops packets"] = () => WithPeerUrl(Healthy, "https://10.0.0.99:2380", null, true),
        ["peer URL: etcd accepts peers only on the loopback address"] = () => WithFirstHost(
            WithPeerUrl(Stacked(Up), "https://127.0.0.1:2380", null, false), ListeningOnLoopback),
        ["peer URL: a loopback URL comes before the member's own"]
            = () => WithPeerUrl(Stacked(Up), "https://127.0.0.1:2380,https://10.0.0.6:2380", null, null),
        ["peer URL: neither URL answers"] = () => WithPeerUrl(Healthy, "https://10.0.0.99:2380", null, false),
        ["healthy: the member list has another name of the host"] = () => WithPeerUrl(Healthy, "https://infra0.example:2380", true, true),
        ["healthy: the member list has a second peer URL"]
            = () => WithPeerUrl(Healthy, "https://10.0.0.6:2380,https://10.0.1.6:2380", null, null),

        ["quorum: all members have exited"] = () => External(Exited, Exited, Exited),
        ["quorum: no member answers"] = () => WithoutAnswers(row => row with { IsRouteBlocked = true }),
        ["quorum: a failed join has left a second voter"] = () => Stacked(Exited).WithHosts(host => host with
        {
            Etcd = host.Etcd with { Own = Healthy.Hosts[0].Etcd.Own },
            Database = host.Summary with
            {
                Members = new([Healthy.Snapshots[0].Content.Members[0], new("2", "") { PeerUrls = ["https://10.0.0.7:2380"] }], []),
            },
        }),
        ["quorum: only a reinstalled host has a client key"]
            = () => WithoutTrustedKey(External(Up with { Data = Data.Foreign }, Dead, Dead)),
        ["quorum: only the configuration of a wiped member names its peer"]
            = () => External(Wiped).WithHosts(host => host with { KubeadmConfig = "initial-cluster: infra1=https://10.0.0.7:2380" }),
        ["quorum: two dead hosts"] = () => External(Up, Dead, Dead),
        ["quorum: two dead stacked nodes"] = () => Stacked(Up, Dead, Dead),
        ["quorum: two dead services"] = () => Service(External(Dead, Dead, Up)),
        ["quorum: two wiped members"] = () => External(Up, Wiped, Wiped),
        ["quorum: two wiped members and full disks"] = () => External(Up, Wiped, Wiped).WithHosts(h => h with { FreeBytes = 50 << 20 }),
        ["quorum: an empty voter beside a dead host"] = () => External(Wiped, ReadOnly, Dead),
        ["quorum: single node with a damaged database"] = () => Guessed(Bare(Logging(Stacked(Exited), Panic))),
        ["quorum: single node with a damaged database and no backup"] = () => Logging(Stacked(Exited), Panic) with { Snapshots = [] },
        ["quorum: single node with a damaged log"] = () => Logging(Stacked(Exited), BadLog),

        ["cause: read-only disk"] = () => External(Up, Up, ReadOnly),
        ["cause: read-only disk beside a dead host"] = () => External(Up, Dead, ReadOnly),
        ["cause: read-only disk of a single node"] = () => Stacked(ReadOnly),
        ["cause: read-only disk of a wiped member"] = () => External(Up, Up, ReadOnly with { Data = Data.Empty }),

        ["disk: I/O error on one member"] = () => Unreadable(External(Exited, Up, Up), "/var/lib/etcd"),
        ["disk: I/O error on the only member"] = () => Unreadable(External(Exited), "/var/lib/etcd"),
        ["disk: I/O error on the only member, which is stopped"] = () => Unreadable(External(Stopped), "/var/lib/etcd"),
        ["disk: I/O error on a member that still serves"] = () => Unreadable(Healthy, "/var/lib/etcd"),
        ["disk: I/O error beside a dead host"] = () => Unreadable(External(Exited, Up, Dead), "/var/lib/etcd"),
        ["disk: I/O error on a shared file system"] = () => Unreadable(Logging(Stacked(Exited), Panic), "/var"),
        ["disk: I/O error in the backup folder"] = ()
            => WithFirstHost(Healthy, host => host with { ReadFailures = [new("/var/lib/etcdha/backups", "Input/output error", null)] }),
        ["disk: not mounted on one member"] = () => External(Up, Up, DownWithoutDisk),
        ["disk: not mounted on a single node"] = () => Stacked(EmptyWithoutDisk),
        ["disk: not mounted on three stacked nodes"] = () => Stacked(EmptyWithoutDisk, DownWithoutDisk, DownWithoutDisk),
        ["disk: not mounted on three members"] = () => External(EmptyWithoutDisk, EmptyWithoutDisk, EmptyWithoutDisk),
        ["disk: mounted again on two of three members"] = () => External(Stopped, Stopped, EmptyWithoutDisk),
        ["disk: two members have rejoined without it"] = () => Healthy.WithHosts(
            host => host == Healthy.Hosts[0]
                ? host
                : host with { Etcd = host.Etcd with { MissingMount = new("/var/lib/etcd", "/etc/fstab") } }),
        ["disk: two mounted disks have older data"] = ()
            => WithFirstHost(External(Up, Stopped, Stopped), h => h.WithPosition(new(260, 9, 2))),
        ["disk: not mounted since before the import"] = ()
            => Bare(External(EmptyWithoutDisk, EmptyWithoutDisk, Empty)) with { Snapshots = [] },
        ["disk: the last survivor has rejoined without it"] = () => External(Up, Dead, Dead)
            .WithHosts(host => host with { HasUidKey = true, Etcd = host.Etcd with { MissingMount = new("/var/lib/etcd", "/etc/fstab") } }),
        ["disk: the mounted data lists more members"] = () => Stacked(Stopped).WithHosts(
            host => host.WithMembers(new(Healthy.Snapshots[0].Content.Members, []))),

        ["data: all members have started empty"] = () => External(Empty, Empty, Empty),
        ["data: two members have started empty"] = () => External(Empty, Empty, Exited),
        ["data: the first node has started empty"] = () => Stacked(Empty, Exited, Exited),
        ["data: the first node has started empty beside wiped nodes"] = () => Stacked(Empty, Wiped, Wiped),
        ["data: a single node has started empty, with an etcdctl snapshot"] = () => Bare(Stacked(Empty)),
        ["data: the hosts were reverted to before a restore"] = () => External(Old, Old, Old),
        ["data: every node was restored by hand"] = RestoredByHand,
        ["data: every node was restored by hand, and the staging folder has no CA"]
            = () => RestoredByHand() with { Staged = Healthy.Staged with { Ca = null, HasCaKey = false } },
        ["data: one member differs"] = () => Compared(EtcdDataState.Consistent, EtcdDataState.Consistent, EtcdDataState.Inconsistent),
        ["data: the majority has started empty, and has no UID key"] = () => WithEmptiedMajority(),
        ["data: three of five have started empty, and have no UID key"] = () => WithEmptiedMajority(5, isMajorityAhead: false),
        ["data: no majority"] = () => Compared(EtcdDataState.NoMajority, EtcdDataState.NoMajority, EtcdDataState.NoMajority),
        ["data: no member commits anything"] = () => WithHealth(Healthy, row => row with
        {
            Healthy = false,
            Error = "Unable to fetch the alarm list: etcdserver: request timed out",
            HasCommitTimedOut = true,
        }),
        ["data: the database is full"] = () => WithHealth(Healthy, row => row with { Alarms = ["NOSPACE"] }),
        ["data: the database is nearly full"] = () => WithHealth(Healthy, row => row with { DbSize = 900 << 20, DbSizeQuota = 1 << 30 }),

        ["copies: the survivor is older than the backup"] = ()
            => External(Up, Dead, Dead).WithHosts(h => h.WithPosition(new(18, 30, 2))),
        ["copies: the survivor has not run since a crash"] = () => Stacked(Exited, Dead, Dead)
            .WithHosts(h => h with { Etcd = h.Etcd with { IsKubeletRunning = false } }),
        ["copies: a backup of a rehearsal"] = () => WithFork(Healthy),
        ["copies: a second disaster, with files from before the first"]
            = () => WithFork(External(Blank, Blank, Blank)).WithHosts(h => h with { Records = [] }),
        ["copies: a lost site and an etcdctl snapshot"] = () => Bare(New(External(Blank, Blank, Blank))),
        ["copies: a new cluster and the snapshot of a lost one"] = () => Bare(Stacked(Up)) with
        {
            Snapshots = [new(ModelFacts.Snapshot(Healthy.Topology, "/prod/old.db", 900) with { ClusterUid = ModelFacts.OtherUid })],
        },
        ["copies: the newest backup has an unreadable description"] = () => External(Wiped, Wiped, Wiped) with
        {
            Snapshots =
            [
                .. Healthy.Snapshots,
                new(ModelFacts.Snapshot(Healthy.Topology, "/prod/new.db", 90) with { ClusterUid = ModelFacts.Uid })
                {
                    DescriptionProblem = "backup.json is empty",
                },
            ],
        },
        ["copies: the data was moved aside by hand"] = MovedAside,
        ["copies: a scheduled backup is newer than the folder"] = () => WithFirstHost(External(Wiped, Wiped, Wiped), host => host with
        {
            Backups = [new("/var/lib/etcd-backups/1.db", Healthy.ClusterId!, ModelFacts.Now.AddHours(1), 90) { Uid = ModelFacts.Uid }],
        }),
        ["copies: the restored node does not answer"] = () => BesideRestored(Stacked(Exited, Dead, Exited)),
        ["copies: an old node has returned beside the restored one"] = ()
            => BesideRestored(WithHealth(Stacked(Exited, Dead, Up), row => row.MemberId is null ? row : row with { ClusterId = "f0" })),

        ["import: the manifest was moved away"] = () => Assumed(Stacked(Disabled)).WithHosts(host => host with
        {
            MovedManifest = new("/root/etcd.yaml", Healthy.Hosts[0].Etcd.Manifest!, Healthy.Hosts[0].Etcd.NextStart!),
        }),
        ["import: neither a manifest nor the data was found"] = () => Assumed(External(Blank)),
        ["import: the data directory is in no volume"] = () => Assumed(Stacked(Empty)).WithHosts(
            host => host with { Etcd = WithManifest(host.Etcd, "--data-dir=/var/lib/etcd", "--data-dir=/restored") }),
        ["import: the data of services was not inspected"] = () => Assumed(Service(External(Blank, Blank, Blank))),
        ["import: kubeadm init on an etcd host"] = () => WithFirstHost(
            Healthy with { Kubernetes = new KubernetesUse(HasData: true, ["10.0.0.6"], []) },
            host => host with { HasApiServer = true, OverridingDropIn = "/etc/systemd/system/kubelet.service.d/20-etcd.conf" }),
        ["healthy: an outdated kubeadm file"] = () => WithFirstHost(Healthy, host => host with
        {
            KubeadmFile = new("/root/kubeadmcfg.yaml", new() { ApiVersion = "v1beta4", ExtraArgs = [new("election-timeout", "5000")] }),
        }),

        ["unfinished: restore"] = ()
            => ModelFacts.Of(new ModelCluster([Disabled, Disabled, Disabled], Unfinished.RestorePrepared).Stacked()),
        ["unfinished: upgrade"] = () => ModelFacts.Of(new([Up, Up, Up], Unfinished.UpgradeHoldsLast)),
        ["unfinished: CA rotation with a member down"] = () => ModelFacts.Of(new([Up, Up, Exited], Unfinished.CaRotationHere)),
        ["unfinished: operation of a newer version"] = () => Healthy.WithHosts(h => h with { Operations = [new UnknownRecord("Future")] }),
        ["unfinished: operation of a newer version, and no quorum"]
            = () => External(Up, Stopped, Stopped).WithHosts(h => h with { Operations = [new UnknownRecord("Future")] }),
        ["unencrypted copies of the backups"] = () => WithBackupScript(BackupScript.Revision, new() { Command = "rclone" }),
        ["backup script of an older version"] = () => WithBackupScript(BackupScript.Revision - 1),
        ["backup script of a newer version"] = () => WithBackupScript(BackupScript.Revision + 1),
        ["unfinished: repair"] = () => ModelFacts.Of(new([Up, Up, Blank with { Role = Role.Learner }], Unfinished.Repair)),
        ["unfinished: migration"] = () => Stacked(Up, Up, Up).WithHosts(h => h with { Operations = [new MigrationRecord(["e=10.0.1.1"])] }),
        ["unfinished: restore of objects"]
            = () => Healthy with { ControlPlane = [new("cp0", []) { ObjectRestore = new("/prod/backup.db", "ann@laptop") }] },

        ["upkeep: restored from another workstation"] = () => ModelFacts.Of(new([Up, Up, Up], Workstation: Workstation.OldClusterId)),
        ["upkeep: the certificates expire soon"] = () => Healthy with { Now = ModelFacts.Now.AddDays(350) },
        ["upkeep: the certificates have expired"] = () => Healthy with { Now = ModelFacts.Now.AddDays(400) },
        ["upkeep: the certificates have expired, and the CA key is lost"] = ExpiredWithoutCaKey,
        ["upkeep: a bad network"] = BadNetwork,
        ["upkeep: a host was edited"] = Edited,
        ["upkeep: the backups fail"] = FailingBackups,
        ["upkeep: authentication is enabled"] = () => Compared(EtcdDataState.Consistent, EtcdDataState.Consistent, EtcdDataState.Unknown),
    }.Concat(KubernetesCases.All).Concat(ApiServerCases.All).Concat(SalvageCases.All).Concat(CauseCases.All).Concat(HazardCases.All)
        .Concat(NameCases.All).ToDictionary();

    public static StatusFacts External(params ModelHost[] hosts) => ModelFacts.Of(new(hosts));

    public static StatusFacts Stacked(params ModelHost[] hosts) => ModelFacts.Of(new ModelCluster(hosts).Stacked());

    public static StatusFacts Assumed(StatusFacts facts)
    {
        EtcdTopology topology = facts.Topology with { Members = [.. facts.Topology.Members.Select(Mark)] };
        EtcdQuorum quorum = facts.Quorum with
        {
            Topology = topology,
            Members = [.. facts.Quorum.Members.Select(entry => entry with { Member = Mark(entry.Member!) })],
        };
        return (facts.WithHosts(host => host with { Member = Mark(host.Member) }) with { Topology = topology })
            .With(facts.View with { Quorum = quorum });

        static EtcdMember Mark(EtcdMember member) => member with { UnknownSettings = "its manifest was unusable" };
    }

    public static StatusFacts Service(StatusFacts facts)
        => facts with { Topology = facts.Topology with { ManagedBy = EtcdManager.Systemd } };

    private static StatusFacts Guessed(StatusFacts facts) => facts with { Topology = facts.Topology with { MemberListGuessed = true } };

    private static StatusFacts New(StatusFacts facts) => facts.WithHosts(host => host with { Records = [] }) with
    {
        Topology = facts.Topology with { ClusterId = null, ClusterUid = null },
    };

    // EtcdHa has never changed this cluster, and the operator has only a snapshot from etcdctl.
    private static StatusFacts Bare(StatusFacts facts) => facts.WithHosts(host => host with { Records = [] }) with
    {
        Backups = [],
        BackupFolder = "/prod/backups",
        Snapshots =
        [
            new(ModelFacts.Snapshot(facts.Topology, "/prod/backups/snapshot.db", 50) with
            {
                ClusterUid = null,
                Keys = 40,
                Members = [.. facts.Topology.Members.Select(
                    m => new EtcdSnapshotMember("77", m.Name) { PeerUrls = [m.PeerUrl(facts.Topology)] })],
            }),
        ],
    };

    public static StatusFacts Logging(StatusFacts facts, string error)
        => WithFirstHost(facts, host => host with { LogErrors = error }) with
        {
            Causes = new([], [new(facts.Topology.Members[0], ["a full disk"], error)]),
        };

    private static StatusFacts Unreadable(StatusFacts facts, string mountPoint) => WithFirstHost(facts, host => host with
    {
        Database = host.Summary with { Position = null },
        Etcd = host.Etcd with
        {
            DataIds = null,
            Data = new(EtcdDataOwner.Unknown, "the data cannot be read"),
            ReadFailure = new("/var/lib/etcd/member/snap/db", "Input/output error", new("/dev/vdb", mountPoint, "ext4")),
        },
    });

    public static StatusFacts WithFirstHost(StatusFacts facts, Func<ExaminedHost, ExaminedHost> change)
        => facts.WithHosts(host => host == facts.Hosts[0] ? change(host) : host);

    private static StatusFacts RestoredByHand() => ModelFacts.Of(
        new ModelCluster([Up, Up, Up], Workstation: Workstation.OldClusterId).Stacked(),
        host => host with { Etcd = host.Etcd with { DataIds = new(1, host.Etcd.DataIds!.Value.ClusterId) } });

    private static StatusFacts MovedAside()
    {
        const string Database = "/var/lib/etcd.bak/member/snap/db";
        StatusFacts facts = Stacked(Blank) with { UnusableFiles = [new("/prod/cut.db", "the file is truncated", IsDamaged: true)] };
        EtcdSnapshot outline = ModelFacts.Snapshot(facts.Topology, Database, 200);
        return facts.WithHosts(h => h with { OtherDatabases = [new(Database) { Content = outline, ClusterId = facts.ClusterId }] });
    }

    private static Timeline ForkOf(StatusFacts facts) => facts.History.Current!.Next("f0", 0, TimelineOrigin.Fork, 50);

    private static StatusFacts WithFork(StatusFacts facts) => facts with
    {
        Snapshots = [.. facts.Snapshots, ModelFacts.Backup(facts.Topology, ForkOf(facts), "/prod/later.db", 1_000_000_080)],
    };

    private static StatusFacts BesideRestored(StatusFacts facts) => WithLastHost(facts, host => host with
    {
        Etcd = host.Etcd with { DataIds = new(9, 0xf0), Data = new(EtcdDataOwner.AnotherCluster, "the data has another cluster ID") },
        Database = host.Summary with { Position = new(1_000_000_080, 40, 2) },
        Records = [.. host.Records, new(ForkOf(facts), ModelFacts.Uid, 1_000_000_051)],
    });

    private static StatusFacts WithoutTrustedKey(StatusFacts facts)
    {
        var error = new EtcdCertificateException(EtcdError.ClientCertificateUntrusted, "the CA in the staging folder");
        return facts.With(ClusterView.NotQueried(facts.Topology, error.Message)) with { EtcdFailure = error };
    }

    private static StatusFacts WithStranger(string? name)
    {
        EtcdQuorumMember stranger =
            Healthy.Quorum.Members[2] with { Name = name ?? "9", Id = "9", Member = null, PeerUrls = ["https://10.0.0.9:2380"] };
        if (name is null)
        {
            stranger = stranger with { IsLearner = true, ServingState = EtcdServingState.Unknown, Health = null };
        }

        return Healthy.With(Healthy.View with { Quorum = Healthy.Quorum with { Members = [.. Healthy.Quorum.Members, stranger] } });
    }

    private static StatusFacts WithPeerUrl(StatusFacts facts, string urls, bool? listedLeads, bool? ownLeads)
    {
        EtcdQuorumMember[] members = [facts.Quorum.Members[0] with { PeerUrls = urls.Split(',') }, .. facts.Quorum.Members.Skip(1)];
        return facts.With(facts.View with { Quorum = facts.Quorum with { Members = members } }) with
        {
            PeerUrls = [new(facts.Topology.Members[0], listedLeads, ownLeads)],
        };
    }

    private static ExaminedHost ListeningOnLoopback(ExaminedHost host)
    {
        EtcdProcess etcd = host.Etcd.Own[0];
        etcd = etcd with { Settings = EtcdCommandLine.Read(["--listen-peer-urls=https://127.0.0.1:2380"], [], []) };
        return host with { Etcd = host.Etcd with { Own = [etcd] } };
    }

    private static StatusFacts Locked() => Healthy.WithHosts(host => host with
    {
        LockHolder = new()
        {
            RunId = "1",
            Owner = "ann@laptop",
            ProcessId = 7,
            Command = "Restart-EtcdMember",
            Cluster = "prod",
            State = EtcdRunState.Running,
            StartedAt = ModelFacts.Now,
            Steps = [],
        },
    });

    private static StatusFacts ExpiredWithoutCaKey()
    {
        StatusFacts facts = WithoutAnswers(row => row with { HasHandshakeTimedOut = true, HasTimedOut = true });
        EtcdQuorumMember[] silent = [.. facts.Quorum.Members.Select(m => m with { Reason = "no answer within 10 s (TLS handshake)" })];
        facts = facts.With(facts.View with { Quorum = facts.Quorum with { Members = silent } });
        facts = facts with { Now = ModelFacts.Now.AddDays(400), Staged = facts.Staged with { HasCaKey = false } };
        return WithHosts(facts, host => host with { AppliedSettings = AppliedSettings.None, IsAwaitingFirstQuorum = true });
    }

    private static StatusFacts BadNetwork()
        => WithHealth(Healthy, row => row.MemberId == "3" ? row with { RaftIndex = 10, RaftTerm = 2 } : row with { RaftIndex = 9000 }) with
        {
            Links = [new(Healthy.Topology.Members[1], Healthy.Topology.Members[2], IsConnected: false)],
        };

    private static StatusFacts Edited() => WithLastHost(
        DetailedFacts.Healthy() with { Drift = DetailedFacts.Plan(Healthy, DetailedFacts.Step(Healthy, 2)) },
        host => host with
        {
            Etcd = WithManifest(WithManifest(host.Etcd, "3.5.16-0", "3.5.15-0"), "    - etcd\n", "    - etcd\n    - --unsafe-no-fsync\n"),
            Kubelet = new("v1.32.1", [], []) { HostName = host.Member.Name },
            FileChecks = [DetailedFacts.File(Healthy, host, "/etc/kubernetes/pki/etcd/peer.key", "the mode is 0644, not 0600")],
        });

    private static StatusFacts WithBackupScript(int revision, EtcdBackupCopySettings? copy = null)
    {
        EtcdBackupScheduleSettings schedule = new() { Copy = copy };
        BackupTimerState timer = new(IsEnabled: true, HasFailed: false, null, []) { Settings = schedule, ScriptRevision = revision };
        StatusFacts facts = Healthy with { Topology = Healthy.Topology with { BackupSchedule = schedule } };
        return facts.WithHosts(h => h with { BackupTimer = timer, AppliedSettings = h.AppliedSettings with { Schedule = schedule } });
    }

    private static StatusFacts FailingBackups()
    {
        EtcdBackup backup = DetailedFacts.Backup(Healthy, 1);
        return Healthy with
        {
            Backups = [backup with { Snapshot = backup.Snapshot with { Findings = [new(EtcdSnapshotFault.Truncated, "cut off")] } }],
            Schedule = new()
            {
                Topology = Healthy.Topology,
                Time = ModelFacts.Now,
                Hosts = [new(Healthy.Topology.Members[1], EtcdBackupScheduleState.Missing, "no timer") { CopyError = "access denied" }],
            },
        };
    }
}
