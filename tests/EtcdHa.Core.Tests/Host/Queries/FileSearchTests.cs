using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Host.Queries;

/// <summary>Which files the searches take from folders that other users can write to. The login user has the ID 1000.</summary>
[Integration]
public sealed class FileSearchTests
{
    private const string Config = """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        etcd:
          local:
            extraArgs: [{ name: name, value: infra0 }]
        """;

    private const string Manifest = """
        apiVersion: v1
        kind: Pod
        metadata: { name: etcd, namespace: kube-system }
        spec:
          containers:
          - name: etcd
            image: etcd:3.5.30-0
            command: [etcd, --name=infra0, "--initial-advertise-peer-urls=https://10.0.0.6:2380"]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // Each script runs in the folder that has the file.
    public static TheoryData<string, bool> Changes => new()
    {
        { ":", true },
        { "chown 1000:1000 .", true },
        { "chown 1000:1000 .; chmod 775 .", true },
        { "chmod 1777 .", true },
        { "chown 1000:1000 .; chmod 775 .; sed -i s/:1000:$/:1000:www-data/ /etc/group", false },
        { "chown 1001 $file", false },
        { "chmod 646 $file", false },
        { "chgrp 100 $file; chmod 664 $file", false },
        { "chown 1001 .", false },
        { "chmod 777 .", false },
        { "chgrp 100 .; chmod 775 .", false },
        { "ln $file /tmp/original$$", false },
        { "mv $file /run/original$$; ln -s /run/original$$ $file", false },
        { "mv $PWD /run/folder$$; ln -s /run/folder$$ $PWD", false },
        { "rm $file; mkfifo $file", false },
    };

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task A_file_is_taken_only_if_no_other_user_could_have_written_it(string change, bool isTaken)
    {
        await using TestHost host = await CreateAsync(
            ("/tmp/10.0.0.6/kubeadmcfg.yaml", Config, change), ("/tmp/saved/etcd.yaml", Manifest, change),
            ("/tmp/etcd-old/snap/db", "db", change));
        EtcdTopology topology = Samples.Guide() with { DataDir = "/tmp/etcd" };

        IReadOnlyList<KubeadmFile> configs = await host.Session.QueryAsync(KubeadmFile.Query, Token);
        MovedManifest? manifest = await host.Session.QueryAsync(MovedManifest.Query, Token);
        IReadOnlyList<OtherDatabase> databases = await host.Session.QueryAsync(OtherDatabase.Query(topology, topology.Members[0]), Token);

        Assert.Equal((isTaken, isTaken, isTaken), (configs.Count > 0, manifest is not null, databases.Count > 0));
    }

    [Fact]
    public async Task The_files_of_other_users_do_not_displace_those_of_the_login_user()
    {
        await using TestHost host = await CreateAsync(
            ("/home/eve/kubeadm.yaml", Config, "for i in $(seq 20); do cp $file kubeadm$i.yaml; done; chown -R 1001 ."),
            ("/home/ubuntu/kubeadm.yaml", Config, "chown -R 1000:1000 .; chmod 664 $file"),
            ("/etc/kubernetes/kubeadm-config.yaml", Config, "chown 998 ."));

        IReadOnlyList<KubeadmFile> configs = await host.Session.QueryAsync(KubeadmFile.Query, Token);

        Assert.Equal(["/etc/kubernetes/kubeadm-config.yaml", "/home/ubuntu/kubeadm.yaml"], configs.Select(config => config.Source));
    }

    [Theory]
    [InlineData("/var/lib", "10.0.0.7 10.0.0.8")]
    [InlineData("/tmp", "10.0.0.7")]
    public async Task Peers_are_not_taken_from_the_neighbors_of_a_data_directory_in_a_shared_folder(string parent, string peers)
    {
        await using TestHost host = await CreateAsync(
            ($"{parent}/etcd/member/snap/db", "https://10.0.0.7:2380\n", "mkfifo 1.snap"),
            ($"{parent}/etcd-old/member/snap/db", "https://10.0.0.8:2380\n", ":"));

        PeerHints hints = await host.Session.QueryAsync(PeerHints.Query($"{parent}/etcd", 2380, readsData: true), Token);

        Assert.Equal(peers.Split(' '), hints.Peers.Order());
    }

    // kubeadm's CopyDir omits the folder's own name since 1.35.11, 1.36.7 and 1.37.3.
    [Theory]
    [InlineData("etcd/member")]
    [InlineData("member")]
    public async Task Peers_are_found_in_the_upgrade_backup_of_kubeadm(string folder)
    {
        await using TestHost host = await CreateAsync(
            ($"/etc/kubernetes/tmp/kubeadm-backup-etcd-2027-01-08-09-00-00/{folder}/snap/1.snap", "https://10.0.0.7:2380\n", ":"));

        PeerHints hints = await host.Session.QueryAsync(PeerHints.Query("/var/lib/etcd", 2380, readsData: true), Token);

        Assert.Equal(["10.0.0.7"], hints.Named);
    }

    [Fact]
    public async Task An_address_that_a_Pod_can_supply_is_probed_but_names_no_member()
    {
        await using TestHost host = await CreateAsync(
            ("/var/lib/etcd/member/snap/1.snap", "https://10.0.0.7:2380\n", ":"),
            ("/var/lib/etcd/member/snap/db", """{"peerURLs":["https://10.0.0.8:2380"]}""", ":"),
            ("/var/lib/etcd/member/wal/1.wal", "https://10.0.0.9:2380\n", ":"),
            ("/etc/kubernetes/admin.conf", "", ":"));
        host.Install("kubectl", """echo '{"hostIP":"10.0.0.10"}'""");

        PeerHints hints = await host.Session.QueryAsync(PeerHints.Query("/var/lib/etcd", 2380, readsData: true), Token);

        Assert.Equal(["10.0.0.7"], hints.Named);
        Assert.Equal(["10.0.0.10", "10.0.0.7", "10.0.0.8", "10.0.0.9"], hints.Peers.Order(StringComparer.Ordinal));
    }

    // The host gets its own /tmp, /home and /root. Its programs are in this machine's /tmp, and must stay there.
    private static async Task<TestHost> CreateAsync(params (string Path, string Text, string Change)[] files)
    {
        TestHost host = await TestHost.CreateAsync();
        string mounts = $"""
            mkdir -p /run/top/tmp /run/top/home /run/top/root /run/top{host.Root} && mount --bind {host.Root} /run/top{host.Root} &&
            chmod 1777 /run/top/tmp && for top in home root tmp; do mount --rbind /run/top/$top /$top; done
            """;
        host.Around(mounts.ReplaceLineEndings("\n"));
        foreach ((string path, string text, string change) in files)
        {
            host.Write("/run/text", text);
            string script = $"umask 022; file={path}; mkdir -p ${{file%/*}}; cd ${{file%/*}} || exit; cp /run/text $file\n{change}\n";
            (await host.Session.RunAsync("create a file", script, HangGuard.Limit, Token)).ThrowIfFailed();
        }

        return host;
    }
}
