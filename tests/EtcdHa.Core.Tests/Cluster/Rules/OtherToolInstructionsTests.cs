using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

/// <summary>The commands that a refusal prints for a cluster that kubeadm or systemd manages. The member infra2 has the ID 3.</summary>
public sealed class OtherToolInstructionsTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly StatusFacts Stacked = ModelFacts.Of(new ModelCluster([Up, Up, Up]).Stacked());
    private static readonly IReadOnlyList<EtcdMember> Members = Stacked.Topology.Members;
    private static readonly EtcdMember Last = Members[2];
    private static readonly EtcdMember Moved = Last with { Address = "10.0.1.8" };

    private static readonly StatusFacts Services = Stacked with
    {
        Topology = Stacked.Topology with { ManagedBy = EtcdManager.Systemd, DataDir = "/srv/etcd" },
        Hosts = [.. Stacked.Hosts.Select(host => host with { Unit = new("etcd-main.service", "active") })],
    };

    private static readonly Dictionary<string, ChangeRequest> Requests = new()
    {
        ["start"] = new StartRequest([Last]),
        ["stop"] = new StopRequest([Last]),
        ["restart"] = new RestartRequest(Members),
        ["defragment offline"] = new DefragmentRequest([Last], IsOffline: true),
        ["repair"] = new RepairMemberRequest(Last, Last),
        ["restore a snapshot"] = new RestoreRequest(Members) { SnapshotPath = "/backups/prod.db" },
        ["restore a survivor alone"] = new RestoreRequest([Last]) { OnlyMember = Last.Name, Survivor = Last.Name },
        ["restore with a new host"] = new RestoreRequest([Last]) { Original = Samples.Guide() },
        ["replace a host"] = new RepairMemberRequest(Last, Moved),
        ["change an address"] = new ChangeMemberRequest(Last, Moved),
        ["add"] = new AddMemberRequest(Members, new("infra3", "10.0.0.9")),
        ["uninstall"] = new UninstallRequest([Last], EndsCluster: false),
        ["change a flag"] = new(ClusterOperation.Install, Members),
        ["renew"] = new(ClusterOperation.RenewCertificates, [Last]),
        ["rotate the CA"] = new(ClusterOperation.RotateCa, Members),
        ["upgrade"] = new(ClusterOperation.Upgrade, Members),
        ["update the API servers"] = new(ClusterOperation.ConfigureClients, []),
    };

    [Theory]
    [InlineData(EtcdManager.Kubeadm)]
    [InlineData(EtcdManager.Systemd)]
    public void Each_refusal_has_its_approved_instructions(EtcdManager manager) => Wording.Approve(
        Refusals(manager).Select(refusal => $"{refusal.Name}: {refusal.Text}"));

    [Theory]
    [InlineData(EtcdManager.Kubeadm)]
    [InlineData(EtcdManager.Systemd)]
    public void Each_shell_command_has_a_line_of_its_own_that_is_never_wrapped(EtcdManager manager)
    {
        string[] commands =
        [
            .. Refusals(manager).SelectMany(refusal => refusal.Text.Split('\n'))
                .Where(line => line.StartsWith(' ') || line.Contains("sudo", StringComparison.Ordinal)),
        ];

        Assert.Contains(commands, line => line.Length > 100);
        Assert.All(commands, line => Assert.StartsWith("      sudo ", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("renew", "On infra2", "kubeadm certs renew all", "systemctl restart kubelet")]
    [InlineData("change a flag", "etcd.local.extraArgs", "edit configmap kubeadm-config", "infra0, infra1, infra2")]
    [InlineData("uninstall", "only on infra2", "kubeadm reset", "delete node infra2")]
    [InlineData("replace a host", "Remove-EtcdMember", "delete node infra2", "--print-join-command")]
    public void The_kubeadm_commands_name_the_nodes_of_this_cluster(string request, string first, string second, string third)
        => Wording.Mentions(ManagerRule.Instructions(Stacked, Requests[request]), first, second, third);

    [Theory]
    [InlineData("stop", "On infra2", "systemctl stop etcd-main.service")]
    [InlineData("repair", "--endpoints https://10.0.0.6:2379", "--key /etc/kubernetes/pki/etcd/peer.key member remove 3\n")]
    [InlineData("repair", "mv -T /srv/etcd/member ", "member add infra2 --peer-urls https://10.0.0.8:2380")]
    [InlineData("change an address", "member update 3 --peer-urls https://10.0.1.8:2380", "systemctl cat etcd-main.service")]
    [InlineData("defragment offline", "etcdutl defrag --data-dir /srv/etcd\n", "systemctl start etcd-main.service")]
    [InlineData("restore a snapshot", "/backups/prod.db", "--data-dir /srv/etcd/restored --name infra1 ")]
    [InlineData("restore a snapshot", "--initial-cluster infra0=https://10.0.0.6:2380,infra1=", "--mark-compacted;")]
    [InlineData("restore a survivor alone", "--initial-cluster infra2=https://10.0.0.8:2380 ", "--skip-hash-check")]
    public void The_systemd_commands_have_the_unit_the_paths_and_the_IDs_of_this_cluster(string request, string first, string second)
        => Wording.Mentions(ManagerRule.Instructions(Services, Requests[request]), first, second);

    [Theory]
    [InlineData("topology", "/srv/etcd/wal")]
    [InlineData("process", "/fast/wal/")]
    [InlineData("unit", "/fast/wal")]
    public void A_printed_restore_and_a_printed_repair_replace_a_separate_write_ahead_log(string source, string directory)
    {
        StatusFacts facts = WithLog(source, directory);
        string log = directory.TrimEnd('/');

        Wording.Mentions(
            ManagerRule.Instructions(facts, Requests["restore a snapshot"]), $"mv -T {log} {log}.",
            $"mv -T /srv/etcd/member/wal {log};", $"--reference=/srv/etcd /srv/etcd/member {log}'");
        Wording.Mentions(ManagerRule.Instructions(facts, Requests["repair"]), $"mv -T {log} {log}.", "mv -T /srv/etcd/member ");
    }

    // etcd's sample configuration file has an empty wal-dir.
    [Theory]
    [InlineData("")]
    [InlineData("/srv/etcd/member/wal/")]
    public void A_write_ahead_log_in_the_usual_place_changes_no_printed_command(string directory) => Assert.Equal(
        $"{ManagerRule.Instructions(Services, Requests["restore a snapshot"])}",
        $"{ManagerRule.Instructions(WithLog("topology", directory), Requests["restore a snapshot"])}");

    [Fact]
    public void The_last_command_of_a_printed_restore_looks_for_the_ID_of_the_restored_cluster()
    {
        ulong id = EtcdIds.ClusterId(Services.Topology with { ClusterId = null, InitialClusterToken = $"restored-{Services.ClusterId}" });

        string last = ManagerRule.Instructions(Services, Requests["restore a snapshot"]).Lines.Last(line => line.Command is not null)
            .Command!.Text;

        Wording.Mentions(last, "--endpoints https://10.0.0.8:2379", "member list", $"{id}");
    }

    [Fact]
    public void A_printed_repair_and_a_printed_change_of_address_keep_a_second_peer_URL()
    {
        StatusFacts facts = Services with
        {
            MemberList = [.. Services.MemberList!.Select(e => e with { PeerUrls = [.. e.PeerUrls, $"https://{e.Name}.example:2380"] })],
        };

        Wording.Mentions(
            ManagerRule.Instructions(facts, Requests["repair"]), "--peer-urls https://10.0.0.8:2380,https://infra2.example:2380");
        Wording.Mentions(
            ManagerRule.Instructions(facts, Requests["change an address"]),
            "--peer-urls https://10.0.1.8:2380,https://infra2.example:2380");
    }

    [Fact]
    public void The_only_stacked_member_changes_its_address_in_place()
    {
        StatusFacts facts = ModelFacts.Of(new ModelCluster([Up]).Stacked());

        string text = ManagerRule.Instructions(facts, new ChangeMemberRequest(Members[0], Members[0] with { Address = "10.0.1.6" }))
            .ToString();

        Wording.Mentions(text, "init phase certs etcd-peer", "init phase certs apiserver", "kubeadm-config", "cluster-info");
        Wording.Mentions(text, """{"ID":"1","peerURLs":["https://10.0.1.6:2380"]}""", "/member/update");
        Assert.DoesNotContain("kubeadm reset", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/var/lib/etcd", "sudo kubeadm init phase etcd local")]
    [InlineData("/srv/etcd", "sudo kubeadm init phase etcd local --config <file with etcd.local.dataDir /srv/etcd>")]
    public void A_new_manifest_from_kubeadm_uses_the_data_directory_of_the_member(string directory, string command)
    {
        StatusFacts facts = ModelFacts.Of(new ModelCluster([Up, Up, Up with { Pod = Pod.NoManifest }]).Stacked());
        facts = facts with { Topology = facts.Topology with { DataDir = directory } };

        Assert.EndsWith(
            command, ManagerRule.Instructions(facts, new(ClusterOperation.Install, [Last])).ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(EtcdManager.Kubeadm, "sudo kubeadm reset")]
    [InlineData(EtcdManager.Systemd, "sudo systemctl disable --now etcd-main.service")]
    public void A_healthy_member_is_not_removed(EtcdManager manager, string command)
    {
        EtcdHaException? refusal = new RemoveMemberRequest(Last).Refusal(FactsOf(manager));

        Assert.Equal(EtcdError.ManagedByOtherTool, refusal?.Id);
        Wording.Mentions(refusal?.RecommendedAction, "infra2", command);
    }

    [Theory]
    [InlineData("3.3.17-0", "repair", "sudo env ETCDCTL_API=3 etcdctl --endpoints", "sudo etcdctl")]
    [InlineData("3.3.17-0", "restore a snapshot", "env ETCDCTL_API=3 etcdctl snapshot restore", "--bump-revision")]
    [InlineData("3.4.27-0", "restore a snapshot", "--bump-revision", "etcdutl")]
    [InlineData("3.4.27-0", "repair", "sudo etcdctl --endpoints", "ETCDCTL_API")]
    public void The_commands_for_an_old_etcd_use_only_what_that_version_has(string tag, string request, string present, string absent)
    {
        string text = ManagerRule.Instructions(Services with { Topology = Services.Topology with { ImageTag = tag } }, Requests[request])
            .ToString();

        Assert.Contains(present, text, StringComparison.Ordinal);
        Assert.DoesNotContain(absent, text, StringComparison.Ordinal);
    }

    private static StatusFacts WithLog(string source, string directory)
    {
        var settings = EtcdCommandLine.Read(["--data-dir=/srv/etcd", $"--wal-dir={directory}"], [], []);
        if (source == "process")
        {
            return FactEdits.WithHosts(
                Services, host => host with { Etcd = host.Etcd with { Own = [host.Etcd.Own[0] with { Settings = settings }] } });
        }

        StatusFacts stopped = FactEdits.WithHosts(Services, host => host with { Etcd = host.Etcd with { Own = [] } });
        return source == "unit"
            ? FactEdits.WithHosts(stopped, host => host with { UnitSettings = settings })
            : stopped with { Topology = stopped.Topology with { ExtraArgs = [new("wal-dir", directory)] } };
    }

    private static StatusFacts FactsOf(EtcdManager manager) => manager == EtcdManager.Kubeadm ? Stacked : Services;

    private static IEnumerable<(string Name, string Text)> Refusals(EtcdManager manager) =>
        from request in Requests.OrderBy(pair => pair.Key, StringComparer.Ordinal)
        let refusal = ManagerRule.Refusal(FactsOf(manager), request.Value)
        where refusal is not null
        select (request.Key, refusal!.RecommendedAction);
}
