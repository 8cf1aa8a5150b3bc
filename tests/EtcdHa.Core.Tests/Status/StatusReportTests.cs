using System.Text.Json;
using System.Text.RegularExpressions;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status;

/// <summary>The status of clusters as other programs read it.</summary>
public sealed partial class StatusReportTests
{
    private static readonly EtcdClusterStatus Healthy = ClusterStatusTests.Status("SSS", "production");

    [Theory]
    [InlineData("", 3, "UNKNOWN")]
    [InlineData("SSS", 0, "OK")]
    [InlineData("S", 0, "OK")]
    [InlineData("SS", 1, "WARNING")]
    [InlineData("SSS SSN", 1, "WARNING")]
    [InlineData("SSS ???", 3, "UNKNOWN")]
    [InlineData("SSN ???", 3, "UNKNOWN")]
    [InlineData("SSS ??? NNN", 2, "CRITICAL")]
    public void The_Nagios_exit_code_is_that_of_the_most_severe_cluster_state(string clusters, int exitCode, string word)
    {
        (string text, int code) = StatusReport.For(
            EtcdStatusFormat.Nagios, clusters.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(c => ClusterStatusTests.Status(c)));

        Assert.Equal(exitCode, code);
        Assert.StartsWith($"ETCD {word} - ", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_database_that_is_full_is_critical()
        => Assert.Equal(2, StatusReport.For(EtcdStatusFormat.Nagios, [ClusterStatusTests.WithAlarm("NOSPACE")]).ExitCode);

    [Fact]
    public void The_first_Nagios_line_has_one_pipe_character_followed_by_performance_data()
    {
        Assert.Equal(
            "ETCD OK - production: Ok, 3 of 3 healthy "
                + "| Ok=1 Degraded=0 AtRisk=0 Unknown=0 NoQuorum=0 fault_tolerance=1 lag=0 db=0% certificate_days=200",
            StatusReport.For(EtcdStatusFormat.Nagios, [Healthy]).Text.Split('\n')[0]);

        string[] lines = StatusReport.For(EtcdStatusFormat.Nagios, [Healthy, ClusterStatusTests.Status("???", "a|b")]).Text.Split('\n');
        Assert.StartsWith("ETCD UNKNOWN - 2 clusters: 1 Unknown, 1 Ok | ", lines[0], StringComparison.Ordinal);
        Assert.Equal(
            "a/b: Unknown: no member returned the member list; infra0, infra1, infra2: connection refused", lines[1]);
    }

    [Fact]
    public void Metrics_are_in_Prometheus_text_format_each_sample_once()
    {
        EtcdClusterStatus odd = ClusterStatusTests.Status("???", "a \"b\" \\ c\nd");
        string[] lines = StatusReport.For(EtcdStatusFormat.Prometheus, [Healthy, odd, Healthy with { Time = Healthy.Time.AddMinutes(1) }])
            .Text.Split('\n');

        Assert.All(lines, line => Assert.Matches(Line(), line));
        string[] samples = [.. lines.Where(l => l[0] != '#')];
        Assert.Equal(samples.Length, samples.Select(l => l[..l.LastIndexOf(' ')]).Distinct().Count());
        Assert.Contains("""etcdha_cluster_state{cluster="a \"b\" \\ c\nd",endpoint="https://10.0.0.6:2379"} 3""", samples);
        Assert.Contains(
            """etcdha_cluster_checked_timestamp_seconds{cluster="production",endpoint="https://10.0.0.6:2379"} 1798012860""", samples);
        Assert.Contains(
            """etcdha_cluster_findings{cluster="a \"b\" \\ c\nd",endpoint="https://10.0.0.6:2379","""
            + """id="MemberUnreachable",severity="Warning"} 3""", samples);
        Assert.DoesNotContain(samples, l => l.StartsWith("etcdha_cluster_db_size_bytes{cluster=\"a ", StringComparison.Ordinal));
        Assert.DoesNotContain(samples, l => l.StartsWith("etcdha_cluster_alarms{cluster=\"a ", StringComparison.Ordinal));
        Assert.Equal(
            lines.Where(l => l.StartsWith("# HELP", StringComparison.Ordinal)).Select(l => l.Split(' ')[2]),
            lines.Where(l => l.StartsWith("# TYPE", StringComparison.Ordinal)).Select(l => l.Split(' ')[2]));
    }

    [Fact]
    public void Of_two_clusters_with_the_same_labels_the_more_severe_state_is_exported()
        => Assert.Contains(
            "etcdha_cluster_state{cluster=\"production\",endpoint=\"https://10.0.0.6:2379\"} 4",
            StatusReport.For(
                EtcdStatusFormat.Prometheus,
                [Healthy with { Time = Healthy.Time.AddMinutes(1) }, ClusterStatusTests.Status("NNN", "production")])
                .Text.Split('\n'));

    // Scripts read these keys. A key may be added, but never renamed.
    [Fact]
    public void JSON_has_the_same_keys_whatever_is_known()
    {
        using var json = JsonDocument.Parse(StatusReport.For(EtcdStatusFormat.Json, [Healthy, ClusterStatusTests.Status("???")]).Text);

        Assert.Equal(1, json.RootElement.GetProperty("schemaVersion").GetInt32());
        JsonElement[] clusters = [.. json.RootElement.GetProperty("clusters").EnumerateArray()];
        Assert.Equal(["Unknown", "Ok"], clusters.Select(c => c.GetProperty("state").GetString()));
        Assert.All(clusters, c => Assert.Equal(
            "cluster endpoint clusterId state reason healthy voters faultTolerance leader versions advisories dbSize dbSizeQuota lag "
                + "certificateNotAfter isControlPlaneChecked verifiedBackup backupSchedule alarms pendingMembers notes time findings",
            string.Join(' ', c.EnumerateObject().Select(p => p.Name))));
        Assert.Equal("2027-07-11T08:00:00Z", clusters[1].GetProperty("certificateNotAfter").GetString());
        Assert.All(
            ["certificateNotAfter", "alarms", "versions"], key => Assert.Equal(JsonValueKind.Null, clusters[0].GetProperty(key).ValueKind));
        Assert.Equal(0, clusters[1].GetProperty("alarms").GetArrayLength());
    }

    [Theory]
    [InlineData("SSS", false, false)]
    [InlineData("SSN", true, true)]
    [InlineData("SS?", true, true)]
    [InlineData("NNN", false, true)]
    [InlineData("???", false, true)]
    public void The_summary_lists_every_member_and_names_the_next_command(string members, bool namesRepair, bool inspectsHosts)
    {
        string[] lines = StatusView.Of(ClusterStatusTests.Status(members)).ToString().Split('\n');

        Assert.All(
            ["infra0", "infra1", "infra2"],
            name => Assert.Single(lines, line => line.Contains($"  {name}  10.", StringComparison.Ordinal)));
        Assert.Equal(namesRepair, lines.Any(line => line.EndsWith("-Member infra2 -Address <new host>", StringComparison.Ordinal)));
        Assert.Equal(inspectsHosts, lines.Any(line => line.TrimStart().StartsWith("Get-EtcdCluster ", StringComparison.Ordinal)));
    }

    // The syntax of gauges in Prometheus' exposition_formats.
    [GeneratedRegex(
        @"^(# HELP [a-z_]+ [^\\\n]+|# TYPE [a-z_]+ gauge|[a-z_]+\{([a-z]+=""(\\[\\""n]|[^\\""\n])*"",?)+\} -?[0-9.]+(E[+-]?\d+)?)$")]
    private static partial Regex Line();
}
