using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Upgrades and rolls back a running cluster under continuous writes.</summary>
[Collection<OwnCluster>]
public sealed class RollingUpgradeTests(OwnClusters clusters)
{
    private const string AddFlagToNewEtcd = """
        cat > /usr/local/bin/podman <<'END'
        #!/bin/sh
        if [ -e /run/add-flag ] && [ "$2" = play ] && grep -q etcd:3.5 "$4"; then
            sed -i 's/^    - etcd$/&\n    - --logger=capnslog/' "$4"
        fi
        exec /usr/bin/podman "$@"
        END
        chmod 755 /usr/local/bin/podman
        """;

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(6);

    // Kubernetes 1.30 is the newest version whose manifest works with etcd 3.4.
    [LabFact]
    public async Task A_held_minor_upgrade_can_be_undone_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, "-KubernetesVersion v1.30.14 -ImageTag 3.4.23-0", out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        string RunEtcdctl(string command) => Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", command);
        RunEtcdctl("user add root:secret");
        RunEtcdctl("user grant-role root root");
        RunEtcdctl("auth enable");
        Assert.Matches(
            "^[^;]*authentication is enabled[^;]*$", Assert.Single(WhatIf(session, "3.5.16").Errors).Exception.Message);
        RunEtcdctl("--user root:secret auth disable");
        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);

        EtcdOperation half = Update(session, "Update-EtcdCluster -EtcdVersion 3.5.16 -HoldLast").Single();
        Assert.Equal(EtcdRunOutcome.Completed, half.Outcome);
        Assert.Equal(["3.4.23", "3.5.16", "3.5.16"], Versions(session));

        Update(session, "Update-EtcdCluster -Undo");
        Assert.Equal(["3.4.23", "3.4.23", "3.4.23"], Versions(session));
        Assert.Equal("UpgradeRollbackUnavailable", Refusal(session, "Update-EtcdCluster -Undo"));

        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: >= 2, MaxOnOneHost: 1 }, observer.Seen().ToString());
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
        Assert.Equal(2, Directory.GetFiles(staging, "snapshot-*.db").Length);
    }

    // The upgrade runbook covers the change to a newer patch release.
    [LabFact]
    public async Task A_held_change_to_an_older_patch_release_can_be_undone_and_no_write_fails()
    {
        string from = "3.5.30";
        string to = "3.5.16";
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, $"-KubernetesVersion v1.31.14 -ImageTag {from}-0", out string staging);
        await using (ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging))
        {
            Update(session, $"Update-EtcdCluster -EtcdVersion {to} -HoldLast");
            Assert.Equal(new[] { from, to, to }.Order(), Versions(session));

            Update(session, "Update-EtcdCluster -Undo");
            Assert.Equal([from, from, from], Versions(session));
            Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: >= 2, MaxOnOneHost: 1 }, observer.Seen().ToString());
        }

        Assert.Equal("UpgradeRollbackUnavailable", Refusal(session, "Update-EtcdCluster -Undo"));
        Etcdctl.RequireSameData(hosts[0], session.Get<EtcdTopology>("topology").Single());
    }

    [LabFact]
    public void An_unsupported_flag_blocks_an_upgrade_and_the_path_starts_at_the_oldest_member()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, "-KubernetesVersion v1.31.14 -ImageTag 3.5.16-0 -ExtraArgs enable-v2=true", out _);
        Update(session, "Update-EtcdCluster -EtcdVersion 3.5.30 -HoldLast");
        string[] before = [.. hosts.Select(h => h.Processes())];

        Assert.Equal("UpgradeRefused", Refusal(session, "Update-EtcdCluster -EtcdVersion 3.6.14"));
        Assert.Contains("enable-v2", WhatIf(session, "3.6.14").Errors[0].Exception.Message, StringComparison.Ordinal);

        session.Set("topology", session.Get<EtcdTopology>("topology").Single() with { ExtraArgs = [] });
        Assert.Matches(@"^infra\d: 3.5.16; infra\d, infra\d: 3.5.30$", Check(session, "Version"));
        Assert.Matches(@"^\D*3.5.16\D+3.5.30\D+3.5.3\d\D+3.6.14", Check(session, "UpgradePath"));
        Assert.Equal(before, hosts.Select(h => h.Processes()));
    }

    [LabFact]
    public async Task An_upgrade_is_refused_until_all_hosts_have_the_same_image_digest_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, "-KubernetesVersion v1.31.14 -ImageTag 3.5.16-0", out string staging);
        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);
        const string Command = "Update-EtcdCluster -EtcdVersion 3.5.30 -KubernetesVersion v1.33.13";

        const string Image = "registry.k8s.io/etcd";
        using (hosts[1].Inject($"podman tag {Image}:3.5.16-0 {Image}:3.5.30-0", $"podman tag k8s.gcr.io/etcd:3.5.30-0 {Image}:3.5.30-0"))
        {
            string[] before = [.. hosts.Select(h => h.Processes())];
            Assert.Equal("ImageDigestMismatch", Refusal(session, Command));
            Assert.Equal(before, hosts.Select(h => h.Processes()));
        }

        EtcdOperation upgrade = Update(session, Command).Single();
        Assert.Equal(("3.5.30-0", "v1.33.13"), (upgrade.Topology.ImageTag, upgrade.Topology.KubernetesVersion));
        Assert.Equal(2, upgrade.Phases.Count(phase => phase.Id.StartsWith("update-members/", StringComparison.Ordinal)));
        Assert.Equal(["3.5.30", "3.5.30", "3.5.30"], Versions(session));
        Assert.All(
            hosts, host => Assert.Contains("/readyz", host.Root("cat /etc/kubernetes/manifests/etcd.yaml"), StringComparison.Ordinal));

        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: >= 2, MaxOnOneHost: 1 }, observer.Seen().ToString());
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    // etcd 3.5 exits if it is given the capnslog logger of 3.4.
    [LabFact]
    public async Task An_upgrade_pauses_when_a_member_does_not_start_and_can_be_undone_or_repeated()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, "-KubernetesVersion v1.30.14 -ImageTag 3.4.23-0", out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        EtcdTopology odd = topology with
        {
            Members = [.. topology.Members.Select(m => m.Name == "infra2" ? m with { ExtraArgs = [new("logger", "capnslog")] } : m)],
        };
        session.Set("topology", odd);
        session.Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();
        session.Run("$topology | Move-EtcdLeader -To infra0 -StagingPath $staging -Confirm:$false");
        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);
        Assert.Equal("EtcdSettingRejected", Refusal(session, "Update-EtcdCluster -EtcdVersion 3.5.16"));
        Assert.Equal(["3.4.23", "3.4.23", "3.4.23"], Versions(session));

        // An upgrade keeps the flags of the manifest on the host. Only an installation removes the flag that etcd 3.5 rejects.
        session.Set("topology", topology);
        session.Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();

        // The runtime now adds the flag, so that no check can foresee the exit.
        const string Command = "$topology | Update-EtcdCluster -EtcdVersion 3.5.16 -StagingPath $staging -HealthTimeout 20 -Confirm:$false";
        ScriptResult paused;

        // The stand-in kubelet remembers the path of podman, so the wrapper stays until the end.
        using IDisposable wrapper = hosts[2].Inject(AddFlagToNewEtcd, "rm /usr/local/bin/podman");
        using (hosts[2].Inject("touch /run/add-flag", "rm /run/add-flag"))
        {
            paused = session.Run(Command, ScriptTimeout);
        }

        Assert.Equal(["ManifestRolledBack", "MemberSkipped", "UpgradePaused"], paused.ErrorIds);
        Assert.Equal(EtcdRunOutcome.Failed, paused.As<EtcdOperation>().Single().Outcome);
        Assert.Equal(["3.4.23", "3.4.23", "3.5.16"], Versions(session));

        Assert.Empty(session.Run("$topology | Update-EtcdCluster -Undo -StagingPath $staging -WhatIf").RequireNoErrors().Output);
        Assert.Equal(["3.4.23", "3.4.23", "3.5.16"], Versions(session));
        Update(session, "Update-EtcdCluster -Undo");
        Assert.Equal(["3.4.23", "3.4.23", "3.4.23"], Versions(session));

        Update(session, "Update-EtcdCluster -EtcdVersion 3.5.16 -HoldLast");
        Update(session, "Update-EtcdCluster -EtcdVersion 3.5.16");
        Assert.Equal(["3.5.16", "3.5.16", "3.5.16"], Versions(session));
        Assert.Equal("UpgradeRefused", Refusal(session, "Update-EtcdCluster -EtcdVersion 3.4.23"));
        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: >= 2 }, observer.Seen().ToString());
    }

    // Debian has no etcd 3.6, and no 3.5 release that can be upgraded to it. The 3.5.30 image is tagged as both, so the upgrade stops
    // before 3.6.
    [LabTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Data_in_the_v2_store_is_detected_before_an_upgrade_to_etcd_3_6(bool isThere)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        string arguments = isThere ? " -ExtraArgs @{ 'enable-v2' = 'true'; 'snapshot-count' = '10' }" : "";
        using LabSession session = Begin(hosts, "-KubernetesVersion v1.31.14 -ImageTag 3.5.16-0" + arguments, out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        if (isThere)
        {
            const string Pki = "/etc/kubernetes/pki/etcd";
            hosts[0].Root(
                $"curl -sf --cacert {Pki}/ca.crt --cert {Pki}/healthcheck-client.crt --key {Pki}/healthcheck-client.key -XPUT "
                + $"-d value=x https://{hosts[0].Address}:2379/v2/keys/old");
            session.Set("topology", topology with { ExtraArgs = [] });
            session.Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();
        }

        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);
        const string Image = "registry.k8s.io/etcd:";
        string found = Check(session, "Image");
        string[] tags = [.. found.Split(Image).Skip(1).Select(t => Image + t.Split(' ')[0])];
        Assert.Equal(2, tags.Length);
        string tag = string.Join('\n', tags.Select(t => $"podman tag {Image}3.5.30-0 {t}"));
        using IDisposable first = hosts[0].Inject(tag, "podman untag " + string.Join(' ', tags));
        using IDisposable second = hosts[1].Inject(tag, "podman untag " + string.Join(' ', tags));
        using IDisposable third = hosts[2].Inject(tag, "podman untag " + string.Join(' ', tags));

        ScriptResult result =
            session.Run("$topology | Update-EtcdCluster -EtcdVersion 3.6.14 -StagingPath $staging -Confirm:$false", ScriptTimeout);
        string[] errors = [.. result.ErrorIds];
        TestContext.Current.TestOutputHelper?.WriteLine(
            string.Join('\n', result.Errors) + '\n' + string.Join('\n', result.Warnings) + '\n' + observer.Seen());
        Assert.Equal(isThere ? "EtcdV2StoreInUse" : "UpgradeSkipsVersion", errors[0]);
        Assert.Equal("UpgradePaused", errors[^1]);
        Assert.Equal(Enumerable.Repeat(isThere ? "3.5.16" : "3.5.30", 3), Versions(session));
        Assert.DoesNotContain(result.Warnings, w => w.Contains("could not check whether etcd 3.6", StringComparison.Ordinal));
        Assert.DoesNotContain(result.Warnings, w => w.Contains("Run Get-EtcdMember to compare", StringComparison.Ordinal));
        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: >= 2, MaxOnOneHost: 1 }, observer.Seen().ToString());
    }

    private static ScriptResult WhatIf(LabSession session, string version)
        => session.Run(
            $"$topology | Update-EtcdCluster -EtcdVersion {version} -StagingPath $staging -WhatIf -InformationVariable checks",
            ScriptTimeout);

    // Returns what -WhatIf shows for one check of the upgrade to 3.6.14.
    private static string Check(LabSession session, string name)
    {
        WhatIf(session, "3.6.14");
        return session.Run("$checks | ForEach-Object { \"$_\" }").As<string>()
            .First(line => line.StartsWith(name + ": ", StringComparison.Ordinal))[(name.Length + 2)..];
    }

    private static string[] Versions(LabSession session)
        => [.. session.Run("$topology | Test-EtcdClusterHealth -StagingPath $staging").RequireNoErrors()
            .As<EtcdEndpointHealth>().Select(r => r.Version!).Order()];

    private static string Refusal(LabSession session, string command)
        => session.Run($"$topology | {command} -StagingPath $staging -Confirm:$false", ScriptTimeout).Errors[0]
            .FullyQualifiedErrorId.Split(',')[0];

    // Runs the command, and continues with the topology of its result.
    private static IReadOnlyList<EtcdOperation> Update(LabSession session, string command)
    {
        ScriptResult result = session.Run(
            $"$run = $topology | {command} -StagingPath $staging -Confirm:$false; $topology = $run.Topology; $run", ScriptTimeout);
        return [.. result.RequireNoErrors().As<EtcdOperation>()];
    }

    private LabSession Begin(IReadOnlyList<LabHost> hosts, string parameters, out string staging)
    {
        staging = clusters.Reset();
        EtcdTopology topology = GuideRun.Run(hosts, staging, parameters + " -EncryptionAlgorithm RSA-2048").Topology;
        var session = new LabSession();
        session.Set("topology", topology);
        session.Set("staging", staging);
        return session;
    }
}
