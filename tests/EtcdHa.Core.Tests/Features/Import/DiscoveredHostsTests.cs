using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Core.Tests.Features.Import;

/// <summary>An import that starts at the first host, and discovers the others.</summary>
public sealed class DiscoveredHostsTests
{
    private static readonly EtcdMember[] Members = [.. Enumerable.Range(0, 4).Select(i => new EtcdMember($"infra{i}", $"10.0.0.{i + 6}"))];

    private readonly ListedHosts _listed = new(new FakeSshConnector(_ => throw new NotSupportedException()), ["10.0.0.6"]);
    private readonly List<string> _questions = [];

    [Fact]
    public async Task Without_a_password_no_question_is_asked()
    {
        Assert.Empty(await Import(hasPassword: false, answer: false).AdmitAsync(Members));

        Assert.Empty(_questions);
        Assert.True(_listed.Contains("10.0.0.9"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_question_names_all_discovered_hosts_and_is_not_repeated(bool answer)
    {
        DiscoveredHosts import = Import(hasPassword: true, answer);

        await import.AdmitAsync(Members[..3]);
        IReadOnlyList<EtcdMember> declined = await import.AdmitAsync(Members[..3]);

        Assert.Equal(["10.0.0.7 10.0.0.8"], _questions);
        Assert.Equal(answer ? [] : Members[1..3], declined);
        Assert.Equal(answer, _listed.Contains("10.0.0.7"));
    }

    [Fact]
    public async Task An_answer_does_not_cover_a_host_that_the_question_did_not_name()
    {
        DiscoveredHosts import = Import(hasPassword: true, answer: true);

        await import.AdmitAsync(Members[..3]);
        await import.AdmitAsync(Members);

        Assert.Equal(["10.0.0.7 10.0.0.8", "10.0.0.9"], _questions);
    }

    private DiscoveredHosts Import(bool hasPassword, bool answer) => new(_listed, new(), _ => hasPassword, hosts =>
    {
        _questions.Add(string.Join(' ', hosts));
        return Task.FromResult(answer);
    });
}
