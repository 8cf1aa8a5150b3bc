using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Host.Logs;

[Integration]
public sealed class PodLogTests
{
    private const string Folder = "/run/logs/pods/kube-system_etcd-infra0_0b6c5a1e7d0f4c569a3e2f1d8c7b6a59/etcd";

    [Theory]
    [InlineData(null, "panic: old, logged 3 minutes ago")]
    [InlineData("starting", "panic: old, logged 3 minutes ago by an earlier container")]
    [InlineData("panic: old", "panic: old, logged less than a minute ago")]
    [InlineData("panic: new", "panic: old, logged 3 minutes ago by an earlier container; panic: new, logged less than a minute ago")]
    public async Task A_quoted_line_has_its_age_and_says_if_its_container_was_replaced(string? next, string expected)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(1);
        cluster.Host.Around("mount --bind /run/logs /var/log");
        Write("0.log", secondsAgo: 200, "panic: old");
        if (next is not null)
        {
            Write("1.log", secondsAgo: 5, next);
        }

        string quoted = await cluster.Host.Session.QueryAsync(
            EtcdLog.Query(cluster.Topology, cluster.Member), TestContext.Current.CancellationToken);

        Assert.Equal(expected, quoted);

        void Write(string file, int secondsAgo, string text)
        {
            DateTime time = DateTime.UtcNow.AddSeconds(-secondsAgo);
            cluster.Host.Write($"{Folder}/{file}", $"{time:O} stderr F {text}\n");
            File.SetLastWriteTimeUtc(cluster.Host[$"{Folder}/{file}"], time);
        }
    }
}
