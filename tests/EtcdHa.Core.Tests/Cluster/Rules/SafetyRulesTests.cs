using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Documents.Pki;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Cluster.Rules;

/// <summary>
/// The cases that the lab's table tests do not reach: other sizes, unreachable hosts, and the operations that resolve each refusal.
/// </summary>
public sealed partial class SafetyRulesTests
{
    private const ulong ClusterId = 0xC;
    private const string Peer = KubeadmCertificates.PeerName;

    private static readonly PemWithKey Ca = Make.Ca();
    private static readonly PlacedCertificate CaFile = new(Ca.Pem, Make.Now);
    private static readonly EtcdTopology Three = Cluster(3);
    private static readonly EtcdBackupScheduleSettings Encrypted =
        new() { Copy = new() { Command = "rclone", EncryptionCertificate = "certificate" } };

    private static readonly Dictionary<(string Member, string Name), PlacedCertificate> Staged
        = Cluster(5).Members.ToDictionary(m => (m.Name, Peer), m => Leaf(m, Make.Now));

    [Fact]
    public void A_healthy_cluster_allows_every_operation() => Assert.All(
        Enum.GetValues<ClusterOperation>(), operation => Assert.Null(Refusal(WithQuorum(Facts(Three)), operation)));

    [Fact]
    public void A_first_build_continues_until_it_has_had_a_quorum()
    {
        EtcdTopology first = Three with { ClusterId = null };
        ClusterFacts facts = Facts(first, Host(first, 0, EtcdIds.ClusterId(first)), Empty(first, 1), Empty(first, 2));

        Assert.Null(Refusal(facts, Install));
        Assert.Equal("BootstrapRefused", Refusal(facts with { HasCommittedData = true }, Install));
    }

    [Fact]
    public void Members_without_data_can_be_stopped_and_the_survivor_cannot()
    {
        ClusterFacts facts = Facts(Three, Host(Three, 0), Host(Three, 1, clusterId: null), Host(Three, 2, clusterId: null));

        Assert.Null(Refusal(facts, Stop, 1, 2));
        Assert.Equal("BootstrapRefused", Refusal(facts, Stop, 0));
        Assert.Equal("BootstrapRefused", Refusal(facts, CopyFiles, 1));
    }

    [Fact]
    public void Two_wiped_members_of_the_first_three_are_a_quorum_also_after_the_cluster_has_grown_to_five()
    {
        EtcdTopology five = Cluster(5), first = Three with { ClusterId = null };
        ClusterFacts facts = WithQuorum(
            Facts(five, Host(five, 0), Host(first, 1, clusterId: null), Host(first, 2, clusterId: null), Host(five, 3), Host(five, 4)));

        Assert.Equal("BootstrapRefused", Refusal(facts, Operate, 0));
        Assert.Null(Refusal(facts, RepairMember, 1));
    }

    [Fact]
    public void A_member_without_data_is_installed_only_if_it_has_never_started()
    {
        ClusterFacts facts = WithQuorum(Facts(Three, Host(Three, 0), Host(Three, 1), Empty(Three, 2)));
        IReadOnlyList<EtcdClusterMember> list = facts.MemberList!;

        Assert.Equal("MemberDataMissing", Refusal(facts, Install));
        Assert.Null(Refusal(facts, Install, 0, 1));
        Assert.Null(Refusal(facts with { MemberList = [list[0], list[1], list[2] with { ClientUrls = [] }] }, Install));
    }

    [Fact]
    public void A_host_that_missed_a_restore_can_be_repaired_or_uninstalled_and_is_not_started()
    {
        ClusterFacts facts =
            WithQuorum(
                Facts(Prod, Host(Prod, 0), Host(Prod, 1), Host(Prod, 2, clusterId: 0xB) with { Records = [new(new("b"), OwnUid, 1)] }));

        Assert.Null(Refusal(facts, RepairMember, 2));
        Assert.Null(Refusal(facts, Stop, 2));
        Assert.Equal("HostIdentityMismatch", Refusal(facts, Operate, 2));
        Assert.Equal("HostIdentityMismatch", Refusal(facts with { Staged = new("/staging") { Ca = CaFile } }, Operate, 2));
    }

    [Fact]
    public void Another_cluster_is_recognized_also_with_the_same_CA_and_the_same_member_names()
    {
        HostFacts other = WithLeaf(Host(Three with { Members = [Three.Members[2]] }, 0, clusterId: 0xB), Make.Now.AddHours(1));
        ClusterFacts facts = WithQuorum(Facts(Three, Host(Three, 0), Host(Three, 1), other));

        Assert.Equal("HostBelongsToOtherCluster", Refusal(facts, Stop, 2));
        Assert.Null(Refusal(facts, Operate, 0));
    }

    [Theory]
    [InlineData(365, 60, "LocalStateStale")]
    [InlineData(7, 60, "LocalStateStale")] // Renewed with a shorter validity period, so the newer certificate expires first.
    [InlineData(365, -60, null)]
    public void Only_a_certificate_that_was_issued_later_is_newer(int days, int minutesLater, string? expected)
    {
        HostFacts renewed = WithLeaf(Host(Three, 0), Make.Now.AddMinutes(minutesLater), TimeSpan.FromDays(days));

        Assert.Equal(expected, Refusal(WithQuorum(Facts(Three, renewed, Host(Three, 1), Empty(Three, 2))), RepairMember, 2));
    }

    [Theory]
    [InlineData("3.5.15-0", "LocalStateStale")]
    [InlineData("3.4.23-0", "LocalStateStale")]
    [InlineData("3.5.30-0", null)]
    [InlineData("3.6.5-0", "MinorVersionChange")]
    public void A_topology_may_only_raise_the_patch_version(string tag, string? expected)
        => Assert.Equal(expected, Refusal(WithQuorum(Facts(Three)) with { Topology = Three with { ImageTag = tag } }, Install));

    [Fact]
    public void A_stale_name_or_member_list_is_not_written_back()
    {
        ClusterFacts facts = WithQuorum(Facts(Three));
        IReadOnlyList<EtcdClusterMember> list = facts.MemberList!;
        ClusterFacts renamed = facts with { MemberList = [list[0], list[1], list[2] with { Name = "etcd-c" }] };
        ClusterFacts shrunk = facts with { MemberList = [list[0], list[1]] };

        Assert.All([Install, RepairMember, Stop], operation => Assert.Equal("LocalStateStale", Refusal(renamed, operation, 2)));
        Assert.Equal("LocalStateStale", Refusal(shrunk, Install, 0));
        Assert.Null(Refusal(shrunk, RepairMember, 2));
        Assert.Null(Refusal(shrunk, Operate, 0));
    }

    [Fact]
    public void The_held_member_of_an_upgrade_is_replaced_only_on_request_even_if_its_host_was_wiped()
    {
        HostFacts upgraded = Host(Three, 0) with { Operations = [new(OperationKind.Upgrade)] };
        ClusterFacts facts = WithQuorum(Facts(Three, upgraded, Host(Three, 1), Empty(Three, 2)));
        ClusterFacts held = WithQuorum(Facts(Three, upgraded, Host(Three with { ImageTag = "3.4.23-0" }, 1), Empty(Three, 2)));

        Assert.Equal("OperationUnfinished", Refusal(facts, RepairMember, 2));
        Assert.Null(SafetyRules.Refusal(facts, new(RepairMember, [Three.Members[2]]) { MayFinishUpgrade = true }));
        Assert.Null(Refusal(held, RepairMember, 2));
    }

    [Fact]
    public void A_record_that_a_host_kept_after_the_operation_had_finished_blocks_nothing()
    {
        HostFacts missed =
            Host(Three, 0) with { Operations = [.. Enum.GetValues<OperationKind>().Select(kind => new OperationRecord(kind))] };

        Assert.Null(Refusal(WithQuorum(Facts(Three, missed, Host(Three, 1), Host(Three, 2))), Install));
    }

    [Fact]
    public void An_interrupted_restore_does_not_block_a_start_once_enough_old_data_is_back()
    {
        HostFacts marked = Host(Three, 0) with { Restore = new RestoreRecord("token", "source", new(1, 2), false, false, false) };

        Assert.Equal("RestoreUnfinished", Refusal(Facts(Three, marked, Empty(Three, 1)), Install, 0));
        Assert.Null(Refusal(Facts(Three, marked, Empty(Three, 1), Host(Three, 2)), Install, 0, 2));
    }

    [Theory]
    [InlineData("    - --initial-cluster-state=new\n    - --name=new\n", "    - --initial-cluster-state=existing\n    - --name=new\n")]
    [InlineData("  initial-cluster-state: new\n", "  initial-cluster-state: existing\n")]
    [InlineData("- name: \"initial-cluster-state\"\n  value: \"new\"\n", "- name: \"initial-cluster-state\"\n  value: \"existing\"\n")]
    public void The_cluster_state_is_existing_in_every_text_once_the_cluster_has_an_ID(string first, string later)
    {
        Assert.Equal(first, InitialClusterState.For(Three with { ClusterId = null }, first));
        Assert.Equal(later, InitialClusterState.For(Three, first));
        Assert.True(InitialClusterState.AreEquivalent(first, later));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_edited_topology_does_not_drop_the_copy_or_the_encryption_of_the_backups(bool keepsCopy)
    {
        EtcdBackupScheduleSettings weaker =
            Encrypted with { Copy = keepsCopy ? Encrypted.Copy! with { EncryptionCertificate = null } : null };
        ClusterFacts facts = WithSchedule(Encrypted) with { Topology = Three with { BackupSchedule = weaker } };

        Assert.All(
            [ScheduleBackups, Install, Upgrade, AddMember, RemoveMember, ChangeMember],
            operation => Assert.Equal("BackupProtectionDropped", Refusal(facts, operation)));
        AssertRecoveryKeepsTimers(facts);
        Assert.Null(Refusal(facts, Operate));
    }

    [Fact]
    public void A_topology_without_a_schedule_does_not_register_the_default_schedule_over_an_encrypted_one()
    {
        ClusterFacts facts = WithSchedule(Encrypted) with { Topology = Three, Staged = new("/staging") };

        Assert.Equal("BackupProtectionDropped", Refusal(facts, ScheduleBackups));
    }

    [Fact]
    public void An_outdated_topology_does_not_register_its_old_encryption_certificate()
    {
        EtcdBackupScheduleSettings rekeyed = Encrypted with { Copy = Encrypted.Copy! with { EncryptionCertificate = "new certificate" } };

        Assert.Equal("LocalStateStale", Refusal(WithSchedule(rekeyed), ScheduleBackups));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData(null, "")]
    public void An_explicit_parameter_drops_the_copy_or_the_encryption(string? command, string? certificate)
        => Assert.Null(SafetyRules.Refusal(
            WithSchedule(Encrypted),
            new(ScheduleBackups, Three.Members) { ScheduleEdit = new() { CopyCommand = command, EncryptionCertificate = certificate } }));

    [Fact]
    public void A_change_of_the_schedule_that_was_interrupted_before_it_was_recorded_can_be_repeated() => Assert.Null(SafetyRules.Refusal(
        WithSchedule(Encrypted with { KeepLast = 3 }), new(ScheduleBackups, Three.Members) { ScheduleEdit = new() { KeepLast = 3 } }));

    // The topology has the schedule "Encrypted", and was the last one that this workstation applied.
    private static ClusterFacts WithSchedule(EtcdBackupScheduleSettings onHosts)
    {
        ClusterFacts facts = WithQuorum(Facts(Three with { BackupSchedule = Encrypted }));
        return facts with { Hosts = [.. facts.Hosts.Select(h => h with { AppliedSettings = new(HasCaKey: false, onHosts) })] };
    }

    private static string? Refusal(ClusterFacts facts, ClusterOperation operation, params int[] targets) => SafetyRules.Refusal(
        facts, new(operation, targets.Length == 0 ? facts.Topology.Members : [.. targets.Select(i => facts.Topology.Members[i])]))?.ErrorId;

    private static EtcdTopology Cluster(int size) => new()
    {
        KubernetesVersion = "v1.33.13",
        ImageTag = "3.5.16-0",
        EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256,
        InitialClusterToken = "first-build",
        ClusterId = EtcdIds.Hex(ClusterId),
        Members = [.. Enumerable.Range(0, size).Select(i => new EtcdMember($"infra{i}", $"10.0.0.{6 + i}"))],
    };

    private static ClusterFacts Facts(EtcdTopology topology, params HostFacts[] hosts) => new(
        topology,
        new("/staging") { Topology = topology, Ca = CaFile, Leaves = Staged },
        hosts.Length > 0 ? hosts : [.. topology.Members.Select((_, i) => Host(topology, i))],
        Make.Now.AddDays(1));

    private static ClusterFacts WithQuorum(ClusterFacts facts) => facts with
    {
        RunningClusterId = facts.ClusterId,
        MemberList =
        [
            .. facts.Topology.Members.Select((m, i) => new EtcdClusterMember(
                $"{i + 1}", m.Name, [m.PeerUrl(facts.Topology)], [m.ClientUrl(facts.Topology)], IsLearner: false)),
        ],
    };

    private static EtcdClusterMember MovedTo(EtcdClusterMember entry, string address)
        => entry with { PeerUrls = [$"https://{address}:2380"], ClientUrls = [$"https://{address}:2379"] };

    // A host whose etcd runs with the topology's manifest. Without a cluster ID it has lost its data.
    private static HostFacts Host(EtcdTopology topology, int index, ulong? clusterId = ClusterId)
    {
        EtcdMember member = topology.Members[index];
        string manifest = EtcdManifest.Write(topology, member);
        IReadOnlyList<string> command = ManifestDifference.CommandOf(manifest)!;
        EtcdProcess[] processes = [new(1, 1, "", UsesOwnData: true, [], command, EtcdCommandLine.Read(command, [], []))];
        HostFacts empty = Empty(topology, index);
        return empty with
        {
            Etcd = empty.Etcd with
            {
                All = processes,
                Own = processes,
                Manifest = manifest,
                DataIds = clusterId is { } id ? new WalMetadata((ulong)index + 1, id) : null,
            },
            Certificates = new Dictionary<string, PlacedCertificate>
            {
                [KubeadmCertificates.CaName] = CaFile,
                [Peer] = Staged[(member.Name, Peer)],
            },
        };
    }

    private static HostFacts Empty(EtcdTopology topology, int index) => new(
        topology.Members[index], $"host{index}", new([], [], IsKubeletRunning: true, Manifest: null, new(EtcdDataOwner.None, "")),
        new Dictionary<string, PlacedCertificate>(), Restore: null, []);

    private static HostFacts WithLeaf(HostFacts host, DateTimeOffset issued, TimeSpan? validity = null) => host with
    {
        Certificates = new Dictionary<string, PlacedCertificate>(host.Certificates) { [Peer] = Leaf(host.Member, issued, validity) },
    };

    private static PlacedCertificate Leaf(EtcdMember member, DateTimeOffset issued, TimeSpan? validity = null)
        => new(Make.Leaf(Ca, Make.Profile(Peer, member), issued, validity).Pem, issued);
}
