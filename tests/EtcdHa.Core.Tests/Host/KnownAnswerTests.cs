using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Tests.Host;

/// <summary>A query is not sent again if its answer is already known.</summary>
[Integration]
public sealed class KnownAnswerTests
{
    [Fact]
    public async Task Only_queries_without_a_known_answer_are_sent_and_only_requested_values_are_returned()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Write(host, "old");
        HostAnswer known = await host.Session.QueryAsync([Text("a"), Text("b")], default);
        Write(host, "new");

        HostAnswer same = await host.Session.QueryAsync([Text("b")], default, known: known);
        Assert.Single(host.Traffic);
        HostAnswer more = await host.Session.QueryAsync([Text("a"), Text("c")], default, known: known);

        Assert.Equal(["old b"], same.Values("text"));
        Assert.Equal(["new c", "old a"], more.Values("text").Order());
        Assert.Equal(known.State.Paths["/etc/a"], more.State.Paths["/etc/a"]);
        Assert.Equal(PathKind.File, more.State.Paths["/etc/c"].Kind);
    }

    [Theory]
    [InlineData("echo 'part|'", false)]
    [InlineData("false", true)]
    public async Task An_ambiguous_or_possibly_incomplete_answer_is_not_reused(string script, bool mayFail)
    {
        await using TestHost host = await TestHost.CreateAsync();
        Write(host, "old");
        HostAnswer known = await host.Session.QueryAsync([new(script), Text("a")], default, mayFail);
        Write(host, "new");

        Assert.Equal(["new a"], (await host.Session.QueryAsync([Text("a")], default, known: known)).Values("text"));
    }

    private static void Write(TestHost host, string age)
    {
        foreach (string name in (string[])["a", "b", "c"])
        {
            host.Write($"/etc/{name}", $"text|{age} {name}\n");
        }
    }

    private static HostQuery Text(string name) => new($"cat /etc/{name}") { Items = [new DirectoryItem($"/etc/{name}", 0, false)] };
}
