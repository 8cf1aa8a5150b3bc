using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Runs a CA rotation phase by phase, and undoes it. Two member hosts also act as the control plane.</summary>
public sealed class CaRotationUndoTests(LabCluster cluster) : LabTest(cluster)
{
    private const string CaCertificate = "/etc/kubernetes/pki/etcd/ca.crt";

    // The API servers' manifests on the members' hosts are expected here.
    private const string Compare =
        $"$topology | Compare-EtcdCluster -StagingPath $staging | Where-Object {{ \"$_\" -notlike '*{ApiServer.Manifest}*' }}";

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(5);

    private static string Update => "$topology | Update-EtcdCertificateAuthority -StagingPath $staging -Confirm:$false";

    [LabFact]
    public async Task An_unfinished_rotation_is_reported_correctly_and_is_undone_without_a_failed_write()
    {
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[1], Hosts[2]);
        string before = Hosts[0].Sha256(CaCertificate);
        string key = Hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.key");
        using IDisposable first = ApiServer.Run(Hosts[1]);
        using IDisposable second = ApiServer.Run(Hosts[2]);
        string[] old = [ApiServer.ReadyProcess(Hosts[1]), ApiServer.ReadyProcess(Hosts[2])];
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        Assert.Equal(3, Run<EtcdCaRotationResult>(Update + " -Phase TrustBoth", ScriptTimeout).Count);

        // The first API server does not come back, so the second one is left running. The next run finishes the restarts.
        Hosts[1].Root($"echo {Hosts[1].Address} > /run/apiserver-refuses");
        ScriptResult failed = Run(Update + " -Phase Reissue -HealthTimeout 10", ScriptTimeout);
        Assert.StartsWith("ApiServerRestartTimeout,", Assert.Single(failed.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(old[1], ApiServer.ReadyProcess(Hosts[2]));
        Hosts[1].Root("echo nothing > /run/apiserver-refuses");
        Assert.Equal(3, Run<EtcdCaRotationResult>(Update + " -Phase Reissue", ScriptTimeout).Count);
        Assert.NotEqual(old[0], ApiServer.ReadyProcess(Hosts[1]));
        Assert.NotEqual(old[1], ApiServer.ReadyProcess(Hosts[2]));

        // Trusting both CAs is a warning, but not a difference that another command would undo.
        ScriptResult compared = Run(Compare).RequireNoErrors();
        Assert.Empty(compared.Output);
        Assert.Contains(nameof(EtcdCaRotationPhase.Reissue), Assert.Single(compared.Warnings), StringComparison.Ordinal);

        // This test edited the staged topology by hand, so the plan may rewrite that file.
        EtcdPlan plan = Assert.Single(Run<EtcdPlan>("$topology | Get-EtcdPlan -StagingPath $staging"));
        Assert.All(plan.Steps, step => Assert.Equal(Path.Combine(Cluster.Staging, "topology.yaml"), step.Target));
        EtcdCertificateStatus[] found = [.. Run<EtcdCertificateStatus>("$topology | Get-EtcdCertificate -StagingPath $staging")];
        Assert.All(
            found, row => Assert.Equal(row.Name == "etcd/ca" ? EtcdCertificateState.MultipleCas : EtcdCertificateState.Ok, row.State));

        // Neither finishing nor undoing the rotation removes a CA that an unknown client may use.
        using (Faults.Client(Hosts[0], Hosts[1]))
        {
            foreach (string last in new[] { " -Phase RemoveOldCa", " -Undo" })
            {
                Assert.StartsWith(
                    "UnknownClientsConnected,",
                    Assert.Single(Run(Update + last, ScriptTimeout).Errors).FullyQualifiedErrorId,
                    StringComparison.Ordinal);
            }
        }

        Run<EtcdCaRotationResult>(Update + " -Undo", ScriptTimeout);

        WatchReport seen = observer.Seen();
        Assert.True(seen is { MinHealthy: >= 2, FailedWrites: 0 }, seen.ToString());
        Assert.All(Hosts, host => Assert.Equal(before, host.Sha256(CaCertificate)));
        Assert.Equal(key, Hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.key"));
        Assert.Empty(Run<EtcdDifference>(Compare));
    }
}
