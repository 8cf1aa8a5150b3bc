using EtcdHa.Core.Host.Sessions;
using Microsoft.Extensions.Time.Testing;

namespace EtcdHa.Core.Tests.Host.Sessions;

public sealed class PollTests
{
    private readonly FakeTimeProvider _clock = new();
    private int _observations;

    [Theory]
    [InlineData(0, 99, 1)]
    [InlineData(3, 99, 3)]
    [InlineData(3, 2, 2)]
    [InlineData(3, 1, 1)]
    public async Task The_last_observation_is_returned_when_the_state_is_reached_or_the_timeout_expires(
        int timeout, int reachedAt, int expected)
    {
        var poll = new Poll(_clock, TimeSpan.FromSeconds(timeout), TimeSpan.Zero);

        Assert.Equal(
            expected, await poll.UntilAsync(ObserveForOneSecond, number => number == reachedAt, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task The_next_observation_waits_for_the_interval()
    {
        Task<int> wait = new Poll(_clock, TimeSpan.MaxValue, TimeSpan.FromSeconds(10))
            .UntilAsync(ObserveForOneSecond, number => number == 2, TestContext.Current.CancellationToken);

        _clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(1, _observations);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(2, await wait);
    }

    [Fact]
    public async Task Cancellation_interrupts_a_pause()
    {
        using var cancellation = new CancellationTokenSource();
        Task<int> wait = new Poll(_clock, TimeSpan.MaxValue, TimeSpan.FromSeconds(10))
            .UntilAsync(ObserveForOneSecond, _ => false, cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wait);
    }

    private Task<int> ObserveForOneSecond()
    {
        _clock.Advance(TimeSpan.FromSeconds(1));
        return Task.FromResult(++_observations);
    }
}
