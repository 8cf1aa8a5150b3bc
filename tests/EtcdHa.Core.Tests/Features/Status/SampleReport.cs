using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Tests.Spec.Topology;

namespace EtcdHa.Core.Tests.Features.Status;

/// <summary>Reports of the page's cluster as it would be found when all is right, and parts to make others of it.</summary>
internal static class SampleReport
{
    public static readonly DateTimeOffset Now = new(2026, 11, 26, 10, 44, 41, 123, TimeSpan.Zero);

    public static readonly ReportOrigin Origin = new(Now, "ada", "ws1", "1.2.3");

    public static readonly EtcdTopology Topology = Samples.Page() with { InitialClusterToken = "etcd-7f3a", KubeadmApiVersion = "v1beta4" };

    public static ClusterReport Right() => Of(Topology);

    public static ClusterReport Of(
        EtcdTopology topology,
        Func<EtcdEndpointHealth, EtcdEndpointHealth>? health = null,
        Func<ReportedHost, ReportedHost>? host = null,
        Func<ReportMaterial, ReportMaterial>? material = null) => ReportBuilder.Build((material ?? (m => m))(new ReportMaterial(
            topology,
            [.. topology.Members.Select(m => (host ?? (h => h))(Host(m)))],
            [.. topology.Members.Select((m, i) => (health ?? (h => h))(Health(topology, m, i)))],
            Origin)
        {
            Pending = Plan(topology),
        }));

    /// <summary>No host could be looked at, nobody was asked.</summary>
    public static ClusterReport Nothing() => ReportBuilder.Build(
        new ReportMaterial(Topology, [.. Topology.Members.Select(m => ReportedHost.NotSeen($"ubuntu@{m.Address}", "no route"))], [], Origin)
        {
            HealthProblem = "no client certificate",
            PendingProblem = "not every host could be looked at",
        });

    /// <summary>A cluster with an unreachable member, a stale backup schedule, backups, and two control plane hosts.</summary>
    public static ClusterReport WithProblems() => Of(
        Topology,
        health: h => h.Member!.Name != "infra2" ? h with { RaftIndex = 1234 }
            : new() { Endpoint = h.Endpoint, Member = h.Member, Healthy = false, Took = TimeSpan.FromSeconds(10), Error = "context deadline exceeded (connecting to 10.0.0.8:2379)" },
        host: h => h.Host.HostName == "infra2" ? ReportedHost.NotSeen(h.Host.SshTarget, "ubuntu@10.0.0.8: no route to host") : h,
        material: m => m with
        {
            Pending = null,
            PendingProblem = "not all hosts could be inspected",
            Backups = [Backup("cdf818194e3a8c32", 30), Backup("cdf818194e3a8c32", 6), Backup("0123456789abcdef", 1)],
            BackupSchedule = new()
            {
                Topology = Topology,
                Time = Now,
                Hosts = [.. Topology.Members.Select(member => new EtcdBackupScheduleHost(member, EtcdBackupScheduleState.Ok, "the last backup is 2 days old") { Interval = TimeSpan.FromHours(6), LastBackup = Now.AddDays(-2), NextRun = Now.AddHours(1) })],
            },
            ControlPlane =
            [
                new("ubuntu@10.0.0.10", [new() { Topology = Topology, Source = EtcdCertificateSource.ControlPlane, Name = "apiserver-etcd-client", Path = "/etc/kubernetes/pki/apiserver-etcd-client.crt", Subject = "CN=kube-apiserver-etcd-client", SerialNumber = "1f2e3d4c5b6a7988", NotAfter = Now.AddDays(6), Findings = [new(EtcdCertificateState.Expiring, "expires in 6 days")] }]),
                new("ubuntu@10.0.0.11", [], "no answer within 30 s"),
            ],
        });

    public static EtcdBackup Backup(string clusterId, int hoursAgo) => new()
    {
        Path = $"/backups/production-{hoursAgo}.db",
        Cluster = "production",
        ClusterId = clusterId,
        Time = Now.AddHours(-hoursAgo),
        Source = "infra0",
        Snapshot = new() { Path = "", Length = 20480, Sha256 = "", Revision = 4711 },
    };

    /// <summary>A plan of some steps.</summary>
    public static EtcdPlan Plan(EtcdTopology topology, params EtcdPlanStep[] steps) => new()
    {
        Topology = topology,
        StagingPath = "/home/ada/etcd-staging",
        CreatedAt = Now.AddMinutes(-2),
        Hosts = [],
        Steps = steps,
        KeepsQuorum = true,
    };

    /// <summary>A manifest that differs, in text too.</summary>
    public static EtcdPlanStep Step(int number, int member, EtcdComponent phase = EtcdComponent.StaticPod) => new()
    {
        Number = number,
        Component = phase,
        Member = Topology.Members[member],
        HostName = "ubuntu@" + Topology.Members[member].Address,
        Action = phase == EtcdComponent.Kubelet ? "Restart unit" : "Place file",
        Target = phase == EtcdComponent.Kubelet ? "kubelet.service" : "/etc/kubernetes/manifests/etcd.yaml",
        Change = phase == EtcdComponent.Kubelet ? EtcdChange.Restarted : EtcdChange.Updated,
        Before = new EtcdPlanState { Sha256 = new string('7', 64), Owner = "root:root", Mode = "0644" },
        After = new EtcdPlanState { Owner = "root:root", Mode = "0600" },
        Diff = "-    value: hunter2",
        RestartsUnit = phase == EtcdComponent.Kubelet ? "kubelet.service" : null,
        RestartsEtcd = true,
        QuorumEffect = "2 of 3 members stay up",
        Reason = "content differs",
    };

    public static EtcdEndpointHealth Health(EtcdTopology topology, EtcdMember member, int index) => new()
    {
        Endpoint = $"https://{member.Address}:2379",
        Topology = topology,
        Member = member,
        Healthy = true,
        Took = TimeSpan.FromMilliseconds(12.3456789),
        Version = "3.6.8",
        MemberId = $"8e9e05c52164694{index}",
        ClusterId = "cdf818194e3a8c32",
        LeaderId = "8e9e05c521646940",
        IsLeader = index == 0,
        IsLearner = false,
        RaftTerm = 4,
        RaftIndex = ulong.MaxValue,
        RaftAppliedIndex = 1234,
        DbSize = 20480,
        DbSizeInUse = 16384,
        DbSizeQuota = 2L << 30,
        StorageVersion = "3.6.0",
    };

    public static ReportedHost Host(EtcdMember member) => new(
        new ReportHost
        {
            SshTarget = $"ubuntu@{member.Address}",
            HostName = member.Name,
            OperatingSystem = "Debian GNU/Linux 13 (trixie)",
            Kernel = "6.12.0",
            KubeletVersion = "v1.36.3",
            KubeletState = "active (running)",
            ContainerRuntimes = ["Containerd 2.0.5"],
            Image = "registry.k8s.io/etcd:3.6.8-0",
            ImageDigest = "sha256:" + new string('a', 64),
            ImageTool = "crictl",
        },
        [
            File(member, "/etc/kubernetes/pki", null, "0755"),
            File(member, "/etc/kubernetes/pki/etcd/server.crt", new string('1', 64), "0644"),
            File(member, "/etc/kubernetes/pki/etcd/server.key", new string('2', 64), "0600"),
        ],
        [Certificate(member, "etcd/ca", Now.AddYears(10)), Certificate(member, "etcd/server", Now.AddDays(364.5)), Certificate(member, "etcd/peer", Now.AddDays(365.5))]);

    public static ReportFile File(EtcdMember member, string path, string? sha256, string mode, params string[] findings) => new()
    {
        Member = member.Name,
        Path = path,
        Valid = findings.Length == 0,
        Findings = findings,
        Owner = "root:root",
        Mode = mode,
        Sha256 = sha256,
    };

    public static ReportCertificate Certificate(EtcdMember member, string name, DateTimeOffset notAfter) => new()
    {
        Member = member.Name,
        Name = name,
        Path = $"/etc/kubernetes/pki/{name}.crt",
        Subject = name == "etcd/ca" ? "CN=etcd-ca" : "CN=" + member.Name,
        Issuer = "CN=etcd-ca",
        SubjectAlternativeNames = name == "etcd/ca" ? ["etcd-ca"] : ["localhost", member.Name, member.Address, "127.0.0.1"],
        SerialNumber = "1f2e3d4c5b6a7988",
        NotBefore = Now.AddMinutes(-5),
        NotAfter = notAfter,
        KeyAlgorithm = "RSA-2048",
        Sha256 = new string(name == "etcd/ca" ? 'c' : 'd', 64),
    };
}
