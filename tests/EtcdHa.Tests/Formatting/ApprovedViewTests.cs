using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

/// <summary>Compares the main views at 100 columns with the files in <c>Approved/</c>. After an intended change, run
/// <c>build.ps1 -Task Approve</c> and review the diff.</summary>
public sealed class ApprovedViewTests
{
    private const string Snapshot = "/home/ada/backups/production-20261218T120000Z.db";

    private static readonly string Folder = Path.Combine(BuiltModule.Root, "tests", "EtcdHa.Tests", "Formatting", "Approved");

    private static readonly EtcdMember[] Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), new("infra2", "10.0.0.8")];

    private static readonly EtcdTopology Topology = new()
    {
        Name = "production",
        Members = Members,
        KubernetesVersion = "v1.36.3",
        KubeadmApiVersion = "v1beta4",
        InitialClusterToken = "etcdha-0123456789abcdef",
        Ssh = new EtcdSshSettings { User = "ubuntu", JumpHost = [new EtcdSshTarget("admin@bastion.example.com")] },
        ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "8589934592")],
    };

    private static readonly EtcdEndpointHealth[] Health =
    [
        new()
        {
            Endpoint = "https://10.0.0.6:2379",
            Member = Members[0],
            Healthy = true,
            Took = TimeSpan.FromMilliseconds(18.3),
            Version = "3.6.8",
            IsLeader = true,
            MemberId = "b8e0209f10499c4e",
            DbSize = 20480,
            RaftTerm = 2,
            RaftIndex = 10,
        },
        new()
        {
            Endpoint = "https://10.0.0.7:2379",
            Member = Members[1],
            Healthy = true,
            Took = TimeSpan.FromMilliseconds(12.6),
            Version = "3.6.8",
            IsLeader = false,
            MemberId = "b820765565247b8f",
            DbSize = 20480,
            RaftTerm = 2,
            RaftIndex = 10,
            Alarms = ["NOSPACE"],
        },
        new()
        {
            Endpoint = "https://10.0.0.8:2379",
            Member = Members[2],
            Healthy = false,
            Took = TimeSpan.FromSeconds(5.0066),
            Error = "no answer within 5 s (connecting to 10.0.0.8:2379)",
        },
    ];

    private static readonly EtcdPlanStep Manifest = new()
    {
        Number = 1,
        Component = EtcdComponent.StaticPod,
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
        Hosts = [new EtcdPlanHost { Member = Members[1], HostName = "ubuntu@10.0.0.7", KubeletVersion = "v1.36.3", IsEtcdRunning = true }],
        Steps = [Manifest],
    };

    private static readonly DateTimeOffset Now = new(2026, 12, 18, 17, 0, 0, TimeSpan.Zero);

    private static readonly EtcdClusterStatus Healthy = Status(EtcdClusterState.Ok, healthy: 3) with { LastBackup = Now.AddHours(-5) };

    private static readonly EtcdClusterStatus AtRisk = Status(EtcdClusterState.AtRisk, healthy: 2) with
    {
        CertificateNotAfter = Now.AddDays(12),
        Problems = ["one more failure stops the cluster", $"infra2: {Health[2].Error}", "a certificate expires on 2026-12-30 17:00:00 UTC"],
        NextSteps =
        [
            new() { Description = "Start the host of infra2, or fix the network or the SSH login." },
            new()
            {
                Description = "If the host of infra2 is gone permanently, replace infra2 with a new host.",
                Command = "$topology | Repair-EtcdMember -Member infra2 -Address <new host>",
            },
        ],
        Advisories =
        [
            "etcd 3.6.8 can be overloaded with TLS handshakes that never finish by anyone who can reach its ports: "
                + "use 3.6.14 or newer (GHSA-6vch-q96h-7gc3).",
        ],
    };

    private static readonly EtcdClusterStatus NoQuorum = Status(EtcdClusterState.NoQuorum, healthy: 0) with
    {
        Problems = ["quorum is lost"],
        NextSteps =
        [
            new()
            {
                Description = "Restore the cluster from the data of infra0.",
                DataLoss = "writes that had not reached this member",
                Command = "$topology | Restore-EtcdCluster -FromMember infra0 -ClusterName prod",
            },
        ],
    };

    private static readonly EtcdOperation Operation = new()
    {
        RunId = "20261218T170000Z-0123abcd",
        Command = "Update-EtcdCertificate",
        Topology = Topology,
        StagingPath = "/home/ada/etcd-staging",
        Outcome = EtcdRunOutcome.Completed,
        Phases = [],
        Details =
        [
            .. Members.Select(m => new EtcdCertificateRenewal
            {
                Topology = Topology,
                Member = m,
                HostName = $"ubuntu@{m.Address}",
                Name = "etcd/server",
                Path = "",
                SerialNumber = "2",
                OldSerialNumber = "1",
                OldNotAfter = Now.AddDays(12),
                NotAfter = Now.AddYears(1),
            }),
        ],
        Errors = [],
        Quorum = Healthy.Quorum,
        StartedAt = Now,
        Duration = TimeSpan.FromSeconds(43),
    };

    private static readonly Dictionary<string, object[]> Views = new()
    {
        ["topology"] = [Topology],
        ["health.healthy"] = [.. Healthy.Quorum.Members.Select(m => m.Health!)],
        ["health.broken"] = [.. Health],
        ["plan"] = [Plan],
        ["operation.healthy"] = [Operation],
        ["operation.broken"] =
        [
            Operation with
            {
                Outcome = EtcdRunOutcome.Partial,
                Details = [.. Operation.Details.Take(2)],
                Errors =
                [
                    new(
                        "QuorumAtRisk",
                        "infra2 did not become healthy within 120 s after its restart.",
                        "Run Get-EtcdMember to find the cause, and then run the command again."),
                ],
                Quorum = AtRisk.Quorum,
            },
        ],
        ["operation.restore"] =
        [
            Operation with
            {
                Command = "Restore-EtcdCluster",
                Details =
                [
                    new EtcdClusterRestore
                    {
                        Topology = Topology,
                        StagingPath = "",
                        Source = Snapshot,
                        ClusterId = "cdf818194e3a8c32",
                        RestoredRevision = 48100,
                        NewestKnownRevision = 48213,
                        Revision = 1000048213,
                        Voters = 3,
                        Healthy = 3,
                        Duration = TimeSpan.FromSeconds(41),
                    },
                ],
            },
        ],
        ["host-checks.healthy"] = [.. PreflightSummary.Of([.. PassedChecks()])],
        ["host-checks.broken"] = [.. PreflightSummary.Of([.. FailedChecks(), .. PassedChecks()])],
        ["host-checks.detailed"] = [.. PreflightSummary.Detailed([.. FailedChecks(), .. PassedChecks()])],
        ["file-checks"] =
        [
            File("/etc/kubernetes/pki/etcd/server.crt", "0644"),
            File("/etc/kubernetes/pki/etcd/server.key", "0644", "mode 0644, expected 0600"),
        ],
        ["certificates.healthy"] = [.. new[] { EtcdCertificateSource.Host, EtcdCertificateSource.Served, EtcdCertificateSource.Staging }
            .Select(source => Certificate(364, source, ""))],
        ["certificates.broken"] =
        [
            Certificate(
                null,
                EtcdCertificateSource.Served,
                "https://10.0.0.8:2379",
                new EtcdCertificateFinding(EtcdCertificateState.NotServed, "dial tcp 10.0.0.8:2379: connect: connection refused")),
            Certificate(
                12,
                EtcdCertificateSource.Host,
                "/etc/kubernetes/pki/etcd/server.crt",
                new EtcdCertificateFinding(EtcdCertificateState.Expiring, "ends 2026-12-30 17:00:00 UTC")),
            Certificate(364, EtcdCertificateSource.Staging, "/home/ada/etcd-staging/infra2/pki/etcd/server.crt"),
        ],
        ["members.healthy"] = [.. Members.Select(m => new EtcdMemberStatus
        {
            Topology = Topology,
            Member = m,
            Name = m.Name,
            State = EtcdMemberState.Healthy,
            Role = m == Members[0] ? EtcdMemberRole.Leader : EtcdMemberRole.Follower,
            Lag = 0,
            Version = "3.6.8",
        })],
        ["members.broken"] =
        [
            new EtcdMemberStatus
            {
                Topology = Topology,
                Member = Members[0],
                Name = "infra0",
                MemberId = "b8e0209f10499c4e",
                State = EtcdMemberState.Healthy,
                Role = EtcdMemberRole.Leader,
                Lag = 0,
                Version = "3.6.8",
                Container = EtcdContainerState.Running,
            },
            new EtcdMemberStatus
            {
                Topology = Topology,
                Member = Members[2],
                Name = "infra2",
                MemberId = "b820765565247b8f",
                State = EtcdMemberState.Unknown,
                Role = EtcdMemberRole.Follower,
                Reason = Health[2].Error,
            },
        ],
        ["quorum.healthy"] = [Healthy.Quorum],
        ["quorum.broken"] = [AtRisk.Quorum with { Problems = ["infra2: no answer within 5 s"] }],
        ["cluster.healthy"] = [Healthy],
        ["cluster.broken"] = [AtRisk],
        ["cluster.no-quorum"] = [NoQuorum],
    };

    public static TheoryData<string> Names { get; } = new(Views.Keys);

    [Theory]
    [MemberData(nameof(Names))]
    public void A_view_matches_its_approved_file(string name) => Approve(name, Views[name], "$rows");

    [Fact]
    public void Format_Table_shows_one_row_per_cluster() => Approve("clusters", [NoQuorum, AtRisk, Healthy], "$rows | Format-Table");

    private static void Approve(string name, object[] rows, string script)
    {
        using var session = new PowerShellSession();
        session.Runspace.SessionStateProxy.SetVariable("rows", rows);

        // PowerShell wraps table cells at word boundaries only in some cultures.
        string shown = session
            .Invoke($"[cultureinfo]::CurrentCulture = 'en-US'; $PSStyle.OutputRendering = 'PlainText'; {script} | Out-String -Width 100")
            .RequireNoErrors().Text();
        string text = string.Join('\n', shown.ReplaceLineEndings("\n").Trim('\n').Split('\n').Select(line => line.TrimEnd())) + "\n";
        string file = Path.Combine(Folder, $"{name}.txt");
        if (Approval.IsUpdating)
        {
            Directory.CreateDirectory(Folder);
            System.IO.File.WriteAllText(file, text);
        }

        Assert.Equal(System.IO.File.ReadAllText(file), text);
    }

    private static EtcdClusterStatus Status(EtcdClusterState state, int healthy) => new()
    {
        State = state,
        Quorum = new EtcdQuorum
        {
            Topology = Topology,
            IsMemberListKnown = true,
            Members =
            [
                .. Members.Select((m, i) => new EtcdQuorumMember
                {
                    Name = m.Name,
                    Member = m,
                    ServingState = i < healthy ? EtcdServingState.Serving : EtcdServingState.NotServing,
                    IsLeader = i == 0 && healthy > 0,
                    Health = i < healthy || i == 0
                        ? Health[0] with { Endpoint = Health[i].Endpoint, Member = m, IsLeader = i == 0 && healthy > 0 }
                        : Health[2],
                }),
            ],
        },
        Versions = ["3.6.8"],
        DbSize = 48_000_000,
        DbSizeQuota = 8589934592,
        CertificateNotAfter = Now.AddDays(340),
        Time = Now,
    };

    private static IEnumerable<EtcdHostCheck> PassedChecks()
        => Members.Select(member => Check(member, EtcdHostCheckKind.Swap, EtcdCheckSeverity.Passed, "no swap", ""));

    private static IEnumerable<EtcdHostCheck> FailedChecks() =>
    [
        .. Members.Except([Members[1]]).Select(member => Check(
            member, EtcdHostCheckKind.Reachability, EtcdCheckSeverity.Error, "infra1:2380 did not respond",
            "On infra1, open TCP port 2380.")
            with { Target = "infra1:2380" }),
        .. Members.Select(member => Check(
            member, EtcdHostCheckKind.Image, EtcdCheckSeverity.Warning, "the etcd image is missing", "Pull it with Install-EtcdImage.")),
    ];

    private static EtcdHostCheck Check(EtcdMember member, EtcdHostCheckKind kind, EtcdCheckSeverity severity, string finding, string remedy)
        => new()
        {
            Topology = Topology,
            Member = member,
            HostName = $"ubuntu@{member.Address}",
            Check = kind,
            Severity = severity,
            Finding = finding,
            Remedy = remedy,
        };

    private static EtcdCertificateStatus Certificate(
        int? days, EtcdCertificateSource source, string path, params EtcdCertificateFinding[] findings)
        => new()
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
