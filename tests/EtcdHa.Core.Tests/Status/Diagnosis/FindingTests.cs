using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Documents.Pki;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;
using static EtcdHa.EtcdClusterState;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The findings that <see cref="DecisionTests"/> does not reach, because its model has no disks, alarms or backups.</summary>
public sealed class FindingTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.Exited);

    [Fact]
    public void A_healthy_cluster_is_Ok_and_lists_what_was_not_checked()
    {
        EtcdClusterStatus status =
            ClusterStatus.Of(WithHosts(Healthy, h => h with { Etcd = WithManifest(h.Etcd, "state=new", "state=existing") }));

        Assert.Equal((Ok, 0), (status.State, status.NextSteps.Count));
        Assert.All(status.Findings, f => Assert.Equal((CheckSkipped, EtcdFindingSeverity.NotChecked), (f.Id, f.Severity)));
        Wording.Approve(status.Notes);
    }

    [Fact]
    public void An_edit_that_is_not_applied_is_a_note_of_the_short_status()
    {
        StatusFacts facts = WithHosts(Healthy, h => h with { Etcd = WithManifest(h.Etcd, "state=new", "state=existing") });
        EtcdTopology edited = facts.Topology with { ExtraArgs = [new("max-snapshots", "7")] };

        EtcdClusterStatus status = ClusterStatus.Of(facts with { Topology = edited });

        Assert.Equal(Ok, status.State);
        Assert.Contains("applied to infra0, infra1, infra2", $"{status.Findings.Single(finding => finding.Id == ChangesPending)}");
    }

    [Fact]
    public void A_member_that_has_exited_is_not_judged_without_its_log()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Up with { Pod = Pod.Exited }]));

        EtcdClusterStatus status = ClusterStatus.Of(WithLastHost(facts, host => host with { LogErrors = new Failed("it was too slow") }));

        Assert.Contains(ClusterStatus.Of(facts).Findings, finding => finding.Id == MemberDown);
        Assert.DoesNotContain(status.Findings, finding => finding.Id is MemberDown or MemberDataLost);
        Assert.Contains("etcd has exited, and it was too slow", $"{status.Findings.Single(finding => finding.Id == MemberUnreachable)}");
    }

    [Theory]
    [InlineData(3, AtRisk)]
    [InlineData(200, Degraded)]
    [InlineData(300, Ok)]
    public void The_disk_needs_free_space_for_the_WAL_and_a_second_database(long freeMiB, EtcdClusterState expected) => Assert.Equal(
        expected,
        ClusterStatus.Of(WithHosts(
            Healthy, h => h with { FreeBytes = freeMiB << 20, Data = h.Data with { DatabaseSize = 100 << 20 } })).State);

    [Fact]
    public void Members_that_wait_for_their_first_quorum_get_a_rollback_as_the_last_resort()
    {
        StatusFacts silent = WithoutAnswers(row => row with { HasHandshakeTimedOut = true, HasTimedOut = true, IsSlow = true });

        EtcdClusterStatus status = ClusterStatus.Of(WithHosts(silent, h => h with { IsAwaitingFirstQuorum = true }));

        Assert.Contains(status.Findings, f => f.Id == QuorumUnknown);
        Assert.Contains("-Rollback", status.NextSteps[^1].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void Members_that_can_be_reached_neither_directly_nor_through_SSH_get_only_the_two_remedies()
    {
        EtcdClusterStatus status = ClusterStatus.Of(WithoutAnswers(row => row with { IsRouteBlocked = true }));

        Assert.Equal(Unknown, status.State);
        Wording.Approve([Assert.Single(status.NextSteps).Description]);
    }

    [Fact]
    public void Slow_hosts_get_only_a_longer_timeout_until_that_has_not_helped()
    {
        StatusFacts silent = WithoutAnswers(row => row with { HasTimedOut = true, IsSlow = true });
        IReadOnlyList<EtcdMember> all = silent.Topology.Members;
        StatusFacts slow = (silent with { Hosts = [], SlowHosts = all, TimedOutHosts = all }).With(silent.View);

        EtcdClusterStatus first = ClusterStatus.Of(slow with { Timeout = TimeSpan.FromSeconds(60) });
        EtcdClusterStatus second = ClusterStatus.Of(slow with { Timeout = StatusFacts.LongestTimeout });

        Assert.Equal((Unknown, Unknown), (first.State, second.State));
        Assert.Equal("5m", Assert.Single(first.NextSteps).Parameters["Timeout"]);
        Assert.Equal(EtcdActionCondition.HostCanReturn, second.NextSteps[0].Condition);
        Wording.Approve([first.Problems[0], first.NextSteps[0].Description, second.NextSteps[0].Description]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_advice_for_a_host_that_has_timed_out_names_the_timeout_and_not_the_login(bool isConnected)
    {
        EtcdMember[] last = [Healthy.Topology.Members[^1]];
        StatusFacts facts = Healthy with
        {
            Hosts = [.. Healthy.Hosts.SkipLast(1)],
            TimedOutHosts = last,
            SlowHosts = isConnected ? last : [],
            Timeout = TimeSpan.FromSeconds(60),
        };

        IEnumerable<EtcdAction> steps = ClusterStatus.Of(facts.With(Healthy.View)).Findings.Where(f => f.Id == CheckFailed)
            .SelectMany(f => f.Actions);

        Assert.NotEmpty(steps);
        Assert.All(steps, step => Assert.Contains("-Timeout", step.Description, StringComparison.Ordinal));
        Assert.All(steps, step => Assert.DoesNotContain("login", step.Description, StringComparison.Ordinal));
    }

    [Fact]
    public void A_slow_survivor_is_not_given_up_together_with_two_dead_hosts()
    {
        StatusFacts silent = WithoutAnswers(row => row);
        StatusFacts facts = silent with { Hosts = [], SlowHosts = [silent.Topology.Members[0]], Timeout = TimeSpan.FromSeconds(60) };

        EtcdClusterStatus status = ClusterStatus.Of(facts.With(silent.View) with { Staged = facts.Staged with { HasCaKey = false } });

        Assert.DoesNotContain(status.NextSteps, step => step.Condition.HasFlag(EtcdActionCondition.HostIsGone));
    }

    [Fact]
    public void A_status_that_has_run_out_of_time_advises_a_longer_timeout()
    {
        StatusFacts nothing = new(Healthy.Topology, Healthy.Staged, [], Healthy.Now)
        {
            Failure = "no answer within 20 s",
            Timeout = TimeSpan.FromSeconds(20),
            IsCutOff = true,
        };

        Assert.Contains("-Timeout '5m'", Assert.Single(ClusterStatus.Of(nothing).NextSteps).Command, StringComparison.Ordinal);
    }

    [Fact]
    public void The_metrics_leave_out_what_is_unknown_although_the_CA_has_been_read()
    {
        StatusFacts facts = WithHosts(
            WithoutAnswers(row => row),
            h => h with { Certificates = h.Certificates.Where(file => file.Key == KubeadmCertificates.CaName).ToDictionary() });

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Null(status.CertificateNotAfter);
        Assert.Equal(
            ["state", "control_plane_checked", "checked_timestamp_seconds", "findings"],
            StatusMetrics.Lines([status]).Where(line => line[0] != '#').Select(line => line["etcdha_cluster_".Length..line.IndexOf('{')])
                .Distinct());
    }

    [Fact]
    public void The_first_expiry_includes_the_certificates_of_members_that_have_lost_their_data()
    {
        StatusFacts wiped = ModelFacts.Of(new([Wiped, Wiped, Wiped]));
        using PemWithKey leaf = Make.Ca();
        PlacedCertificate server = new(leaf.Pem, Make.Now);

        StatusFacts facts = WithHosts(
            wiped, h => h with { Certificates = new Dictionary<string, PlacedCertificate> { [KubeadmCertificates.ServerName] = server } });

        Assert.Equal(server.Document!.NotAfter, ClusterStatus.Of(facts).CertificateNotAfter);
    }

    [Theory]
    [InlineData(true, "Update-EtcdCertificate")]
    [InlineData(false, "")]
    public void Members_that_refuse_the_client_certificate_lead_to_that_certificate_and_not_to_the_network(bool hasCaKey, string cmdlet)
    {
        StatusFacts facts = WithoutAnswers(row => row with { Error = "refused", IsClientRefused = true });
        facts = WithHosts(facts, host => host with { AppliedSettings = AppliedSettings.None });

        EtcdClusterStatus status = ClusterStatus.Of(facts with { Staged = facts.Staged with { HasCaKey = hasCaKey } });

        Assert.Equal(cmdlet, Assert.Single(status.NextSteps).Cmdlet);
        Wording.Approve([Assert.Single(status.Findings, f => f.Id == QuorumUnknown).Evidence, status.NextSteps[0].Description]);
    }

    [Theory]
    [InlineData(KubeadmCertificates.CaName, "Update-EtcdCertificateAuthority")]
    [InlineData(KubeadmCertificates.ServerName, "Update-EtcdCertificate")]
    public void A_certificate_that_only_an_old_etcd_accepts_is_reported_with_the_command_that_replaces_it(string name, string cmdlet)
    {
        using PemWithKey other = Make.Ca();
        string odd = OddCertificate.Of(other.Pem, Make.KeyText(other));
        StatusFacts facts = WithLastHost(Healthy, host => host with
        {
            Certificates = new Dictionary<string, PlacedCertificate>(host.Certificates) { [name] = new(host.Ca!.Pem + odd, Make.Now) },
        });

        EtcdFinding finding = Assert.Single(ClusterStatus.Of(facts).Findings, f => f.Id == CertificateInvalid);

        Assert.Equal(cmdlet, Assert.Single(finding.Actions).Cmdlet);
        Wording.Approve(finding.Evidence);
    }

    [Theory]
    [InlineData("3.5.16", false, "an upgrade")]
    [InlineData("3.5.16", true, "a downgrade")]
    [InlineData("3.5.9", false, "a downgrade")]
    public void An_unfinished_version_change_is_named_after_its_direction(string version, bool isDowngrade, string change)
    {
        StatusFacts facts = WithHosts(Healthy, host => host with { Operations = [new UpgradeRecord(version, null, isDowngrade)] });

        Wording.Mentions(Assert.Single(ClusterStatus.Of(facts).Findings, f => f.Id == UpgradeUnfinished).Evidence, change);
    }

    [Theory]
    [InlineData(true, Ok, 0)]
    [InlineData(false, Degraded, 0)]
    [InlineData(null, Ok, 1)]
    public void A_connection_between_followers_is_a_problem_only_if_it_is_known_to_be_down(
        bool? isConnected, EtcdClusterState state, int notes)
    {
        EtcdClusterStatus status =
            ClusterStatus.Of(Healthy with { Links = [new(Healthy.Topology.Members[1], Healthy.Topology.Members[2], isConnected)] });

        Assert.Equal((state, ClusterStatus.Of(Healthy).Notes.Count + notes), (status.State, status.Notes.Count));
    }

    [Fact]
    public void A_host_that_cannot_be_inspected_is_not_Ok_and_the_error_is_quoted()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Up with { IsReachable = false }]));

        EtcdFinding finding =
            Problem(facts with { HostErrors = new Dictionary<string, string> { ["infra2"] = "Permission denied (publickey)" } }, Degraded);

        Assert.Equal((CheckFailed, "infra2"), (finding.Id, finding.Members.Single()));
        Wording.Mentions(finding.Evidence, "Permission denied (publickey)");
    }

    [Fact]
    public void A_comparison_that_etcd_refuses_is_not_Ok_and_the_error_is_quoted()
    {
        EtcdFinding finding = Problem(Compared(EtcdDataState.Consistent, EtcdDataState.Consistent, EtcdDataState.Unknown), Degraded);

        Assert.Equal(PermissionDenied, finding.Id);
        Wording.Mentions(finding.Evidence, "etcdserver: permission denied");
        Wording.Mentions(Assert.Single(finding.Actions).Description, "user grant-role kube-etcd-healthcheck-client root");
    }

    [Fact]
    public void A_member_with_other_data_than_the_majority_is_repaired()
    {
        EtcdAction repair = Assert.Single(
            Problem(Compared(EtcdDataState.Consistent, EtcdDataState.Consistent, EtcdDataState.Inconsistent), AtRisk).Actions);

        Assert.Equal("Repair-EtcdMember", repair.Cmdlet);
        Assert.Equal(["infra2"], (string[])repair.Parameters["Member"]!);
        Wording.Mentions(repair.Description, "renamed");
    }

    [Fact]
    public void Without_a_majority_no_command_is_recommended_that_discards_data() => Assert.All(
        Problem(Compared(EtcdDataState.NoMajority, EtcdDataState.NoMajority, EtcdDataState.NoMajority), AtRisk).Actions,
        action => Assert.Empty(action.Command));

    [Fact]
    public void Without_a_majority_no_member_is_repaired_because_its_copy_would_decide_which_data_wins()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Wiped]));

        EtcdClusterStatus status = ClusterStatus.Of(
            facts with { Comparison = facts.Data.Compared.Select(row => row with { State = EtcdDataState.NoMajority }).ToList() });

        Assert.All(status.NextSteps, step => Assert.Empty(step.Command));
    }

    [Fact]
    public void Replacing_data_with_another_cluster_ID_is_conditional_if_its_age_is_unknown()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, new(Role.Voter, Data.Older, Pod.Exited)]));

        Assert.Equal(EtcdActionCondition.None, Repair(facts).Condition);
        Assert.Equal(EtcdActionCondition.DataIsUnwanted, Repair(facts with { Comparison = new NotRequested() }).Condition);

        static EtcdAction Repair(StatusFacts facts)
            => ClusterStatus.Of(facts).NextSteps.Single(step => step.Cmdlet == "Repair-EtcdMember");
    }

    [Fact]
    public void A_member_that_was_stopped_on_purpose_is_started_only_if_its_maintenance_is_finished() => Assert.Equal(
        EtcdActionCondition.MaintenanceIsFinished,
        Assert.Single(ClusterStatus.Of(ModelFacts.Of(new([Up, Up, Up with { Pod = Pod.Stopped }]))).NextSteps).Condition);

    [Fact]
    public void A_refresh_states_that_it_loses_the_edits_of_the_topology()
    {
        EtcdAction first = ClusterStatus.Of(ModelFacts.Of(new([Up, Up, new(Role.Removed, Data.Empty, Pod.NoManifest)]))).NextSteps[0];

        Assert.Equal("Import-EtcdCluster", first.Cmdlet);
        Wording.Mentions(first.Description, "overwrites edits");
    }

    [Fact]
    public void The_quota_is_that_of_the_running_etcd_and_not_that_of_the_topology()
    {
        StatusFacts facts = WithLastHost(
            WithHealth(Healthy, health => health with { DbSize = 900, DbSizeInUse = 900 }),
            h => h with { Etcd = WithManifest(h.Etcd, "    - etcd\n", "    - etcd\n    - --quota-backend-bytes=1000\n") });

        Assert.Equal(DatabaseNearQuota, Problem(facts, Degraded).Id);
    }

    [Theory]
    [InlineData(AlarmActive)]
    [InlineData(DatabaseNearQuota)]
    public void The_last_action_for_a_full_database_lists_what_fills_it(EtcdFindingId id)
    {
        StatusFacts facts = WithHealth(
            Healthy, health => id == AlarmActive ? health with { Alarms = ["NOSPACE"] } : health with { DbSize = 900, DbSizeQuota = 1000 });

        IReadOnlyList<EtcdAction> actions = ClusterDiagnosis.Diagnose(facts with { BackupFolder = "/b" }).Single(f => f.Id == id).Actions;

        Assert.True(actions.Count > 1);
        Assert.Equal($"Backup-EtcdCluster '{facts.Topology.Path}' -Path '/b' | Test-EtcdSnapshot -Usage", actions[^1].Command);
    }

    [Fact]
    public void An_alarm_that_cannot_be_cleared_yet_says_what_must_happen_first()
    {
        StatusFacts facts = WithHealth(ModelFacts.Of(new([Up, Up, Wiped])), health => health with { Alarms = ["NOSPACE"] });

        Wording.Mentions(ClusterDiagnosis.Diagnose(facts).Single(f => f.Id == AlarmActive).Actions[0].Blocker, "healthy");
    }

    [Theory]
    [InlineData(-1, CertificateExpired, AtRisk)]
    [InlineData(29, CertificateExpiring, Degraded)]
    public void A_certificate_file_on_a_host_is_renewed_before_it_expires(int days, EtcdFindingId id, EtcdClusterState state)
    {
        const string Name = KubeadmCertificates.ApiServerClientName;
        DateTimeOffset issued = ModelFacts.Now.AddDays(days - 100);
        PlacedCertificate old =
            new(Make.Leaf(Make.Ca(), Make.Profile(Name, Healthy.Topology.Members[2]), issued, TimeSpan.FromDays(100)).Pem, issued);

        EtcdFinding finding = Problem(
            WithLastHost(
                Healthy, h => h with { Certificates = new Dictionary<string, PlacedCertificate>(h.Certificates) { [Name] = old } }),
            state);

        Assert.Equal((id, "Update-EtcdCertificate"), (finding.Id, finding.Actions[0].Cmdlet));
    }

    [Theory]
    [InlineData("--unsafe-no-fsync")]
    [InlineData("--strict-reconfig-check=false")]
    [InlineData("--force-new-cluster")]
    public void A_dangerous_flag_that_is_not_in_the_topology_is_removed_by_an_installation(string flag)
    {
        EtcdFinding finding = Problem(
            WithLastHost(Healthy, h => h with { Etcd = WithManifest(h.Etcd, "    - etcd\n", $"    - etcd\n    - {flag}\n") }), Degraded);

        Assert.Equal((DangerousSetting, "Install-EtcdCluster"), (finding.Id, finding.Actions[0].Cmdlet));
        Wording.Mentions(finding.Evidence, flag);
    }

    [Theory]
    [InlineData(null, Degraded)]
    [InlineData(72, Degraded)]
    [InlineData(24, Ok)]
    public void A_backup_folder_must_have_a_recent_backup(int? hoursAgo, EtcdClusterState expected)
    {
        EtcdBackup[] backups = hoursAgo is not { } hours ? [] :
        [
            new()
            {
                Path = "/b/1.db",
                Cluster = "prod",
                ClusterId = Healthy.Topology.ClusterId,
                Time = ModelFacts.Now.AddHours(-hours),
                Source = "",
                Snapshot = Healthy.Snapshots[0].Content,
            },
        ];

        EtcdClusterStatus status = ClusterStatus.Of(Healthy with { Backups = backups, BackupFolder = "/b" });

        Assert.Equal(expected, status.State);
        Assert.Equal(expected == Ok ? [] : ["/b"], status.NextSteps.Select(step => step.Parameters["Path"]));
    }

    [Fact]
    public void An_unfinished_change_to_an_older_patch_release_is_finished_with_that_release()
    {
        StatusFacts facts = WithLastHost(Healthy, h => h with
        {
            Etcd = WithManifest(h.Etcd, "3.5.16-0", "3.5.9-0"),
            Operations = [new UpgradeRecord("3.5.9")],
        });

        Assert.Equal("3.5.9", Problem(facts, Degraded).Actions[0].Parameters["EtcdVersion"]);
    }

    [Theory]
    [InlineData(nameof(MemberAction.Repair), "infra2", "10.0.0.9", "-Member infra2 -Address 10.0.0.9")]
    [InlineData(nameof(MemberAction.Remove), "infra2", null, "-Member infra2")]
    [InlineData(nameof(MemberAction.Remove), "infra1", null, null)]
    [InlineData(nameof(MemberAction.Remove), "infra2; Remove-Item ~ -Recurse", null, null)]
    [InlineData(nameof(MemberAction.Repair), "infra2", "10.0.0.9; Remove-Item ~ -Recurse", null)]
    public void A_recorded_change_is_recommended_only_if_it_is_valid_and_matches_the_member_list(
        string action, string member, string? address, string? arguments)
    {
        string recorded = new MemberChangeRecord(Enum.Parse<MemberAction>(action), member, address).ToJson();
        StatusFacts facts = WithLastHost(
            ModelFacts.Of(new([Up, Up, Up with { Role = Role.Removed }])),
            h => h with { Operations = [OperationRecord.Parse(OperationKind.MemberChange, recorded)] });

        Assert.Equal(
            arguments is null ? [] : [$"{action}-EtcdMember '{facts.Topology.Path}' {arguments}"],
            ClusterDiagnosis.Diagnose(facts).Where(f => f.Id == MemberChangeUnfinished).Select(f => f.Actions[0].Command));
    }

    [Fact]
    public void An_address_that_only_one_host_has_recorded_is_a_question()
    {
        StatusFacts removed = ModelFacts.Of(new([Up, Up, Up with { Role = Role.Removed }]));
        var record = new MemberChangeRecord(MemberAction.Repair, "infra2", "10.0.0.66");
        ExaminedHost Recording(ExaminedHost host) => host with { Operations = [record] };

        Assert.Equal(EtcdActionCondition.ChangedElsewhere, ConditionOf(WithLastHost(removed, Recording)));
        Assert.Equal(EtcdActionCondition.None, ConditionOf(WithHosts(removed, Recording)));

        static EtcdActionCondition ConditionOf(StatusFacts facts)
            => ClusterDiagnosis.Diagnose(facts).Single(f => f.Id == MemberChangeUnfinished).Actions[0].Condition;
    }

    [Fact]
    public void The_command_that_finishes_a_downgrade_has_all_of_its_recorded_parameters()
    {
        string recorded = new UpgradeRecord("3.5.16", "v1.33.13", IsDowngrade: true).ToJson();
        StatusFacts facts = WithHosts(Healthy, h => h with { Operations = [OperationRecord.Parse(OperationKind.Upgrade, recorded)] });

        EtcdAction finish = ClusterDiagnosis.Diagnose(facts).Single(f => f.Id == UpgradeUnfinished).Actions[0];

        Assert.EndsWith("-EtcdVersion 3.5.16 -KubernetesVersion v1.33.13 -Downgrade", finish.Command, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NOSPACE")]
    [InlineData("CORRUPT")]
    public void An_alarm_of_a_stacked_cluster_is_cleared_and_no_action_names_a_refused_command(string alarm)
    {
        EtcdTopology stacked = Healthy.Topology with { ManagedBy = EtcdManager.Kubeadm };
        StatusFacts facts = WithHealth(Healthy with { Topology = stacked }, health => health with { Alarms = [alarm] });

        EtcdFinding finding = ClusterDiagnosis.Diagnose(facts).Single(f => f.Id == AlarmActive);

        Assert.DoesNotMatch("Install-EtcdCluster|other problems", string.Join('\n', finding.Actions));
        Assert.Equal("Clear-EtcdAlarm", finding.Actions[0].Cmdlet);
    }

    [Fact]
    public void A_member_whose_host_has_another_CA_gets_the_CA_before_it_is_repaired()
    {
        PlacedCertificate other = new(Make.Ca().Pem, Make.Now);
        StatusFacts facts = WithLastHost(
            ModelFacts.Of(new([Up, Up, Wiped])),
            host => host with { Certificates = new Dictionary<string, PlacedCertificate> { [KubeadmCertificates.CaName] = other } });

        EtcdAction step = Assert.Single(ClusterStatus.Of(facts).NextSteps);

        Assert.Equal($"Copy-EtcdMemberFiles '{facts.Topology.Path}' -Member infra2 -ReplaceCa", step.Command);
    }

    [Theory]
    [InlineData(EtcdManager.EtcdHa, true)]
    [InlineData(EtcdManager.Kubeadm, true)]
    [InlineData(EtcdManager.Systemd, false)]
    public void An_error_recommends_a_command_only_if_the_command_would_not_be_refused(EtcdManager manager, bool isRecommended)
    {
        EtcdClusterException error = new(EtcdError.DefragmentationTooSlow, "infra0", 90);

        ErrorAdvice.Add(error, ClusterStatus.Of(Healthy with { Topology = Healthy.Topology with { ManagedBy = manager } }));

        Assert.Equal(isRecommended, error.RecommendedAction.Contains("Optimize-EtcdDatabase", StringComparison.Ordinal));
    }

    [Fact]
    public void A_warning_leads_to_its_command_if_the_command_is_allowed()
    {
        string? steps = ErrorAdvice.AfterWarnings([new FollowUp.ApplyBackupSchedule()], Healthy)?.ToString();

        Assert.Contains($"Register-EtcdBackupSchedule '{Healthy.Topology.Path}'", steps, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(EtcdManager.EtcdHa, true)]
    [InlineData(EtcdManager.Systemd, false)]
    public void The_undo_of_a_rollback_is_recommended_only_if_it_would_be_allowed(EtcdManager manager, bool isRecommended)
    {
        StatusFacts facts = Healthy with { Topology = Healthy.Topology with { ManagedBy = manager } };

        FollowUp.UndoRollback undo = new("/staging/saved.db", new([]) { MayKeepRevision = true }, "other");

        string? steps = ErrorAdvice.AfterWarnings([undo], facts)?.ToString();

        Assert.Equal(isRecommended, steps?.Contains("-SourceCluster other -AllowOldRevision", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void The_undo_of_a_rollback_declares_only_the_members_lost_that_the_operator_has_named()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Up with { IsReachable = false }]));
        string? Steps(string[] lost)
            => ErrorAdvice.AfterWarnings([new FollowUp.UndoRollback("/s.db", new([]) { LostMembers = lost }, null)], facts)?.ToString();

        Assert.Null(Steps([]));
        Assert.Contains("-LostMember infra2", Steps(["infra2"]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_warning_leads_to_the_diagnosis_if_its_command_would_be_refused()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Up], Unfinished.CaRotationElsewhere));

        string? steps = ErrorAdvice.AfterWarnings([new FollowUp.ApplyTopology()], facts)?.ToString();

        Assert.DoesNotContain("Install-EtcdCluster", steps, StringComparison.Ordinal);
        Assert.Contains("Get-EtcdCluster", steps, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(EtcdError.MemberFilesInvalid, "Copy-EtcdMemberFiles")]
    [InlineData(EtcdError.HostCaMismatch, "-ReplaceCa")]
    [InlineData(EtcdError.ManifestNotEditable, "Install-EtcdCluster")]
    public void An_error_about_a_member_names_its_command_only_on_a_cluster_that_allows_it(EtcdError id, string command)
    {
        Assert.Contains(command, ActionOn(Healthy), StringComparison.Ordinal);
        Assert.DoesNotContain(
            command, ActionOn(Healthy with { Topology = Healthy.Topology with { ManagedBy = EtcdManager.Kubeadm } }),
            StringComparison.Ordinal);

        string ActionOn(StatusFacts facts)
        {
            EtcdHostException error = new(id, "infra0", "detail", "command") { Subject = facts.Topology.Members[0] };
            ErrorAdvice.Add(error, ClusterStatus.Of(facts));
            return error.RecommendedAction;
        }
    }

    [Fact]
    public void A_member_is_not_advised_to_stop_while_the_cluster_needs_it_for_the_quorum()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Wiped]));
        EtcdHostException error = new(EtcdError.DataDirectoryReplaced, "infra0", 1, "/data") { Subject = facts.Topology.Members[0] };

        ErrorAdvice.Add(error, ClusterStatus.Of(facts));

        Assert.DoesNotContain("Stop-EtcdMember", error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_would_force_a_new_cluster_can_be_replaced_only_by_a_new_host()
    {
        StatusFacts facts = WithLastHost(ModelFacts.Of(new([Up, Up, Up with { Pod = Pod.Exited }])), host => host with
        {
            Etcd = host.Etcd with
            {
                Manifest = host.Etcd.Manifest!.Replace("    - etcd\n", "    - etcd\n    - --force-new-cluster\n", StringComparison.Ordinal),
            },
        });
        EtcdMember member = facts.Topology.Members[2];

        Assert.Equal(EtcdError.ForceNewClusterSet, new RepairMemberRequest(member, member).Refusal(facts)?.Id);
        Assert.Null(new RepairMemberRequest(member, member.OnHost("10.0.0.99")).Refusal(facts));
    }

    [Fact]
    public void Without_a_quorum_the_remedy_is_a_restore_and_not_a_repair() => Assert.Equal(
        [EtcdActionKind.Restore], ClusterStatus.Of(ModelFacts.Of(new([Up, Wiped, Wiped]))).NextSteps.Select(step => step.Kind).Distinct());

    [Fact]
    public void An_unreachable_host_gets_one_action_in_case_it_can_return_and_one_in_case_it_is_gone()
    {
        EtcdClusterStatus status =
            ClusterStatus.Of(ModelFacts.Of(new([Up, Up, new(Role.Voter, Data.Own, Pod.Exited, IsReachable: false)])));

        Assert.Equal([EtcdActionCondition.HostCanReturn, EtcdActionCondition.HostIsGone], status.NextSteps.Select(step => step.Condition));
        Assert.Null(status.NextSteps[1].Parameters["Address"]);
        Wording.Approve($"{Message.Join(StepText.ToItems(status.NextSteps))}".Split('\n'), "'[^']*'");
    }

    [Fact]
    public void An_error_ends_with_the_next_steps_of_the_diagnosis()
    {
        var error = new EtcdHostException(EtcdError.MemberDataMissing, "host", "infra2");

        ErrorAdvice.Add(error, ClusterStatus.Of(ModelFacts.Of(new([Up, Up, Wiped]))));

        Assert.True(ErrorAdvice.Applies(error));
        Assert.Contains(error.Findings, f => f.Id == MemberDataLost);
        Assert.Matches("Repair-EtcdMember '.*' -Member infra2$", error.RecommendedAction);
    }

    [Fact]
    public void A_topology_without_the_encryption_of_the_hosts_is_refreshed_and_not_registered()
    {
        EtcdBackupScheduleSettings plain = new() { Copy = new() { Command = "rclone copy \"$BACKUP_DIR\" offsite:etcd" } };
        EtcdBackupScheduleSettings encrypted = plain with { Copy = plain.Copy! with { EncryptionCertificate = "certificate" } };
        StatusFacts facts = WithHosts(Healthy, h => h with { AppliedSettings = new(HasCaKey: true, encrypted) });
        EtcdTopology stale = facts.Topology with { BackupSchedule = plain };
        facts = facts with
        {
            Topology = stale,
            Staged = facts.Staged with { Topology = stale },
            Schedule = new()
            {
                Topology = stale,
                Time = ModelFacts.Now,
                Hosts = [new(stale.Members[1], EtcdBackupScheduleState.Missing, "no timer")],
            },
        };

        Assert.Equal("Import-EtcdCluster", Assert.Single(ClusterStatus.Of(facts).NextSteps).Cmdlet);
    }

    // https://github.com/kubernetes/kubernetes/issues/88574
    [Theory]
    [InlineData(
        "failed to recover v3 backend from snapshot: failed to find database snapshot file (snap: snapshot file doesn't exist)", true)]
    [InlineData("panic: freepages: failed to get all reachable pages (page 17: multiple references)", true)]
    [InlineData("panic: assertion failed: Page expected to be: 5, but self identifies as 0", true)]
    [InlineData("failed to open database: invalid database", true)]
    [InlineData("failed to open database: open /var/lib/etcd/member/snap/db: permission denied", false)]
    [InlineData("panic: runtime error: invalid memory address or nil pointer dereference", false)]
    [InlineData("failed to commit tx: write /var/lib/etcd/member/snap/db: no space left on device", false)]
    public void Members_that_panic_on_their_data_are_restored_from_a_backup(string log, bool isDamaged)
    {
        ModelHost exited = Up with { Pod = Pod.Exited };
        StatusFacts facts = ModelFacts.Of(new([exited, exited, exited]));

        EtcdAction first = ClusterStatus.Of(WithHosts(facts, h => h with { LogErrors = log })).NextSteps[0];

        Assert.Equal(isDamaged ? "Restore-EtcdCluster" : "Start-EtcdMember", first.Cmdlet);
        Assert.Equal(isDamaged ? facts.Snapshots[0].Content.Path : null, first.Parameters.GetValueOrDefault("BackupPath"));
    }

    // Without --data-dir, etcd keeps its data in its working directory. https://github.com/kubernetes-retired/etcdadm/issues/379
    [Fact]
    public void A_service_with_an_expired_certificate_and_its_data_elsewhere_is_not_reported_as_uninstalled()
    {
        DateTimeOffset issued = ModelFacts.Now.AddDays(-2);
        StatusFacts facts = WithoutClusterId(EtcdManager.Systemd, h => h with
        {
            Etcd = h.Etcd with
            {
                Manifest = null,
                DataIds = null,
                Own = [h.Etcd.Own[0] with { UsesOwnData = false, UsesOtherData = true }],
            },
            Certificates = new Dictionary<string, PlacedCertificate>(h.Certificates)
            {
                [KubeadmCertificates.ServerName] = new(
                    Make.Leaf(Make.Ca(), Make.Profile(KubeadmCertificates.ServerName, h.Member), issued, TimeSpan.FromDays(1)).Pem, issued),
            },
        });

        IReadOnlyList<EtcdFinding> findings = ClusterDiagnosis.Diagnose(facts);

        Assert.DoesNotContain(findings, f => f.Id is NotInstalled or MemberDataLost or MemberDataUnavailable);
        Wording.Mentions(findings.First(f => f.Id == CertificateExpired).Evidence, KubeadmCertificates.ServerName);
    }

    [Fact]
    public void A_stopped_service_is_named_with_the_command_that_starts_it()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, new(Role.Voter, Data.Own, Pod.NoManifest)]));
        facts = WithLastHost(
            facts with { Topology = facts.Topology with { ManagedBy = EtcdManager.Systemd } },
            host => host with { Unit = new("etcd.service", "inactive") });

        EtcdFinding finding = ClusterDiagnosis.Diagnose(facts).Single(f => f.Id == MemberDown);

        Wording.Mentions(finding.Evidence, "etcd.service is inactive");
        Wording.Mentions(finding.Actions[0].Description, "systemctl start etcd.service");
        Assert.Equal([EtcdActionCondition.None, EtcdActionCondition.ProblemPersists], finding.Actions.Select(action => action.Condition));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, EtcdError.MemberAddressUnreachable)]
    public void The_address_of_a_member_can_be_changed_only_while_it_responds_at_the_old_address(bool responds, EtcdError? expected)
    {
        StatusFacts facts = responds ? Healthy : ModelFacts.Of(new([Up, Up, new(Role.Voter, Data.Own, Pod.Exited)]));
        EtcdMember member = facts.Topology.Members[2];

        Assert.Equal(expected, new ChangeMemberRequest(member, member with { Address = "10.0.1.8" }).OwnRefusal(facts)?.Id);
    }

    [Fact]
    public void An_installation_whose_members_run_without_a_first_quorum_is_reported_as_unfinished()
    {
        EtcdFinding finding = ClusterDiagnosis.Diagnose(WithoutClusterId(EtcdManager.EtcdHa, h => h))[0];

        Wording.Mentions(finding.Evidence, "infra0, infra1, infra2");
        Assert.Equal("Install-EtcdCluster", Assert.Single(finding.Actions).Cmdlet);
    }

    // https://github.com/kubernetes/kubeadm/issues/2641
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Members_that_were_each_restored_by_hand_are_separate_clusters_and_are_rolled_back(bool haveSameIds)
    {
        // The members respond with another cluster ID than the topology's.
        StatusFacts facts = ModelFacts.Of(
            new([Up, Up, Up], Workstation: Workstation.OldClusterId),
            h => h with
            {
                Etcd = h.Etcd with
                {
                    DataIds = haveSameIds
                        ? h.Etcd.DataIds!.Value with { MemberId = 1 }
                        : new(h.Etcd.DataIds!.Value.MemberId, h.Etcd.DataIds.Value.MemberId),
                },
            });

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Equal((NoQuorum, SeparateClusters), (status.State, Assert.Single(status.Findings, f => f.IsProblem).Id));
        Assert.Equal(
            ["infra0", "infra1", "infra2", facts.Snapshots[0].Content.Path],
            status.NextSteps.Select(step => step.Parameters.GetValueOrDefault("FromMember") ?? step.Parameters["BackupPath"]));
        Assert.All(
            status.NextSteps, step => Assert.Equal(
                (EtcdActionCondition.DataIsUnwanted, true), (step.Condition, step.Parameters["Rollback"])));
    }

    [Fact]
    public void The_snapshot_of_an_abandoned_restore_is_not_preferred_to_a_survivor_with_newer_data()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Wiped, Wiped], Unfinished.RestorePrepared));
        facts = facts with { Snapshots = [new(facts.Snapshots[0].Content with { Sha256 = ModelFacts.RestoredSnapshot })] };

        EtcdAction first = ClusterStatus.Of(facts).NextSteps.First(step => step.DataLoss.Length > 0);

        Assert.Equal("infra0", first.Parameters.GetValueOrDefault("FromMember"));
    }

    [Fact]
    public void Members_that_could_bootstrap_again_are_a_note_with_the_command_that_prevents_it()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Healthy);

        Assert.Equal(Ok, status.State);
        Assert.EndsWith(
            "-DisableBootstrap",
            Assert.Single(status.Findings.Single(f => f.Id == BootstrapEnabled).Actions).Command,
            StringComparison.Ordinal);
        Assert.Contains(status.Notes, note => note.EndsWith("-DisableBootstrap", StringComparison.Ordinal));
    }

    [Fact]
    public void A_note_does_not_offer_the_step_that_unblocks_its_command_as_its_cure()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Casebook.Cases["member: removed with etcdctl"]());

        Assert.Equal(EtcdActionKind.Refresh, status.Findings.Single(f => f.Id == BootstrapEnabled).Actions[0].Kind);
        Assert.DoesNotContain(status.Notes, note => note.Contains("-Refresh", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, EtcdClusterState.Degraded)]
    [InlineData(true, EtcdClusterState.Ok)]
    public void An_installed_cluster_that_can_bootstrap_is_degraded_unless_the_topology_wants_that(bool keeps, EtcdClusterState state)
    {
        StatusFacts facts = Healthy with
        {
            Topology = Healthy.Topology with { KeepBootstrap = keeps },
            Hosts = [.. Healthy.Hosts.Select(host => host with { HasInstallationRun = true })],
        };

        Assert.Equal(state, ClusterStatus.Of(facts).State);
    }

    private static EtcdFinding Problem(StatusFacts facts, EtcdClusterState expected)
    {
        EtcdClusterStatus status = ClusterStatus.Of(facts);
        Assert.Equal(expected, status.State);
        return Assert.Single(status.Findings, f => f.IsProblem);
    }
}
