using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Features.Preflight;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Tests.Host.FakeWorkloads;

namespace EtcdHa.Core.Tests.Host.Queries;

/// <summary>Which processes count as etcd, or as a component of the control plane.</summary>
[Integration]
public sealed class ProcessScanTests
{
    private const string Data = "/var/lib/etcd";
    private const string Database = Data + "/member/snap/db";
    private const string Etcd = $"etcd --name=infra0 --data-dir={Data}";
    private const string MountData = $"mkdir -p .{Data}; mount --bind {Data} .{Data}";

    private static readonly EtcdTopology Topology = Samples.Guide();

    private static readonly string[] Programs = [Etcd, "kube-apiserver --etcd-servers=https://10.0.0.7:2379", "kube-controller-manager"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Pod, 0, false, ":")]
    [InlineData(Pod, 0, true, ":")]
    [InlineData(DockerPod, 0, true, ":")]
    [InlineData(Pod, 2379, true, ":")]
    [InlineData(Pod + "/user.slice/etcd.service", 0, true, ":")]
    [InlineData(Pod, 0, true, "ln -s /var /etc .")]
    [InlineData(Pod, 0, true, $"mkdir -p .{Data} {Data}-app; mount --bind {Data}-app .{Data}")]
    [InlineData("/system.slice/docker-1.scope", 0, false, ":")]
    [InlineData(StaticPod, 0, false, ":")]
    public async Task A_workload_does_not_count(string cgroup, int user, bool hasHostNetwork, string prepare)
    {
        await using TestHost host = await CreateAsync(owner: 2379);

        Assert.Empty(await CountedAsync(host, program => host.StartInContainerAsync(program, cgroup, user, prepare, hasHostNetwork)));
    }

    [Theory]
    [InlineData(Session)]
    [InlineData("/system.slice/cron.service")]
    [InlineData("/user.slice/user-1001.slice/user@1001.service/app.slice/etcd.service")]
    [InlineData("/user.slice/user-1001.slice/user@1001.service" + Pod)]
    [InlineData("/user.slice/user-1001.slice/user@1001.service" + StaticPod)]
    public async Task The_process_of_an_ordinary_user_does_not_count(string cgroup)
    {
        await using TestHost host = await CreateAsync();

        Assert.Empty(await CountedAsync(host, program => host.StartOnHostAsync(program, cgroup, user: 1001)));
    }

    [Theory]
    [InlineData(Session, "-Urn")]
    [InlineData(Session, "-Urnm")]
    [InlineData("/system.slice/cron.service", "-Urn")]
    [InlineData("/system.slice/cron.service", "-Urm")]
    [InlineData("/user.slice/user-1001.slice/user@1001.service" + Pod, "-Urnm")]
    public async Task The_process_of_an_ordinary_user_does_not_count_in_namespaces_of_its_own(string cgroup, string namespaces)
    {
        await using TestHost host = await CreateAsync(owner: 2379);

        Assert.Empty(await CountedAsync(host, program => host.StartRootlessAsync(program, cgroup, user: 1001, namespaces)));
    }

    [Fact]
    public async Task The_rootless_etcd_of_the_owner_of_the_data_counts()
    {
        await using TestHost host = await CreateAsync(owner: 2379);
        using HostProcess etcd = await host.StartRootlessAsync(Etcd, Session, user: 2379, "-Urnm");

        Assert.Equal(["etcd", "member", "in use"], await CountedAsync(host));
    }

    [Fact]
    public async Task A_setuid_program_that_a_user_has_started_under_another_name_does_not_count()
    {
        await using TestHost host = await CreateAsync();
        const string LinkToSetuid = "install -m 4755 /usr/bin/dash $folder/sudo; ln -sf sudo $folder/$name";

        Assert.Empty(await CountedAsync(host, program => host.StartOnHostAsync(program, Session, prepare: LinkToSetuid)));
    }

    [Theory]
    [InlineData(StaticPod, 0)]
    [InlineData(StaticPod, 998)]
    [InlineData(DockerStaticPod, 0)]
    [InlineData(DockerStaticPod, 998)]
    [InlineData("/system.slice/docker-1.scope", 0)]
    public async Task A_static_pod_and_a_container_that_root_has_started_count(string cgroup, int user)
    {
        await using TestHost host = await CreateAsync();

        Assert.Equal(
            ["etcd", "member", "in use", "API server", "started", "controller"],
            await CountedAsync(host, program => host.StartInContainerAsync(program, cgroup, user, MountData)));
    }

    [Fact]
    public async Task A_static_pod_whose_manifest_sets_a_UID_counts_by_its_volumes()
    {
        await using TestHost host = await CreateAsync();
        const string Mounts = $"{MountData}; mkdir pki; mount --bind /etc/kubernetes/pki pki";

        Assert.Equal(
            ["etcd", "member", "in use", "API server", "started", "controller"],
            await CountedAsync(host, program => host.StartInContainerAsync(program, Pod, prepare: Mounts)));
    }

    [Theory]
    [InlineData("etcd-member.service", false)]
    [InlineData("store.service", true)]
    public async Task A_service_with_its_own_user_counts(string unit, bool isMainProcess)
    {
        await using TestHost host = await CreateAsync();
        using HostProcess etcd = await host.StartOnHostAsync("etcd --data-dir=/srv/store", "/system.slice/" + unit, user: 998);
        host.Unit(pid: isMainProcess ? etcd.Id : 1);

        Assert.Equal(etcd.Id, Assert.Single(await EtcdsAsync(host)).Id);
    }

    // The advice for a port that is in use would otherwise make root disable the system's service of that name.
    [Theory]
    [InlineData("/system.slice/haproxy.service", "haproxy.service")]
    [InlineData("/user.slice/user-1001.slice/user@1001.service/app.slice/haproxy.service", "")]
    public async Task Only_a_system_service_is_named_as_the_owner_of_a_port(string cgroup, string service)
    {
        await using TestHost host = await CreateAsync();
        using HostProcess owner = await host.StartOnHostAsync("httpd", cgroup, user: 1001);
        host.Install("ss", $"echo 'LISTEN 0 9 0.0.0.0:2381 0.0.0.0:* users:((\"httpd\",pid={owner.Id},fd=3))'");
        HostQuery ports = new PortCheck().Query(HostCheckSamples.Subject());

        HostAnswer answer = await host.Session.QueryAsync(new HostQuery<HostAnswer>("", all => all) { Needs = [ports] }, Token);

        Assert.Equal(service, Assert.Single(answer.Rows("process", 3))[1]);
    }

    [Fact]
    public async Task The_owner_of_the_data_counts_before_etcd_has_opened_the_database()
    {
        await using TestHost host = await CreateAsync(owner: 2379);
        using HostProcess etcd = await host.StartOnHostAsync(Etcd, Session, user: 2379);

        Assert.Equal(["etcd", "member", "in use"], await CountedAsync(host));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    public async Task The_etcd_of_any_user_counts_if_it_has_the_database_open(string shell)
    {
        await using TestHost host = await CreateAsync(shell: shell);
        using HostProcess etcd = await host.StartOnHostAsync("etcd", Session, user: 1001, prepare: $"exec 9< {Database}");

        Assert.Equal(["etcd", "member", "in use"], await CountedAsync(host));
    }

    [Theory]
    [InlineData($"exec 9< {Database}", 0)]
    [InlineData(MountData, 0)]
    [InlineData($"mkdir data; mount --bind {Data} data", 1001)]
    [InlineData("mkdir host; mount --bind /var/lib host", 0)]
    public async Task The_etcd_of_a_Pod_counts_and_is_named_if_it_has_the_data(string prepare, int user)
    {
        await using TestHost host = await CreateAsync();
        host.Around($"mount -t tmpfs none /var/log && mkdir -p /var/log/pods/shop_store-0_{PodUid}");
        using HostProcess etcd = await host.StartInContainerAsync("etcd --data-dir=/data", Pod, user, prepare, hasHostNetwork: false);

        Assert.Equal(["etcd", "member", "in use"], await CountedAsync(host));
        Wording.Mentions(Assert.Single(await EtcdsAsync(host)).ToString(), $"process {etcd.Id}", "Pod shop/store-0");
        RemoteOutput refused = await host.Session.RunAsync(
            "move the data", $"{MoveAsideScript.Functions}data_aside {Data} {Data}/member/wal\n", HangGuard.Limit, Token);
        Assert.Equal(MoveAsideScript.InUse, refused.ExitCode);
        Assert.Equal($"process {etcd.Id}, Pod shop/store-0", MoveAsideScript.DataUser(refused));
    }

    [Fact]
    public async Task An_etcd_whose_database_was_replaced_while_it_was_open_holds_deleted_data()
    {
        await using TestHost host = await CreateAsync();
        using HostProcess etcd = await host.StartOnHostAsync(
            Etcd, Session, prepare: $"exec 9< {Database}; rm {Database}; echo old > {Database}");

        Assert.True(Assert.Single(await EtcdsAsync(host)).UsesDeletedData);
    }

    [Fact]
    public async Task The_arguments_of_a_container_without_the_data_do_not_make_it_the_member()
    {
        await using TestHost host = await CreateAsync();
        using HostProcess etcd = await host.StartInContainerAsync(Etcd, "/system.slice/docker-1.scope", prepare: $"mkdir -p .{Data}");

        Assert.Equal(["etcd"], await CountedAsync(host));
    }

    [Theory]
    [InlineData("mkfifo /run/config")]
    [InlineData("ln -s /dev/zero /run/config")]
    [InlineData("truncate -s 1T /run/config")]
    public async Task A_configuration_file_without_an_end_does_not_block_the_query(string prepare)
    {
        await using TestHost host = await CreateAsync();
        host.Around("ulimit -v 500000");
        using HostProcess etcd = await host.StartOnHostAsync("etcd --config-file=/run/config", Session, prepare: prepare);

        Assert.Empty(Assert.Single(await EtcdsAsync(host)).Settings.All);
    }

    private static async Task<TestHost> CreateAsync(int owner = 0, string shell = "/usr/bin/dash")
    {
        TestHost host = await TestHost.CreateAsync(shell);
        host.Write(Database, "db", "600");
        host.Write("/etc/kubernetes/pki/ca.crt", "ca");
        TestHost.Run("chown", "-R", $"{owner}", host[Data]);
        return host;
    }

    private static Task<IReadOnlyList<EtcdProcess>> EtcdsAsync(TestHost host)
        => host.Session.QueryAsync(EtcdProcess.Query(Topology), Token);

    private static async Task<string[]> CountedAsync(TestHost host, Func<string, Task<HostProcess>> start)
    {
        using HostProcess etcd = await start(Programs[0]);
        using HostProcess apiServer = await start(Programs[1]);
        using HostProcess controller = await start(Programs[2]);
        return await CountedAsync(host);
    }

    private static async Task<string[]> CountedAsync(TestHost host)
    {
        IReadOnlyList<EtcdProcess> etcds = await EtcdsAsync(host);
        RemoteOutput inUse = await host.Session.RunAsync("test", $"{MoveAsideScript.Functions}in_use {Data}\n", HangGuard.Limit, Token);
        ApiServerFacts apiServer = await host.Session.QueryAsync(ApiServerFacts.Query, Token);
        ControlPlanePods pods = await host.Session.QueryAsync(StoppedControlPlane.ForObjectRestore.Query, Token);
        (string Name, bool Counts)[] results =
        [
            ("etcd", etcds.Count > 0),
            ("member", etcds.Any(etcd => etcd.IsOf(Topology, Topology.Members[0]))),
            ("in use", inUse.ExitCode == 0),
            ("API server", apiServer.Processes.Count > 0),
            ("started", await host.Session.QueryAsync(ProcessStart.IsApiServerRunning, Token)),
            ("controller", pods.Running.Count > 0),
        ];
        return [.. results.Where(result => result.Counts).Select(result => result.Name)];
    }
}
