using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Status.Diagnosis;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status;

public sealed class DriftFindingTests
{
    private static readonly StatusFacts Healthy = DetailedFacts.Healthy();

    [Fact]
    public void Hosts_that_match_the_topology_have_no_problem() => Assert.Empty(Problems(Healthy));

    [Fact]
    public void Another_image_is_found_without_the_details()
    {
        EtcdFinding finding = Assert.Single(Problems(WithOtherImage(ModelFacts.Of(DetailedFacts.Model))));

        Assert.Equal((ImageDiffers, "infra2"), (finding.Id, finding.Members.Single()));
        Assert.Equal(["", "Install-EtcdCluster"], finding.Actions.Select(action => action.Cmdlet));
    }

    [Fact]
    public void A_newer_image_or_a_copy_command_on_one_host_is_a_finding_that_recommends_no_refresh()
    {
        StatusFacts facts = OnLast(ModelFacts.Of(DetailedFacts.Model), host => host with
        {
            Etcd = host.Etcd with { Manifest = host.Etcd.Manifest!.Replace("etcd:3.5.16-0", "etcd:3.5.99-0", StringComparison.Ordinal) },
            AppliedSettings = new(HasCaKey: false, new() { Copy = new() { Command = "id" } }),
        });

        IReadOnlyList<EtcdFinding> findings = ClusterDiagnosis.Diagnose(facts);

        Assert.Equal([(ImageDiffers, "infra2"), (HostsDiffer, "infra2")], Problems(facts).Select(f => (f.Id, f.Members.Single())));
        Assert.DoesNotContain(findings.SelectMany(finding => finding.Actions), action => action.Cmdlet == "Import-EtcdCluster");
    }

    [Theory]
    [InlineData(nameof(Unfinished.UpgradeHoldsLast))]
    [InlineData(nameof(Unfinished.CaRotationHere))]
    [InlineData(nameof(Unfinished.CaRotationElsewhere))]
    public void An_unfinished_operation_explains_differences(string operation)
    {
        StatusFacts facts = DetailedFacts.Healthy(DetailedFacts.Model with { Unfinished = Enum.Parse<Unfinished>(operation) });

        Assert.DoesNotContain(Problems(WithOtherCa(WithOtherImage(facts))), f => f.Id is ImageDiffers or HostsDiffer);
    }

    [Fact]
    public void A_stacked_cluster_may_have_any_image()
        => Assert.Empty(Problems(WithOtherImage(Healthy with { Topology = Healthy.Topology with { ManagedBy = EtcdManager.Kubeadm } })));

    [Fact]
    public void A_host_that_trusts_another_CA_is_found_without_the_details()
        => Assert.Contains(Problems(WithOtherCa(ModelFacts.Of(DetailedFacts.Model))), f => f.Id == HostsDiffer);

    [Fact]
    public void Different_kubelets_and_digests_show_both_values() => Wording.Approve(Problems(OnLast(
        Healthy, host => host with { Kubelet = host.Kubelet! with { Version = "v1.32.0" }, ImageDigest = ("sha256:b", "crictl") }))
        .Select(f => $"{f.Id}: {f.Evidence}"));

    [Fact]
    public void Digests_from_different_tools_are_not_compared()
        => Assert.Empty(Problems(OnLast(Healthy, host => host with { ImageDigest = ("sha256:b", "ctr") })));

    [Fact]
    public void An_invalid_file_and_pending_changes_recommend_an_installation()
    {
        StatusFacts facts = OnLast(
            Healthy with { Drift = DetailedFacts.Plan(Healthy, DetailedFacts.Step(Healthy, 2)) },
            host => host with { FileChecks = [DetailedFacts.File(Healthy, host, MemberItems.ManifestPath, "content differs")] });

        EtcdFinding[] findings = Problems(facts);

        Assert.Equal([FileInvalid, ChangesPending], findings.Select(f => f.Id));
        Assert.All(findings, f => Assert.Equal(["Import-EtcdCluster", "Install-EtcdCluster"], f.Actions.Select(a => a.Cmdlet)));
    }

    [Theory]
    [InlineData("/srv/etcd")]
    [InlineData("/etc/kubernetes/manifests/etcd.yaml")]
    public void A_changed_data_directory_leads_to_its_runbook_and_to_no_correction_by_hand(string path)
    {
        StatusFacts moving = Healthy with { Topology = Healthy.Topology with { DataDir = "/srv/etcd" } };
        StatusFacts facts = moving.WithHosts(host => host with { FileChecks = [DetailedFacts.File(moving, host, path, "differs")] });

        ILookup<EtcdFindingId, EtcdFinding> findings = Problems(facts).ToLookup(finding => finding.Id);

        Assert.Equal(["about_EtcdHa_ChangeSetting"], findings[DangerousSetting].Select(finding => finding.Runbook).Distinct());
        Assert.NotEmpty(findings[FileInvalid]);
        Assert.Empty(findings[FileInvalid].SelectMany(finding => finding.Actions));
    }

    [Fact]
    public void An_unverified_newest_backup_recommends_another_backup()
    {
        EtcdBackup backup = DetailedFacts.Backup(Healthy, 1);
        backup = backup with { Snapshot = backup.Snapshot with { HashCheck = EtcdSnapshotHashCheck.Mismatch } };

        EtcdFinding finding = Assert.Single(Problems(Healthy with { Backups = [backup] }), f => f.Id == BackupUnverified);

        Assert.Equal("Backup-EtcdCluster", Assert.Single(finding.Actions).Cmdlet);
    }

    [Fact]
    public void The_member_list_shows_alarms_and_inconsistent_data()
    {
        EtcdQuorumMember[] members = [.. Healthy.Quorum.Members.Select(m => m with { Health = m.Health! with { Alarms = ["CORRUPT"] } })];
        StatusFacts facts = Healthy.With(Healthy.View with { Quorum = Healthy.Quorum with { Members = members } }) with
        {
            Comparison = Healthy.Data.Compared
                .Select(row => row.Name == "infra2" ? row with { State = EtcdDataState.Inconsistent } : row).ToList(),
        };

        IReadOnlyList<EtcdMemberStatus> rows = MemberStatuses.ListAll(facts);

        Assert.Equal([EtcdDataState.Consistent, EtcdDataState.Consistent, EtcdDataState.Inconsistent], rows.Select(r => r.Consistency));
        Assert.All(rows, row => Assert.Equal(["CORRUPT"], row.Alarms));
        Wording.Mentions(rows[2].Reason, "CORRUPT", "differs");
    }

    [Fact]
    public void The_member_list_shows_an_alarm_only_for_the_member_that_raised_it()
    {
        EtcdQuorumMember[] members =
        [
            .. Healthy.Quorum.Members.Select(
                m => m with { Health = m.Health! with { Alarms = ["CORRUPT"], AlarmOwners = [("3", "CORRUPT")] } }),
        ];

        IReadOnlyList<EtcdMemberStatus> rows =
            MemberStatuses.ListAll(Healthy.With(Healthy.View with { Quorum = Healthy.Quorum with { Members = members } }));

        Assert.Equal([0, 0, 1], rows.Select(row => row.Alarms!.Count));
    }

    [Fact]
    public void Alarms_are_unknown_if_no_member_answers()
        => Assert.All(
            MemberStatuses.ListAll(Healthy.With(ClusterView.NotQueried(Healthy.Topology, "no answer"))), row => Assert.Null(row.Alarms));

    [Fact]
    public void A_failed_search_for_pending_changes_is_a_problem()
        => Assert.Equal(CheckFailed, Assert.Single(Problems(Healthy with { Drift = new Failed("the timeout has expired") })).Id);

    private static EtcdFinding[] Problems(StatusFacts facts) => [.. ClusterDiagnosis.Diagnose(facts).Where(f => f.IsProblem)];

    private static StatusFacts OnLast(StatusFacts facts, Func<ExaminedHost, ExaminedHost> change)
        => facts.WithHosts(host => host.Member.Name == "infra2" ? change(host) : host);

    private static StatusFacts WithOtherImage(StatusFacts facts) => OnLast(facts, host => host with
    {
        Etcd = host.Etcd with { Manifest = host.Etcd.Manifest!.Replace("etcd:3.5.16-0", "etcd:3.5.16-1", StringComparison.Ordinal) },
    });

    private static StatusFacts WithOtherCa(StatusFacts facts) => OnLast(facts, host => host with
    {
        Certificates = host.Certificates.ToDictionary(
            file => file.Key,
            file => file.Key == KubeadmCertificates.CaName ? file.Value with { Pem = file.Value.Pem + Make.Ca().Pem } : file.Value),
    });
}
