using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The advice for a cluster that kubeadm or systemd manages. The model's cluster has the backup /prod/backup.db.</summary>
public sealed class OtherToolFindingTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };
    private static readonly ModelHost Wiped = Exited with { Data = Data.Empty };
    private static readonly ModelHost Dead = Exited with { IsReachable = false };

    // https://github.com/kubernetes/kubernetes/issues/88574
    [Fact]
    public void A_single_node_with_a_damaged_database_is_restored_from_the_backup()
    {
        const string Panic =
            "failed to recover v3 backend from snapshot: failed to find database snapshot file (snap: snapshot file doesn't exist)";
        StatusFacts facts = Stacked([Exited], host => host with { LogErrors = Panic });

        EtcdAction first = Steps(facts)[0];

        Assert.Equal(("Restore-EtcdCluster", EtcdActionCondition.NoNewerCopyExists), (first.Cmdlet, first.Condition));
        Assert.Equal("/prod/backup.db", first.Parameters["BackupPath"]);
    }

    [Fact]
    public void A_full_database_is_recovered_and_the_quota_is_raised_with_kubeadm()
    {
        StatusFacts facts = Stacked([Up, Up, Up]);
        EtcdQuorumMember[] full = [.. facts.Quorum.Members.Select(m => m with { Health = m.Health! with { Alarms = ["NOSPACE"] } })];

        IReadOnlyList<EtcdAction> steps = Steps(facts.With(facts.View with { Quorum = facts.Quorum with { Members = full } }));

        Assert.Equal($"Clear-EtcdAlarm '{facts.Topology.Path}' -Recover", steps[0].Command);
        Wording.Mentions(steps[2].Command, "-Recover -KeepRevision");
        Assert.Equal(("", EtcdActionCondition.ProblemPersists), (steps[3].Cmdlet, steps[3].Condition));
        Wording.Mentions(steps[3].Description, "quota-backend-bytes", "etcd.local.extraArgs");
    }

    [Fact]
    public void The_member_of_a_dead_node_is_removed_if_the_node_is_gone()
    {
        StatusFacts facts = Stacked([Up, Up, Dead]);

        IReadOnlyList<EtcdAction> steps = Steps(facts);

        Assert.Equal([EtcdActionCondition.HostCanReturn, EtcdActionCondition.HostIsGone], steps.Select(step => step.Condition));
        Assert.Equal($"Remove-EtcdMember '{facts.Topology.Path}' -Member infra2", steps[1].Command);
    }

    // https://github.com/kubernetes/kubeadm/issues/2641
    [Fact]
    public void Nodes_that_were_each_restored_by_hand_are_rolled_back()
    {
        StatusFacts facts = ModelFacts.Of(
            new ModelCluster([Up, Up, Up], Workstation: Workstation.OldClusterId).Stacked(),
            host => host with { Etcd = host.Etcd with { DataIds = host.Etcd.DataIds!.Value with { MemberId = 1 } } });

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Equal(EtcdFindingId.SeparateClusters, Assert.Single(status.Findings, f => f.IsProblem).Id);
        Assert.EndsWith(
            "-BackupPath '/prod/backup.db' -ClusterName prod -Rollback", status.NextSteps[^1].Command, StringComparison.Ordinal);
        Assert.All(status.NextSteps, step => Assert.Equal(EtcdActionCondition.DataIsUnwanted, step.Condition));
    }

    [Fact]
    public void The_last_node_is_restored_alone_before_new_hosts_are_offered()
    {
        IReadOnlyList<EtcdAction> steps = Steps(Stacked([Up, Dead, Dead]));

        Wording.Mentions(steps[1].Command, "-FromMember infra0 -SingleMember", "-LostMember infra1, infra2");
        Wording.Mentions(steps[^1].Description, "-Address");
    }

    [Fact]
    public void A_better_backup_on_a_node_is_downloaded_before_the_restore()
    {
        StatusFacts facts = Stacked([Wiped, Wiped, Wiped]);
        ScheduledBackup scheduled = new("/backups/c.db", facts.Topology.ClusterId!, default, 70) { Uid = ModelFacts.Uid, HasUidKey = true };

        IReadOnlyList<EtcdAction> steps = Steps(Stacked([Wiped, Wiped, Wiped], host => host with { Backups = [scheduled] }));

        Assert.Equal(["Copy-EtcdBackup", "Restore-EtcdCluster"], steps.Select(step => step.Cmdlet));
    }

    [Fact]
    public void A_first_node_without_data_does_not_keep_the_others_from_regaining_the_quorum()
        => Assert.Equal("Start-EtcdMember", Steps(Stacked([Wiped, Up, Exited]))[0].Cmdlet);

    [Fact]
    public void The_kubelet_of_a_node_without_data_is_started_only_after_the_manifest_is_moved_away()
    {
        StatusFacts facts = Stacked([Wiped], host => host with { Etcd = host.Etcd with { IsKubeletRunning = false } });

        Wording.Mentions(
            Assert.Single(Steps(facts)).Description, $"{MemberItems.StoppedManifestPath}'\n      sudo systemctl start kubelet");
    }

    [Fact]
    public void The_member_of_a_node_with_another_CA_is_removed_because_a_renewal_would_keep_that_CA()
    {
        Dictionary<string, PlacedCertificate> other = new() { [KubeadmCertificates.CaName] = new(Make.Ca().Pem, Make.Now) };

        StatusFacts facts = Stacked(
            [Up, Up, Wiped with { Pod = Pod.NoManifest }], host => host.ClusterId is null ? host with { Certificates = other } : host);

        Assert.Equal("Remove-EtcdMember", Assert.Single(Steps(facts)).Cmdlet);
    }

    [Fact]
    public void A_control_plane_that_an_interrupted_restore_has_stopped_is_a_problem_although_etcd_is_healthy()
    {
        EtcdClusterStatus status = ClusterStatus.Of(ModelFacts.Of(new ModelCluster([Up, Up, Up], Unfinished.RestorePrepared).Stacked()));

        Assert.Equal(EtcdClusterState.AtRisk, status.State);
        Wording.Mentions(status.NextSteps[0].Description, "infra0, infra1, infra2", StoppedControlPlane.RestoreFolder);
    }

    [Theory]
    [InlineData(EtcdDataState.Consistent, true)]
    [InlineData(EtcdDataState.NoMajority, false)]
    public void A_service_without_data_joins_again_only_if_the_others_agree_on_the_data(EtcdDataState state, bool joins)
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Up, Wiped]));

        IReadOnlyList<EtcdAction> steps = Steps(facts with
        {
            Topology = facts.Topology with { ManagedBy = EtcdManager.Systemd },
            Comparison = facts.Data.Compared.Select(row => row with { State = state }).ToList(),
        });

        Assert.Equal(joins, steps.Any(step => step.Description.Contains("member add infra2", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(EtcdManager.Systemd, "is renamed")]
    [InlineData(EtcdManager.EtcdHa, "is saved as a snapshot")]
    public void A_rollback_promises_a_snapshot_of_the_present_data_only_if_it_takes_one(EtcdManager manager, string promise)
    {
        ModelHost empty = Up with { Trouble = Trouble.StartedEmpty };
        StatusFacts facts = ModelFacts.Of(new([empty, empty, empty]));

        IReadOnlyList<EtcdAction> steps = Steps(facts with { Topology = facts.Topology with { ManagedBy = manager } });

        Wording.Mentions(steps.First(step => step.Kind == EtcdActionKind.Restore).DataLoss, promise);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guessed_list_of_services_needs_a_new_import_if_a_refresh_would_find_no_data(bool isDataFound)
    {
        StatusFacts facts = ModelFacts.Of(new([Up]), host => isDataFound ? host : host with { Etcd = host.Etcd with { DataIds = null } });

        IReadOnlyList<EtcdAction> steps =
            Steps(facts with { Topology = facts.Topology with { ManagedBy = EtcdManager.Systemd, MemberListGuessed = true } });

        Assert.Equal(isDataFound, steps.Any(step => step.Parameters.ContainsKey("ConfirmMemberList")));
        Assert.Equal(!isDataFound, steps.Any(step => step.Description.Contains("again into a new folder", StringComparison.Ordinal)));
    }

    private static StatusFacts Stacked(ModelHost[] hosts, Func<ExaminedHost, ExaminedHost>? change = null)
        => ModelFacts.Of(new ModelCluster(hosts).Stacked(), change);

    private static IReadOnlyList<EtcdAction> Steps(StatusFacts facts) => ClusterStatus.Of(facts).NextSteps;
}
