using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Status;

namespace EtcdHa.Core.Tests.Stored;

/// <summary>An installed host on which an older or a newer version has left its files.</summary>
[Integration]
public sealed class OtherVersionOnHostTests
{
    // The schedule of the stored example.
    private static readonly EtcdBackupScheduleSettings Schedule = new() { Interval = TimeSpan.FromHours(4), KeepLast = 5 };

    [Fact]
    public async Task An_unfinished_operation_of_an_unknown_kind_stops_a_change_but_a_temporary_file_does_not()
    {
        await using TestCluster cluster = await DriftReaderTests.BuiltAsync();
        foreach (string name in (string[])[".new", "Upgrade.tmp", "Upgrade~"])
        {
            cluster.Host.Write($"{OperationRecord.Folder}/{name}", "{}\n");
        }

        Assert.Null(await RefusalAsync());
        foreach (string name in (string[])["Future", "future-kind_2", "1", "Other"])
        {
            string path = $"{OperationRecord.Folder}/{name}";
            cluster.Host.Write(path, "{}\n");

            EtcdHaException? refusal = await RefusalAsync();

            Assert.Equal("OperationUnknown", refusal?.ErrorId);
            Wording.Mentions(refusal!.Message, path);
            File.Delete(cluster.Host[path]);
        }

        async Task<EtcdHaException?> RefusalAsync()
            => SafetyRules.Refusal(await DriftReaderTests.ReadAsync(cluster), new(ClusterOperation.Install, cluster.Topology.Members));
    }

    [Fact]
    public async Task The_backup_script_of_an_older_version_is_a_note_and_no_drift_until_it_is_updated()
    {
        await using TestCluster cluster = await WithOlderScriptAsync();

        StatusFacts facts = await DriftReaderTests.ReadAsync(cluster);

        Assert.Empty(facts.Drift.OrNull!.Steps);
        Assert.Empty(await DifferencesAsync(cluster));
        Assert.Equal(EtcdFindingSeverity.Info, Assert.Single(ScriptFindings(facts)).Severity);
        await cluster.RunAsync(await cluster.PlanAsync());
        Assert.Empty(ScriptFindings(await DriftReaderTests.ReadAsync(cluster)));
    }

    [Theory]
    [InlineData("schedule")]
    [InlineData("timer")]
    [InlineData("mode")]
    public async Task The_backup_script_of_an_older_version_hides_no_other_difference(string changed)
    {
        await using TestCluster cluster = await WithOlderScriptAsync();
        switch (changed)
        {
            case "schedule":
                cluster.Topology = cluster.Topology with { BackupSchedule = Schedule with { KeepDaily = 3 } };
                break;
            case "timer":
                File.AppendAllText(cluster.Host[BackupUnits.TimerPath], "[Timer]\nOnCalendar=\n");
                break;
            default:
                cluster.Host.Write(BackupUnits.ScriptPath, cluster.Host.Read(BackupUnits.ScriptPath), "666");
                break;
        }

        Assert.NotEmpty(await DifferencesAsync(cluster));
    }

    [Fact]
    public async Task An_edit_of_the_current_backup_script_is_drift()
    {
        await using TestCluster cluster = await ScheduledAsync();
        File.AppendAllText(cluster.Host[BackupUnits.ScriptPath], "exit 0\n");

        Assert.NotEmpty(await DifferencesAsync(cluster));
        Assert.NotEmpty((await DriftReaderTests.ReadAsync(cluster)).Drift.OrNull!.Steps);
    }

    private static IEnumerable<Finding> ScriptFindings(StatusFacts facts) => BackupFindings.FindScriptsOfOtherVersions(facts);

    private static async Task<TestCluster> ScheduledAsync()
    {
        TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Topology = cluster.Topology with { BackupSchedule = Schedule };
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        DriftReaderTests.AgeKubeletFiles(cluster);
        Assert.Empty(await DifferencesAsync(cluster));
        return cluster;
    }

    private static async Task<TestCluster> WithOlderScriptAsync()
    {
        TestCluster cluster = await ScheduledAsync();
        string stored = Path.Combine(StoredExample.Root, "0.1.0/hosts/schedule");
        foreach (string path in BackupUnits.Paths.Except([BackupUnits.TimerPath]))
        {
            File.WriteAllText(cluster.Host[path], File.ReadAllText(stored + path));
        }

        return cluster;
    }

    private static async Task<IEnumerable<EtcdDifference>> DifferencesAsync(TestCluster cluster)
    {
        IReadOnlyList<EtcdDifference> rows = await new ClusterComparer(cluster.Context()) { SkipsMembers = true }
            .CompareAsync(cluster.Request(), TestContext.Current.CancellationToken);
        return rows.Where(row => row.Kind == EtcdDifferenceKind.BackupSchedule);
    }
}
