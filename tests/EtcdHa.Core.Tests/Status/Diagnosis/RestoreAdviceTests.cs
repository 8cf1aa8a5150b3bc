using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The advice for restores that have a precondition to meet. The model's cluster has the backup /prod/backup.db.</summary>
public sealed class RestoreAdviceTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.NoManifest);
    private static readonly StatusFacts AllWiped = ModelFacts.Of(new([Wiped, Wiped, Wiped]));

    [Theory]
    [InlineData("3.4.26-0", true)]
    [InlineData("3.4.27-0", false)]
    [InlineData("3.5.9-0", true)]
    [InlineData("3.5.10-0", false)]
    public void A_restore_with_an_etcd_that_cannot_raise_the_revision_has_the_switch_and_names_the_consequence(string tag, bool isOld)
    {
        EtcdAction restore = Assert.Single(Steps(AllWiped with { Topology = AllWiped.Topology with { ImageTag = tag } }));

        Assert.Equal(("Restore-EtcdCluster", isOld), (restore.Cmdlet, restore.Parameters.ContainsKey("AllowOldRevision")));
        Assert.Equal(isOld, restore.Description.Contains("kubelet", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("3.6.0", 1L << 20, "imageTag")]
    [InlineData(null, 3L << 30, EtcdQuota.Flag)]
    public void A_snapshot_that_does_not_fit_the_topology_is_blocked_with_the_remedy(string? version, long size, string remedy)
    {
        EtcdSnapshot snapshot = AllWiped.Snapshots[0].Content with { StorageVersion = version, DatabaseSize = size };

        EtcdAction step = Restores(AllWiped with { Snapshots = [new(snapshot, AllWiped.Snapshots[0].Backup)] }).Single();

        Assert.Equal(("", EtcdActionCondition.NoNewerCopyExists), (step.Cmdlet, step.Condition));
        Wording.Mentions(step.Blocker, remedy);
    }

    [Fact]
    public void A_restore_that_lacks_disk_space_is_blocked_and_an_older_backup_does_not_take_its_place()
    {
        StatusFacts facts = ModelFacts.Of(new([Wiped, Wiped, Wiped]), host => host with { FreeBytes = 200L << 20 });
        EtcdSnapshot large = facts.Snapshots[0].Content with { DatabaseSize = 1L << 30 };

        EtcdAction[] steps = Restores(facts with { Snapshots = [new(large), new(ModelFacts.Snapshot(facts.Topology, "old.db", 20))] });

        Assert.Equal([EtcdActionTiming.Blocked, EtcdActionTiming.Later], steps.Select(step => step.Timing));
        Wording.Mentions(steps[0].Blocker, "space");
    }

    [Fact]
    public void A_restore_during_a_held_upgrade_needs_the_switch_that_gives_up_the_rollback()
    {
        StatusFacts held = ModelFacts.Of(new([Up, Up, Up], Unfinished.UpgradeHoldsLast));
        RestoreRequest rollback = new(held.Topology.Members) { RollsBack = true, SnapshotPath = "/prod/backup.db", MayKeepRevision = true };

        Assert.Equal("OperationUnfinished", rollback.Refusal(held)?.ErrorId);
        Assert.Null((rollback with { MayFinishUpgrade = true }).Refusal(held));
        Assert.EndsWith(
            "-FinishUpgrade", Steps(ModelFacts.Of(new([Wiped, Wiped, Up], Unfinished.UpgradeHoldsLast)))[0].Command,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_with_a_damaged_log_may_lose_all_data_only_if_its_database_is_unreadable(bool isReadable)
    {
        StatusFacts facts = ModelFacts.Of(
            new([Exited]), host => host.WithPosition(isReadable ? host.Position : null) with { LogErrors = "panic: crc mismatch" });

        EtcdAction restore = Assert.Single(Steps(facts), step => step.Parameters.ContainsKey("FromMember"));

        Assert.Equal(!isReadable, restore.DataLoss.Contains("all data", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(11, true)]
    [InlineData(21, false)]
    public void A_member_that_has_started_empty_is_stopped_first_unless_the_others_have_the_same_data(long revision, bool isStopped)
    {
        StoredMembers stored = new([new("1", "infra0") { ClientUrls = ["https://10.0.0.6:2379"] }], []);
        StatusFacts facts = ModelFacts.Of(new([Up, Exited, Exited]), host => host.Member.Name switch
        {
            "infra0" => host.WithPosition(new(0, 3, 1)),
            "infra1" => host.WithPosition(new(revision, 30, 2)).WithMembers(stored),
            _ => host.WithPosition(new(21, 40, 2)).WithMembers(stored),
        });

        IReadOnlyList<EtcdAction> steps = Steps(facts);

        Assert.Equal(EtcdMemberState.DataLost, facts.StatusOf(facts.Topology.Members[0]).State);
        Assert.Equal(isStopped ? ["infra0"] : ["infra1", "infra2"], steps[0].Members);
        Assert.Equal(isStopped ? "" : "Start-EtcdMember", steps[0].Cmdlet);
        Assert.DoesNotContain(steps, step => step.Parameters.GetValueOrDefault("FromMember") is "infra0");
    }

    [Fact]
    public void A_running_learner_with_the_newest_data_is_the_first_source()
    {
        StatusFacts facts = ModelFacts.Of(
            new([Wiped, Wiped, Exited, Up with { Role = Role.Learner }]),
            host => host.Member.Name == "infra3" ? host.WithPosition(new(210, 1, 1)) : host);
        EtcdQuorumMember[] entries =
            [.. facts.Quorum.Members.Select(m => m.IsLearner ? m with { Health = m.Health! with { Healthy = true } } : m)];

        EtcdAction restore = Steps(facts.With(facts.View with { Quorum = facts.Quorum with { Members = entries } }))[0];

        Assert.Equal("infra3", restore.Parameters["FromMember"]);
        Wording.Mentions(restore.DataLoss, "210");
    }

    [Fact]
    public void A_restore_asks_about_other_nodes_if_a_listed_node_has_left_the_control_plane()
    {
        StatusFacts facts = ModelFacts.Of(
            new ModelCluster([Wiped, Wiped, Up]).Stacked(), host => host with { HasLeftControlPlane = host.Member.Name == "infra0" });

        IReadOnlyList<EtcdAction> steps = Steps(facts);

        Assert.Equal(EtcdActionCondition.OtherMemberExists, steps[0].Condition);
        Assert.All(steps.Skip(1), step => Assert.True(step.Condition.HasFlag(EtcdActionCondition.NoOtherMemberExists)));
        Assert.Equal("Restore-EtcdCluster", steps[1].Cmdlet);
    }

    [Fact]
    public void Certificates_of_a_separate_peer_CA_are_renewed_by_hand()
    {
        string peer = Make.Leaf(Make.Ca(), Make.Profile(KubeadmCertificates.PeerName), Make.Now.AddDays(-350)).Pem;
        StatusFacts facts = ModelFacts.Of(new([Up]), host => host with
        {
            Certificates = new Dictionary<string, PlacedCertificate>(host.Certificates)
            {
                [KubeadmCertificates.PeerName] = new(peer, default),
            },
        });

        EtcdClusterStatus status = ClusterStatus.Of(
            facts with { Topology = facts.Topology with { ExtraArgs = [new(CertificatePaths.PeerCaFlag, "/etc/peer-ca.crt")] } });

        Assert.Single(status.Findings.Single(f => f.Id == EtcdFindingId.CertificateExpiring).Actions);
        Assert.All(status.Findings.SelectMany(f => f.Actions), action => Assert.Empty(action.Cmdlet));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_last_resort_for_intact_members_without_a_quorum_is_a_rollback_to_the_newest_member(bool isStacked)
    {
        ModelCluster model = new([Exited, Exited, Exited]);
        StatusFacts facts = ModelFacts.Of(
            isStacked ? model.Stacked() : model, host => host.Member.Name == "infra1" ? host.WithPosition(new(201, 1, 1)) : host);

        IReadOnlyList<EtcdAction> steps = Steps(facts);

        Assert.Equal("Start-EtcdMember", steps[0].Cmdlet);
        Assert.EndsWith("-FromMember infra1 -ClusterName prod -Rollback", steps[1].Command, StringComparison.Ordinal);
        Assert.All(
            steps.Skip(1),
            step => Assert.Equal(
                ("Restore-EtcdCluster", EtcdActionCondition.ProblemPersists | EtcdActionCondition.NoNewerCopyExists),
                (step.Cmdlet, step.Condition)));
    }

    [Fact]
    public void The_database_of_a_member_with_a_damaged_log_comes_before_an_older_snapshot()
    {
        StatusFacts facts = ModelFacts.Of(
            new([new(Role.Voter, Data.Own, Pod.Exited)]), host => host with { LogErrors = "discovery failed: walpb: crc mismatch" });

        Assert.Equal("infra0", Steps(facts)[0].Parameters["FromMember"]);
    }

    private static EtcdAction[] Restores(StatusFacts facts)
        => [.. ClusterDiagnosis.Diagnose(facts).SelectMany(finding => finding.Actions).Where(step => step.Kind == EtcdActionKind.Restore)];

    private static IReadOnlyList<EtcdAction> Steps(StatusFacts facts) => ClusterStatus.Of(facts).NextSteps;
}
