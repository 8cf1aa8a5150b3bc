using System.Collections.Concurrent;
using System.Net.Sockets;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Documents.Snapshots;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Core.Tests.Features.Restore;

/// <summary>
/// Runs a whole restore with the real host scripts. etcd and etcdutl are fakes. infra0 has data, and infra1 has lost its data.
/// </summary>
[Integration]
public sealed class RestoreRunTests : IAsyncDisposable
{
    private const string CaKey = "/etc/kubernetes/pki/etcd/ca.key";

    // The fake etcdutl logs its restores in the first file, and fails while the second file exists.
    private const string RestoreLog = "/run/restores";
    private const string RestoreFails = "/run/restore-fails";

    private static readonly byte[] Snapshot = SnapshotReaderTests.Bytes("3.5.30");

    private static readonly string SnapshotCluster =
        ClusterIdentity.Of(SnapshotReader.Read(new MemoryStream(Snapshot), "", CancellationToken.None), null).Name;

    private readonly List<Socket> _sockets = [];
    private readonly FakeEtcdClient _etcd = new();
    private readonly ConcurrentQueue<string> _warnings = [];
    private TestCluster? _cluster;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TestCluster Cluster => _cluster!;

    private TestHost[] Hosts => [.. Cluster.Topology.Members.Select(m => Cluster[m.Name])];

    private RestoreRequest Survivor => new(Cluster.Topology.Members) { ClusterName = $"{Cluster.Topology}", Survivor = "infra0" };

    private RestoreRequest FromSnapshot
        => Survivor with { Survivor = null, SnapshotPath = Cluster.StagingPath + ".db", SourceCluster = SnapshotCluster };

    [Fact]
    public async Task The_survivor_is_stopped_only_after_the_members_without_data_are_disabled()
    {
        await BuildAsync();
        Hosts[1].Install("mv", $"case $* in *{MemberItems.ManifestPath}*) exit 1 ;; esac; exec /usr/bin/mv \"$@\"");

        Assert.Equal("disable-empty-members", FailedPhase(await RestoreAsync(Survivor)));

        Assert.True(HasManifest(Hosts[0]));

        // This run ends after the survivor was stopped. No host may have a manifest that bootstraps an empty cluster.
        Hosts[1].Uninstall("mv");
        Hosts[0].Write(RestoreFails, "");
        Assert.Equal("build-data", FailedPhase(await RestoreAsync(Survivor)));

        Assert.DoesNotContain(Hosts, HasManifest);

        File.Delete(Hosts[0][RestoreFails]);
        Assert.Empty((await RestoreAsync(Survivor)).Errors);

        Assert.All(Hosts, host => Assert.Equal(Snapshot[..^32], File.ReadAllBytes(host[HostDatabase.PathOf(Cluster.Topology)])));
        Assert.All(
            Hosts,
            host => Assert.Contains("--initial-cluster-state=existing", host.Read(MemberItems.ManifestPath), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restore_that_cannot_bump_the_revision_is_refused_before_any_stop_unless_it_is_allowed()
    {
        await BuildAsync(canRaiseRevision: false);

        Assert.Equal(["RevisionBumpUnsupported", "RevisionBumpUnsupported"], (await RestoreAsync(Survivor)).ErrorIds());

        Assert.All(Hosts, host => Assert.True(HasManifest(host)));

        Assert.Empty((await RestoreAsync(Survivor with { MayKeepRevision = true })).Errors);

        Assert.Contains(_warnings, warning => warning.Contains("revision", StringComparison.Ordinal));
        Assert.All(Hosts, host => Assert.DoesNotContain("--bump-revision", host.Read(RestoreLog), StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_interrupted_restore_resumes_with_the_same_token_and_clears_the_NOSPACE_alarm()
    {
        await BuildAsync();
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);
        RestoreRequest source = FromSnapshot with { SkipsHashCheck = true };
        Hosts[1].Write(RestoreFails, "");
        Assert.Equal("build-data", FailedPhase(await RestoreAsync(source)));
        string first = Hosts[0].Read(RestoreLog);
        File.Delete(Hosts[1][RestoreFails]);
        _etcd.HasNoSpaceAlarm = true;

        EtcdClusterRestore restored = Assert.IsType<EtcdClusterRestore>(Assert.Single((await RestoreAsync(source)).Details));

        Assert.Equal(first, Hosts[0].Read(RestoreLog));
        Assert.NotEqual(Cluster.Topology.InitialClusterToken, restored.Topology.InitialClusterToken);
        Assert.All(Hosts, host => Assert.Matches(
            $"--initial-cluster-token={restored.Topology.InitialClusterToken} .*--bump-revision=[0-9]{{10,}} --mark-compacted",
            host.Read(RestoreLog)));
        Assert.False(_etcd.HasNoSpaceAlarm);
        Assert.All(Hosts, host => Assert.False(Directory.Exists(host[RestoreRecord.Folder(Cluster.Topology)])));
    }

    [Fact]
    public async Task Data_above_the_quota_is_refused_before_any_change_and_is_restored_after_the_quota_is_raised()
    {
        await BuildAsync(t => t with { ExtraArgs = [new(EtcdQuota.Flag, "8192")] });

        await RequireRefusedAsync("RestoreQuotaExceeded", Survivor);

        Cluster.Topology = Cluster.Topology with { ExtraArgs = [new(EtcdQuota.Flag, "100000000")] };
        Assert.Empty((await RestoreAsync(Survivor)).Errors);
        Assert.All(
            Hosts, host => Assert.Contains($"--{EtcdQuota.Flag}=100000000", host.Read(MemberItems.ManifestPath), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Too_little_disk_space_is_refused_before_any_change()
    {
        await BuildAsync();
        Hosts[1].Install("stat", "case $* in -f*) echo '1000|4096|0|0' ;; *) exec /usr/bin/stat \"$@\" ;; esac");

        await RequireRefusedAsync("RestoreDiskTooSmall", Survivor);
    }

    [Theory]
    [InlineData("3.4.37-0", true, "SnapshotVersionTooNew")]
    [InlineData("3.5.9-0", false, "RevisionBumpUnsupported")]
    public async Task An_unsuitable_etcd_version_is_refused_before_any_change(string tag, bool fromSnapshot, string expected)
    {
        await BuildAsync(t => t with { KubernetesVersion = "v1.31.14", ImageTag = tag });
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);

        await RequireRefusedAsync(expected, fromSnapshot ? FromSnapshot : Survivor);
    }

    [Fact]
    public async Task A_stacked_node_whose_manifest_must_be_replaced_keeps_its_image()
    {
        await BuildAsync(t => t with { KubernetesVersion = "v1.31.14", ImageTag = "3.5.30-0" });
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);
        Cluster.Topology = Cluster.Topology with { ManagedBy = EtcdManager.Kubeadm, ImageTag = "3.5.21-0" };
        string manifest = Hosts[0].Read(MemberItems.ManifestPath);
        Hosts[0].Write(
            MemberItems.ManifestPath, manifest.Replace("    - etcd\n", "    - etcd\n    - --removed\n", StringComparison.Ordinal));

        string plan = await PlanAsync(FromSnapshot with { SkipsHashCheck = true });

        Assert.DoesNotContain("3.5.21", plan, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stacked_restore_uses_the_image_of_the_nodes_with_a_topology_from_before_their_upgrade_and_resumes_with_it()
    {
        await BuildAsync(t => t with { KubernetesVersion = "v1.31.14", ImageTag = "3.5.30-0" });
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);
        Cluster.Topology = Cluster.Topology with { ManagedBy = EtcdManager.Kubeadm, ImageTag = "3.4.23-0" };
        RestoreRequest source = FromSnapshot with { SkipsHashCheck = true };

        string plan = await PlanAsync(source);
        Hosts[1].Write(RestoreFails, "");
        Assert.Equal("build-data", FailedPhase(await RestoreAsync(source)));

        Assert.All(
            [plan, Hosts[0].Read(RestoreLog), await PlanAsync(source)],
            text => Assert.Equal(
                (true, false),
                (text.Contains("etcd:3.5.30-0", StringComparison.Ordinal), text.Contains("3.4.23", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task A_snapshot_that_cannot_be_identified_is_refused_unless_its_own_cluster_is_named()
    {
        await BuildAsync();
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);

        await RequireRefusedAsync("RestoreSourceUnidentified", FromSnapshot with { SourceCluster = "1" });
    }

    [Fact]
    public async Task A_new_CA_is_refused_while_a_host_has_the_old_one()
    {
        await BuildAsync();
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);
        Directory.Delete(Cluster.StagingPath, recursive: true);

        await RequireRefusedAsync("HostCaNotStaged", FromSnapshot);
        Assert.False(Directory.Exists(Cluster.StagingPath));
    }

    [Fact]
    public async Task A_restore_installs_the_backup_timers_and_the_kubelet_settings_and_copies_no_CA_key()
    {
        await BuildAsync(t => t with { CaKeyHost = EtcdTopology.NoCaKeyHost, Kubelet = new() { Settings = """{"maxPods":17}""" } });
        Cluster.Topology = Cluster.Topology with { BackupSchedule = new() };
        TopologyRecorder.WriteStaged(Cluster.Topology, Cluster.StagingPath);
        File.Delete(Hosts[1][KubeletOptions.DefaultConfigPath]);

        Assert.Empty((await RestoreAsync(Survivor)).Errors);

        Assert.All(
            Hosts, host => Assert.Equal((true, 1, false), (host.IsBackupTimerActive(), host.BackupsStarted(), File.Exists(host[CaKey]))));
        Assert.All(Hosts, host => Assert.Contains("maxPods: 17", host.Read(KubeletOptions.DefaultConfigPath), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Certificates_for_another_address_are_reissued_or_refused_before_a_host_is_changed(bool hasCaKey)
    {
        await BuildAsync(t => t with { CaKeyHost = EtcdTopology.NoCaKeyHost });
        var folder = new StagingFolder(Cluster.StagingPath);
        EtcdMember replaced = Cluster.Topology.Members[1];
        await folder.Certificates(Cluster.Topology, replaced with { Address = "10.0.0.99" }, DateTimeOffset.UtcNow)
            .EnsureAsync(CertificateReplacement.All, Token);
        if (!hasCaKey)
        {
            File.Delete(folder.CaKeyPath);
        }

        EtcdOperation restore = await RestoreAsync(Survivor);

        Assert.Equal(hasCaKey ? [] : ["CaKeyMissing"], restore.ErrorIds());
        Assert.Equal(hasCaKey ? EtcdRunOutcome.Completed : EtcdRunOutcome.Refused, restore.Outcome);
        Assert.Equal(hasCaKey, folder.Certificates(Cluster.Topology, replaced, DateTimeOffset.UtcNow).AreValid);
        Assert.All(Hosts, host => Assert.Equal((true, hasCaKey), (HasManifest(host), File.Exists(host[RestoreLog]))));
    }

    [Fact]
    public async Task A_host_with_another_CA_is_refused_before_a_host_is_changed()
    {
        await BuildAsync();
        var other = new StagingFolder(Cluster.StagingPath + "-other");
        await other.Ca.EnsureAsync(Cluster.Topology, DateTimeOffset.UtcNow, Token);
        Hosts[1].Write("/etc/kubernetes/pki/etcd/ca.crt", File.ReadAllText(other.CaCertificatePath), "644");

        EtcdOperation restore = await RestoreAsync(Survivor);

        Assert.Equal(EtcdRunOutcome.Refused, restore.Outcome);
        Assert.Contains("HostCaMismatch", restore.ErrorIds());
    }

    [Theory]
    [InlineData("infra2", "", "RestoreHostUnreachable")]
    [InlineData("infra2", "infra2", null)]
    [InlineData("infra1 infra2", "infra1 infra2", "RestoreWithoutQuorum")]
    public async Task A_restore_leaves_out_only_a_minority_of_hosts_that_are_named_as_lost(
        string unreachable, string lost, string? expected)
    {
        _cluster = await TestCluster.CreateAsync(3);
        Cluster.Topology = Cluster.Topology with { InitialClusterToken = "first-build" };
        var folder = new StagingFolder(Cluster.StagingPath);
        await folder.Ca.EnsureAsync(Cluster.Topology, DateTimeOffset.UtcNow, Token);
        await folder.Certificates(Cluster.Topology, Cluster.Member, DateTimeOffset.UtcNow).EnsureAsync(CertificateReplacement.All, Token);
        Cluster.Host.WriteWal(Cluster.Topology, Cluster.Member);
        foreach (string member in unreachable.Split(' '))
        {
            Cluster[member].Install("sudo", "exit 1");
        }

        await using EtcdClusterClient health = Health(Cluster.Hosts);

        ClusterContext context = Cluster.Context(health: health);
        using var restore = new ClusterRestore(context, Survivor with { LostMembers = lost.Split(' ') }, context.NewQuorumGuard());

        Exception? error = await Record.ExceptionAsync(() => restore.ObserveAsync(Token));

        Assert.Equal(expected, error is null ? null : Assert.IsType<EtcdClusterException>(error).ErrorId);
    }

    [Fact]
    public async Task A_lost_host_that_has_rejected_the_inspection_is_tried_again_by_the_next_check()
    {
        _cluster = await TestCluster.CreateAsync(3);
        Cluster["infra2"].Install("sudo", "echo 'sudo: a password is required' >&2; exit 1");
        await using EtcdClusterClient health = Health(Cluster.Hosts);
        ClusterContext context = Cluster.Context(health: health);
        RestoreRequest request = Survivor with { LostMembers = ["infra2"] };
        using var inspector = new RestoreInspector(context, request, new RestoreChecks(context, request));

        ClusterFacts facts = await inspector.ObserveHostsAsync(Token);

        Assert.Equal(["infra2"], facts.HostErrors.Keys);
        Assert.Null(Record.Exception(() => Cluster.Hosts.ThrowIfUnusable(Cluster.Topology.Members[2])));
    }

    [Theory]
    [InlineData(false, "RestoreHostUnreachable")]
    [InlineData(true, "SudoPasswordRequired")]
    public async Task A_host_that_answers_but_rejects_the_operator_gets_its_own_remedy_first(bool isDrill, string expected)
    {
        _cluster = await TestCluster.CreateAsync(3);
        Cluster["infra2"].Install("sudo", "echo 'sudo: a password is required' >&2; exit 1");
        await using EtcdClusterClient health = Health(Cluster.Hosts);
        ClusterContext context = Cluster.Context(health: health);
        RestoreRequest request = Survivor with { IsCopy = isDrill };
        using var inspector = new RestoreInspector(context, request, new RestoreChecks(context, request));

        EtcdHaException error = await Assert.ThrowsAnyAsync<EtcdHaException>(() => inspector.ObserveHostsAsync(Token));

        Assert.Equal(expected, error.ErrorId);
        Wording.Mentions(error.RecommendedAction.Split('\n')[0], "-SudoPassword");
    }

    [Fact]
    public async Task The_plan_shows_the_commands_that_a_topology_from_a_backup_would_install()
    {
        const string Command = "curl -T \"$BACKUP_DIR\"/*.db https://example.com";
        await BuildAsync();
        Cluster.Topology = Cluster.Topology with
        {
            BackupSchedule = new() { Copy = new() { Command = Command } },
            Patches = [new(EtcdPatchType.Strategic, """{"spec":{"initContainers":[{"name":"x","image":"x","command":["planted"]}]}}""")],
        };
        TopologyRecorder.WriteStaged(Cluster.Topology, Cluster.StagingPath);
        RestoreRequest request =
            Survivor with { NewFile = Cluster.Topology with { Path = Cluster.StagingPath + ".yaml" }, IsNewFileFromBackup = true };

        Wording.Mentions(await PlanAsync(request), Command, "without encryption", "planted");
    }

    [Fact]
    public async Task A_CA_that_only_one_host_trusts_is_named_in_the_plan_and_dropped()
    {
        const string CaFile = "/etc/kubernetes/pki/etcd/ca.crt";
        await BuildAsync();
        string own = Hosts[0].Read(CaFile);
        await File.AppendAllTextAsync(Hosts[0][CaFile], CompanyCa.Laptops.Pem, Token);
        File.Delete(Hosts[1][CaFile]);

        Wording.Mentions(await PlanAsync(Survivor), "will not trust", CompanyCa.Laptops.Subject);
        Assert.Empty((await RestoreAsync(Survivor)).Errors);

        Assert.All(Hosts, host => Assert.Equal(own, host.Read(CaFile)));
    }

    [Fact]
    public async Task The_plan_names_a_CA_that_only_the_backup_has()
    {
        await BuildAsync();
        await File.WriteAllBytesAsync(FromSnapshot.SnapshotPath!, Snapshot, Token);
        string folder = Directory.CreateDirectory(Cluster.StagingPath + ".cluster").FullName;
        string own = await File.ReadAllTextAsync(Cluster.StagingPath + "/pki/etcd/ca.crt", Token);
        await File.WriteAllTextAsync(folder + "/ca.crt", own + CompanyCa.Root.Pem, Token);

        string plan = await PlanAsync(FromSnapshot);

        string note = Assert.Single(plan.Split('\n'), line => line.Contains("will not trust", StringComparison.Ordinal));
        Wording.Mentions(note, CompanyCa.Root.Subject);
    }

    [Fact]
    public async Task The_plan_and_the_prompt_give_the_loss_as_the_time_of_the_backup()
    {
        await BuildAsync();
        string path = FromSnapshot.SnapshotPath!;
        await File.WriteAllBytesAsync(path, Snapshot, Token);
        EtcdBackup backup = new()
        {
            Path = path,
            Cluster = SnapshotCluster,
            Time = DateTimeOffset.UtcNow.AddHours(-5.5),
            Source = "infra0",
            Snapshot = SnapshotReader.Read(new MemoryStream(Snapshot), path, Token),
        };
        BackupFiles.WriteMetadata(new BackupFiles(path).Folder, backup, topology: null, ca: null, new Dictionary<string, string>());

        string[] texts = [await PlanAsync(FromSnapshot), await PromptAsync(FromSnapshot)];

        Assert.All(texts, text => Assert.Matches($@"Data loss: all writes since {backup.Time:u} \(5 hours ago\).* revision", text));
    }

    [Fact]
    public async Task A_restore_names_a_change_of_version_in_its_prompt_and_ends_the_record_of_an_upgrade()
    {
        await BuildAsync(t => t with { KubernetesVersion = "v1.33.13", ImageTag = "3.5.16-0" });
        Hosts[0].Write($"{OperationRecord.Folder}/{OperationKind.Upgrade}", new UpgradeRecord("3.5.30").ToJson());
        Cluster.Topology = Cluster.Topology with { ImageTag = "3.5.30-0" };

        Wording.Mentions(await PromptAsync(Survivor), "infra0, infra1 changes from 3.5.16", "3.5.30", "rolled back");

        Assert.Empty((await RestoreAsync(Survivor)).Errors);
        Assert.Empty(Directory.GetFiles(Hosts[0][OperationRecord.Folder]));
    }

    [Fact]
    public async Task Members_with_a_separate_peer_CA_are_restored_with_the_certificates_that_their_hosts_have()
    {
        const string Peer = "/etc/kubernetes/pki/etcd/peer.crt";
        await BuildAsync();
        Cluster.Topology = Cluster.Topology with { ExtraArgs = [new(CertificatePaths.PeerCaFlag, "/etc/kubernetes/pki/etcd/peer-ca.crt")] };
        string own = Hosts[1].Read(Peer);
        File.Delete(new StagingFolder(Cluster.StagingPath).CertificatePath(Cluster.Topology.Members[1], "etcd/peer"));
        File.Delete(Hosts[1][Peer]);
        await RequireRefusedAsync("RestoreCertificatesMissing", Survivor);
        Hosts[1].Write(Peer, own);

        Assert.Empty((await RestoreAsync(Survivor)).Errors);

        Assert.Equal(own, Hosts[1].Read(Peer));
    }

    [Fact]
    public async Task A_host_that_has_only_the_old_CA_of_an_unfinished_rotation_gets_both()
    {
        await BuildAsync();
        var folder = new StagingFolder(Cluster.StagingPath);
        var rotation = new StagedRotation(folder);
        await rotation.BeginAsync(Cluster.Topology, DateTimeOffset.UtcNow, Token);
        rotation.Enter(EtcdCaRotationPhase.TrustBoth, Cluster.Topology);

        Assert.Empty((await RestoreAsync(Survivor)).Errors);

        Assert.All(Hosts, host => Assert.Equal(File.ReadAllText(folder.CaCertificatePath), host.Read("/etc/kubernetes/pki/etcd/ca.crt")));
    }

    // The operator moves members with -Address, or edits the topology. The staging folder then still lists the old hosts.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_wiped_host_that_the_restore_leaves_is_disabled_before_the_survivor_stops(bool isEdited)
    {
        await BuildAsync(members: 3);
        EtcdTopology smaller = Cluster.Topology with { Members = [.. Cluster.Topology.Members.Take(2)] };
        RestoreRequest request =
            new(smaller.Members) { ClusterName = $"{smaller}", Survivor = "infra0", Original = isEdited ? null : Cluster.Topology };
        Hosts[2].Install("mv", $"case $* in *{MemberItems.ManifestPath}*) exit 1 ;; esac; exec /usr/bin/mv \"$@\"");
        Hosts[0].Write(RestoreFails, "");

        Assert.Equal("disable-empty-members", FailedPhase(await RestoreAsync(request, smaller)));
        Assert.True(HasManifest(Hosts[0]));

        Hosts[2].Uninstall("mv");
        Assert.Equal("build-data", FailedPhase(await RestoreAsync(request, smaller)));
        Assert.DoesNotContain(Hosts, HasManifest);
    }

    [Fact]
    public async Task An_interrupted_restore_starts_again_if_the_cluster_has_passed_its_planned_revision()
    {
        await BuildAsync();
        await File.WriteAllBytesAsync(Cluster.StagingPath + ".db", Snapshot, Token);
        RestoreRequest source = FromSnapshot;
        Hosts[1].Write(RestoreFails, "");
        await RestoreAsync(source);
        File.Delete(Hosts[1][RestoreFails]);

        // The survivor's database is beyond revision 2, as after another restore in the meantime.
        string path = RestoreRecord.Folder(Cluster.Topology) + "/mark";
        string[] mark = Hosts[0].Read(path).Split('|');
        foreach (TestHost host in Hosts)
        {
            host.Write(path, $"{mark[0]}|{mark[1]}|1|2\n");
        }

        Assert.NotEqual(mark[0], (await RestoreAsync(source)).Topology.InitialClusterToken);
    }

    [Fact]
    public async Task Data_on_which_etcd_panics_does_not_count_toward_a_recoverable_quorum()
    {
        await BuildAsync();
        Hosts[1].WriteWal(Cluster.Topology, Cluster.Topology.Members[1]);
        await RequireRefusedAsync("QuorumRecoverable", Survivor);
        Hosts[1].Write("/run/etcd.log", "panic: freepages: failed to get all reachable pages\n");
        Hosts[1].Install("find", "case $* in */var/log/pods*) echo /run/etcd.log ;; *) exec /usr/bin/find \"$@\" ;; esac");
        Hosts[0].Write(RestoreFails, "");
        Assert.Equal("build-data", FailedPhase(await RestoreAsync(Survivor)));

        // The members are stopped now, and the kubelet has deleted their logs.
        Hosts[1].Uninstall("find");
        File.Delete(Hosts[0][RestoreFails]);
        Assert.Empty((await RestoreAsync(Survivor)).Errors);
    }

    [Fact]
    public async Task A_rollback_restores_a_majority_that_has_its_data_but_no_quorum()
    {
        await BuildAsync();
        Hosts[1].WriteWal(Cluster.Topology, Cluster.Topology.Members[1]);
        await RequireRefusedAsync("QuorumRecoverable", Survivor);

        Assert.Empty((await RestoreAsync(Survivor with { RollsBack = true })).Errors);
    }

    [Fact]
    public async Task A_rollback_is_not_refused_if_the_cluster_answers_only_the_second_query()
    {
        await BuildAsync();
        _etcd.Running = Cluster.Topology;
        _etcd.UnansweredChecks = Hosts.Length;

        Wording.Mentions(await PromptAsync(Survivor with { RollsBack = true }), "Data loss");
    }

    [Fact]
    public async Task The_inspection_before_a_rollback_needs_two_more_requests_for_all_old_data_directories_together()
    {
        await BuildAsync();
        _etcd.Running = Cluster.Topology;
        int without = await CountRequestsAsync();
        for (int day = 1; day <= 3; day++)
        {
            string database = $"{Cluster.Topology.DataDir}.2026010{day}T000000Z/member/snap/db";
            Cluster.Host.Write(database, "");
            await File.WriteAllBytesAsync(Cluster.Host[database], Snapshot[..^32], Token);
        }

        Assert.Equal(without + 2, await CountRequestsAsync());

        async Task<int> CountRequestsAsync()
        {
            RestoreRequest request = Survivor with { RollsBack = true };
            await using ClusterHosts hosts = Cluster.Connections();
            await using EtcdClusterClient health = Health(hosts);
            ClusterContext context = await Cluster.Context(hosts, health).GuardedAsync(request);
            using var inspector = new RestoreInspector(context, request, new(context, request));
            int before = Cluster.Host.Traffic.Count;
            Assert.True((await inspector.ObserveAsync(Token)).IsLive);
            return Cluster.Host.Traffic.Count - before;
        }
    }

    [Fact]
    public async Task A_rollback_is_planned_although_its_keys_cannot_be_counted()
    {
        await BuildAsync();
        _etcd.Running = Cluster.Topology;

        Wording.Mentions(await PromptAsync(Survivor with { RollsBack = true }), "Keys: not counted", "Data loss");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Socket socket in _sockets)
        {
            socket.Dispose();
        }

        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }

    private static bool HasManifest(TestHost host) => File.Exists(host[MemberItems.ManifestPath]);

    private static string FailedPhase(EtcdOperation restore) => restore.Phases.Single(phase => phase.Outcome == EtcdPhaseOutcome.Failed).Id;

    private async Task RequireRefusedAsync(string errorId, RestoreRequest request)
    {
        EtcdOperation restore = await RestoreAsync(request);

        Assert.Equal([errorId], restore.ErrorIds().Distinct());
        Assert.Equal(EtcdRunOutcome.Refused, restore.Outcome);
        Assert.All(
            Hosts,
            host => Assert.Equal((true, false), (HasManifest(host), Directory.Exists(host[RestoreRecord.Folder(Cluster.Topology)]))));
    }

    private async Task<string> PlanAsync(RestoreRequest request)
    {
        string text = "";
        await using EtcdClusterClient health = Health(Cluster.Hosts);
        await Runner.RunAsync(
            Cluster.Context(health: health).WithRun(), run => new RestoreProcedure(run, request), plan => DeclineAsync(plan.Full), Token);
        return text;

        Task<bool> DeclineAsync(string plan)
        {
            text = plan;
            return Task.FromResult(false);
        }
    }

    private async Task BuildAsync(Func<EtcdTopology, EtcdTopology>? change = null, bool canRaiseRevision = true, int members = 2)
    {
        _cluster = await TestCluster.CreateAsync(members);

        // Preflight requires free ports, and all tests share this machine's network.
        EtcdTopology topology = Cluster.Topology with { ClientPort = 10379, PeerPort = 10380, MetricsPort = 10381 };
        Cluster.Topology = change?.Invoke(topology) ?? topology;
        foreach (EtcdMember member in Cluster.Topology.Members)
        {
            PassPreflight(Cluster[member.Name], member);
            InstallEtcdutl(Cluster[member.Name], canRaiseRevision);
            Cluster[member.Name].EmulateBackupTimer();
            Cluster[member.Name].SkipStopDelay();
        }

        Cluster.Topology = (await Cluster.RunAsync(await Cluster.PlanAsync())).Topology;
        Cluster.Host.WriteWal(Cluster.Topology, Cluster.Member);
        string database = HostDatabase.PathOf(Cluster.Topology);
        Cluster.Host.Write(database, "");

        // A member's database is a snapshot without the checksum at its end.
        await File.WriteAllBytesAsync(Cluster.Host[database], Snapshot[..^32], Token);
    }

    private void PassPreflight(TestHost host, EtcdMember member)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        _sockets.Add(socket);
        Directory.CreateDirectory(host["/run/containerd"]);
        socket.Bind(new UnixDomainSocketEndPoint(host["/run/containerd/containerd.sock"]));
        host.Install("containerd", "[ \"$1\" = --version ] && echo containerd github.com/containerd/containerd 1.7.24");
        host.Write("/run/init-name", "systemd\n");
        host.Around($"{File.ReadAllText(Path.Combine(host.Root, "before")).TrimEnd()} && mount --bind /run/init-name /proc/1/comm");
        host.Install("ip", $"echo '2: eth0 inet {member.Address}/24'");
        host.Install("dd", "case $1 in if=/dev/zero) echo '23000 bytes copied, 0.001 s' ;; *) exec /usr/bin/dd \"$@\" ;; esac");
        host.Install("systemd-socket-activate", "exit 1");

        // Preflight tries connections with bash.
        host.Install("bash", "exit 0");
    }

    private void InstallEtcdutl(TestHost host, bool canRaiseRevision)
    {
        host.Install("crictl", "echo present");
        host.Install("ctr", $"""
            case $* in
                *--help) echo --data-dir {(canRaiseRevision ? "--bump-revision" : "")} ;;
                *'snapshot restore'*)
                    [ ! -e {RestoreFails} ] || exit 1
                    echo "$*" >> {RestoreLog}
                    cd {RestoreRecord.Folder(Cluster.Topology)} && mkdir -p making/member/snap && cp snapshot.db making/member/snap/db ;;
            esac
            """);
    }

    private async Task<string> PromptAsync(RestoreRequest request)
    {
        string prompt = "";
        await using ClusterHosts hosts = Cluster.Connections();
        await using EtcdClusterClient health = Health(hosts);
        await Runner.RunAsync(Cluster.Context(hosts, health).WithRun(), run => new RestoreProcedure(run, request), DeclineAsync, Token);
        return prompt.ReplaceLineEndings(" ");

        Task<bool> DeclineAsync(PlanPrompt plan)
        {
            prompt = plan.Brief;
            return Task.FromResult(false);
        }
    }

    private async Task<EtcdOperation> RestoreAsync(RestoreRequest request, EtcdTopology? topology = null)
    {
        await using ClusterHosts hosts = Cluster.Connections();
        await using EtcdClusterClient health = Health(hosts);
        ClusterContext context = Cluster.Context(hosts, health) with
        {
            Topology = topology ?? Cluster.Topology,
            Settings = new() { StabilityPeriod = TimeSpan.Zero },
            Events = new() { Warning = _warnings.Enqueue, PhaseEnded = WriteLogs },
        };
        return await context.RunAsync(run => new RestoreProcedure(run, request));
    }

    // The fake etcdutl cannot compute the new IDs, so the logs are written just before the members start.
    private void WriteLogs(PhaseProgress ended)
    {
        if (ended.Phase.Id == "update-topology")
        {
            EtcdTopology restored = StagedTopology.Read(Cluster.StagingPath);
            _etcd.Running = restored;
            foreach (EtcdMember member in restored.Members)
            {
                Cluster[member.Name].WriteWal(restored, member);
            }
        }
    }

    private EtcdClusterClient Health(ClusterHosts hosts) => new(
        new HealthProbe(_etcd, new(null, new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true)))),
        hosts,
        Cluster.StagingPath,
        HangGuard.Limit);
}
