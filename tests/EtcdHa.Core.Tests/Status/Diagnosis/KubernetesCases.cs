using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Cluster.Rules;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Documents.StaticPods;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The part of the <see cref="Casebook"/> in which every member is healthy. The cases named "healthy" must be Ok.</summary>
internal static class KubernetesCases
{
    private const string Address = "10.0.0.20";
    private const string Balancer = "https://etcd.example:2379";

    private static readonly KubernetesUse Used = new(HasData: true, [Address], [Address]);
    public static readonly KubernetesUse Idle = Used with { Leases = [] };

    public static readonly ApiServerFacts Running = new(
        ApiServerManifest.Read(ApiServerManifestTests.OfKubeadm), ApiServerManifestTests.OfKubeadm, PathState.Absent, [new(1, 1, [])],
        true);

    private static readonly ApiServerFacts Exited = Running with { Processes = [] };
    private static readonly ApiServerFacts Absent = Exited with { Manifest = null, Text = "" };

    public static IReadOnlyDictionary<string, Func<StatusFacts>> All { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["healthy: before kubeadm init"] = () => With(KubernetesUse.None, Host(Absent, answers: null)),
        ["healthy: behind a load balancer"] = () => With(Used, Host(Running, Behind(isOfCluster: true))),
        ["healthy: an API server that keeps no lease"] = () => With(Idle, Host(Running, Working)),
        ["healthy: an API server that the topology does not list"] = () => With(Used),
        ["healthy: an API server on a member's host is not listed"] = () => With(Used, OnMember(Host(Running, Working))),
        ["healthy: the members and the API server trust the company's root"] = TrustingRoot,
        ["healthy: only the API server trusts the company's root"] = () => With(Used, WithRoot(Host(Running, Working))),
        ["healthy: etcd and Kubernetes have the same CA"]
            = () => With(Used with { ClientCas = Healthy.Staged.Ca!.Documents }, Host(Running, Working)),
        ["healthy: a drill"] = () => With(Idle) with { Topology = Healthy.Topology with { ControlPlane = [] } },
        ["healthy: elections during restarts"] = () => Logging([.. Elections(), .. Every(LogEventKind.Start, 5)]),
        ["healthy: one restart"] = () => Logging(Restart(60)),
        ["healthy: a stranger's certificate is rejected"] = () => Logging(Rejections("10.9.9.9")),
        ["healthy: a high latency and frequent warnings"] = ()
            => Logging(Every(LogEventKind.Warning, 20, "apply request took too long")) with
            {
                Measurements =
                [
                    new() { Topology = Healthy.Topology, Member = First, Metric = EtcdMetric.WalFsync, Value = 0.15, Limit = 0.01 },
                    new()
                    {
                        Topology = Healthy.Topology,
                        Member = First,
                        Metric = EtcdMetric.PeerRoundTrip,
                        Peer = "infra1",
                        Value = 0.4,
                        Limit = 0.15,
                    },
                ],
            },

        ["kubernetes: no lease, and an unlisted host"] = () => With(Idle),
        ["kubernetes: no lease, and no address"] = () => With(Idle with { Endpoints = [] }),
        ["kubernetes: no lease, and several unlisted hosts"] = () => With(Idle with { Endpoints = [Address, "10.0.0.21"] }),
        ["kubernetes: no lease, and a member's API server uses another etcd"]
            = () => With(Idle, OnMember(Host(Running, Behind(isOfCluster: false)))),
        ["kubernetes: one of two manifests was moved away"] = () => With(
            Used with { Leases = ["10.0.0.21"] }, Host(Absent, answers: null) with { HasAdminConfig = true }),
        ["kubernetes: the manifest was moved away"] = () => With(Idle, Host(Absent, answers: null)),
        ["kubernetes: old endpoints"] = () => With(Idle, Host(Exited, OldEndpoints)),
        ["kubernetes: old endpoints on an unlisted host"] = () => With(Used, OnMember(Host(Exited, OldEndpoints))),
        ["kubernetes: the only endpoint is one member"] = () => With(Used, Host(WithOneEndpoint, Working)),
        ["kubernetes: a closed client port"]
            = () => With(Idle, Host(Exited, Down with { Endpoints = [Working.Endpoints[0] with { Error = "no answer within 5 s" }] })),
        ["kubernetes: an expired client certificate"]
            = () => With(Idle, Host(Exited, Down) with { Certificates = [Client(EtcdCertificateState.Expired, "expired")] }),
        ["kubernetes: a restart is needed, and the encryption configuration is newer than the API server"] = () => With(
            Used, Host(WithNewerEncryption, Working with { CacheRevision = 900, EtcdRevision = 200 })),
        ["kubernetes: only the running API server has the key of some Secrets"]
            = () => With(Used, Host(WithNewerEncryption, Working) with { KeysOnlyInMemory = [new("aescbc", "key1")] }),
        ["kubernetes: no broken link"] = () => With(Idle, Host(Exited, Down with { Pod = new([], [], "unknown flag: --typo") })),
        ["kubernetes: a dead control plane endpoint"] = ()
            => With(Used, Host(Running, Working with { EndpointError = "no route to host" })),
        ["kubernetes: a dead control plane endpoint, and an expired certificate"] = ()
            => With(Used, Host(Running, Working with { EndpointError = "no route to host", Expired = ["scheduler.conf"] })),
        ["kubernetes: the API server uses another etcd"] = () => With(Idle, Host(Running, Behind(isOfCluster: false))),
        ["kubernetes: a restore under a running API server"]
            = () => With(Used, Host(Running, Working with { CacheRevision = 1067, EtcdRevision = 474 })),
        ["kubernetes: outdated files"] = () => With(Used, Host(Running, Working with { OutdatedEndpoints = ["https://10.0.0.5:2379"] }) with
        {
            Certificates = [Client(EtcdCertificateState.WrongCa, "signed by another CA")],
        }),

        ["kubernetes: a backup of the manifest is in its folder"]
            = () => With(Idle, Host(Exited with { OtherManifest = ApiServerFacts.Path + ".bak" }, Down)),
        ["kubernetes: the administrator has no permissions"]
            = () => With(Used, Host(Running, Down with { IsForbidden = true, Problem = "Error from server (Forbidden)" })),
        ["healthy: rejected certificates before a restart"] = () => Logging([.. Rejections("10.0.0.7"), new(LogEventKind.Start, default)]),

        ["hold: volumes are not retained"] = () => Held(Listed(LiveCluster.WithLostClaim()) with { VolumesAtRisk = 2 }),
        ["hold: all volumes are retained"] = () => Held(Listed(new())),
        ["hold: an owner and a namespace are lost"] = () => Held(Listed(LiveCluster.WithLostOwner(pods: 1))),
        ["hold: thousands of objects would be deleted"] = () => Held(Listed(LiveCluster.WithLostOwner(pods: 5000))),
        ["hold: the type of an owner cannot be listed"] = ()
            => Held(Listed(LiveCluster.WithLostOwner(pods: 1).Without("widgets.example.com"))),
        ["hold: the objects were not listed in time"] = ()
            => Held(Listed(new LiveCluster().Without("pods"))) with { IsCutOff = true, Timeout = TimeSpan.FromSeconds(60) },
        ["hold: the host has no kubectl"] = () => Held(new()),
        ["hold: the API server is down"] = () => Held(new(), Down),
        ["hold: a Secret is damaged"] = () => Held(Damaged, Down with { Problem = "informer-sync failed" }),
        ["hold: a Secret is damaged, and a backup exists"] = () => WithBackup(Held(Damaged)),
        ["hold: no object under the Secret's encryption key is readable"] = ()
            => WithBackup(Held(Damaged with { UnreadableDespiteEncryptionKey = [] })),
        ["kubernetes: a Secret is unreadable outside a hold"] =
            () => WithBackup(With(Used, Host(Running, Working) with { Objects = Damaged })),
        ["kubernetes: only another API server can read a Secret"] = () => WithBackup(With(
            Used, Host(Running, Working) with { Objects = Damaged },
            Host(Running, Working) with { Host = "cp1", Objects = new() { UnlistableTypes = [], Readable = Damaged.Unreadable } })),
        ["kubernetes: the cluster was emptied"] = () => EmptiedClusterTests.Emptied,
        ["kubernetes: kubeadm-config is missing, and no control plane is listed"] = () => EmptiedClusterTests.Unlisted,
        ["hold: the control plane is unknown"] = ()
            => With(Used).WithHosts(host => host with { Operations = [new(OperationKind.ControllerHold)] }),

        ["log: a slow disk"] = () => Logging(Every(LogEventKind.SlowSync, 6, "6.01s")),
        ["log: frequent elections"] = () => Logging(Elections()),
        ["log: a member's certificate is rejected"] = () => Logging(Rejections("10.0.0.7")),
        ["log: etcd keeps being killed"] = Killed,
        ["log: etcd keeps being killed for lack of memory"] = () => Killed() with
        {
            Causes = new(
                [new(EtcdFindingId.OutOfMemory, First, "etcd was killed", Effect.MayStartPod, "Add memory.") { Stops = [First.Name] }], []),
        },
    };

    private static EtcdMember First => Healthy.Topology.Members[0];

    private static ApiServerFacts WithNewerEncryption
        => Running with { Processes = [new(1, 1, []) { NewerEncryptionFile = "/etc/kubernetes/enc/enc.yaml" }] };

    private static ApiServerFacts WithOneEndpoint
    {
        get
        {
            string text = ApiServerManifestTests.OfKubeadm.Replace(",https://10.0.0.7:2379", "", StringComparison.Ordinal);
            return Running with { Manifest = ApiServerManifest.Read(text), Text = text };
        }
    }

    private static ApiServerAnswers Working => new([new("https://10.0.0.6:2379", First)]) { Works = true };

    public static ApiServerAnswers Down => Working with { Works = false, Problem = "it is not running" };

    private static ApiServerAnswers OldEndpoints => Down with { Endpoints = [new("https://10.0.0.5:2379", null) { Error = "no route" }] };

    private static ApiServerAnswers Behind(bool isOfCluster)
        => Working with { Endpoints = [new(Balancer, null) { IsOfCluster = isOfCluster }] };

    public static ControlPlaneCheck Host(ApiServerFacts server, ApiServerAnswers? answers)
        => new("cp0", []) { Addresses = [Address], ApiServer = server, Answers = answers };

    private static ListedObjects Damaged
    {
        get
        {
            ObjectKey[] secret = [ObjectKey.Below("secrets", "shop/db")!];
            ListedObjects listed = Listed(new LiveCluster().Without("secrets"));
            return listed with { UnlistableTypes = ["secrets"], Unreadable = secret, UnreadableDespiteEncryptionKey = secret };
        }
    }

    private static ListedObjects Listed(LiveCluster cluster)
        => new() { VolumesAtRisk = 0, UnlistableTypes = [], Forecast = cluster.Forecast() };

    private static StatusFacts WithBackup(StatusFacts facts) => facts with { Backups = [DetailedFacts.Backup(facts, 1)] };

    private static StatusFacts Held(ListedObjects objects, ApiServerAnswers? answers = null)
        => With(Used, Host(Running, answers ?? Working) with { Stopped = [StoppedControlPlane.Held], Objects = objects });

    private static ControlPlaneCheck OnMember(ControlPlaneCheck host)
        => host with { Host = First.Name, Member = First, IsListed = false, Addresses = [First.Address, Address] };

    public static StatusFacts With(KubernetesUse use, params ControlPlaneCheck[] hosts) => Healthy with
    {
        Topology = Healthy.Topology with { ControlPlane = hosts.Any(host => host.IsListed) ? [new("cp0")] : null },
        Kubernetes = use,
        ControlPlane = hosts,
    };

    private static StatusFacts TrustingRoot()
    {
        ControlPlaneCheck server = WithRoot(Host(Running, Working));
        return WithHosts(
            With(Used, server) with { Staged = Healthy.Staged with { Ca = server.Ca } },
            host => host with
            {
                Certificates = host.Certificates.ToDictionary(file => file.Key, file => file.Value == host.Ca ? server.Ca! : file.Value),
            });
    }

    private static ControlPlaneCheck WithRoot(ControlPlaneCheck host) => host with
    {
        Ca = new(Healthy.Staged.Ca!.Pem + CompanyCa.Root.Pem, Make.Now),
        Certificates = [Client(EtcdCertificateState.MultipleCas, "2 CAs are trusted") with { Name = "etcd/ca" }],
    };

    private static EtcdCertificateStatus Client(EtcdCertificateState state, string problem) => new()
    {
        Topology = Healthy.Topology,
        Source = EtcdCertificateSource.ControlPlane,
        Name = "apiserver-etcd-client",
        Path = "/etc/kubernetes/pki/apiserver-etcd-client.crt",
        Findings = [new(state, problem)],
    };

    private static StatusFacts Logging(params IEnumerable<LogEvent> events)
        => WithFirstHost(
            Healthy, host => host with { RecentLog = new RecentLog([.. events.OrderBy(one => one.Age)], TimeSpan.FromDays(1)) });

    private static StatusFacts Killed() => Logging(Restart(40), new(LogEventKind.Ready, TimeSpan.FromSeconds(98)), Restart(100));

    private static LogEvent Restart(int secondsAgo) => new(LogEventKind.Start, TimeSpan.FromSeconds(secondsAgo)) { IsRestart = true };

    private static IEnumerable<LogEvent> Every(LogEventKind kind, int count, string value = "")
        => Enumerable.Range(1, count).Select(number => new LogEvent(kind, number * TimeSpan.FromSeconds(30), value));

    private static IEnumerable<LogEvent> Elections()
        => Every(LogEventKind.Election, 5).Select((one, term) => one with { Value = $"{term}" });

    private static IEnumerable<LogEvent> Rejections(string address) => Every(LogEventKind.CertificateError, 3, address)
        .Select(one => one with { Text = "rejected connection on client endpoint: x509: certificate has expired" });
}
