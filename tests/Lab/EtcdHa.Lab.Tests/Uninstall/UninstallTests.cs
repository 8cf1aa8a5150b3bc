using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Uninstalls members, and installs new ones on hosts that have old data.</summary>
[Collection<OwnCluster>]
public sealed class UninstallTests(OwnClusters clusters) : IDisposable
{
    private readonly LabSession _session = new();

    public void Dispose() => _session.Dispose();

    [LabFact]
    [Integration]
    public async Task Only_one_of_two_concurrent_removals_succeeds_and_an_uninstall_keeps_all_files_and_is_repeatable()
    {
        IReadOnlyList<LabHost> hosts = Build(out string staging);
        string key = hosts[0].Sha256("/etc/kubernetes/pki/etcd/server.key");

        EtcdMemberRemoval one = await RemoveConcurrentlyAsync(staging);
        // The numbers are the members that remain, the voters and the quorum.
        Assert.Matches($@"^\D*{one.Member.Name}\D+2\D+3\D+2$", one.QuorumEffect);
        Assert.Equal(2, hosts.Count(h => h.Root("pgrep -x etcd || true").Length > 0));
        Assert.Equal(
            [true],
            _session.Run("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum | ForEach-Object HasQuorum")
                .RequireNoErrors().As<bool>());
        ScriptResult refused = _session.Run("$topology | Clear-EtcdHost -Member infra2 -StagingPath $staging -Confirm:$false");
        Assert.StartsWith("RemovalBreaksQuorum,", Assert.Single(refused.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Matches(@"infra2\D+1\D+3\D+2\b", refused.Errors[0].ToString());

        IReadOnlyList<EtcdMemberRemoval> rest = Removals("Uninstall-EtcdCluster");
        Assert.Equal(3, rest.Count);
        Assert.All(rest, r => Assert.Equal(r.Member.Name == one.Member.Name ? EtcdChange.Unchanged : EtcdChange.MovedAside, r.Status));
        string[] before = [.. hosts.Select(h => h.Fingerprint())];
        Assert.All(Removals("Uninstall-EtcdCluster"), r => Assert.Equal(EtcdChange.Unchanged, r.Status));
        Assert.Equal(before, hosts.Select(h => h.Fingerprint()));
        Assert.All(hosts, host =>
        {
            Assert.Empty(host.Root("pgrep -x etcd || true"));
            Assert.Empty(host.Root("ls -A /etc/kubernetes/manifests /var/lib/etcd | grep -v ':$' || true"));
            Assert.Equal("1", host.Root("ls -d /var/lib/etcd.*/member | wc -l"));
            Assert.Equal("1", host.Root("ls /etc/kubernetes/etcd.yaml.* | wc -l"));
        });
        Assert.Equal(key, hosts[0].Root("cat /etc/kubernetes/pki.*/etcd/server.key | sha256sum")[..64]);
    }

    [LabFact]
    public void Data_of_an_older_cluster_is_refused_until_it_is_moved_aside()
    {
        IReadOnlyList<LabHost> hosts = Build(out string staging);
        Removals("Uninstall-EtcdCluster");

        // Put the old data back on one host. The new cluster has the same addresses and another token.
        hosts[1].Root("mv /var/lib/etcd.*/member /var/lib/etcd/member");
        _session.Set("staging", staging + "-new");
        _session.Set(
            "topology",
            _session.Get<EtcdTopology>("topology").Single() with { InitialClusterToken = null, InitialClusterTokenGenerated = true });
        _session.Run("""
            $files = $topology | Install-EtcdKubeletService | New-EtcdKubeadmConfig -StagingPath $staging |
                New-EtcdCertificateSet | Copy-EtcdMemberFiles
            """).RequireNoErrors();

        ScriptResult refused = _session.Run("$files | Install-EtcdStaticPod");
        Assert.StartsWith("DataDirectoryStale,", Assert.Single(refused.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("/var/lib/etcd ", refused.Errors[0].ToString(), StringComparison.Ordinal);
        Assert.StartsWith(
            "DataDirectoryNotAdoptable,",
            Assert.Single(_session.Run("$files | Install-EtcdStaticPod -Member infra1 -StaleData Adopt").Errors).FullyQualifiedErrorId,
            StringComparison.Ordinal);
        Assert.Empty(hosts[1].Root("ls /etc/kubernetes/manifests"));

        // Install-EtcdCluster, with its preflight, also refuses the data until it may move it aside.
        Assert.StartsWith(
            "DataDirectoryStale,",
            Assert.Single(
                _session.Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false").Errors).FullyQualifiedErrorId,
            StringComparison.Ordinal);
        EtcdOperation run = Assert.Single(
            _session.Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false -StaleData MoveAside")
                .RequireNoErrors().As<EtcdOperation>());
        Assert.Equal(EtcdRunOutcome.Completed, run.Outcome);
        Assert.Equal(
            [true],
            _session
                .Run("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet -Wait -Timeout 120").RequireNoErrors().As<bool>());

        // The uninstallation left one renamed directory on each host. That of infra1 was moved back, and has been renamed again.
        Assert.All(hosts, host => Assert.Equal("1", host.Root("ls -d /var/lib/etcd.*/member | wc -l")));
    }

    // Without its data the member is not installed at all. With a damaged database it is installed, and does not start.
    [LabFact]
    public void The_error_for_a_member_that_does_not_start_quotes_the_etcd_log()
    {
        IReadOnlyList<LabHost> hosts = Build(out _);
        Removals("Clear-EtcdHost -Member infra2");
        const string Install = "$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false -HealthTimeout 15";
        Assert.StartsWith(
            "MemberDataMissing,", Assert.Single(_session.Run(Install).Errors).FullyQualifiedErrorId, StringComparison.Ordinal);

        hosts[2].Root("cp -a /var/lib/etcd.*/member /var/lib/etcd/; head -c 65536 /dev/zero > /var/lib/etcd/member/snap/db");
        ScriptResult installed = _session.Run(Install);

        ErrorRecord error = Assert.Single(installed.Errors);
        Assert.StartsWith("ClusterUnhealthy,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Matches(@"infra2: .* \(.*: .*database", error.ToString());

        // As the help says, moving the data back makes the member healthy again.
        hosts[2].Root("""
            mv /etc/kubernetes/manifests/etcd.yaml /root/
            for i in $(seq 100); do [ -n "$(podman ps -aq)" ] || break; sleep 0.1; done
            rm -rf /var/lib/etcd
            mv /var/lib/etcd.* /var/lib/etcd
            mv /root/etcd.yaml /etc/kubernetes/manifests/
            """);
        Assert.Equal(
            [true],
            _session.Run("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet -Wait -Timeout 60").RequireNoErrors().As<bool>());
    }

    // Both operators see a healthy cluster before they confirm, so the quorum must be checked again under the lock.
    private async Task<EtcdMemberRemoval> RemoveConcurrentlyAsync(string staging)
    {
        string other = staging + "-other";
        WorkstationFiles.Copy(staging, other);
        using var second = new LabSession();
        second.Set("topology", _session.Get<EtcdTopology>("topology").Single());
        second.Set("staging", other);

        Task<ScriptResult> theirs = Task.Run(() => second.Run(Removal("infra1")));
        ScriptResult[] both = [_session.Run(Removal("infra0")), await theirs];

        Assert.Single(both.SelectMany(r => r.Errors));
        return Assert.Single(both.SelectMany(r => r.As<EtcdMemberRemoval>()));

        static string Removal(string member)
            => $"$topology | Clear-EtcdHost -Member {member} -StagingPath $staging -Confirm:$false -StopTimeout 20";
    }

    private IReadOnlyList<LabHost> Build(out string staging)
    {
        staging = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        _session.Set("topology", GuideRun.Run(hosts, staging).Topology);
        _session.Set("staging", staging);
        return hosts;
    }

    private IReadOnlyList<EtcdMemberRemoval> Removals(string command)
        => [.. _session.Run($"$topology | {command} -StagingPath $staging -Confirm:$false").RequireNoErrors().As<EtcdMemberRemoval>()];
}
