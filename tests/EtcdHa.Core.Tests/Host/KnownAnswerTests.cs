using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Tests.Host;

/// <summary>A query is not sent again if its answer is already known.</summary>
[Integration]
public sealed class KnownAnswerTests
{
    [Fact]
    public async Task Only_what_is_not_known_is_asked_and_what_was_not_asked_for_is_not_told()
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
    public async Task An_answer_that_cannot_be_told_apart_or_may_have_gaps_is_not_relied_on(string script, bool mayFail)
    {
        await using TestHost host = await TestHost.CreateAsync();
        Write(host, "old");
        HostAnswer known = await host.Session.QueryAsync([new(script), Text("a")], default, mayFail);
        Write(host, "new");

        Assert.Equal(["new a"], (await host.Session.QueryAsync([Text("a")], default, known: known)).Values("text"));
    }

    private static void Write(TestHost host, string age)
        => Array.ForEach(["a", "b", "c"], name => host.Write($"/etc/{name}", $"text|{age} {name}\n"));

    private static HostQuery Text(string name) => new($"cat /etc/{name}") { Steps = [new DirectoryStep($"/etc/{name}", 0, false)] };
}
