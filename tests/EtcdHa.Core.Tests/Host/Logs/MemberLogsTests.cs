using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Tests.Host.Logs;

/// <summary>Reads log files as the kubelet leaves them. The lab tests cover the journal.</summary>
[Integration]
public sealed class MemberLogsTests
{
    private const string Pod = "/run/log/pods/kube-system_etcd-infra0_0123456789abcdef0123456789abcdef/etcd/";

    private static readonly EtcdTopology Topology = new() { KubernetesVersion = "v1.33.4", Members = [new("infra0", "10.0.0.6")] };

    private readonly List<string> _warnings = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task Rotated_compressed_and_split_lines_of_all_containers_are_returned_in_order(string shell)
    {
        await using TestHost host = await CreateAsync(shell);
        host.Write(Pod + "10.log", Record(5, "é \u001b[2J\rlast") + Record(6, "unfinished", "P"));
        host.Write(Pod + "9.log", Record(4, "lit"));
        host.Write(Pod + "9.log.20261126-150003", "2026-11-26T17:00:02+02:00 stderr F second\n" + Record(3, "sp", "P"));
        host.Write(Pod + "9.log.20261126-150002", Record(1, "first"));
        TestHost.Run("gzip", host[Pod + "9.log.20261126-150002"]);
        host.Write("/run/log/pods/shop_etcd-0_01234567-89ab-cdef-0123-456789abcdef/etcd/0.log", Record(7, "another pod"));

        IReadOnlyList<EtcdLogEntry> entries = await Logs(new(100)).ReadAsync(host.Session, Token);

        Assert.Equal(["first", "second", "split", "é \uFFFD[2J\\nlast", "unfinished"], entries.Select(entry => entry.Message));
        Assert.Equal("2026-11-26T15:00:02.0000000+00:00", entries[1].Time.ToString("O"));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task The_rotated_files_and_split_lines_of_Docker_are_read()
    {
        await using TestHost host = await CreateAsync();
        host.Write("/run/docker/a-json.log.1", """{"log":"one\n","time":"2026-11-26T15:00:01Z"}""" + "\n");
        host.Write("/run/docker/a-json.log", """
            {"log":"t","time":"2026-11-26T15:00:02Z"}
            {"log":"wo\n","time":"2026-11-26T15:00:02Z"}

            """);
        File.CreateSymbolicLink(host[Pod + "0.log"], "/run/docker/a-json.log");

        Assert.Equal(["one", "two"], await MessagesAsync(host, new(100)));
    }

    [Fact]
    public async Task Tail_counts_the_entries_that_match_the_level_and_the_time()
    {
        await using TestHost host = await CreateAsync();
        string chatter = string.Concat(Enumerable.Repeat(Record(4, Zap("info", new string('x', 1000))), 400));
        host.Write(Pod + "0.log", Record(1, Zap("error", "a")) + Record(2, Zap("fatal", "b")) + Record(3, Zap("warn", "c")) + chatter);
        DateTimeOffset second = new(2026, 11, 26, 16, 0, 2, TimeSpan.FromHours(1));

        Assert.Equal(["b", "c"], await MessagesAsync(host, new(2) { Level = EtcdLogLevel.Warning }));
        Assert.Equal(["b"], await MessagesAsync(host, new(9) { Level = EtcdLogLevel.Error, Since = second }));
    }

    [Fact]
    [Soak]
    public async Task A_huge_log_is_read_only_in_part_with_a_warning_and_its_long_lines_are_truncated()
    {
        await using TestHost host = await CreateAsync();
        host.Write(Pod + "0.log", string.Concat(Enumerable.Repeat(Record(1, Zap("info", new string('x', 1 << 20))), 10)));

        string[] messages = await MessagesAsync(host, new(int.MaxValue));

        Assert.InRange(messages.Length, 6, 8);
        Assert.All(messages, message => Assert.Equal(LogLine.MaximumLength + 1, message.Length));
        Wording.Mentions(Assert.Single(_warnings), "8 MiB");
    }

    [Fact]
    public async Task If_etcd_is_not_running_the_previous_container_is_the_newest_one()
    {
        await using TestHost host = await CreateAsync();
        Assert.Empty(await MessagesAsync(host, new(100) { IsPrevious = true }));
        Assert.Single(_warnings);
        host.Write(Pod + "0.log", Record(1, "older"));
        host.Write(Pod + "1.log.20261126-150003", Record(2, "started"));
        host.Write(Pod + "1.log", Record(3, "exited"));

        Assert.Equal(["started", "exited"], await MessagesAsync(host, new(100) { IsPrevious = true }));
    }

    [Fact]
    public async Task Following_loses_and_repeats_no_line_across_a_rotation_a_restart_and_the_deletion_of_the_pod()
    {
        await using TestHost host = await CreateAsync();
        string log = host[Pod + "0.log"];
        host.Write(Pod + "0.log", Record(1, "old") + Record(2, "a", "P") + Record(2, "b")[..10]);
        MemberLogs logs = Logs(new(0) { Follows = true });
        Assert.Empty(await logs.ReadAsync(host.Session, Token));
        host.Install("sleep", ":");

        File.AppendAllText(log, Record(2, "b")[10..] + Record(3, "é"));
        File.Move(log, log + ".1");
        host.Write(Pod + "0.log", Record(4, "rotated"));
        Assert.Equal(["ab", "é", "rotated"], await NextAsync());

        File.AppendAllText(log, Record(5, "exit", "P"));
        TestHost.Run("gzip", log + ".1");
        host.Write(Pod + "1.log", Record(6, "restarted"));
        File.SetLastWriteTimeUtc(log, DateTime.UnixEpoch);
        Assert.Equal(["exit", "restarted"], await NextAsync());
        Assert.Empty(await NextAsync());

        host.Install("sleep", $"printf %s '{Record(7, "stopped")}' >> {Pod}1.log; rm -r {Pod}");
        Assert.Equal(["stopped"], await NextAsync());

        async Task<string[]> NextAsync() => [.. (await logs.NextAsync(host.Session, Token)).Select(entry => entry.Message)];
    }

    [Fact]
    public async Task A_backlog_in_a_rotated_file_is_returned_before_the_next_file()
    {
        await using TestHost host = await CreateAsync();
        MemberLogs logs = Logs(new(0) { Follows = true });
        await logs.ReadAsync(host.Session, Token);
        host.Install("sleep", ":");
        host.Write(Pod + "0.log.1", string.Concat(Enumerable.Repeat(Record(1, new string('-', 1000)), 1500)));
        host.Write(Pod + "0.log", Record(2, "last"));

        EtcdLogEntry[] entries = [.. await logs.NextAsync(host.Session, Token), .. await logs.NextAsync(host.Session, Token)];

        Assert.Equal((1501, "last"), (entries.Length, entries[^1].Message));
    }

    private static string Record(int second, string text, string tag = "F")
        => $"2026-11-26T15:00:0{second}.000000001Z stderr {tag} {text}\n";

    private static string Zap(string level, string message) => $$"""{"level":"{{level}}","msg":"{{message}}"}""";

    private static async Task<TestHost> CreateAsync(string shell = "/usr/bin/dash")
    {
        TestHost host = await TestHost.CreateAsync(shell);
        Directory.CreateDirectory(host[Pod]);
        host.Around("mount --bind /run/log /var/log");
        return host;
    }

    private MemberLogs Logs(LogRequest request) => new(Topology, Topology.Members[0], request, _warnings.Add);

    private async Task<string[]> MessagesAsync(TestHost host, LogRequest request)
        => [.. (await Logs(request).ReadAsync(host.Session, Token)).Select(entry => entry.Message)];
}
