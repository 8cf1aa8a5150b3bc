using System.Globalization;
using EtcdHa.Core.Cluster.Checks;
using static EtcdHa.Core.Tests.Features.Preflight.HostCheckSamples;

namespace EtcdHa.Core.Tests.Features.Preflight;

/// <summary>Space, inodes, write permission and latency of a host's disks.</summary>
public sealed class DiskCheckTests
{
    // Free blocks, block size, free inodes and total inodes.
    private const string Plenty = "10000000|4096|500000|600000";

    [Theory]
    [InlineData(Plenty, EtcdCheckSeverity.Passed)]
    [InlineData("1500000|4096|500000|600000", EtcdCheckSeverity.Warning)]
    [InlineData("2048|4096|500000|600000", EtcdCheckSeverity.Error)]
    [InlineData("10000000|4096|7|600000", EtcdCheckSeverity.Error)]
    [InlineData("10000000|4096|999|600000", EtcdCheckSeverity.Warning)]
    [InlineData("10000000|4096|0|0", EtcdCheckSeverity.Passed)] // btrfs reports no inode counts.
    [InlineData("?|?|?|?", EtcdCheckSeverity.Warning)]
    public void Too_few_free_bytes_or_inodes_in_the_data_directory_are_a_warning_or_an_error(
        string stat, EtcdCheckSeverity severity)
        => ApproveFinding(severity, Line(Space($"space|{stat}|/var/lib/etcd")));

    [Fact]
    public void The_required_space_depends_on_the_quota_and_existing_member_data_counts_toward_it()
    {
        string reported = "space|2000000|4096|500000|600000|/var/lib/etcd"; // 7.6 GiB
        Assert.StartsWith("Passed", Line(Space(reported)), StringComparison.Ordinal);
        EtcdNameValue[] quota = [new("quota-backend-bytes", "8589934592")];
        Wording.Approve(Line(Space(reported, t => t with { ExtraArgs = quota })));
        Assert.StartsWith(
            "Passed",
            Line(Space($"{reported}\nmember-kib|{20L * 1024 * 1024}", t => t with { ExtraArgs = quota })),
            StringComparison.Ordinal);
        Assert.StartsWith(
            "Passed", Line(Space(reported, t => t with { ExtraArgs = [new("quota-backend-bytes", "0")] })), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_path_has_its_own_row_with_the_free_bytes()
    {
        CheckResult[] results = [.. new DiskSpaceCheck().Evaluate(Subject(), Facts(
            $"space|256|4096|500000|600000|/etc/kubernetes\nspace|{Plenty}|/var/lib/etcd\n"
            + $"space|100000|4096|500000|600000|/var/lib/kubelet"))];
        Assert.Equal(["/etc/kubernetes", "/var/lib/etcd", "/var/lib/kubelet"], results.Select(r => r.Target));
        Assert.Equal([EtcdCheckSeverity.Error, EtcdCheckSeverity.Passed, EtcdCheckSeverity.Warning], results.Select(r => r.Severity));
        Assert.Equal([1048576L, 40960000000L, 409600000L], results.Select(r => r.Value));
    }

    [Theory]
    [InlineData("", EtcdCheckSeverity.Passed)]
    [InlineData("mkdir: cannot create directory '/etc/kubernetes/.etcdha.1': Read-only file system", EtcdCheckSeverity.Error)]
    [InlineData("mkdir: cannot create directory '/etc/kubernetes/.etcdha.1': Permission denied", EtcdCheckSeverity.Error)]
    [InlineData("mkdir: cannot create directory '/etc/kubernetes/.etcdha.1': Operation not permitted", EtcdCheckSeverity.Error)]
    [InlineData("sh: 1: printf: I/O error", EtcdCheckSeverity.Error)]
    [InlineData("failed", EtcdCheckSeverity.Error)]
    public void A_path_that_is_not_writable_is_an_error_with_a_remedy(string reported, EtcdCheckSeverity severity)
    {
        CheckResult result = new WritablePathCheck()
            .Evaluate(Subject(), Facts($"writable|{reported}|/etc/kubernetes"))
            .Single(r => r.Target == "/etc/kubernetes");
        ApproveFinding(severity, Line(result));
        Wording.Approve(result.Remedy.ToString());
    }

    [Fact]
    public void Unreported_paths_are_named_and_the_home_directory_is_resolved()
    {
        CheckResult[] results =
        [
            .. new WritablePathCheck().Evaluate(Subject(), Facts("writable||~\nwritable|Read-only file system|/etc/kubernetes/manifests")),
        ];
        ApproveFinding(EtcdCheckSeverity.Passed, Line(results[0]));
        ApproveFinding(EtcdCheckSeverity.Warning, Line(results[1]));
        ApproveFinding(EtcdCheckSeverity.Error, Line(results[^1]));
    }

    [Fact]
    public void A_slow_disk_is_a_warning_and_an_error_if_one_write_in_ten_exceeds_a_heartbeat()
    {
        ApproveFinding(EtcdCheckSeverity.Passed, Line(Latency(98, 0.001, 0.010, 0.9)));
        ApproveFinding(EtcdCheckSeverity.Warning, Line(Latency(98, 0.001, 0.0101, 0.9)));
        Assert.Equal(EtcdCheckSeverity.Warning, Latency(58, 0.001, 0.9).Severity);
        Assert.Equal(EtcdCheckSeverity.Warning, Latency(8, 0.1, 0.1, 0.9).Severity);
        Assert.Equal(EtcdCheckSeverity.Error, Latency(35, 0.1, 0.1001, 0.2, 0.3, 0.4, 0.9).Severity);
        Assert.Equal(TimeSpan.FromMilliseconds(250), Latency(6, 0.25).Value);
        Assert.Contains("in the topology file: heartbeat-interval: 800 and election-timeout: 8000", Latency(6, 0.25).Remedy.ToString(), StringComparison.Ordinal);
        Assert.Contains("heartbeat-interval: 200 and election-timeout: 2000", Latency(6, 0.05).Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Fewer_than_five_slow_writes_are_only_a_warning_however_few_writes_were_timed()
    {
        Assert.Equal(EtcdCheckSeverity.Warning, Latency(4, 0.001, 0.3).Severity);
        Assert.Equal(EtcdCheckSeverity.Warning, Latency(4, 0.3).Severity);
        Assert.Equal(EtcdCheckSeverity.Error, Latency(5, 0.3).Severity);
    }

    [Theory]
    [InlineData("410e-2", EtcdCheckSeverity.Error)]
    [InlineData("900e-2", EtcdCheckSeverity.Warning)]
    public void Slow_writes_are_only_a_warning_if_the_host_is_also_slow_between_the_writes(string total, EtcdCheckSeverity severity)
    {
        string writes = string.Concat(Enumerable.Repeat("latency|0.2\n", 20));
        Assert.Equal(severity, DiskLatencyCheck.Evaluate(Answer($"{writes}latency-total|{total}\n")).Severity);
    }

    [Fact]
    public void Latencies_are_parsed_from_dd_output_and_missing_latencies_are_reported()
    {
        Assert.Equal(TimeSpan.FromMicroseconds(82), DiskLatencyCheck.Evaluate(Answer("latency|8.2e-05\n")).Value);
        ApproveFinding(EtcdCheckSeverity.Warning, Line(DiskLatencyCheck.Evaluate(Answer("latency|\nlatency|fast\nlatency|-1\n"))));
    }

    private static CheckResult Latency(int count, double common, params double[] others)
    {
        IEnumerable<string> lines = others.Concat(Enumerable.Repeat(common, count))
            .Select(seconds => "latency|" + seconds.ToString(CultureInfo.InvariantCulture));
        return DiskLatencyCheck.Evaluate(Answer(string.Join('\n', lines)));
    }

    private static CheckResult Space(string lines, Func<EtcdTopology, EtcdTopology>? change = null)
        => new DiskSpaceCheck().Evaluate(Subject(change: change), Facts(lines)).Single(r => r.Target == "/var/lib/etcd");
}
