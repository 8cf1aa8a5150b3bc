using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class ApiServerRolloutTests
{
    // A server is "name" when it is ready and "name-" when it is not. "name!" does not come back, and "name=" needs no restart.
    // The host of "name?" cannot be reached.
    [Theory]
    [InlineData("a b c", "a b c", null)]
    [InlineData("a b- c", "b a c", null)]
    [InlineData("a- b-", "a b", null)]
    [InlineData("a", "a", null)]
    [InlineData("a b! c", "a b", "ApiServerRestartTimeout")]
    [InlineData("a b-=! c", "", "ApiServerRestartTimeout")]
    [InlineData("a b?", "", "ApiServerAvailabilityAtRisk")]
    [InlineData("a? b-=", "a", null)]
    [InlineData("a? b?", "", "ApiServerAvailabilityAtRisk")]
    public async Task Servers_restart_one_at_a_time_and_the_last_ready_one_stays_up(string given, string restarted, string? errorId)
    {
        FakeServer[] servers = [.. given.Split(' ').Select(text => new FakeServer(text))];

        Assert.Equal((restarted, errorId), await RunAsync(new(servers, TimeSpan.Zero, TimeProvider.System), servers));
    }

    [Theory]
    [InlineData("b", "a", null)]
    [InlineData("b-", "", "ApiServerAvailabilityAtRisk")]
    public async Task A_server_that_was_not_chosen_counts_only_if_it_is_ready(string other, string restarted, string? errorId)
    {
        FakeServer chosen = new("a");

        Assert.Equal(
            (restarted, errorId), await RunAsync(new([chosen, new FakeServer(other)], TimeSpan.Zero, TimeProvider.System), [chosen]));
    }

    [Theory]
    [InlineData("a b", "a b", "")]
    [InlineData("a b-!", "b a", "b")]
    [InlineData("a-! b-! c", "a b c", "a b")]
    [InlineData("a! b", "a", "a")]
    [InlineData("a?! b", "a", "a")]
    public async Task After_a_restore_only_the_failure_of_a_ready_server_stops_the_restarts(string given, string tried, string failed)
    {
        List<string> restarted = [];

        var failures = await ApiServerRollout.RestartAllAsync<FakeServer>(
            [.. given.Split(' ').Select(text => new FakeServer(text))],
            server => server.ApplyAsync(restarted),
            TestContext.Current.CancellationToken);

        Assert.Equal((tried, failed), (string.Join(' ', restarted), string.Join(' ', failures.Select(failure => failure.Host))));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Only_a_single_server_has_an_outage_notice(int count, bool hasNotice)
    {
        FakeServer[] servers = [.. Enumerable.Range(0, count).Select(i => new FakeServer($"{i}"))];

        Assert.Equal(hasNotice, new ApiServerRollout(servers, TimeSpan.Zero, TimeProvider.System).OutageNotice.Length > 0);
    }

    private static async Task<(string Restarted, string? ErrorId)> RunAsync(ApiServerRollout rollout, FakeServer[] chosen)
    {
        List<string> restarted = [];
        Exception? error = await Record.ExceptionAsync(
            () => rollout.RunAsync(chosen, s => s.NeedsRestart, s => s.ApplyAsync(restarted), TestContext.Current.CancellationToken));
        return (string.Join(' ', restarted), error is null ? null : Assert.IsType<EtcdHostException>(error).ErrorId);
    }

    private sealed class FakeServer(string text) : IApiServer
    {
        public string HostName { get; } = text[..1];

        public bool? IsReady { get; set; } = text.Contains('?') ? null : !text.Contains('-');

        public bool ComesBack { get; } = !text.Contains('!');

        public bool NeedsRestart { get; } = !text.Contains('=');

        public Task<bool?> IsReadyAsync(CancellationToken cancellationToken) => Task.FromResult(IsReady);

        public Task ApplyAsync(List<string> restarted)
        {
            if (NeedsRestart)
            {
                restarted.Add(HostName);
            }

            IsReady = ComesBack;
            if (!ComesBack)
            {
                throw new EtcdHostException(EtcdError.ApiServerRestartTimeout, HostName, 0, "");
            }

            return Task.CompletedTask;
        }
    }
}
