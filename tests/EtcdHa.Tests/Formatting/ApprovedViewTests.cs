using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

/// <summary>The main views as a person approved them, in a narrow and in a wide window: files of <c>Approved/</c>. After a change that is
/// wanted, run the tests with ETCDHA_APPROVE=1 and read what git shows.</summary>
public sealed class ApprovedViewTests
{
    private static readonly string Folder = Path.Combine(BuiltModule.Root, "tests", "EtcdHa.Tests", "Formatting", "Approved");

    private static readonly EtcdMember[] Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), new("infra2", "10.0.0.8")];

    private static readonly EtcdTopology Topology = new()
    {
        Name = "production",
        Members = Members,
        KubernetesVersion = "v1.36.3",
        KubeadmApiVersion = "v1beta4",
        InitialClusterToken = "etcdha-0123456789abcdef",
        Ssh = new EtcdSshSettings { UserName = "ubuntu", JumpHost = [new EtcdSshTarget("admin@bastion.example.com")] },
        ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "8589934592")],
    };

    private static readonly EtcdEndpointHealth[] Health =
    [
        new() { Endpoint = "https://10.0.0.6:2379", Member = Members[0], Healthy = true, Took = TimeSpan.FromMilliseconds(18.3), Version = "3.6.8", IsLeader = true, MemberId = "b8e0209f10499c4e", DbSize = 20480, RaftTerm = 2, RaftIndex = 10 },
        new() { Endpoint = "https://10.0.0.7:2379", Member = Members[1], Healthy = true, Took = TimeSpan.FromMilliseconds(12.6), Version = "3.6.8", IsLeader = false, MemberId = "b820765565247b8f", DbSize = 20480, RaftTerm = 2, RaftIndex = 10, Alarms = ["NOSPACE"] },
        new() { Endpoint = "https://10.0.0.8:2379", Member = Members[2], Healthy = false, Took = TimeSpan.FromSeconds(5.0066), Error = "context deadline exceeded (connecting to 10.0.0.8:2379)" },
    ];

    private static readonly EtcdPlanStep Manifest = new()
    {
        Number = 1,
        Phase = EtcdPlanPhase.StaticPod,
        Member = Members[1],
        HostName = "ubuntu@10.0.0.7",
        Action = "Place file",
        Target = "/etc/kubernetes/manifests/etcd.yaml",
        Change = EtcdChange.Updated,
        After = new EtcdPlanState { Owner = "root:root", Mode = "0600" },
        Diff = "@@ -1,1 +1,1 @@\n-    - --quota-backend-bytes=4294967296\n+    - --quota-backend-bytes=8589934592\n",
        RestartsEtcd = true,
        IsDisruptive = true,
        QuorumEffect = "etcd on infra1 restarts; 2 of 3 stay, quorum 2",
        Reason = "content differs",
    };

    private static readonly EtcdPlan Plan = new()
    {
        Topology = Topology,
        StagingPath = "/home/ada/etcd-staging",
        CreatedAt = DateTimeOffset.UnixEpoch,
        KeepsQuorum = true,
        Hosts = [new EtcdPlanHost { Member = Members[1], HostName = "ubuntu@10.0.0.7", StateSha256 = "", KubeletVersion = "v1.36.3", IsEtcdRunning = true }],
        Steps = [Manifest],
    };

    private static readonly EtcdClusterStatus[] Clusters =
    [
        .. new[] { EtcdClusterState.AtRisk, EtcdClusterState.Ok }.Select(state => new EtcdClusterStatus
        {
            State = state,
            Quorum = new EtcdQuorum
            {
                Topology = Topology,
                IsListKnown = true,
                Members = [.. Members.Select(m => new EtcdQuorumMember { Name = m.Name, Member = m, Service = state != EtcdClusterState.Ok && m == Members[2] ? EtcdMemberService.NotServing : EtcdMemberService.Serving, IsLeader = m == Members[0] })],
            },
            Versions = ["3.6.8"],
            CertificateNotAfter = DateTimeOffset.UnixEpoch.AddYears(57),
            Problems = state == EtcdClusterState.Ok ? [] : ["one more loss stops the cluster", "infra2: dial tcp 10.0.0.8:2379: connect: connection refused"],
            Time = DateTimeOffset.UnixEpoch,
        }),
    ];

    private static readonly Dictionary<string, object[]> Views = new()
    {
        ["topology"] = [Topology],
        ["health"] = [.. Health],
        ["plan"] = [Plan],
        ["operation"] =
        [
            new EtcdOperation
            {
                RunId = "20261218T170000Z-0123abcd",
                Command = "Update-EtcdCertificate",
                Topology = Topology,
                StagingPath = "/home/ada/etcd-staging",
                Outcome = EtcdRunOutcome.Completed,
                Phases = [],
                Details = [Members[0], Health[0], Health[1]],
                Errors = [],
                StartedAt = DateTimeOffset.UnixEpoch,
                Duration = TimeSpan.FromSeconds(3),
            },
        ],
        ["run"] =
        [
            new EtcdRun
            {
                RunId = "20261218T170000Z-0123abcd",
                Topology = Topology,
                StagingPath = "/home/ada/etcd-staging",
                Plan = Plan,
                StartedAt = DateTimeOffset.UnixEpoch,
                EndedAt = DateTimeOffset.UnixEpoch.AddSeconds(14.2),
                Outcome = EtcdRunOutcome.Partial,
                Reason = "the cluster is not healthy: infra2: context deadline exceeded",
                Steps = [new EtcdPlanStepResult { Step = Manifest, Topology = Topology, StagingPath = "/home/ada/etcd-staging", RunId = "r", Outcome = EtcdPlanStepOutcome.Done }],
                Health = Health,
            },
        ],
        ["host-checks"] =
        [
            Check(Members[0], EtcdHostCheckKind.Port, EtcdCheckSeverity.Error, "the client port 2379 is held by nc (process 4711)", "End that process, or give the member another clientPort."),
            Check(Members[0], EtcdHostCheckKind.Swap, EtcdCheckSeverity.Passed, "no swap", ""),
            Check(Members[1], EtcdHostCheckKind.DiskLatency, EtcdCheckSeverity.Warning, "99 % of 100 small writes are on the disk within 23.4 ms, 90 % within 11.2 ms", "Give the data directory a disk of its own, an SSD."),
        ],
        ["file-checks"] =
        [
            File("/etc/kubernetes/pki/etcd/server.crt", "0644"),
            File("/etc/kubernetes/pki/etcd/server.key", "0644", "mode 0644, expected 0600"),
        ],
        ["certificates"] =
        [
            Certificate(null, EtcdCertificateSource.Served, "https://10.0.0.8:2379", new EtcdCertificateFinding(EtcdCertificateState.NotServed, "dial tcp 10.0.0.8:2379: connect: connection refused")),
            Certificate(12, EtcdCertificateSource.Host, "/etc/kubernetes/pki/etcd/server.crt", new EtcdCertificateFinding(EtcdCertificateState.Expiring, "ends 2026-12-30 17:00:00 UTC")),
            Certificate(364, EtcdCertificateSource.Staging, "/home/ada/etcd-staging/infra2/pki/etcd/server.crt"),
        ],
        ["members"] =
        [
            new EtcdMemberStatus { Topology = Topology, Member = Members[0], Name = "infra0", MemberId = "b8e0209f10499c4e", State = EtcdMemberState.Serving, Role = EtcdMemberRole.Leader, Lag = 0, Version = "3.6.8", Container = EtcdContainerState.Running },
            new EtcdMemberStatus { Topology = Topology, Member = Members[2], Name = "infra2", MemberId = "b820765565247b8f", State = EtcdMemberState.DataLost, Role = EtcdMemberRole.Follower, Container = EtcdContainerState.Starting, Reason = "its data is gone", Remedy = "Repair-EtcdMember -Member infra2 replaces its data with the others'." },
        ],
        ["quorum"] =
        [
            new EtcdQuorum
            {
                Topology = Topology,
                IsListKnown = true,
                Members = [.. Members.Select(m => new EtcdQuorumMember { Name = m.Name, Member = m, Service = m == Members[2] ? EtcdMemberService.NotServing : EtcdMemberService.Serving, IsLeader = m == Members[0] })],
                Problems = ["infra2: context deadline exceeded"],
            },
        ],
        ["clusters"] = [.. Clusters],
        ["two-types"] = [Health[0], File("/etc/kubernetes/pki/etcd/server.crt", "0644")],
    };

    public static TheoryData<string, int> Shown { get; } = new(Views.Keys.SelectMany(_ => new[] { 80, 200 }, (name, width) => (name, width)));

    [Theory]
    [MemberData(nameof(Shown))]
    public void A_view_is_as_approved(string name, int width)
    {
        using var session = new PowerShellSession();
        session.Runspace.SessionStateProxy.SetVariable("rows", Views[name]);
        string shown = session.Invoke($"$PSStyle.OutputRendering = 'PlainText'; $rows | Out-String -Width {width}").RequireNoErrors().Text();
        string text = string.Join('\n', shown.ReplaceLineEndings("\n").Trim('\n').Split('\n').Select(line => line.TrimEnd())) + "\n";
        string file = Path.Combine(Folder, $"{name}.{width}.txt");
        if (Environment.GetEnvironmentVariable("ETCDHA_APPROVE") == "1")
        {
            Directory.CreateDirectory(Folder);
            System.IO.File.WriteAllText(file, text);
        }

        Assert.Equal(System.IO.File.ReadAllText(file), text);
    }

    private static EtcdHostCheck Check(EtcdMember member, EtcdHostCheckKind kind, EtcdCheckSeverity severity, string finding, string remedy)
        => new() { Topology = Topology, Member = member, HostName = $"ubuntu@{member.Address}", Check = kind, Severity = severity, Finding = finding, Remedy = remedy };

    private static EtcdFoundCertificate Certificate(int? days, EtcdCertificateSource source, string path, params EtcdCertificateFinding[] findings) => new()
    {
        Topology = Topology,
        Member = Members[2],
        Source = source,
        Name = "etcd/server",
        Path = path,
        DaysLeft = days,
        NotAfter = days is { } left ? new DateTimeOffset(2026, 12, 18, 17, 0, 0, TimeSpan.Zero).AddDays(left) : null,
        Findings = findings,
    };

    private static EtcdFileCheck File(string path, string mode, params string[] findings) => new()
    {
        Topology = Topology,
        Member = Members[1],
        HostName = "ubuntu@10.0.0.7",
        Path = path,
        IsExpected = true,
        Passed = findings.Length == 0,
        Findings = findings,
        Mode = mode,
        NotAfter = path.EndsWith(".crt", StringComparison.Ordinal) ? new DateTimeOffset(2027, 11, 23, 0, 0, 0, TimeSpan.Zero) : null,
    };
}
