using System.Net;
using System.Net.Sockets;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Host.DataDirectory;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>Runs the preflight on one test host, with every fault that can be injected on this machine.</summary>
[Integration]
public sealed class HostPreflightTests : PreflightTest
{
    public static TheoryData<string> Shells => ["/usr/bin/dash", "/usr/bin/bash", "/usr/bin/busybox"];

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task All_checks_have_a_result_after_four_round_trips_and_nothing_is_left_on_the_host(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        EtcdTopology cluster = NewCluster();
        string[] before = Paths(host);

        IReadOnlyList<EtcdHostCheck> rows = await RunAsync(cluster, new(), null, Host(cluster, 0, host));

        Assert.Equal(before, Paths(host));
        Assert.Equal(4, host.Traffic.Count);
        Assert.DoesNotContain(rows, r => r.Remedy == CheckResult.Unknown(r.Check, "").Remedy);
        Assert.Equal(
            Enum.GetValues<EtcdHostCheckKind>().Except(
                [
                    EtcdHostCheckKind.DnsName,
                    EtcdHostCheckKind.Reachability,
                    EtcdHostCheckKind.Route,
                    EtcdHostCheckKind.KubeletVersion,
                    EtcdHostCheckKind.CgroupDriver,
                    EtcdHostCheckKind.SandboxImage,
                    EtcdHostCheckKind.Summary,
                    EtcdHostCheckKind.DataAccess,
                ]),
            rows.Select(r => r.Check).Distinct().Order());
        Assert.All(rows, r => Assert.Equal((TestHost.HostName, "infra0"), (r.HostName, r.Member.Name)));
        Assert.Equal(rows.Select(r => r.Severity).OrderDescending(), rows.Select(r => r.Severity));
        Assert.InRange((TimeSpan)Of(rows, EtcdHostCheckKind.DiskLatency).Single().Value!, TimeSpan.FromTicks(1), TimeSpan.FromSeconds(20));
        Assert.StartsWith(
            File.ReadAllText("/proc/sys/fs/inotify/max_user_instances").Trim() + " instances",
            Of(rows, EtcdHostCheckKind.Inotify).Single().Finding,
            StringComparison.Ordinal);
        Assert.Equal("KubeletBinaryNotFound", Of(rows, EtcdHostCheckKind.Kubelet).Single().ErrorId);
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task A_read_only_etc_is_reported_by_path_and_the_other_paths_pass(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        Directory.CreateDirectory(host["/etc/kubernetes/manifests"]);
        host.Around("mount -o remount,bind,ro /etc");
        EtcdTopology cluster = NewCluster();

        EtcdHostCheck[] rows = Of(await RunAsync(cluster, null, null, Host(cluster, 0, host)), EtcdHostCheckKind.WritablePath);

        Wording.Approve(rows.Where(r => r.Severity == EtcdCheckSeverity.Error).Select(r => r.Finding));
        Assert.Equal(
            [host.HomeOfUser, "/var/lib/etcd", "/var/lib/kubelet"],
            rows.Where(r => r.Severity == EtcdCheckSeverity.Passed).Select(r => r.Target));
    }

    [Theory]
    [InlineData("size=2m", " 2 MiB")]
    [InlineData("size=8g,nr_inodes=20", " 8 GiB| 19 ")]
    public async Task A_full_disk_is_found_by_bytes_and_by_inodes(string options, string free)
    {
        await using TestHost host = await TestHost.CreateAsync();
        Directory.CreateDirectory(host["/var/lib/etcd"]);
        host.Around($"mount -t tmpfs -o {options} tmpfs /var/lib/etcd");
        EtcdTopology cluster = NewCluster();

        EtcdHostCheck row = Of(await RunAsync(cluster, null, null, Host(cluster, 0, host)), EtcdHostCheckKind.DiskSpace)
            .Single(r => r.Severity == EtcdCheckSeverity.Error);

        Wording.Mentions(row.Finding, ["/var/lib/etcd", "128 MiB", " 50 ", .. free.Split('|')]);
        Assert.Equal("/var/lib/etcd", row.Target);
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task A_port_in_use_is_reported_with_its_process_and_the_process_keeps_running(string shell)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/systemd-socket-activate"), "systemd-socket-activate is not installed");
        await using TestHost host = await TestHost.CreateAsync(shell);
        EtcdTopology cluster = NewCluster();

        // The listener exits at the first connection.
        using HostProcess listener =
            host.Start("env", "SYSTEMD_LOG_LEVEL=err", "systemd-socket-activate", "-l", $"0.0.0.0:{cluster.PeerPort}", "true");
        await HangGuard.UntilAsync(
            () => File.ReadAllText("/proc/net/tcp").Contains($"00000000:{cluster.PeerPort:X4} 00000000:0000 0A", StringComparison.Ordinal));

        EtcdHostCheck[] rows = Of(await RunAsync(cluster, null, null, Host(cluster, 0, host)), EtcdHostCheckKind.Port);

        EtcdHostCheck held = Assert.Single(rows, r => r.Severity == EtcdCheckSeverity.Error);
        Wording.Mentions(held.Finding, $" {cluster.PeerPort} ");
        Assert.Contains($"(process {listener.Id}", held.Finding, StringComparison.Ordinal);
        Assert.Equal(listener.Id, held.Value);
        Assert.False(listener.HasExited);
        Assert.False(Listens(cluster.Members[0].Address, cluster.ClientPort), "the listener on the other port is still there");
    }

    [Fact]
    public async Task A_port_in_use_is_detected_without_ss()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Around("for ss in /usr/bin/ss /bin/ss; do [ ! -e $ss ] || mount --bind /dev/null $ss; done");
        EtcdTopology cluster = NewCluster();
        using var listener = new TcpListener(IPAddress.Any, cluster.PeerPort);
        listener.Start();

        Assert.Contains(await RunAsync(cluster, null, null, Host(cluster, 0, host)), r => r.Check == EtcdHostCheckKind.Port
            && r is { Severity: EtcdCheckSeverity.Error, Value: null } && r.Target == $"{cluster.PeerPort}");
    }

    [Fact]
    public async Task The_data_of_another_cluster_is_an_error_with_its_member_ID_and_cluster_ID()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Directory.CreateDirectory(host["/var/lib/etcd/member/wal"]);
        File.WriteAllBytes(host["/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal"], WalBytes.Head);
        EtcdTopology cluster = NewCluster();

        EtcdHostCheck row = Of(await RunAsync(cluster, null, null, Host(cluster, 0, host)), EtcdHostCheckKind.DataDirectory).Single();

        Assert.Equal((EtcdCheckSeverity.Error, (object?)EtcdDataOwner.AnotherCluster), (row.Severity, row.Value));
        Wording.Mentions(row.Finding, "a19ddf3ef9f38b65", "8d971f096edb4c69");
    }

    [Fact]
    public async Task The_CA_of_another_cluster_is_an_error_and_missing_certificate_files_are_a_warning()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/pki/etcd/ca.crt", Make.Ca().Pem);
        EtcdTopology cluster = NewCluster();

        EtcdHostCheck[] rows = Of(
            await RunAsync(cluster, null, null, Host(cluster, 0, host, NoStaging with { CaSha256 = "ab" })),
            EtcdHostCheckKind.Certificates);

        Wording.Approve(
            rows.Where(r => r.Severity == EtcdCheckSeverity.Error && r.Finding.Contains("etcd/ca.crt", StringComparison.Ordinal))
                .Select(r => r.Finding));
        Assert.Contains(
            rows,
            r => r.Severity == EtcdCheckSeverity.Warning
                && r.Finding.StartsWith("missing: ", StringComparison.Ordinal)
                && r.Finding.Contains("etcd/server.key", StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task Files_in_the_manifest_folder_are_classified_and_hidden_files_are_ignored(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        EtcdTopology cluster = NewCluster();
        string own = EtcdManifest.Write(cluster, cluster.Members[0]);
        host.Write("/etc/kubernetes/manifests/etcd.yaml", own[..100]);
        host.Write("/etc/kubernetes/manifests/etcd.yaml.bak", own);
        host.Write("/etc/kubernetes/manifests/other.yaml", "kind: Pod\n");
        host.Write("/etc/kubernetes/manifests/.hidden", own);

        IReadOnlyList<EtcdHostCheck> rows = await RunAsync(cluster, null, null, Host(cluster, 0, host));

        EtcdHostCheck manifestRow = Assert.Single(Of(rows, EtcdHostCheckKind.Manifest));
        Assert.Equal(EtcdCheckSeverity.Warning, manifestRow.Severity);
        Wording.Approve(manifestRow.Finding);
        Assert.Equal(
            [
                (EtcdCheckSeverity.Error, "/etc/kubernetes/manifests/etcd.yaml.bak"),
                (EtcdCheckSeverity.Warning, "/etc/kubernetes/manifests/other.yaml"),
            ],
            Of(rows, EtcdHostCheckKind.ManifestFolder).Select(r => (r.Severity, r.Target)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task A_socket_without_an_owner_takes_the_port_only_if_it_stays(int listings, bool isTaken)
    {
        await using TestHost host = await TestHost.CreateAsync();
        EtcdTopology cluster = NewCluster();
        host.Install("ss", $"""
            echo >> {host.Root}/listings
            [ "$(wc -l < {host.Root}/listings)" -gt {listings} ] || echo 'LISTEN 0 4096 0.0.0.0:{cluster.PeerPort} 0.0.0.0:*'
            """);

        IReadOnlyList<EtcdHostCheck> rows = await RunAsync(cluster, null, null, Host(cluster, 0, host));

        Assert.Equal(isTaken, Of(rows, EtcdHostCheckKind.Port).Any(row => row.Severity == EtcdCheckSeverity.Error));
    }
}
