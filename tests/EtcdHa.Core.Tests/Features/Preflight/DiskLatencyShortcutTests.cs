using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Preflight;

[Integration]
public sealed class DiskLatencyShortcutTests : PreflightTest
{
    [Theory]
    [InlineData("0.0099", "0.5", EtcdCheckSeverity.Passed)]
    [InlineData("9.1e-05", "0.5", EtcdCheckSeverity.Passed)]
    [InlineData("0.02", "0.002", EtcdCheckSeverity.Passed)]
    [InlineData("0.011", "0.011", EtcdCheckSeverity.Warning)]
    [InlineData("10.001", "1.0", EtcdCheckSeverity.Error)]
    public async Task The_latency_measurement_is_skipped_only_if_ten_writes_together_take_less_than_the_limit_for_one(
        string ten, string one, EtcdCheckSeverity expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("dd", $"""
            case $* in *dsync*) took={ten} ;; *notrunc*) took={one} ;; *) exec /usr/bin/dd "$@" ;; esac
            echo "2300 bytes copied, $took s, 1 MB/s" >&2
            """);
        EtcdTopology topology = NewCluster();

        IReadOnlyList<EtcdHostCheck> rows = await RunAsync(topology, new(SkipsExactMeasurements: true), null, Host(topology, 0, host));

        Assert.Equal(expected, Of(rows, EtcdHostCheckKind.DiskLatency).Single().Severity);
    }

    [Fact]
    public async Task A_disk_with_only_a_few_writes_in_the_usual_time_is_measured_longer()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("dd", """
            case $* in *seek=0*notrunc*) sleep 1.6 ;; *notrunc*) ;; *) exec /usr/bin/dd "$@" ;; esac
            echo "2300 bytes copied, 0.3 s, 1 MB/s" >&2
            """);
        EtcdTopology topology = NewCluster();

        IReadOnlyList<EtcdHostCheck> rows = await RunAsync(topology, new(), null, Host(topology, 0, host));

        Assert.Equal(EtcdCheckSeverity.Error, Of(rows, EtcdHostCheckKind.DiskLatency).Single().Severity);
    }
}
