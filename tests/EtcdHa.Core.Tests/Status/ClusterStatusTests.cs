using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using static EtcdHa.EtcdClusterState;

namespace EtcdHa.Core.Tests.Status;

/// <summary>The cluster state for each combination of member states, and the details that the status reports with it.</summary>
public sealed class ClusterStatusTests
{
    internal static readonly DateTimeOffset Now = new(2026, 12, 23, 8, 0, 0, TimeSpan.Zero);

    private static EtcdEndpointHealth Health { get; } = new()
    {
        Endpoint = "https://10.0.0.6:2379",
        Healthy = true,
        HasQuorum = true,
        Took = default,
        Version = "3.5.33",
        MemberId = "1",
        ClusterId = "c1",
        LeaderId = "1",
        IsLeader = false,
        IsLearner = false,
        RaftIndex = 10000,
        RaftAppliedIndex = 10000,
        DbSize = 20480,
        CertificateNotAfter = Now.AddDays(300),
    };

    // S is healthy, N is not, and ? could not be queried. L was reached and has no leader. T has a leader, but timed out.
    [Theory]
    [InlineData("SSS", Ok, 1)]
    [InlineData("SSSSS", Ok, 2)]
    [InlineData("SSSSN", Degraded, 1)]
    [InlineData("SSSS?", Degraded, 1)]
    [InlineData("SSN", AtRisk, 0)]
    [InlineData("SS?", AtRisk, 0)]
    [InlineData("S", Ok, 0)]
    [InlineData("SS", AtRisk, 0)]
    [InlineData("NNN", NoQuorum, 0)]
    [InlineData("NN?", NoQuorum, 0)]
    [InlineData("L??", NoQuorum, 0)]
    [InlineData("TTT", Unknown, 0)]
    [InlineData("TTL", Unknown, 0)]
    [InlineData("N??", Unknown, 0)]
    [InlineData("???", Unknown, 0)]
    public void The_state_and_the_fault_tolerance_follow_from_the_number_of_healthy_members(
        string members, EtcdClusterState state, int faultTolerance)
    {
        EtcdClusterStatus status = Status(members);

        Assert.Equal((state, faultTolerance), (status.State, status.FaultTolerance));
        Assert.Equal(state == Ok, status.Reason.Length == 0);
    }

    [Fact]
    public void The_state_is_unknown_without_a_member_list_even_if_a_member_is_healthy()
    {
        EtcdClusterStatus status = Of(Quorum("SSS") with { IsMemberListKnown = false });

        Assert.Equal(Unknown, status.State);
        Wording.Approve(status.Reason);
    }

    public static TheoryData<string, EtcdEndpointHealth, EtcdClusterState, string> Troubles { get; } = new()
    {
        { "alarm", Health with { Alarms = ["NOSPACE"] }, AtRisk, "the alarm NOSPACE is active, so the cluster rejects writes" },
        { "database", Health with { DbSize = 1700, DbSizeQuota = 2000 }, Degraded, "the database uses 1.7 kB of its 2.0 kB quota" },
        { "lag", Health with { RaftIndex = 4000, RaftAppliedIndex = 4000 }, Degraded, "the member is 6000 entries behind" },
        { "versions", Health with { Version = "3.6.14" }, Degraded, "an upgrade is unfinished; the members run etcd 3.5.33 and 3.6.14" },
        { "patches", Health with { Version = "3.5.34" }, Ok, "" },
        {
            "certificate",
            Health with { CertificateNotAfter = Now.AddDays(29) },
            Degraded,
            "a certificate expires on 2027-01-21 08:00:00 UTC"
        },
        {
            "alarms not read",
            Health with { Healthy = false, Error = "Unable to fetch the alarm list" },
            Degraded,
            "infra0: alarms and the database size were not checked: Unable to fetch the alarm list"
        },
        {
            "no status",
            Health with { MemberId = null },
            Degraded,
            "infra0: alarms and the database size were not checked: the member did not return its status"
        },
    };

    [Theory]
    [MemberData(nameof(Troubles))]
    public void A_problem_of_one_member_sets_the_state_and_the_reason_of_the_cluster(
        string what, EtcdEndpointHealth health, EtcdClusterState state, string reason)
    {
        EtcdQuorum quorum = Quorum("SSS");
        EtcdClusterStatus status = Of(quorum with { Members = [quorum.Members[0] with { Health = health }, .. quorum.Members.Skip(1)] });

        Assert.True((state, reason) == (status.State, status.Reason), $"{what}: {status.State}, {status.Reason}");
    }

    [Fact]
    public void A_single_member_whose_applied_index_is_ahead_of_its_Raft_index_has_no_lag()
    {
        EtcdQuorum quorum = Quorum("S");
        EtcdClusterStatus status =
            Of(quorum with { Members = [quorum.Members[0] with { Health = Health with { RaftAppliedIndex = 10001 } }] });

        Assert.Equal(0ul, status.Lag);
    }

    [Fact]
    public void A_member_that_is_only_in_the_topology_is_reported()
    {
        EtcdQuorum quorum = Quorum("SSSSS");
        EtcdClusterStatus status = Of(quorum with { Members = [.. quorum.Members.Take(4)] });

        Assert.Equal((Degraded, 4), (status.State, status.Voters));
        Wording.Approve(status.Reason);
    }

    [Fact]
    public void One_member_without_a_leader_does_not_imply_that_quorum_is_lost()
    {
        Wording.Approve(Status("L??").Reason);
        Wording.Approve(Status("NNN").Reason);
    }

    [Fact]
    public void A_learner_is_reported_as_pending_and_does_not_count_as_a_voter()
    {
        EtcdQuorum quorum = Quorum("SSSN");
        EtcdClusterStatus status = Of(quorum with { Members = [.. quorum.Members.Take(3), quorum.Members[3] with { IsLearner = true }] });

        Assert.Equal((Degraded, 3, 3), (status.State, status.Healthy, status.Voters));
        Assert.Equal(["infra3"], status.PendingMembers);
    }

    [Fact]
    public void The_time_of_the_newest_verified_backup_ignores_damaged_backups_and_other_clusters()
    {
        static EtcdBackup Backup(int hour, string? cluster, params EtcdSnapshotFinding[] findings) => new()
        {
            Path = "/b",
            Cluster = "c",
            ClusterId = cluster,
            Time = Now.AddHours(-hour),
            Source = "infra0",
            Snapshot = new EtcdSnapshot { Path = "/b", Length = 1, Sha256 = "", Findings = findings },
        };
        EtcdBackup[] backups =
        [
            Backup(1, "c1", new EtcdSnapshotFinding(EtcdSnapshotFault.ChecksumMismatch, "")),
            Backup(2, "c2"),
            Backup(2, null),
            Backup(4, "c1"),
            Backup(3, "c1"),
        ];

        Assert.Equal(Now.AddHours(-3), ClusterStatus.Of(Facts(Quorum("SSS")) with { Backups = backups }).VerifiedBackup);
        Assert.Null(Of(Quorum("SSS")).VerifiedBackup);
    }

    [Theory]
    [InlineData(EtcdBackupScheduleState.Ok, Ok)]
    [InlineData(EtcdBackupScheduleState.Missing, Degraded)]
    public void A_host_without_its_backup_timer_degrades_the_cluster(EtcdBackupScheduleState lastHost, EtcdClusterState expected)
    {
        EtcdQuorum quorum = Quorum("SSS");
        EtcdBackupScheduleHost[] hosts =
        [
            .. quorum.Topology.Members.Select((m, i) => new EtcdBackupScheduleHost(m, i == 2 ? lastHost : EtcdBackupScheduleState.Ok, "")
            {
                Interval = TimeSpan.FromHours(6),
                LastBackup = Now,
            }),
        ];

        Assert.Equal(
            expected,
            ClusterStatus.Of(Facts(quorum) with { Schedule = new() { Topology = quorum.Topology, Time = Now, Hosts = hosts } }).State);
    }

    [Fact]
    public void A_member_that_has_never_started_is_shown_by_its_name_with_the_command_that_replaces_it()
    {
        string summary = Summary(last => last with { Name = "9f3c", Id = "9f3c", ServingState = EtcdServingState.NotServing });

        Assert.DoesNotContain("9f3c", summary, StringComparison.Ordinal);
        Wording.Mentions(summary, "Repair-EtcdMember", "-Member infra2 -Address");
    }

    [Theory]
    [InlineData("3.4.23", null, " -EtcdVersion 3.5.33\n")]
    [InlineData("3.6.14", "3.5.0", " -EtcdVersion 3.5.33 -Downgrade\n")]
    public void An_unfinished_version_change_names_the_commands_that_finish_and_undo_it(string held, string? downgradeTarget, string finish)
        => Wording.Mentions(
            Summary(last => last with { Health = Health with { Version = held, DowngradeTarget = downgradeTarget } }),
            finish, " -Undo");

    [Fact]
    public void A_topology_that_differs_from_the_member_list_names_the_refresh()
    {
        Wording.Mentions(Summary(last => last with { Member = null }), "Import-EtcdCluster", "-Refresh");
        Assert.DoesNotContain("-Refresh", Summary(last => last), StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_has_moved_is_a_problem_and_is_shown_at_its_new_address()
    {
        string summary = Summary(last => last with { PeerUrls = ["https://10.0.0.9:2380"] });

        Assert.Matches(@"\n  ok +infra2 +https://10\.0\.0\.9:2380 ", summary);
        Wording.Mentions(summary, "DEGRADED", "https://10.0.0.8:2380", "Import-EtcdCluster", "-Refresh");
    }

    internal static EtcdClusterStatus Status(string members, string? name = null)
        => ClusterStatus.Of(Facts(Quorum(members, name)) with
        {
            CertificateNotAfter = members.Contains('S', StringComparison.Ordinal) ? Now.AddDays(200) : null,
        });

    internal static EtcdClusterStatus WithAlarm(string alarm)
    {
        EtcdQuorum quorum = Quorum("SSS");
        return Of(quorum with { Members = [.. quorum.Members.Select(m => m with { Health = Health with { Alarms = [alarm] } })] });
    }

    [Fact]
    public void The_command_of_a_note_is_on_its_own_line()
    {
        StatusFacts facts = Facts(Quorum("SSS"));
        EtcdFinding finding = Of(Quorum("SNN")).Findings.First(found => found.Actions.Any(action => action.Command.Length > 0));
        string command = finding.Actions.First(action => action.Command.Length > 0).Command;
        EtcdFinding note = finding with
        {
            Severity = EtcdFindingSeverity.Info,
            Evidence = "A file is missing",
            Members = [],
            Actions = [new() { Description = "Look.", Command = command }],
        };
        EtcdClusterStatus status = ClusterStatus.Of(facts) with { Findings = [note] };

        Assert.Equal(
            ["Note     A file is missing. Look.", $"           {command}"],
            StatusView.Of(status).ToString().Split('\n').SkipWhile(line => !line.StartsWith("Note ", StringComparison.Ordinal)).Take(2));
    }

    private static EtcdClusterStatus Of(EtcdQuorum quorum) => ClusterStatus.Of(Facts(quorum));

    // What Get-EtcdCluster -SkipHostCheck observes. The staging folder is the default one.
    private static StatusFacts Facts(EtcdQuorum quorum)
    {
        StagedFacts staged = new(Path.GetFullPath("/prod/etcd-staging")) { Ca = new("", Now), HasCaKey = true };
        StatusFacts facts = new(quorum.Topology, staged, [], Now) { AreHostsSkipped = true };
        return facts.With(new() { Quorum = quorum, Hosts = new Dictionary<string, HostEtcd>() });
    }

    private static string Summary(Func<EtcdQuorumMember, EtcdQuorumMember> changeLast)
    {
        EtcdQuorum quorum = Quorum("SSS");
        quorum = quorum with { Members = [.. quorum.Members.Take(2), changeLast(quorum.Members[2])] };
        return string.Join('\n', StatusView.Of(Of(quorum)));
    }

    private static EtcdQuorum Quorum(string members, string? name = null)
    {
        EtcdMember[] all = [.. members.Select((_, i) => new EtcdMember($"infra{i}", $"10.0.0.{6 + i}"))];
        return new()
        {
            Topology = new EtcdTopology
            {
                Name = name,
                KubernetesVersion = "v1.36.3",
                Members = all,
                ClusterId = "c1",
                Path = Path.GetFullPath("/prod/etcd.yaml"),
            },
            ClusterId = members.Contains('S', StringComparison.Ordinal) ? "c1" : null,
            IsMemberListKnown = members.Contains('S', StringComparison.Ordinal),
            Members =
            [
                .. members.Select((c, i) => new EtcdQuorumMember
                {
                    Name = all[i].Name,
                    Id = $"{i}",
                    Member = all[i],
                    PeerUrls = members.Contains('S', StringComparison.Ordinal) ? [$"https://{all[i].Address}:2380"] : [],
                    IsLeader = i == 0 && c == 'S',
                    ServingState = c switch
                    {
                        'S' => EtcdServingState.Serving,
                        'N' or 'T' => EtcdServingState.NotServing,
                        _ => EtcdServingState.Unknown,
                    },
                    Reason = c == 'S' ? "" : "connection refused",
                    Health = c switch
                    {
                        'S' => Health with { IsLeader = i == 0 },
                        'L' => Health with { HasQuorum = null, LeaderId = null },
                        'T' => Health with { HasQuorum = false },
                        _ => null,
                    },
                }),
            ],
            Problems = [.. members.Select((c, i) => (c, i)).Where(m => m.c != 'S').Select(m => $"infra{m.i}: connection refused")],
        };
    }
}
