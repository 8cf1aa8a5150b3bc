using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Uninstall;

/// <summary>Removes a member from a test host with the real scripts.</summary>
[Integration]
public sealed class MemberRemoverTests
{
    private const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    private static readonly TimeSpan Wait = HangGuard.Limit;

    // A unique data directory and unusual ports. With the defaults, another test's etcd would count as this member's.
    private readonly EtcdTopology _topology =
        Samples.Guide() with { DataDir = $"/var/lib/etcd-{Guid.NewGuid():N}", ClientPort = 1379, PeerPort = 1380 };

    private EtcdMember Member => _topology.Members[0];

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task All_files_of_a_member_are_moved_aside_without_loss_and_a_second_run_changes_nothing(string shell)
    {
        await using TestHost host = await BuiltAsync(shell);
        using HostProcess etcd = Etcd(host, endsWithManifest: true);
        string[] contents = Contents(host);

        EtcdMemberRemoval first = await RemoveAsync(host);
        string after = host.Snapshot();
        EtcdMemberRemoval second = await RemoveAsync(host);

        Assert.True(etcd.HasExited);
        Assert.Equal((true, EtcdChange.MovedAside), (first.WasRunning, first.Status));
        Assert.Equal((false, EtcdChange.Unchanged), (second.WasRunning, second.Status));
        Assert.Equal(Manifest, first.Steps[0].Target);
        Assert.Matches(@"^now /etc/kubernetes/etcd\.yaml\.20\d{6}T\d{6}Z$", first.Steps[0].Reason);
        Assert.Single(first.Steps, s => s is { Target: "kubelet.service", Change: EtcdChange.Restarted });
        Assert.Contains("daemon-reload", host.SystemctlCalls);
        Assert.Empty(Directory.GetFileSystemEntries(host["/etc/kubernetes/manifests"]));
        Assert.False(Directory.Exists(host["/etc/kubernetes/pki"]));
        Assert.Empty(Directory.GetFileSystemEntries(host[_topology.DataDir]));
        Assert.Equal(contents, Contents(host));
        string pki = Assert.Single(Directory.GetDirectories(host["/etc/kubernetes"], "pki.*"));
        Assert.Equal("0:0 700 directory", host.Stat("/etc/kubernetes/" + Path.GetFileName(pki)));
        Assert.Equal(after, host.Snapshot());
    }

    [Fact]
    public async Task Files_in_the_home_directory_are_moved_as_the_SSH_user()
    {
        await using TestHost host = await BuiltAsync();
        host.Install("mv", "case $* in */home/ubuntu/*) [ \"$(/usr/bin/id -u)\" = 1000 ] || exit 9 ;; esac; exec /usr/bin/mv \"$@\"");

        await RemoveAsync(host);

        Assert.StartsWith(
            "kubeadmcfg.yaml.20", Path.GetFileName(Assert.Single(Directory.GetFiles(host.HomeOfUser))), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_files_in_the_PKI_directory_are_kept()
    {
        await using TestHost host = await BuiltAsync();
        host.Write("/etc/kubernetes/pki/apiserver.crt", "apiserver");
        host.Write("/etc/kubernetes/pki/etcd/extra", "extra");

        await RemoveAsync(host);

        Assert.Equal("apiserver", host.Read("/etc/kubernetes/pki/apiserver.crt"));
        Assert.Equal(
            ["/apiserver.crt", "/etcd/extra"],
            Directory.GetFiles(host["/etc/kubernetes/pki"], "*", SearchOption.AllDirectories)
                .Select(f => f[host["/etc/kubernetes/pki"].Length..]).Order());
    }

    [Fact]
    public async Task The_manifest_of_a_stopped_member_is_also_moved_aside()
    {
        await using TestHost host = await BuiltAsync();
        File.Move(host[Manifest], host["/etc/kubernetes/etcd.yaml.stopped"]);

        EtcdMemberRemoval removal = await RemoveAsync(host);

        Assert.Matches(@"^now /etc/kubernetes/etcd\.yaml\.stopped\.20\d{6}T\d{6}Z$", removal.Steps[0].Reason);
        Assert.Equal(EtcdChange.Unchanged, (await RemoveAsync(host)).Status);
    }

    [Fact]
    public async Task The_backup_timer_is_removed_and_existing_backups_are_kept()
    {
        await using TestHost host = await BuiltAsync();
        Assert.All(BackupUnits.Paths, path => host.Write(path, "placed"));
        host.Write(BackupScript.Folder + "/1-2026-12-23T080000Z-r5.db", "backup");

        EtcdMemberRemoval removal = await RemoveAsync(host);

        Assert.Equal(BackupUnits.Paths, removal.Steps.Where(s => s.Change == EtcdChange.Removed).Select(s => s.Target));
        Assert.Contains("disable --quiet --now -- etcdha-backup.timer", host.SystemctlCalls);
        Assert.All(BackupUnits.Paths, path => Assert.False(File.Exists(host[path])));
        Assert.Single(Directory.GetFiles(host[BackupScript.Folder]));
        Assert.Equal(EtcdChange.Unchanged, (await RemoveAsync(host)).Status);
    }

    [Fact]
    public async Task A_partly_installed_host_has_only_its_existing_files_moved_aside()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Unit(load: "not-found", active: "inactive", sub: "dead");
        host.Write("/etc/kubernetes/pki/etcd/ca.crt", "ca");

        EtcdMemberRemoval removal = await RemoveAsync(host);

        Assert.Equal(["/etc/kubernetes/pki/etcd/ca.crt"], removal.Steps.Select(s => s.Target));
        Assert.Empty(host.SystemctlCalls);
    }

    [Fact]
    public async Task An_etcd_that_does_not_stop_keeps_its_certificates_and_data_and_the_next_run_finishes()
    {
        await using TestHost host = await BuiltAsync();
        host.Unit(active: "inactive", sub: "dead");
        using HostProcess etcd = Etcd(host, endsWithManifest: false);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => RemoveAsync(host, TimeSpan.FromSeconds(1)));

        Assert.Equal("EtcdStopTimeout", error.ErrorId);
        Wording.Mentions(error.Message, "kubelet", "inactive (dead)");
        Assert.Equal("manifest", host.Read(Manifest));
        Assert.True(File.Exists(host["/etc/kubernetes/pki/etcd/server.key"]));
        Assert.True(File.Exists(host[_topology.DataDir + "/member/wal/0.wal"]));
        etcd.Kill();

        EtcdMemberRemoval removal = await RemoveAsync(host);
        Assert.Equal((false, EtcdChange.MovedAside), (removal.WasRunning, removal.Status));
        Assert.False(File.Exists(host[_topology.DataDir + "/member/wal/0.wal"]));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/busybox")]
    public async Task An_idle_etcd_that_hangs_after_closing_its_port_is_killed(string shell)
    {
        await using TestHost host = await BuiltAsync(shell);
        using HostProcess etcd = Etcd(host, endsWithManifest: false);

        await StopAsync(host, _topology, TimeSpan.FromSeconds(60), isIdle: true);

        await HangGuard.UntilAsync(() => etcd.HasExited);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task An_etcd_that_still_listens_or_may_have_unsaved_writes_is_not_killed(bool isIdle, bool listens)
    {
        await using TestListener port = TestListener.Silent();
        await using TestHost host = await BuiltAsync();
        using HostProcess etcd = Etcd(host, endsWithManifest: false);
        EtcdTopology topology = listens ? _topology with { ClientPort = port.Address.Port } : _topology;

        EtcdHostException error =
            await Assert.ThrowsAsync<EtcdHostException>(() => StopAsync(host, topology, TimeSpan.FromSeconds(4), isIdle));

        Assert.Equal(("EtcdStopTimeout", false), (error.ErrorId, etcd.HasExited));
    }

    [Fact]
    public async Task A_locked_database_counts_as_in_use_whatever_the_process_name()
    {
        await using TestHost host = await BuiltAsync();
        using HostProcess holder = await host.LockAsync(_topology.DataDir + "/member/snap/db");

        Assert.Equal(
            "EtcdStopTimeout", (await Assert.ThrowsAsync<EtcdHostException>(() => RemoveAsync(host, TimeSpan.FromSeconds(1)))).ErrorId);
    }

    [Fact]
    public async Task Data_on_its_own_file_system_is_moved_aside_within_that_file_system()
    {
        await using TestHost host = await BuiltAsync();
        host.Around($"mount --bind {_topology.DataDir} {_topology.DataDir}");

        await RemoveAsync(host);

        string aside = Assert.Single(Directory.GetFileSystemEntries(host[_topology.DataDir]));
        Assert.Matches(@"/member\.20\d{6}T\d{6}Z$", aside);
        Assert.Equal("data", await File.ReadAllTextAsync(aside + "/wal/0.wal", TestContext.Current.CancellationToken));
    }

    private async Task<EtcdMemberRemoval> RemoveAsync(TestHost host, TimeSpan? wait = null)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        RemovableHost state = await MemberRemover.InspectAsync(host.Session, _topology, Member, token);
        return await MemberRemover.RemoveAsync(host.Session, _topology, state, wait ?? Wait, OperationLog.Silent, token);
    }

    private async Task StopAsync(TestHost host, EtcdTopology topology, TimeSpan wait, bool isIdle)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        RemovableHost state = await MemberRemover.InspectAsync(host.Session, topology, Member, token);
        await MemberRemover.StopAsync(host.Session, topology, state, wait, OperationLog.Silent, token, isIdle: isIdle);
    }

    private async Task<TestHost> BuiltAsync(string shell = "/usr/bin/dash")
    {
        TestHost host = await TestHost.CreateAsync(shell);
        host.Write(Manifest, "manifest", "600");
        host.Write(KubeletOptions.DefaultDropInPath, "drop-in");
        host.Write(KubeletOptions.DefaultConfigPath, "config");
        host.Write("~/kubeadmcfg.yaml", "kubeadm", owner: "1000:1000");
        foreach (string file in RemovalPaths.CertificateFiles)
        {
            host.Write("/etc/kubernetes/pki/" + file, file);
        }

        host.Write(_topology.DataDir + "/member/wal/0.wal", "data");
        host.Write(_topology.DataDir + "/member/snap/db", "db");
        return host;
    }

    // A process that is called etcd and has its arguments.
    private HostProcess Etcd(TestHost host, bool endsWithManifest)
    {
        string program = Path.Combine(host.Root, "etcd");
        host.Write(program, $"#!/bin/sh\nwhile {(endsWithManifest ? $"[ -e {host[Manifest]} ]" : "true")}; do sleep 0.2; done\n", "700");
        return host.Start(program, "--data-dir=" + _topology.DataDir, "--name=infra0");
    }

    private static string[] Contents(TestHost host) =>
    [
        .. new[] { host["/etc/kubernetes"], host["/etc/systemd"], host.HomeOfUser, Path.Combine(host.Root, "var-lib") }
            .SelectMany(d => Directory.GetFiles(d, "*", SearchOption.AllDirectories))
            .Where(f => !f.Contains("/etcdha/", StringComparison.Ordinal)).Select(File.ReadAllText).Order(StringComparer.Ordinal),
    ];
}
