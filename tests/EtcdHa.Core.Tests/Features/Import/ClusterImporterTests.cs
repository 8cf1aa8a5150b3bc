using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Documents.StaticPods;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Features.Import;

/// <summary>Imports a running cluster from one host with the real scripts. The test supplies etcd's member list.</summary>
[Integration]
public sealed partial class ClusterImporterTests
{
    private const string ApiServer = "/etc/kubernetes/manifests/kube-apiserver.yaml";

    [Fact]
    public async Task An_import_from_one_host_reproduces_the_topology_without_keys_and_the_next_plan_is_empty()
    {
        await using TestCluster cluster = await BuiltAsync(2);
        EtcdTopology built = cluster.Topology;
        string[] before = [.. built.Members.Select(m => cluster[m.Name].Snapshot())];
        Directory.Delete(cluster.StagingPath, recursive: true);

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        string uid = Assert.IsType<string>(found.Topology.ClusterUid);
        EtcdTopology expected = built with { InitialClusterTokenGenerated = false, ClusterId = "beef", ClusterUid = uid };
        Assert.Equal(TopologyFile.Write(expected), TopologyFile.Write(found.Topology));
        Assert.Equal(before, built.Members.Select(m => cluster[m.Name].Snapshot()));
        ImportedStaging.RequireEmptyOrImported(cluster.StagingPath);
        Stage(found, cluster.StagingPath);
        ImportedStaging.RequireEmptyOrImported(cluster.StagingPath);
        Assert.DoesNotContain(
            Directory.EnumerateFiles(cluster.StagingPath, "*", SearchOption.AllDirectories),
            f => File.ReadAllText(f).Contains("PRIVATE KEY", StringComparison.Ordinal));
        cluster.Topology = found.Topology;
        Assert.Equal([], (await cluster.PlanAsync()).Steps.Where(s => s.Change != EtcdChange.Unchanged).Select(s => $"{s}"));
    }

    [Fact]
    public async Task A_default_image_tag_that_an_upgrade_has_pinned_leaves_the_kubeadm_configuration_managed()
    {
        await using TestCluster cluster = await BuiltAsync(1, t => t with { ImageTag = EtcdImage.TagOf(t) });

        EtcdTopology found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster)).Topology;

        Assert.Equal((EtcdUnmanagedFiles.None, cluster.Topology.ImageTag), (found.Unmanaged, found.ImageTag));
    }

    [Fact]
    public async Task Extra_arguments_keep_the_order_of_the_kubeadm_configuration_when_the_manifest_sorts_them()
    {
        EtcdNameValue[] arguments = [new("quota-backend-bytes", "8589934592"), new("auto-compaction-retention", "1h")];
        await using TestCluster cluster = await BuiltAsync(2, t => t with { KubernetesVersion = "v1.34.3", ExtraArgs = arguments });
        foreach (TestHost host in cluster.Topology.Members.Select(m => cluster[m.Name]))
        {
            host.Write(MemberItems.ManifestPath, FlagOrderTests.Reordered(host.Read(MemberItems.ManifestPath), 0), "600");
        }

        cluster.Topology = Assert.IsType<ImportedCluster>(await ImportAsync(cluster)).Topology;

        Assert.Equal("v1.34.3", cluster.Topology.KubernetesVersion);
        Assert.Equal(arguments, cluster.Topology.ExtraArgs);
    }

    [Fact]
    public async Task The_CA_key_is_imported_only_on_request_and_from_the_host_that_has_it()
    {
        await using TestCluster cluster = await BuiltAsync(2);
        string key = cluster.Host.Read("/etc/kubernetes/pki/etcd/ca.key");

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster, includeAuthorityKey: true));

        Assert.Equal(key, Encoding.UTF8.GetString(found.Certificates.CaKey!));
        Assert.Equal("infra0", found.Topology.CaKeyHost);
        string staging = cluster.StagingPath + "-again";
        Stage(found, staging);
        Assert.True(
            OperatingSystem.IsWindows()
            || File.GetUnixFileMode(Path.Combine(staging, "pki/etcd/ca.key")) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        File.Delete(cluster.Host["/etc/kubernetes/pki/etcd/ca.key"]);
        var missing = await Assert.ThrowsAsync<EtcdCertificateException>(() => ImportAsync(cluster, includeAuthorityKey: true));
        Assert.Equal("HostCaKeyNotFound", missing.ErrorId);

        // etcd does not read the CA key, so a cluster without the key on any host needs no change.
        Directory.Delete(cluster.StagingPath, recursive: true);
        found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));
        Assert.Equal("none", found.Topology.CaKeyHost);
        cluster.Topology = found.Topology;
        Stage(found, cluster.StagingPath);
        Assert.True((await cluster.PlanAsync()).IsEmpty);
    }

    [Fact]
    public async Task Stacked_etcd_and_a_systemd_service_are_imported_with_their_manager()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        async Task<EtcdManager?> ManagerAsync() => (await ImportAsync(cluster))?.Topology.ManagedBy;

        cluster.Host.Write(ApiServer, "    - --etcd-servers=https://127.0.0.1:2379\n");
        Assert.Equal(EtcdManager.Kubeadm, await ManagerAsync());
        cluster.Host.Write(ApiServer, "    - --etcd-servers=https://10.0.0.6:2379,https://10.0.0.7:2379\n");
        Assert.Equal(EtcdManager.EtcdHa, await ManagerAsync());
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        Assert.Equal(EtcdManager.Systemd, await ManagerAsync());
    }

    [Fact]
    public async Task A_stacked_import_lists_the_hosts_that_have_the_manifest_of_an_API_server()
    {
        await using TestCluster cluster = await BuiltAsync(3);
        cluster["infra0"].Write(ApiServer, "    - --etcd-servers=https://127.0.0.1:2379\n");
        cluster["infra2"].Write(ApiServer, "    - --etcd-servers=https://127.0.0.1:2379\n");

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.Equal(["10.0.0.6", "10.0.0.8"], found.Topology.ControlPlaneHosts().Select(host => host.Host));
    }

    [Fact]
    public async Task A_relative_data_directory_of_a_service_starts_at_its_working_directory()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        string[] flags = [.. Flags(cluster, "infra0").Where(flag => !flag.StartsWith("--data-dir=", StringComparison.Ordinal))];
        cluster.StopEtcd("infra0");
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        cluster.Host.Write("/var/lib/service/infra0.etcd/member/wal/0.wal", "");
        using HostProcess etcd = cluster.Host.Start(
            [Path.Combine(cluster.Host.Root, "etcd"), "-c", "cd /var/lib/service; read -r line; :", "etcd", .. flags]);
        await HangGuard.UntilAsync(() => etcd.Name == "etcd");

        Assert.Equal("/var/lib/service/infra0.etcd", (await ImportAsync(cluster))?.Topology.DataDir);
    }

    [Fact]
    public async Task Services_with_different_data_directories_are_imported_with_a_record_of_each()
    {
        await using TestCluster cluster = await BuiltAsync(2);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster.StartEtcd(member.Name, [.. Flags(cluster, member.Name), $"--data-dir=/var/lib/{member.Name}"]);
            File.Delete(cluster[member.Name][MemberItems.ManifestPath]);
        }

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.All(found.Topology.Members, member => Wording.Mentions(member.UnknownSettings, $"/var/lib/{member}"));
    }

    [Fact]
    public async Task The_settings_of_a_service_are_imported_or_named_in_a_warning()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        cluster.StartEtcd(
            "infra0", [.. Flags(cluster, "infra0"), "--max-request-bytes", "10485760", "--client-crl-file=/etc/etcd/crl.pem"]);
        File.Delete(cluster.Host[MemberItems.ManifestPath]);

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.Contains(new("max-request-bytes", "10485760"), found.Topology.ExtraArgs);
        Assert.Contains(found.Warnings, warning => warning.ToString().Contains("client-crl-file", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_settings_in_the_configuration_file_of_a_service_are_imported()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        cluster.Host.Write("/etc/etcd.yml", $"""
            name: infra0
            data-dir: {cluster.Topology.DataDir}
            listen-client-urls: https://10.0.0.6:2379
            client-transport-security:
              cert-file: /etc/kubernetes/pki/etcd/server.crt
              key-file: /etc/kubernetes/pki/etcd/server.key
              trusted-ca-file: /etc/kubernetes/pki/etcd/ca.crt
            max-request-bytes: 10485760 # for large objects
            discovery-password: hunter2

            """);
        cluster.StartEtcd("infra0", "--config-file", "/etc/etcd.yml", "--max-wals=7");
        File.Delete(cluster.Host[MemberItems.ManifestPath]);

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.Equal(
            [new("max-request-bytes", "10485760")],
            found.Topology.ExtraArgs.Where(a => a.Name.StartsWith("max-", StringComparison.Ordinal)));
        Assert.Contains(found.Warnings, warning => warning.ToString().Contains(": discovery-password.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_guessed_Kubernetes_version_causes_a_warning()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        async Task<bool> WarnsAsync()
            => (await ImportAsync(cluster))!.Warnings.Any(w => w.ToString().Contains("-KubernetesVersion", StringComparison.Ordinal));

        Assert.False(await WarnsAsync());
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        Assert.True(await WarnsAsync());
    }

    [Fact]
    public async Task During_the_migration_of_a_service_the_image_is_that_of_the_new_members()
    {
        await using TestCluster cluster = await BuiltAsync(2, t => t with { KubernetesVersion = "v1.33.1", ImageTag = "3.5.16-0" });
        File.Delete(cluster["infra0"][MemberItems.ManifestPath]);

        ImportedCluster? found = await ImportAsync(cluster, list: new([.. Listed(cluster).Reverse()]));

        Assert.Equal("3.5.16-0", EtcdImage.TagOf(found!.Topology));
    }

    [Fact]
    public async Task Stacked_etcd_stays_with_kubeadm_after_a_migration_has_switched_its_API_server()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        cluster.Host.Write(ApiServer, "    - --etcd-servers=https://10.0.1.1:2379\n");
        cluster.Host.Write(OperationRecord.Folder + "/Migration", new MigrationRecord(["new0=10.0.1.1"]).ToJson() + "\n");

        Assert.Equal(EtcdManager.Kubeadm, (await ImportAsync(cluster))?.Topology.ManagedBy);
    }

    [Fact]
    public async Task The_warning_about_a_host_without_etcd_points_to_the_status_and_not_to_a_repair()
    {
        await using TestCluster cluster = await BuiltAsync(2);
        File.Delete(cluster["infra0"][MemberItems.ManifestPath]);
        cluster.StopEtcd("infra0");

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.Equal(2, found.Topology.Members.Count);
        string warning = Assert.Single(
            found.Warnings.Select(w => $"{w}"), w => w.Contains("assumes that infra0", StringComparison.Ordinal));
        Assert.Contains("Get-EtcdCluster", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("Repair-", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_never_started_causes_a_warning()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        EtcdClusterMember added = new("8e9e05c52164694d", "", ["https://10.0.0.7:2380"], [], IsLearner: false);

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster, list: new([.. Listed(cluster), added])));

        Assert.Single(found.Topology.Members);
        Assert.Contains(found.Warnings, warning => warning.ToString().Contains(added.Id, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_host_without_TLS_certificates_or_etcd_is_refused_with_the_reason()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        async Task RefusedAsync(string id)
            => Assert.Equal(id, (await Assert.ThrowsAnyAsync<EtcdHaException>(() => ImportAsync(cluster))).ErrorId);

        cluster.StartEtcd("infra0", "--listen-client-urls=http://10.0.0.6:2379");
        await RefusedAsync("EtcdTlsDisabled");
        cluster.StartEtcd("infra0", Flags(cluster, "infra0"));
        TestHost.Run("rm", "-r", cluster.Host["/etc/kubernetes/pki"]);
        await RefusedAsync("HostClientCertificateNotFound");
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        cluster.StopEtcd("infra0");
        await RefusedAsync("EtcdNotRunning");
    }

    [Fact]
    public async Task A_host_whose_etcd_has_another_member_name_is_reported_and_no_topology_is_returned()
    {
        await using TestCluster cluster = await BuiltAsync(2);
        cluster.StartEtcd("infra0", "--name=other");

        Assert.Null(await ImportAsync(cluster));

        (EtcdMember member, Exception error) = Assert.Single(cluster.Failures);
        Assert.Equal(("infra0", "MemberNameMismatch"), (member.Name, Assert.IsType<EtcdHostException>(error).ErrorId));
    }

    [Theory]
    [InlineData("    - etcd\n", "  - - etcd\n")]
    [InlineData("--data-dir=", "--data-dir=/outside")]
    [InlineData("/etcd:", "/etcd-without-tag #")]
    [InlineData("    - etcd\n", "    - etcd\n    - --heartbeat-interval=never\n    - --advertise-client-urls=\n  junk")]
    public async Task A_manifest_that_cannot_be_imported_makes_the_settings_of_the_only_member_unknown(string text, string mistake)
    {
        await using TestCluster cluster = await BuiltAsync(1);
        cluster.StopEtcd("infra0");
        cluster.Host.Write(
            MemberItems.ManifestPath, cluster.Host.Read(MemberItems.ManifestPath).Replace(text, mistake, StringComparison.Ordinal));

        EtcdTopology found = (await ImportAsync(cluster))!.Topology;

        Assert.NotNull(found.Members[0].UnknownSettings);
        Assert.Equal((cluster.Member.Address, cluster.Topology.DataDir), (found.Members[0].Address, found.DataDir));
    }

    [Fact]
    public async Task A_member_without_a_manifest_is_imported_from_its_certificate()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        cluster.StopEtcd("infra0");
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        cluster.Host.Install("find", ":");

        EtcdMember found = Assert.Single((await ImportAsync(cluster))!.Topology.Members);

        Assert.Equal(("infra0", "its manifest was missing"), (found.Name, found.UnknownSettings));
    }

    [Fact]
    public async Task A_member_with_another_data_directory_than_most_is_the_only_one_with_unknown_settings()
    {
        await using TestCluster cluster = await BuiltAsync(3);
        string directory = cluster.Topology.DataDir;
        string manifest = cluster["infra2"].Read(MemberItems.ManifestPath);
        cluster["infra2"].Write(
            MemberItems.ManifestPath, manifest.Replace($" path: {directory}\n", " path: /restored\n", StringComparison.Ordinal));

        EtcdTopology found = (await ImportAsync(cluster))!.Topology;

        Assert.Equal(directory, found.DataDir);
        Assert.Equal(["infra2"], found.Members.Where(member => member.UnknownSettings is not null).Select(member => member.Name));
    }

    [Fact]
    public async Task The_imported_data_directory_is_the_host_path_of_the_volume()
    {
        await using TestCluster cluster = await BuiltAsync(1);
        string old = cluster.Topology.DataDir, restored = old + ".restored";
        string manifest = cluster.Host.Read(MemberItems.ManifestPath)
            .Replace($" path: {old}\n", $" path: {restored}\n", StringComparison.Ordinal);
        cluster.Host.Write(MemberItems.ManifestPath, manifest, "600");
        cluster.Host.Write(old + "/member/wal/0.wal", "");
        cluster.Host.Write(restored + "/member/wal/0.wal", "");

        Assert.Null(await cluster.TryPlanAsync());
        Assert.Equal(restored, (await ImportAsync(cluster))?.Topology.DataDir);
    }

    [Theory]
    [InlineData(" path: {0}\n", " path: {0}-old\n")]
    [InlineData("{0}", "{0}-old")]
    [InlineData("    - etcd\n", "  - - etcd\n")]
    public async Task The_data_directory_is_the_one_in_use_if_etcd_runs_from_a_copy_of_the_manifest(string text, string edit)
    {
        await using TestCluster cluster = await BuiltAsync(1);
        string used = cluster.Topology.DataDir;
        string manifest = cluster.Host.Read(MemberItems.ManifestPath);
        cluster.StopEtcd("infra0");
        using HostProcess etcd = await StartOnDataAsync(cluster.Host, used, Flags(cluster, "infra0"));
        cluster.Host.Write(MemberItems.ManifestPath + ".bak", manifest);
        cluster.Host.Write(MemberItems.ManifestPath, manifest.Replace(Filled(text), Filled(edit), StringComparison.Ordinal));
        cluster.Host.Write(used + "-old/member/snap/db", "");

        EtcdTopology found = (await ImportAsync(cluster))!.Topology;

        Assert.Equal((used, null), (found.DataDir, found.Members[0].UnknownSettings));

        string Filled(string pattern) => pattern.Replace("{0}", used, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_second_etcd_pod_on_the_node_is_not_taken_for_the_member(bool isMemberRunning)
    {
        await using TestCluster cluster = await BuiltAsync(1);
        string directory = cluster.Topology.DataDir;
        string events = cluster.Host.Read(MemberItems.ManifestPath)
            .Replace(":238", ":248", StringComparison.Ordinal).Replace(":2379", ":2479", StringComparison.Ordinal)
            .Replace(directory, directory + "-events", StringComparison.Ordinal)
            .Replace("\n  name: etcd\n", "\n  name: etcd-events\n", StringComparison.Ordinal);
        cluster.Host.Write(EtcdTopology.DefaultManifestDirectory + "/etcd-events.yaml", events);
        cluster.StopEtcd("infra0");
        using HostProcess second =
            await StartOnDataAsync(cluster.Host, directory + "-events", [.. ManifestDifference.CommandOf(events)!.Skip(1)]);
        using HostProcess? own = isMemberRunning ? await StartOnDataAsync(cluster.Host, directory, Flags(cluster, "infra0")) : null;

        SurveyedHost host = Assert.Single((await ImportAsync(cluster))!.Hosts);

        Assert.Equal((directory, 2379, isMemberRunning), (host.DataDirectory, host.ClientUrls[0].Port, host.IsEtcdRunning));
    }

    [Theory]
    [InlineData(FakeWorkloads.Pod, 6666)]
    [InlineData(FakeWorkloads.Pod, 2379)]
    [InlineData(FakeWorkloads.StaticPod, 6666)]
    [InlineData(FakeWorkloads.DockerStaticPod, 6666)]
    public async Task An_unrelated_etcd_Pod_is_not_imported_if_the_manifest_is_missing(string cgroup, int port)
    {
        await using TestCluster cluster = await BuiltAsync(1);
        cluster.StopEtcd("infra0");
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        cluster.Host.Install("find", ":");
        using HostProcess other = await cluster.Host.StartInContainerAsync(
            $"etcd --name=calico --listen-client-urls=https://10.0.0.6:{port}", cgroup,
            prepare: "mkdir -p data /var/lib/etcd; mount --bind /var/lib/etcd data");

        SurveyedHost host = Assert.Single((await ImportAsync(cluster))!.Hosts);

        Assert.Equal(("infra0", EtcdManager.EtcdHa, false), (host.Name, host.ManagedBy, host.IsEtcdRunning));
    }

    [Theory]
    [InlineData(FakeWorkloads.StaticPod, EtcdManager.EtcdHa)]
    [InlineData("/system.slice/docker-1.scope", EtcdManager.Systemd)]
    public async Task A_member_in_a_container_without_a_manifest_is_a_service_only_outside_a_pod(string cgroup, EtcdManager expected)
    {
        await using TestCluster cluster = await BuiltAsync(1);
        string command = "etcd " + string.Join(' ', Flags(cluster, "infra0"));
        cluster.StopEtcd("infra0");
        File.Delete(cluster.Host[MemberItems.ManifestPath]);
        cluster.Host.Install("find", ":");
        using HostProcess own = await cluster.Host.StartInContainerAsync(command, cgroup);

        SurveyedHost host = Assert.Single((await ImportAsync(cluster))!.Hosts);

        Assert.Equal(("infra0", expected, true), (host.Name, host.ManagedBy, host.IsEtcdRunning));
    }

    [Fact]
    public async Task Force_new_cluster_is_a_warning_of_the_import_and_the_next_plan_removes_it()
    {
        const string Flag = "    - --force-new-cluster\n";
        await using TestCluster cluster = await BuiltAsync(1);
        string manifest = cluster.Host.Read(MemberItems.ManifestPath)
            .Replace("    - etcd\n", "    - etcd\n" + Flag, StringComparison.Ordinal);
        cluster.Host.Write(MemberItems.ManifestPath, manifest, "600");

        ImportedCluster found = Assert.IsType<ImportedCluster>(await ImportAsync(cluster));

        Assert.Contains(found.Warnings, warning => warning.ToString().Contains("--force-new-cluster", StringComparison.Ordinal));
        Assert.Empty(found.Topology.ExtraArgs);
        Assert.Contains("-" + Flag, (await cluster.PlanAsync()).Steps.Single(s => s.RestartsEtcd).Diff, StringComparison.Ordinal);
    }

    private static async Task<TestCluster> BuiltAsync(int members, Func<EtcdTopology, EtcdTopology>? change = null)
    {
        TestCluster cluster = await TestCluster.CreateAsync(members);
        cluster.Topology = change?.Invoke(cluster.Topology) ?? cluster.Topology;
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster.StartEtcd(member.Name, Flags(cluster, member.Name));
        }

        return cluster;
    }

    private static async Task<HostProcess> StartOnDataAsync(TestHost host, string directory, string[] flags)
    {
        string database = directory + "/member/snap/db";
        host.Write(database, "");
        HostProcess etcd = host.Start(
            [Path.Combine(host.Root, "etcd"), "-c", $"exec 3< {database}; : > {directory}/open; read -r line; :", "etcd", .. flags]);
        await HangGuard.UntilAsync(() => File.Exists(host[directory + "/open"]));
        return etcd;
    }

    private static string[] Flags(TestCluster cluster, string member)
        => [.. ManifestDifference.CommandOf(cluster[member].Read(MemberItems.ManifestPath))!.Skip(1)];

    internal static ClusterContext ContextOf(TestCluster cluster, EtcdTopology given)
    {
        var targets = new SshTargetResolver(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));
        return new(given, cluster.StagingPath, new(cluster.Ssh, member => targets.Resolve(member, given)), null!)
        {
            Events = cluster.Events,
            Ssh = new(cluster.Ssh, targets),
        };
    }

    private static void Stage(ImportedCluster found, string path)
        => new ImportedStaging(new(path), found.Topology, found.Certificates, text => Assert.Fail($"{text}")).Write(DateTimeOffset.UtcNow);

    // Imports from the last member's host.
    private static async Task<ImportedCluster?> ImportAsync(TestCluster cluster, bool includeAuthorityKey = false, MemberList? list = null)
    {
        string address = cluster.Topology.Members[^1].Address;
        var known = new EtcdTopology { KubernetesVersion = "", Members = [new(address, address)] };
        ClusterContext context = ContextOf(cluster, known);
        await using ClusterHosts hosts = context.Hosts;
        var importer = new FirstImport(context, list ?? new MemberList(Listed(cluster)));
        ImportedCluster? found = await importer.ObserveAsync(TestContext.Current.CancellationToken);
        return found is null || !includeAuthorityKey ? found : found with
        {
            Certificates = found.Certificates with { CaKey = await importer.ReadCaKeyAsync(found, TestContext.Current.CancellationToken) },
        };
    }

    private static IReadOnlyList<EtcdClusterMember> Listed(TestCluster cluster)
        => [.. cluster.Topology.Members.Reverse().Select((m, i) => new EtcdClusterMember(
            $"{i}", m.Name, [m.PeerUrl(cluster.Topology)], [m.ClientUrl(cluster.Topology)], IsLearner: false))];

    private sealed class MemberList(IReadOnlyList<EtcdClusterMember> members) : IEtcdHealthClient
    {
        public Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
            EtcdEndpoint endpoint,
            EtcdClientCredentials credentials,
            TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => Task.FromResult(members);

        public Task<EtcdEndpointHealth> CheckAsync(
            EtcdEndpoint endpoint,
            EtcdClientCredentials credentials,
            TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => Task.FromResult(
                new EtcdEndpointHealth { Endpoint = "", Healthy = true, Took = TimeSpan.Zero, ClusterId = "beef", Version = "3.6.8" });

        public Task MoveLeaderAsync(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, string targetId, TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task ChangeMembersAsync(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, MemberChange change, TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task<EtcdDataHash> HashAsync(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, long revision, TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task SaveSnapshotAsync(
            EtcdEndpoint endpoint,
            EtcdClientCredentials credentials,
            Stream destination,
            Action<long, long>? progress = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task<T> CallAsync<T>(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default)
            => Task.FromResult((T)(object)new UidKey(null, 1));
    }
}
