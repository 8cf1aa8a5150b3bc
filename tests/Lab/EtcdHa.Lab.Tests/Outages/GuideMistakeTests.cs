using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.EtcdActionCondition;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Lab.Tests.Outages;

/// <summary>Clusters that were built by hand from the kubeadm guide, and that look healthy or have never worked.</summary>
[Collection<OwnCluster>]
public sealed class GuideMistakeTests(OwnClusters clusters)
{
    private readonly IReadOnlyList<LabHost> _hosts = LabEnvironment.Hosts();

    // kubernetes/website#10808.
    [LabFact]
    public void Manifests_without_the_cluster_flags_are_three_clusters_and_become_one()
    {
        string root = Build();
        MemberData.WhileStopped(_hosts, """
            rm -r /var/lib/etcd/member
            sed -i -E "s|(--initial-cluster=).*($(hostname)=[^,]*).*|\1\2|" /var/tmp/etcd.yaml
            """);
        Parallel.ForEach(_hosts, AwaitHealth);

        EtcdFindingId[] found = new KubernetesOperator(root, null) { Answers = DataIsUnwanted | NoOtherMemberExists }.Rescue();

        Assert.Superset(new HashSet<EtcdFindingId> { SeparateClusters, KubeadmConfigDiffers }, found.ToHashSet());
        Assert.Equal("3", _hosts[2].Ctl("ctl member list | wc -l"));
    }

    // Ibkarksh/kubeadm-ansible has such a template.
    [LabFact]
    public void A_list_in_which_only_the_first_member_has_a_name_is_reported_and_becomes_a_cluster_of_three()
    {
        string root = Build();
        MemberData.WhileStopped(
            _hosts, "rm -r /var/lib/etcd/member; sed -i -E 's/,infra[12]=/,/g' /var/tmp/etcd.yaml ~ubuntu/kubeadmcfg.yaml");
        using OperatorFolder folder = new KubernetesOperator(root, null) { From = _hosts[1] }.Import();
        EtcdClusterStatus status = KubernetesOperator.ReadStatus(folder);

        Assert.Equal(3, status.Topology.Members.Count);
        Assert.Contains(status.Findings, finding => finding.Id == ManifestInvalid);
        folder.Succeed(status.NextSteps.First(step => step.Cmdlet == "Install-EtcdCluster").Command);
        Assert.Equal("3", _hosts[2].Ctl("ctl member list | wc -l"));
        KubernetesOperator.RequireOk(folder);
    }

    // kubernetes/website#45033.
    [LabFact]
    public void Kubelets_that_are_started_one_after_another_form_a_cluster_that_needs_no_confirmation()
    {
        string root = Build();
        Parallel.ForEach(_hosts, host => host.Root($"""
            mv {MemberData.Manifest} /var/tmp; while pgrep -x etcd; do sleep 0.1; done
            systemctl stop kubelet; rm -r /var/lib/etcd/member; mv /var/tmp/etcd.yaml {MemberData.Manifest}
            """));
        using OperatorFolder folder = new KubernetesOperator(root, null).Import();

        folder.Succeed(string.Join("; ", _hosts.Select(host => $"T | Install-EtcdKubeletService -Member {host.Name}")));

        Parallel.ForEach(_hosts, AwaitHealth);
        KubernetesOperator.RequireOk(folder);
    }

    // ReSearchITEng/kubeadm-playbook gives each member its address and its name.
    [LabFact]
    public void Members_with_two_peer_URLs_keep_both_through_a_changed_flag_and_a_repair()
    {
        string root = Build();
        string names = string.Join("\\n", _hosts.Select(host => $"{host.Address} {host.Name}"));
        Parallel.ForEach(_hosts, host => host.Root($"cp /etc/hosts /run/hosts.saved; printf '{names}\\n' > /etc/hosts"));
        using var hosts = new InjectedFault(() => Parallel.ForEach(_hosts, host => host.Root("cat /run/hosts.saved > /etc/hosts")));
        MemberData.WhileStopped(_hosts, """
            rm -r /var/lib/etcd/member
            sed -i -E -e '/--initial-cluster=/s|(infra.)=|\1=https://\1:2380,&|g' \
                -e "s|--initial-advertise-peer-urls=.*|&,https://$(hostname):2380|" /var/tmp/etcd.yaml
            """);
        Parallel.ForEach(_hosts, AwaitHealth);
        using OperatorFolder folder = OperatorFolder.Import(root + "/operator", "-IncludeCaKey");

        Assert.Empty(folder.Succeed("T | Compare-EtcdCluster").As<EtcdDifference>().Select(difference => difference.Difference));
        folder.Succeed("T | Install-EtcdCluster -DisableBootstrap");
        File.AppendAllText(folder.TopologyFile, "extraArgs: { max-wals: '7' }\n");
        folder.Succeed("T | Install-EtcdCluster -Member infra2");
        MemberData.WhileStopped([_hosts[2]], "rm -r /var/lib/etcd/member; echo '# kept' >> /var/tmp/etcd.yaml");
        folder.Succeed("T | Repair-EtcdMember -Member infra2 -CatchUpTimeout 60");

        Assert.Equal("3", _hosts[2].Ctl("ctl member list | grep -c 'started, infra.*:2380,https://infra.:2380, .*false'"));
        Assert.Equal("2", _hosts[2].Root($"grep -c -e '# kept' -e 'peer-urls=.*,https://infra2:2380' {MemberData.Manifest}"));
    }

    // kubernetes/website#12661.
    [LabFact]
    public void The_first_hosts_certificates_are_replaced_on_the_other_hosts_without_its_names()
    {
        const string Pki = "/etc/kubernetes/pki/etcd";
        string root = Build();
        string files = _hosts[0].Root($"cd {Pki}; tar -cz server.* peer.* | base64 -w0");
        MemberData.WhileStopped(_hosts, $"rm -r /var/lib/etcd/member; echo {files} | base64 -d | tar -xz -C {Pki}");
        Parallel.ForEach(_hosts, host => host.Root("until pgrep -x etcd; do sleep 1; done; sleep 5"));

        EtcdFindingId[] found = new KubernetesOperator(root, null) { Answers = NoOtherMemberExists }.Rescue();

        Assert.Contains(CertificateInvalid, found);
        string names = _hosts[1].Root($"openssl x509 -in {Pki}/server.crt -noout -ext subjectAltName");
        Assert.DoesNotContain(_hosts[0].Address, names, StringComparison.Ordinal);
    }

    // SovereignCloudStack/k8s-cluster-api-provider#146.
    [LabFact]
    public void A_leader_that_keeps_pausing_and_a_member_that_keeps_being_killed_are_reported_while_all_are_healthy()
    {
        string root = Build();
        _hosts[0].Root("sleep 12");
        for (int round = 0; round < 6; round++)
        {
            LabClock.Poll(30, () => _hosts.FirstOrDefault(IsLeader), leader => leader is not null)!
                .Root("pkill -STOP -x etcd; sleep 3; pkill -CONT -x etcd; sleep 1");
        }

        _hosts[0].Root("sleep 10");
        for (int round = 0; round < 2; round++)
        {
            _hosts[1].Root("pkill -KILL -x etcd; sleep 1");
            AwaitHealth(_hosts[1]);
        }

        using OperatorFolder folder = new KubernetesOperator(root, null).Import();
        EtcdClusterStatus status = KubernetesOperator.ReadStatus(folder);

        Assert.Contains(status.Findings, finding => finding is { Id: LeaderUnstable, IsProblem: true });
        Assert.Contains(status.Findings, finding => finding is { Id: MemberRestarted, IsProblem: true, Members: ["infra1"] });
        Assert.Contains(status.NextSteps, step => step.Cmdlet == "Measure-EtcdCluster");

        static bool IsLeader(LabHost host)
            => host.TryRoot("curl -s http://127.0.0.1:2381/metrics | grep -cx 'etcd_server_is_leader 1'").ExitCode == 0;
    }

    // kubernetes/kubernetes#74340.
    [LabFact]
    public void Slow_writes_are_reported_while_all_members_are_healthy()
    {
        string root = Build();
        Parallel.Invoke(
            () => LabEnvironment.Lab("stall", _hosts[0].Name, "20"),
            () => _hosts[1].Ctl("for write in $(seq 15); do ctl put slow $write || :; sleep 1; done"));

        using OperatorFolder folder = new KubernetesOperator(root, null).Import();
        EtcdClusterStatus status = KubernetesOperator.ReadStatus(folder);

        Assert.Contains(status.Findings, finding => finding is { Id: DiskSlow, IsProblem: true, Members: ["infra0"] });
        Assert.Contains(status.NextSteps, step => step.Cmdlet == "Measure-EtcdCluster");
    }

    // kubernetes/kubernetes#89595.
    [LabFact]
    public void Members_that_were_each_restored_from_their_own_snapshot_get_the_same_data()
    {
        string root = Build();
        string peers = string.Join(',', _hosts.Select(host => $"{host.Name}=https://{host.Address}:2380"));
        foreach (LabHost host in _hosts)
        {
            host.Ctl($"""
                ctl put last {host.Name}
                ctl snapshot save /var/lib/etcd/own.db
                podman exec etcd-etcd etcdutl snapshot restore /var/lib/etcd/own.db --data-dir /var/lib/etcd/new --name {host.Name} \
                    --initial-cluster {peers} --initial-advertise-peer-urls https://{host.Address}:2380
                """);
        }

        MemberData.WhileStopped(_hosts, "cd /var/lib/etcd; rm -r member; mv new/member .");
        Parallel.ForEach(_hosts, host => host.Root("until curl -s http://127.0.0.1:2381/health | grep -c true; do sleep 1; done"));

        using OperatorFolder folder = new KubernetesOperator(root, null).Import();
        EtcdClusterStatus status = KubernetesOperator.ReadStatus(folder);
        string restore = status.NextSteps.Single(step => step.Kind == EtcdActionKind.Restore).Description.Trim().Split('\n')[^1];
        folder.Succeed(restore.Replace("<member>", status.Copies[0].Member, StringComparison.Ordinal));

        KubernetesOperator.RequireOk(folder);
        Assert.All(_hosts, host => Assert.Equal("infra2", host.Ctl("ctl get last --consistency=s --print-value-only")));
    }

    private static void AwaitHealth(LabHost host) => host.Ctl("for try in $(seq 200); do ctl get kept && exit; sleep 0.5; done; exit 1");

    private string Build()
    {
        string root = clusters.Reset();
        Parallel.ForEach(_hosts, host => host.Root("/usr/lib/etcdha-lab/era v1.32.13"));
        KubeadmGuideCluster.Build(
            _hosts, KubeadmGuideCluster.ConfigurationFile, "kubeadm-1.32.13/infra0", ("3.5.24-0", "3.5.30-0"), root + "/keys");
        return root;
    }
}
