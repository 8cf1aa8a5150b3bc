using System.Diagnostics;
using System.Text.Json;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Restores clusters that have lost their quorum.</summary>
[Collection<OwnCluster>]
public sealed class RestoreTests(OwnClusters clusters) : IDisposable
{
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(4);

    private readonly LabSession _session = new();
    private readonly IReadOnlyList<LabHost> _hosts = LabEnvironment.IsUp ? LabEnvironment.Hosts() : [];

    [LabFact]
    public void A_failed_restore_stops_its_container_and_can_be_repeated()
    {
        EtcdTopology topology = InstallCluster();
        Etcdctl(topology, "put kept survivor");
        Wipe(_hosts[1]);
        Wipe(_hosts[2]);
        using (Faults.OrphanedContainer(_hosts[0], "*'snapshot restore /work'*"))
        {
            Assert.NotEmpty(Run("-FromMember infra0", "infra0,infra1,infra2").Errors);
            Assert.Equal("false", _hosts[0].Root("podman inspect --format '{{.State.Running}}' orphan"));
        }

        EtcdClusterRestore restored = Assert.Single(Restore("-FromMember infra0").As<EtcdClusterRestore>());
        Assert.Equal("survivor", Etcdctl(restored.Topology, "get kept --print-value-only"));
    }

    [LabFact]
    public void A_cluster_is_restored_from_the_survivor_only_after_its_quorum_is_permanently_lost()
    {
        EtcdTopology topology = InstallCluster();
        Etcdctl(topology, "put kept survivor");
        long revision = Revision(topology);
        IDisposable apiServer = ApiServer.Run(_hosts[0]);
        string staleApiServer = ApiServer.ReadyProcess(_hosts[0]);

        // Not disposed: the restore writes the staged topology, and the folder belongs to this test.
        _ = StagedTopologyFile.WithControlPlane(_session.Get<string>("staging").Single(), _hosts[0]);
        Assert.Equal("ClusterHasQuorum", Refusal("-FromMember infra0"));
        Assert.Equal("ClusterNameMismatch", Refusal("-FromMember infra0", "another"));

        long seen = FirstWatchedRevision(from: 1);
        using (Faults.WithoutSsh(_hosts[1]))
        using (Faults.WithoutSsh(_hosts[2]))
        {
            Assert.Equal("RestoreHostUnreachable", Refusal("-FromMember infra0 -LostMember infra2"));
            Assert.Equal("RestoreWithoutQuorum", Refusal("-FromMember infra0 -LostMember infra1, infra2"));
        }

        Wipe(_hosts[2]);
        StopEtcd(_hosts[1]);
        Assert.Equal("QuorumRecoverable", Refusal("-FromMember infra0"));
        Wipe(_hosts[1]);
        Assert.Equal(["infra0"], AdvisedSources());
        Assert.Equal("SurvivorDataMissing", Refusal("-FromMember infra1"));
        Assert.Empty(Restore("-FromMember infra0 -WhatIf").Output);
        Assert.Contains("outage", _session.HostLines[^1], StringComparison.Ordinal);
        EtcdClusterRestore restored = Assert.Single(Restore("-FromMember infra0").As<EtcdClusterRestore>());

        Assert.NotEqual(staleApiServer, ApiServer.ReadyProcess(_hosts[0]));
        apiServer.Dispose();
        RequireComplete(restored);
        Assert.Equal((revision, revision), (restored.RestoredRevision, restored.NewestKnownRevision));
        Assert.True(restored is { RestoredIndex: > 0, RestoredTerm: > 0 });
        Assert.True(restored.Revision >= revision + 1_000_000_000, $"{restored.Revision} after {revision}");
        Assert.Equal("survivor", Etcdctl(restored.Topology, "get kept --print-value-only"));
        Assert.Equal("", Etcdctl(restored.Topology, "get etcdha --prefix --keys-only"));

        // A client that resumes its watch learns that it must read everything again. No revision that it has seen is reused.
        Assert.True(FirstWatchedRevision(from: seen + 1) >= seen + 1_000_000_000);
        Assert.Contains("/var/lib/etcd.", _hosts[0].Root("ls -d /var/lib/etcd.*/member"), StringComparison.Ordinal);
    }

    [LabFact]
    public void A_killed_snapshot_restore_after_total_data_loss_is_resumed_from_another_workstation()
    {
        EtcdTopology topology = InstallCluster();
        Etcdctl(topology, "put kept snapshot");
        RaiseNoSpace(topology);
        Save(topology);
        string staging = _session.Get<string>("staging").Single();
        Wipe([.. _hosts]);

        Assert.Equal(staging + ".db", AdvisedSources($"-BackupPath '{staging}.db'").First());

        string script = staging + ".ps1";
        File.WriteAllText(script, $$"""
            Import-Module '{{BuiltModule.Manifest}}'
            Import-EtcdTopology '{{staging}}/topology.yaml' | Restore-EtcdCluster -BackupPath '{{staging}}.db' `
                -ClusterName 'infra0,infra1,infra2' -StagingPath '{{staging}}' -ThrottleLimit 1 -Confirm:$false
            """);
        using (Process killed = Pwsh.Start("-File", script))
        {
            _hosts[1].Root("until [ -e /var/lib/etcd/restore/snapshot.db ]; do sleep 0.05; done", timeoutSec: 180);
            killed.Kill();
            killed.WaitForExit();
        }

        Assert.All(_hosts, host => Assert.Equal("", host.Root("pgrep -x etcd || :")));

        // The resumed restore must reuse the database that the killed restore prepared on infra0.
        string restoredInode = _hosts[0].Root("stat -c %i /var/lib/etcd/restore/data/member/snap/db");
        string other = staging + "-other";
        WorkstationFiles.Copy(staging, other);
        _session.Set("staging", other);
        _session.Run("$topology | Unlock-EtcdHost -StagingPath $staging -Confirm:$false").RequireNoErrors();
        EtcdClusterRestore restored = Assert.Single(Restore($"-BackupPath '{staging}.db'").As<EtcdClusterRestore>());

        RequireComplete(restored);
        Assert.Equal(restoredInode, _hosts[0].Root("stat -c %i /var/lib/etcd/member/snap/db"));
        Assert.Equal("snapshot", Etcdctl(restored.Topology, "get kept --print-value-only"));
        Assert.Equal("", Etcdctl(restored.Topology, "alarm list"));
        ScriptResult compared = _session.Run("$topology | Get-EtcdMember -StagingPath $staging").RequireNoErrors();
        Assert.Equal(3, compared.As<EtcdMemberStatus>().Count(row => row.Consistency == EtcdDataState.Consistent));
        Assert.True(
            restored.Revision >= restored.RestoredRevision + 1_000_000_000, $"{restored.Revision} after {restored.RestoredRevision}");
    }

    [LabFact]
    public void An_etcd_that_cannot_bump_revisions_is_restored_only_with_AllowOldRevision()
    {
        EtcdTopology topology = InstallCluster("-KubernetesVersion v1.30.14 -ImageTag 3.4.23-0");
        Etcdctl(topology, "put kept survivor");
        Wipe(_hosts[1], _hosts[2]);
        string manifest = _hosts[0].Sha256("/etc/kubernetes/manifests/etcd.yaml");

        Assert.Equal("RevisionBumpUnsupported", Refusal("-FromMember infra0"));
        Assert.Equal(manifest, _hosts[0].Sha256("/etc/kubernetes/manifests/etcd.yaml"));
        ScriptResult result = Restore("-FromMember infra0 -AllowOldRevision");

        Assert.Contains(result.Warnings, w => w.StartsWith("The restore does not bump", StringComparison.Ordinal));
        EtcdClusterRestore restored = Assert.Single(result.As<EtcdClusterRestore>());
        RequireComplete(restored);
        Assert.Equal("survivor", Etcdctl(restored.Topology, "get kept --print-value-only"));
    }

    [LabFact]
    public void A_snapshot_is_restored_without_a_lost_member_and_a_second_restore_has_higher_revisions()
    {
        EtcdTopology topology = InstallCluster();
        Etcdctl(topology, "put kept snapshot");
        string snapshot = Save(topology);
        Etcdctl(topology, "put kept later");
        long revision = Revision(topology);
        EtcdClusterRestore first;
        try
        {
            // Both hosts lose power, and only infra1 comes back.
            LabEnvironment.Lab("cut", "infra1");
            LabEnvironment.Lab("cut", "infra2");
            LabEnvironment.Lab("on", "infra1");
            Wipe(_hosts[1]);
            first = Assert.Single(Restore($"-BackupPath '{snapshot}' -LostMember infra2").As<EtcdClusterRestore>());
        }
        finally
        {
            LabEnvironment.Lab("on", "infra2");
        }

        Assert.Equal((3, 2, revision - 1, revision), (first.Voters, first.Healthy, first.RestoredRevision, first.NewestKnownRevision));
        Wipe(_hosts[2]);
        _session.Set("topology", first.Topology);
        _session.Run("$topology | Repair-EtcdMember -Member infra2 -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();
        Assert.Equal("snapshot", Etcdctl(topology, "get kept --print-value-only"));

        Etcdctl(topology, "put kept again");
        long seen = Revision(topology);
        Wipe([.. _hosts]);

        // Remove the SHA-256 checksum from the end of the snapshot.
        File.WriteAllBytes(snapshot, File.ReadAllBytes(snapshot)[..^32]);
        Assert.Equal("SnapshotRejected", Refusal($"-BackupPath '{snapshot}'"));
        Assert.Equal("SnapshotRejected", Refusal($"-BackupPath '{snapshot}' -SourceCluster 1"));
        RequireComplete(Assert.Single(Restore($"-BackupPath '{snapshot}' -SkipHashCheck").As<EtcdClusterRestore>()));
        Assert.True(FirstWatchedRevision(from: 1) > seen);
    }

    [LabFact]
    public void A_topology_that_lists_only_the_survivor_is_restored()
    {
        EtcdTopology topology = InstallCluster();
        Etcdctl(topology, "put kept survivor");
        Wipe(_hosts[1], _hosts[2]);
        _session.Set("topology", topology with { Members = [topology.Members[0]] });

        EtcdClusterRestore restored = Assert.Single(Run("-FromMember infra0", "infra0").RequireNoErrors().As<EtcdClusterRestore>());

        Assert.Equal((1, "survivor"), (restored.Voters, Etcdctl(topology, "get kept --print-value-only")));
    }

    public void Dispose() => _session.Dispose();

    private EtcdTopology InstallCluster(string parameters = GuideRun.DefaultTopology)
    {
        string staging = clusters.Reset();
        EtcdTopology topology = GuideRun.Run(_hosts, staging, parameters).Topology;
        _session.Set("topology", topology);
        _session.Set("staging", staging);
        return topology;
    }

    private void RaiseNoSpace(EtcdTopology topology)
    {
        _hosts[0].Root($$"""
            cd /etc/kubernetes/pki/etcd
            curl -fsS --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \
                -d '{"action": 1, "alarm": 1, "memberID": 1}' https://{{_hosts[0].Address}}:2379/v3/maintenance/alarm
            """);
        Assert.Contains("NOSPACE", Etcdctl(topology, "alarm list"), StringComparison.Ordinal);
    }

    private string Save(EtcdTopology topology)
    {
        Etcdctl(topology, "snapshot save /var/lib/etcd/saved.db");
        string staging = _session.Get<string>("staging").Single();
        File.WriteAllBytes(staging + ".db", Convert.FromBase64String(_hosts[0].Root("base64 -w0 /var/lib/etcd/saved.db")));
        return staging + ".db";
    }

    private string Etcdctl(EtcdTopology topology, string command)
        => Lab.Etcdctl.Run(_hosts[0], topology, $"https://{_hosts[0].Address}:2379", command);

    private long Revision(EtcdTopology topology)
        => Lab.Etcdctl.Json(_hosts[0], topology, $"https://{_hosts[0].Address}:2379", "endpoint status")[0]
            .GetProperty("Status").GetProperty("header").GetProperty("revision").GetInt64();

    // The revision of the first event that etcdctl watch sees from a revision on, or the compact revision if that is later.
    private long FirstWatchedRevision(long from)
    {
        string pki = Path.Combine(_session.Get<string>("staging").Single(), "infra0/pki/etcd");
        using Process client = Process.Start(new ProcessStartInfo(
            Path.Combine(Path.GetDirectoryName(Environment.GetEnvironmentVariable("ETCDHA_TEST_ETCD"))!, "etcdctl"),
            [
                "watch", "kept", $"--rev={from}", "--write-out=json", $"--endpoints=https://{_hosts[0].Address}:2379",
                $"--cacert={pki}/ca.crt", $"--cert={pki}/healthcheck-client.crt", $"--key={pki}/healthcheck-client.key",
            ])
        { RedirectStandardOutput = true })!;
        try
        {
            Task<string?> line = client.StandardOutput.ReadLineAsync();
            Assert.True(line.Wait(ScriptTimeout), "the client saw nothing");
            JsonElement reported = JsonElement.Parse(line.Result!);
            long compacted = reported.GetProperty("CompactRevision").GetInt64();
            return compacted > 0 ? compacted : reported.GetProperty("Events")[0].GetProperty("kv").GetProperty("mod_revision").GetInt64();
        }
        finally
        {
            client.Kill();
        }
    }

    private IEnumerable<object?> AdvisedSources(string parameters = "")
        => _session.Run($"($topology | Get-EtcdCluster -StagingPath $staging {parameters}).NextSteps").RequireNoErrors().As<EtcdAction>()
            .Select(step => step.Parameters.GetValueOrDefault("FromMember") ?? step.Parameters.GetValueOrDefault("BackupPath"));

    private ScriptResult Run(string parameters, string name)
        => _session.Run(
            $"$topology | Restore-EtcdCluster {parameters} -ClusterName '{name}' -StagingPath $staging -Confirm:$false", ScriptTimeout);

    private ScriptResult Restore(string parameters) => Run(parameters, "infra0,infra1,infra2").RequireNoErrors();

    private string Refusal(string parameters, string name = "infra0,infra1,infra2")
        => Run(parameters, name).Errors[0].FullyQualifiedErrorId.Split(',')[0];

    // Nothing is left to do, and nothing of the restore is left on the hosts.
    private void RequireComplete(EtcdClusterRestore restored)
    {
        Assert.Equal((3, 3), (restored.Voters, restored.Healthy));
        _session.Set("topology", restored.Topology);
        Assert.Empty(_session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
        Assert.All(_hosts, host => Assert.Equal("member", host.Root("ls -A /var/lib/etcd")));
    }

    // Leaves the hosts without a manifest, data or certificates, as after a reinstallation.
    private static void Wipe(params LabHost[] hosts) => Parallel.ForEach(hosts, host =>
    {
        StopEtcd(host);
        host.Root("rm -rf /var/lib/etcd /etc/kubernetes/pki");
    });

    private static void StopEtcd(LabHost host)
        => host.Root("rm -f /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd >/dev/null; do sleep 0.1; done");
}
