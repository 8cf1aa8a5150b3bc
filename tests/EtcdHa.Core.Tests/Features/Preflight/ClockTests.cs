using EtcdHa.Core.Cluster.Checks;
using static EtcdHa.Core.Tests.Features.Preflight.HostCheckSamples;

namespace EtcdHa.Core.Tests.Features.Preflight;

public sealed class ClockTests
{
    private static readonly DateTimeOffset QueriedAt = DateTimeOffset.FromUnixTimeSeconds(1_764_150_000);

    [Fact]
    public void The_clock_offset_is_corrected_for_the_round_trip_time()
    {
        // The host is 10 s ahead; 0.25 s there, 3 s at work, 0.25 s back.
        ClockSample? sample = ClockSample.Of(QueriedAt, QueriedAt.AddSeconds(3.5), ["1764150010.250000000", "1764150013.250000000"]);
        Assert.Equal(new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(0.25)), sample);
    }

    [Fact]
    public void Asymmetric_latency_stays_within_the_uncertainty_of_the_offset()
    {
        ClockSample? sample = ClockSample.Of(QueriedAt, QueriedAt.AddSeconds(4), ["1764150003.000000000", "1764150004.000000000"]);
        Assert.Equal(new(TimeSpan.FromSeconds(1.5), TimeSpan.FromSeconds(1.5)), sample);
        Assert.All(ClockCheck.Evaluate([sample, At(0), At(0)]).SelectMany(r => r), r => Assert.Equal(EtcdCheckSeverity.Passed, r.Severity));
    }

    [Theory]
    [InlineData("1764150000.%N")]
    [InlineData("1764150000.")]
    [InlineData("1764150000")]
    public void A_time_without_a_fraction_adds_half_a_second_of_uncertainty(string time)
    {
        ClockSample? sample = ClockSample.Of(QueriedAt, QueriedAt.AddSeconds(1), [time, time]);
        Assert.Equal(new(TimeSpan.Zero, TimeSpan.FromSeconds(1)), sample);
    }

    [Theory]
    [InlineData()]
    [InlineData("", "")]
    [InlineData("now", "now")]
    [InlineData("99999999999999999", "1")]
    public void Missing_or_invalid_times_give_no_sample(params string[] times) => Assert.Null(ClockSample.Of(QueriedAt, QueriedAt, times));

    [Fact]
    public void Only_the_host_whose_clock_is_ten_minutes_ahead_fails()
    {
        IReadOnlyList<IReadOnlyList<CheckResult>> results = ClockCheck.Evaluate([At(0.1), At(600), At(-0.1)]);
        ApproveFindings(Lines(results[0]), EtcdCheckSeverity.Passed);
        ApproveFinding(EtcdCheckSeverity.Error, Line(results[1][0]));
        Assert.Equal(TimeSpan.FromSeconds(599.9), results[1][0].Value);
        ApproveFinding(EtcdCheckSeverity.Warning, Line(results[1][1]));
        ApproveFindings(Lines(results[2]), EtcdCheckSeverity.Passed);
    }

    [Theory]
    [InlineData(1.04, EtcdCheckSeverity.Passed)]
    [InlineData(1.06, EtcdCheckSeverity.Warning)]
    [InlineData(-1.06, EtcdCheckSeverity.Warning)]
    [InlineData(30.04, EtcdCheckSeverity.Warning)]
    [InlineData(30.06, EtcdCheckSeverity.Error)]
    [InlineData(-30.06, EtcdCheckSeverity.Error)]
    public void A_skew_above_one_second_is_a_warning_and_above_thirty_seconds_an_error(double skew, EtcdCheckSeverity expected)
        => Assert.Equal(expected, ClockCheck.Evaluate([At(0), At(skew), At(0)])[1][0].Severity);

    [Fact]
    public void A_wrong_workstation_clock_is_a_warning_on_every_host_and_not_an_error()
    {
        IReadOnlyList<IReadOnlyList<CheckResult>> results = ClockCheck.Evaluate([At(-300), At(-300.2), null]);
        Assert.All(results.Take(2), r => Assert.Equal(("workstation", EtcdCheckSeverity.Warning), (r[1].Target, r[1].Severity)));
        ApproveFindings(Lines(results[2]), EtcdCheckSeverity.Warning);
    }

    [Fact]
    public void A_single_host_is_not_compared_and_of_two_hosts_one_differs()
    {
        ApproveFindings(Lines(ClockCheck.Evaluate([At(3)])[0]), EtcdCheckSeverity.Passed);
        Assert.Equal([EtcdCheckSeverity.Passed, EtcdCheckSeverity.Warning], ClockCheck.Evaluate([At(0), At(3)]).Select(r => r[0].Severity));
    }

    private static ClockSample At(double seconds) => new(TimeSpan.FromSeconds(seconds), TimeSpan.FromMilliseconds(50));
}
