using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Two operators share a topology file, and each has a staging folder.</summary>
[Collection<OwnCluster>]
public sealed class TeamSettingsTests(OwnClusters clusters)
{
    private const string Install = "T | Install-EtcdCluster -SkipPreflight";
    private const string Setting = "extraArgs: {snapshot-count: '7000'}\n";

    private static LabHost First => LabEnvironment.Hosts()[0];

    private static bool IsApplied => First.Root($"cat {MemberData.Manifest}").Contains("snapshot-count=7000", StringComparison.Ordinal);

    [LabFact]
    public void A_setting_of_a_colleague_is_overwritten_only_by_someone_who_has_seen_it()
    {
        using var colleague = OperatorFolder.Build(clusters.Reset());
        using OperatorFolder own = colleague.Copy("-own");
        string before = File.ReadAllText(own.TopologyFile);
        File.AppendAllText(colleague.TopologyFile, Setting);
        colleague.Succeed(Install);

        Assert.Equal("LocalStateStale", own.ErrorOf(Install));
        Assert.Equal("LocalStateStale", own.ErrorOf("T | Install-EtcdStaticPod"));

        // A recovery goes on.
        MemberData.LoseHost(LabEnvironment.Hosts()[2]);
        own.Succeed("T | Repair-EtcdMember -Member infra2 -SkipSnapshot");
        Assert.Equal("LocalStateStale", own.ErrorOf(Install));
        Assert.True(IsApplied);

        // The colleague's file arrives through git. Reverting it is then an own edit.
        File.AppendAllText(own.TopologyFile, Setting);
        own.Succeed(Install);
        File.WriteAllText(own.TopologyFile, before);
        own.Succeed(Install);
        Assert.False(IsApplied);
        Assert.Equal("LocalStateStale", colleague.ErrorOf(Install));
        colleague.RefreshAsAdvisedBy(Install);
        Assert.Equal(EtcdRunOutcome.Unchanged, colleague.Succeed(Install).As<EtcdOperation>().Single().Outcome);
    }

    [LabFact]
    public void Drift_is_corrected_without_a_switch()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        First.Root($"sed -i 's/snapshot-count=10000/snapshot-count=7000/' {MemberData.Manifest}");
        Assert.True(IsApplied);

        folder.Succeed($"T | Test-EtcdClusterHealth -Wait; {Install}");

        Assert.False(IsApplied);
    }

    [LabFact]
    public void A_change_through_an_imported_variable_is_saved_to_the_file_that_it_came_from()
    {
        using var colleague = OperatorFolder.Build(clusters.Reset());
        using OperatorFolder clone = colleague.Copy("-clone");
        Directory.Delete(clone.Staging, recursive: true);

        clone.Succeed("$t = Import-EtcdCluster ./etcd.yaml; Register-EtcdBackupSchedule $t -Interval 1h");

        Assert.Contains("interval: 1h", File.ReadAllText(clone.TopologyFile), StringComparison.Ordinal);
    }
}
