using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Status;

/// <summary>What the status and its metrics say about the newest backup and about each member.</summary>
public sealed class LastBackupTests
{
    private static readonly StatusFacts Healthy = FactEdits.Healthy with { Snapshots = [] };

    [Theory]
    [InlineData(2, null, 2, "on infra2")]
    [InlineData(2, 24, 2, "on infra2")]
    [InlineData(30, 24, 24, "ago)")]
    [InlineData(-48, 24, 24, "ago)")] // The host's clock was wrong.
    public void The_newest_backup_counts_wherever_it_is(int hoursOnHost, int? hoursInFolder, int expectedHours, string place)
    {
        StatusFacts facts = WithScheduled(Healthy.ClusterId!, ModelFacts.Uid, hoursOnHost);
        if (hoursInFolder is { } hours)
        {
            facts = facts with { Backups = [DetailedFacts.Backup(Healthy, 1) with { Time = ModelFacts.Now.AddHours(-hours) }] };
        }

        EtcdClusterStatus status = ClusterStatus.Of(facts);

        Assert.Equal(ModelFacts.Now.AddHours(-expectedHours), status.LastBackup);
        Assert.EndsWith(place, LineAboutBackups(status), StringComparison.Ordinal);
        Assert.Equal([$"{expectedHours * 3600}"], Samples(status, "etcdha_cluster_backup_age_seconds"));
    }

    [Fact]
    public void The_backup_of_another_cluster_does_not_count()
        => Assert.Null(ClusterStatus.Of(WithScheduled("beef", "00000000-0000-0000-0000-0000000000ff", hoursAgo: 1)).LastBackup);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_cluster_without_a_backup_says_so_and_gets_the_command_if_Kubernetes_uses_it(bool isUsed)
    {
        EtcdClusterStatus status = ClusterStatus.Of(Healthy with { Kubernetes = new KubernetesUse(isUsed, [], []) }) with
        {
            State = EtcdClusterState.Ok,
        };

        Assert.Contains("none known", LineAboutBackups(status), StringComparison.Ordinal);
        Assert.Equal(isUsed, LineAboutBackups(status).Contains("Kubernetes", StringComparison.Ordinal));
        Assert.Equal(isUsed, $"{StatusView.Of(status)}".Contains("Register-EtcdBackupSchedule", StringComparison.Ordinal));
    }

    [Fact]
    public void A_healthy_status_does_not_count_the_checks_that_do_not_apply()
    {
        EtcdClusterStatus status = ClusterStatus.Of(FactEdits.Healthy);

        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.CheckSkipped);
        Assert.DoesNotContain("skipped", $"{StatusView.Of(status)}", StringComparison.Ordinal);
    }

    [Fact]
    public void The_status_and_its_metrics_have_each_member()
    {
        ModelHost exited = ModelHost.Healthy with { Pod = Pod.Exited };

        EtcdClusterStatus status = ClusterStatus.Of(ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, exited])));

        Assert.Equal((true, false), (ClusterStatus.Of(Healthy).IsOk, status.IsOk));
        Assert.Equal([EtcdMemberState.Healthy, EtcdMemberState.Healthy, EtcdMemberState.Down], status.Members.Select(m => m.State));
        Assert.Equal(["1", "1", "0"], Samples(status, "etcdha_member_healthy"));
    }

    private static StatusFacts WithScheduled(string clusterId, string uid, int hoursAgo)
    {
        ScheduledBackup backup = new($"{BackupScript.Folder}/1.db", clusterId, ModelFacts.Now.AddHours(-hoursAgo), 10) { Uid = uid };
        return FactEdits.WithLastHost(Healthy, host => host with { Backups = [backup] });
    }

    private static string LineAboutBackups(EtcdClusterStatus status)
        => Assert.Single($"{StatusView.Of(status)}".Split('\n'), line => line.Contains(" backup:", StringComparison.Ordinal));

    private static IEnumerable<string> Samples(EtcdClusterStatus status, string metric) => StatusMetrics.Lines([status])
        .Where(line => line.StartsWith(metric + "{", StringComparison.Ordinal)).Select(line => line.Split(' ')[^1]);
}
