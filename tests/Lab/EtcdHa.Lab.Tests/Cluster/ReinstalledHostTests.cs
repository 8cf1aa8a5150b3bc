using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>The workstation has no client key, and the first host now runs another cluster with another CA.</summary>
[Collection<OwnCluster>]
public sealed class ReinstalledHostTests(OwnClusters clusters)
{
    [LabFact]
    public void Commands_use_only_the_keys_of_the_clusters_own_hosts()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        string root = clusters.Reset();
        OperatorFolder.BuildByGuide(root + "/owner").Dispose();
        hosts[1].Ctl("ctl put kept own");
        using var folder = OperatorFolder.Import(root + "/ops", "");
        MemberData.LoseHost(hosts[0]);
        using var other = OperatorFolder.Build(root + "/other", $"{hosts[0]}={hosts[0].Address}");
        string otherKeys = hosts[0].Ctl("ctl get '' --prefix");

        // The reinstalled host is the only one that could supply a key.
        using (Faults.WithoutSsh(hosts[1]))
        using (Faults.WithoutSsh(hosts[2]))
        {
            EtcdClusterStatus blind = Status(folder);
            Assert.Equal(EtcdClusterState.Unknown, blind.State);
            Assert.DoesNotContain(blind.Findings.SelectMany(finding => finding.Actions), step => step.Kind == EtcdActionKind.Restore);
            Assert.NotEmpty(folder.Run("T | Backup-EtcdCluster ./backups").Errors);
        }

        for (int round = 0; round < 4; round++)
        {
            Assert.Equal(2, Status(folder).Quorum.Healthy);
            Assert.True(folder.Succeed("(T | Backup-EtcdCluster ./backups).ClusterId -eq (T).ClusterId").As<bool>().Single());
        }

        Assert.Equal(otherKeys, hosts[0].Ctl("ctl get '' --prefix"));
    }

    [LabFact]
    public void After_a_colleagues_rotation_the_only_step_is_the_refresh()
    {
        string root = clusters.Reset();
        using var owner = OperatorFolder.Build(root + "/owner");
        using var folder = OperatorFolder.Import(root + "/ops", "");
        owner.Succeed("T | Update-EtcdCertificateAuthority");

        EtcdClusterStatus status = Status(folder);

        Assert.Equal(EtcdClusterState.Unknown, status.State);
        folder.Succeed(Assert.Single(status.NextSteps, step => step.Kind == EtcdActionKind.Refresh).Command);
        Assert.Single(status.NextSteps);
        Assert.Equal(3, Status(folder).Quorum.Healthy);
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
    {
        EtcdClusterStatus status = folder.Succeed("($shown = T | Get-EtcdCluster -Timeout 60)").As<EtcdClusterStatus>().Single();
        TestContext.Current.TestOutputHelper?.WriteLine(folder.Succeed("$shown | Out-String -Width 200").Text());
        return status;
    }
}
