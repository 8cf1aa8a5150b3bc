using System.Diagnostics;
using System.Management.Automation;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Rotates the CA of a running cluster under continuous writes, none of which may fail.</summary>
[Collection<OwnCluster>]
public sealed class LiveCaRotationTests(OwnClusters clusters)
{
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(5);

    [LabFact]
    public Task A_rotation_killed_in_TrustBoth_is_finished_from_another_workstation_and_no_write_fails()
        => ResumeRotationAsync(members: 3);

    [LabFact]
    public Task An_interrupted_rotation_of_five_members_is_resumed_and_no_write_fails() => ResumeRotationAsync(members: 5);

    [LabFact]
    [Integration]
    public void A_cluster_whose_CA_has_expired_gets_a_new_CA_and_keeps_its_data()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        string staging = Path.Combine(clusters.Reset(), "staging");
        EtcdTopology topology = GuideRun.Run(hosts, staging).Topology;
        using var session = new LabSession();
        session.Set("topology", topology);
        session.Set("staging", staging);
        string endpoint = $"https://{hosts[0].Address}:2379";
        Etcdctl.Run(hosts[0], topology, endpoint, "put kept yes");
        string ca = Path.Combine(staging, "pki/etcd/ca");
        string expired = Reissued.By(staging, ca, DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddMinutes(-1));
        foreach (string file in Directory.EnumerateFiles(staging, "ca.crt", SearchOption.AllDirectories))
        {
            File.WriteAllText(file, expired);
        }

        Parallel.ForEach(hosts, host =>
        {
            host.Write("/etc/kubernetes/pki/etcd/ca.crt", expired);
            host.Root(
                "cd /etc/kubernetes/manifests; mv etcd.yaml /root/; while pgrep -x etcd; do sleep 0.1; done; mv /root/etcd.yaml .; "
                + "until pgrep -x etcd; do sleep 0.1; done");
        });

        ErrorRecord refused = Assert.Single(session.Run("$topology | Update-EtcdCertificate -StagingPath $staging").Errors);
        Assert.Contains("Update-EtcdCertificateAuthority", refused.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        EtcdClusterStatus status = session.Run("$topology | Get-EtcdCluster -StagingPath $staging").As<EtcdClusterStatus>().Single();
        Assert.Contains(status.NextSteps, step => step.Cmdlet == "Update-EtcdCertificateAuthority");
        ScriptResult result = session
            .Run("$topology | Update-EtcdCertificateAuthority -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();

        Assert.Equal(3, result.As<EtcdCaRotationResult>().Count());
        Assert.Contains(result.Warnings, w => w.Contains("have expired", StringComparison.Ordinal));
        Assert.Equal("kept\nyes", Etcdctl.Run(hosts[0], topology, endpoint, "get kept"));
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    [LabFact]
    public async Task After_the_staging_folder_is_lost_mid_rotation_a_new_rotation_succeeds_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        string folder = clusters.Reset();
        string lost = Path.Combine(folder, "first");
        using var session = new LabSession();
        session.Set("topology", GuideRun.Run(hosts, lost).Topology);
        session.Set("lost", lost);
        session.Set("staging", Path.Combine(folder, "second"));
        session.Run(
            "'TrustBoth', 'Reissue' | ForEach-Object { $topology "
                + "| Update-EtcdCertificateAuthority -Phase $_ -StagingPath $lost -Confirm:$false }",
            ScriptTimeout).RequireNoErrors();

        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, folder);
        Directory.Delete(lost, recursive: true);
        const string Rotate = "$topology | Update-EtcdCertificateAuthority -StagingPath $staging -Confirm:$false";
        Assert.StartsWith(
            "OperationUnfinished,", Assert.Single(session.Run(Rotate).Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        ScriptResult result = session.Run(Rotate + " -AbandonUnfinished", ScriptTimeout);

        Assert.Equal(9, result.RequireNoErrors().As<EtcdCaRotationResult>().Count());
        Assert.Contains(result.Warnings, w => w.Contains("has no CA", StringComparison.Ordinal));
        Assert.True(observer.Seen().FailedWrites == 0, observer.Seen().ToString());
        Assert.All(hosts, host => Assert.Equal("1", host.Root("grep -c BEGIN /etc/kubernetes/pki/etcd/ca.crt")));
    }

    [LabFact]
    public async Task A_failed_RemoveOldCa_is_undone_with_the_old_key_from_a_host_after_the_API_server_restarts()
    {
        const string Ca = "/etc/kubernetes/pki/etcd/ca";
        const string Restart = "sleep 2; systemctl restart api-stand-in";
        IReadOnlyList<LabHost> all = LabEnvironment.Hosts(5);
        LabHost[] hosts = [.. all.Take(3)];
        string staging = Path.Combine(clusters.Reset(), "staging");
        using var session = new LabSession();
        session.Set("topology", GuideRun.Run(hosts, staging).Topology);
        using var staged = StagedTopologyFile.WithControlPlane(staging, all[3], all[4]);
        File.Delete(Path.Combine(staging, "pki/etcd/ca.key"));
        string before = hosts[0].Root($"sha256sum {Ca}.*");
        using IDisposable server = all[3].Inject(
            "cp /bin/sh /root/kube-apiserver; systemd-run --unit=api-stand-in /root/kube-apiserver -c 'sleep 3600; true' "
                + $"--etcd-servers=https://{hosts[0].Address}:2379",
            "systemctl stop api-stand-in");
        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);

        Rotate("-Phase TrustBoth").RequireNoErrors();
        all[3].Root(Restart);
        Rotate("-Phase Reissue").RequireNoErrors();

        // RemoveOldCa updates one control plane host and fails on the other. The first API server then restarts with only the new CA.
        using (all[4].Inject($"mount --bind {Ca}.crt {Ca}.crt", $"umount {Ca}.crt"))
        {
            Assert.NotEmpty(Rotate("-Phase RemoveOldCa").Errors);
        }

        Assert.Equal("1", all[3].Root($"{Restart}; grep -c BEGIN {Ca}.crt"));

        ScriptResult keyless = RequireRefused("CaKeyMissing");
        Assert.Contains(
            keyless.Warnings,
            w => w.Contains(hosts[0].Address, StringComparison.Ordinal) && w.Contains($"{Ca}.key.etcdha-old", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(staging, "pki/etcd/old-ca.key"), hosts[0].Root($"cat {Ca}.key.etcdha-old") + "\n");
        RequireRefused("ApiServerManualRestartRequired");
        all[3].Root(Restart);
        Rotate("-Undo").RequireNoErrors();

        Assert.Equal(before, hosts[0].Root($"sha256sum {Ca}.*"));
        Assert.True(observer.Seen() is { MinHealthy: >= 2, FailedWrites: 0 }, observer.Seen().ToString());

        ScriptResult Rotate(string how) => session.Run(
            $"$topology | Update-EtcdCertificateAuthority {how} -StagingPath '{staging}' -Confirm:$false", ScriptTimeout);

        ScriptResult RequireRefused(string errorId)
        {
            ScriptResult result = Rotate("-Undo");
            Assert.StartsWith(errorId + ",", Assert.Single(result.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
            return result;
        }
    }

    private async Task ResumeRotationAsync(int members)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(members);
        string folder = clusters.Reset();
        string lost = Path.Combine(folder, "first");
        string staging = Path.Combine(folder, "second");
        using var session = new LabSession();
        session.Set("topology", GuideRun.Run(hosts, lost).Topology);
        session.Set("staging", staging);
        string oldKey = File.ReadAllText(Path.Combine(lost, "pki/etcd/ca.key"));
        using X509Certificate2 oldClient = Client(lost);

        await using (ClusterWatch observer = await ClusterWatch.StartAsync(hosts, folder))
        {

            // Kill the run when all members but one trust both CAs.
            LoseWorkstation(hosts, lost, members - 1);
            WorkstationFiles.Copy(lost, staging);
            Directory.Delete(lost, recursive: true);
            session.Run("$topology | Unlock-EtcdHost -StagingPath $staging -Confirm:$false | Out-Null").RequireNoErrors();
            if (members == 3)
            {
                // An unknown client would be cut off. With -KnownClient it no longer blocks the phase, but the member that does
                // not trust the new CA yet still does.
                const string Leaves = "$topology | Update-EtcdCertificateAuthority -Phase Reissue -StagingPath $staging -Confirm:$false";
                using IDisposable client = Faults.Client(hosts[2], hosts[0]);
                ErrorRecord unknown = Assert.Single(session.Run(Leaves, ScriptTimeout).Errors);
                Assert.StartsWith("UnknownClientsConnected,", unknown.FullyQualifiedErrorId, StringComparison.Ordinal);
                Assert.Matches($@"{hosts[2].Address} \([^,)]*{hosts[0].Name}\)", unknown.ToString());
                ScriptResult refused = session.Run($"{Leaves} -KnownClient {hosts[2].Address}", ScriptTimeout);
                Assert.StartsWith("CaVerificationFailed,", Assert.Single(refused.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
            }

            ScriptResult result =
                session.Run("$topology | Update-EtcdCertificateAuthority -StagingPath $staging -Confirm:$false", ScriptTimeout);
            WatchReport seen = observer.Seen();
            TestContext.Current.TestOutputHelper?.WriteLine(seen.ToString());

            EtcdCaRotationResult[] rows = [.. result.RequireNoErrors().As<EtcdCaRotationResult>()];
            Assert.Equal(3 * members, rows.Length);
            Assert.Single(rows, row => row is { Phase: EtcdCaRotationPhase.TrustBoth, Status: not EtcdChange.Unchanged });
            Assert.All(
                rows.Where(r => r.Phase == EtcdCaRotationPhase.RemoveOldCa),
                row => Assert.All(row.Probes, probe => Assert.Equal(probe.IsTargetCa, probe.IsAccepted)));
            Assert.True(seen.MinHealthy >= members - 1 && seen.FailedWrites == 0, seen.ToString());
        }

        using X509Certificate2 newClient = Client(staging);
        foreach (LabHost host in hosts)
        {
            Assert.True(await AnswersAsync(host, newClient));
            Assert.False(await AnswersAsync(host, oldClient));
            string line = oldKey.Split('\n')[1];
            Assert.Empty(host.Root($"grep -rlF -e '{line}' /etc /home /root /run /tmp /var/lib/etcdha 2>/dev/null || true"));
        }

        Assert.All(
            Directory.EnumerateFiles(staging, "*", SearchOption.AllDirectories), file => Assert.NotEqual(oldKey, File.ReadAllText(file)));
        Assert.Single(Directory.GetFiles(staging, "snapshot-*.db"));
        Etcdctl.RequireSameData(hosts[0], session.Get<EtcdTopology>("topology").Single());
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    // Kills the TrustBoth phase after the given number of members have been restarted and verified.
    private static void LoseWorkstation(IReadOnlyList<LabHost> hosts, string staging, int after)
    {
        string script = staging + ".ps1";
        string members = string.Join(", ", hosts.Select(h => $"(New-EtcdMember {h.Name} {h.Address})"));
        File.WriteAllText(script, $$"""
            $ErrorActionPreference = 'Stop'
            Import-Module '{{BuiltModule.Manifest}}'
            $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
            {{members}} | New-EtcdTopology -SshUser ubuntu -IdentityFile '{{LabEnvironment.Key}}' `
                -KnownHostsFile '{{LabEnvironment.KnownHosts}}' {{GuideRun.DefaultTopology}} |
                Update-EtcdCertificateAuthority -Phase TrustBoth -StagingPath '{{staging}}' -Confirm:$false -Verbose 3>$null 4>&1 |
                ForEach-Object { [Console]::WriteLine("$_") }

            """);
        using Process process = Pwsh.Start("-File", script);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        while (after > 0 && process.StandardOutput.ReadLine() is { } line)
        {
            if (line.EndsWith("trusts the expected CAs", StringComparison.Ordinal))
            {
                after--;
            }
        }

        if (after == 0)
        {
            process.Signal("KILL");
        }

        process.WaitForExit();
        Assert.True(after == 0, errors.Result);
    }

    private static X509Certificate2 Client(string staging)
    {
        string pair = Path.Combine(staging, "infra0/pki/etcd/healthcheck-client");
        return X509Certificate2.CreateFromPemFile(pair + ".crt", pair + ".key");
    }

    // The client port and the peer port must give the same result.
    private static async Task<bool> AnswersAsync(LabHost host, X509Certificate2 client)
    {
        using var handler = new SocketsHttpHandler
        {
            SslOptions =
            {
                ClientCertificateContext = System.Net.Security.SslStreamCertificateContext.Create(client, null, offline: true),
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
        };
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(10) };
        var answers = new List<bool>();
        foreach (int port in new[] { 2379, 2380 })
        {
            try
            {
                answers.Add((await http.GetStringAsync(new Uri($"https://{host.Address}:{port}/version")))
                    .Contains("etcdserver", StringComparison.Ordinal));
            }
            catch (HttpRequestException)
            {
                answers.Add(false);
            }
        }

        return Assert.Single(answers.Distinct());
    }
}
