using System.Collections.Concurrent;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Transport.Shell;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Host;

/// <summary>
/// Drops the connection to a host that runs the real scripts. Repeatable steps are retried, every final path has the complete old or new
/// file, and no staging directory remains.
/// </summary>
public sealed class DroppedConnectionTests
{
    private static readonly FileItem[] Files =
    [
        .. Enumerable.Range(0, 8).Select(i => new FileItem(
            $"/etc/kubernetes/pki/{(i < 4 ? "" : "etcd/")}file{i}{(i % 2 == 0 ? ".crt" : ".key")}",
            Encoding.ASCII.GetBytes($"new {i}\n" + new string((char)('a' + i), 500)),
            HostItem.RootOwner,
            i % 2 == 0 ? 0x1A4 : 0x180,
            "/etc/kubernetes/pki")),
    ];

    private readonly ConcurrentQueue<string> _verbose = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Soak]
    [Fact]
    public Task A_placement_is_retried_after_a_connection_drop_at_every_cut_point()
        => A_placement_whose_input_is_cut_is_retried_over_a_new_connection();

    [Integration]
    [Fact]
    public async Task A_placement_whose_input_is_cut_is_retried_over_a_new_connection()
    {
        await using TestHost host = await WithOldFilesAsync();
        (IReadOnlyList<ItemChange> changes, HostState state, byte[] sent) = await PlanAsync(host);
        foreach (int cut in Tier.Sample(ProtocolCuts.Of(sent), 7))
        {
            Restore(host);
            FaultySshConnector connector =
                new(host.Shell) { OnCommand = command => command == 1 ? new SshFault { BreakInputAt = cut } : null };
            HostSession session = await OpenAsync(connector);

            await session.PlaceAsync(changes, state, Token);
            await session.DisposeAsync();

            Assert.Equal(2, connector.Connections);
            RequireNew(host, $"cut at {cut} of {sent.Length}");
        }
    }

    [Integration]
    [Theory]
    [Soak]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_script_left_running_by_an_unnoticed_drop_is_stopped_and_cleaned_up_before_the_retry(string shell)
    {
        await using TestHost host = await WithOldFilesAsync(shell);
        (IReadOnlyList<ItemChange> changes, HostState state, byte[] sent) = await PlanAsync(host);
        int[] lines = [.. sent.Select((value, i) => (value, i)).Where(p => p.value == '\n').Select(p => p.i)];
        foreach (int cut in (int[])[lines[1] + 1, lines[4] + 1, lines[5] + 50, lines[^1]])
        {
            Restore(host);
            FaultySshConnector connector =
                new(host.Shell) { OnCommand = command => command == 1 ? new SshFault { BreakInputAt = cut, IsUnnoticed = true } : null };
            HostSession session = await OpenAsync(connector, TimeSpan.FromSeconds(0.3));

            await session.PlaceAsync(changes, state, Token);
            await session.DisposeAsync();

            RequireNew(host, $"cut at {cut} of {sent.Length}");
        }
    }

    [Integration]
    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    [InlineData(60)]
    [InlineData(85)]
    public async Task A_placement_whose_response_is_cut_is_retried_with_the_same_result(int cut)
    {
        await using TestHost host = await WithOldFilesAsync();
        (IReadOnlyList<ItemChange> changes, HostState state, _) = await PlanAsync(host);
        FaultySshConnector connector =
            new(host.Shell) { OnCommand = command => command == 1 ? new SshFault { BreakOutputAt = cut } : null };
        HostSession session = await OpenAsync(connector);

        await session.PlaceAsync(changes, state, Token);
        await session.DisposeAsync();

        RequireNew(host, $"cut at {cut}");
    }

    [Integration]
    [Fact]
    public async Task A_drop_in_every_attempt_fails_with_SshConnectionLost_and_keeps_the_old_files()
    {
        await using TestHost host = await WithOldFilesAsync();
        (IReadOnlyList<ItemChange> changes, HostState state, byte[] sent) = await PlanAsync(host);
        FaultySshConnector connector =
            new(host.Shell) { OnCommand = command => command % 2 == 1 ? new SshFault { BreakInputAt = sent.Length / 2 } : null };
        await using HostSession session = await OpenAsync(connector);

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => session.PlaceAsync(changes, state, Token));

        Assert.Equal("SshConnectionLost", error.ErrorId);
        Assert.Equal(3, connector.Connections);
        Wording.Approve(_verbose);
        Assert.All(Files, file => Assert.Equal("old", host.Read(file.Path)));
        Assert.Empty(host.StagingDirectories);

        // A rerun completes the placement.
        HostSession rerun = await OpenAsync(new FaultySshConnector(host.Shell));
        await rerun.PlaceAsync(changes, state, Token);
        await rerun.DisposeAsync();
        RequireNew(host, "rerun");
    }

    [Integration]
    [Fact]
    public async Task A_query_is_retried_but_a_script_that_may_have_changed_the_host_is_not()
    {
        await using TestHost host = await WithOldFilesAsync();
        FaultySshConnector connector =
            new(host.Shell) { OnCommand = command => command % 3 == 1 ? new SshFault { BreakOutputAt = 50 } : null };
        await using HostSession session = await OpenAsync(connector);

        HostState state = await session.ObserveAsync(Files, Token);
        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(
            () => session.RunAsync("count", "echo once >> /etc/count", TimeSpan.FromSeconds(20), Token));

        Assert.Equal(8, state.Paths.Count);
        Assert.Equal("SshConnectionLost", error.ErrorId);
        Assert.Equal("once\n", host.Read("/etc/count"));

        // The session is still usable: a repeatable query reconnects.
        Assert.Equal(8, (await session.ObserveAsync(Files, Token)).Paths.Count);
    }

    [Theory]
    [InlineData("SshHostUnreachable", true)]
    [InlineData("SshConnectTimeout", true)]
    [InlineData("SshConnectFailed", true)]
    [InlineData("SshAuthenticationFailed", false)]
    [InlineData("SshHostKeyChanged", false)]
    public async Task A_reconnect_is_retried_after_a_network_error_but_not_after_an_authentication_or_host_key_error(
        string errorId, bool isRetried)
    {
        FaultySshConnector connector = new(FakeSshTransport.Scripted(_ => (0, "", "")))
        {
            OnCommand = command => command == 1 ? new SshFault { BreakInputAt = 5 } : null,
            OnConnect = connection => connection == 2 ? ConnectError(Enum.Parse<EtcdError>(errorId)) : null,
        };
        await using HostSession session = await OpenAsync(connector);

        Task<RemoteOutput> run = session.RunAsync("look", "true", TimeSpan.FromSeconds(20), Token, repeatable: true);

        if (isRetried)
        {
            Assert.Equal(0, (await run).ExitCode);
            Assert.Equal(3, connector.Connections);
        }
        else
        {
            Assert.Equal(errorId, (await Assert.ThrowsAnyAsync<EtcdSshException>(() => run)).ErrorId);
            Assert.Equal(2, connector.Connections);
        }
    }

    [Theory]
    [InlineData("SshConnectFailed", 3)]
    [InlineData("SshHostUnreachable", 1)]
    [InlineData("SshConnectTimeout", 1)]
    public async Task A_dropped_handshake_is_retried_but_an_unreachable_host_fails_immediately(string errorId, int attempts)
    {
        FaultySshConnector connector =
            new(FakeSshTransport.Broken()) { OnConnect = _ => new EtcdSshException(Enum.Parse<EtcdError>(errorId), "x", "y") };

        Assert.Equal(errorId, (await Assert.ThrowsAsync<EtcdSshException>(() => OpenAsync(connector))).ErrorId);

        Assert.Equal(attempts, connector.Connections);
    }

    [Fact]
    public async Task A_timeout_and_a_sudo_refusal_are_not_retried()
    {
        FaultySshConnector connector = new(FakeSshTransport.Broken()) { OnCommand = _ => new SshFault { Stalls = true } };
        await using HostSession session =
            await OpenAsync(connector, target: TestHost.Target with { CommandTimeout = TimeSpan.FromMilliseconds(50) });
        EtcdTimeoutException timeout = await Assert.ThrowsAsync<EtcdTimeoutException>(() => session.ObserveAsync([], Token));
        Assert.Equal(("RemoteCommandTimeout", 2), (timeout.ErrorId, connector.Commands));

        FaultySshConnector refusing = new(new FakeSshTransport((_, _) => Task.FromResult(
            new SshExecResult(1, null, ReadOnlyMemory<byte>.Empty, "sudo: a password is required\n"u8.ToArray()))));
        await using HostSession refused = await OpenAsync(refusing);
        await Assert.ThrowsAsync<EtcdSudoException>(() => refused.ObserveAsync([], Token));
        Assert.Equal(1, refusing.Commands);
    }

    [Fact]
    public async Task Cancellation_interrupts_the_pause_between_attempts()
    {
        FaultySshConnector connector = new(FakeSshTransport.Broken());
        await using HostSession session = await HostSession.OpenAsync(
            connector, TestHost.Target, null, Token, policy: new ReconnectPolicy([TimeSpan.FromMinutes(5)]));
        using CancellationTokenSource cancel = new(TimeSpan.FromMilliseconds(100));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => session.ObserveAsync([], cancel.Token).WaitAsync(TimeSpan.FromSeconds(60), Token));

        Assert.Equal(1, connector.Connections);
    }

    [Integration]
    [Fact]
    public async Task A_full_disk_at_any_file_is_reported_and_leaves_the_old_files_and_no_staging_directory()
    {
        await using TestHost host = await WithOldFilesAsync();
        (IReadOnlyList<ItemChange> changes, HostState state, _) = await PlanAsync(host);
        for (int file = 0; file < Files.Length; file++)
        {
            // The disk fills up when this file is decoded. The first two base64 calls decode the frame and the script.
            host.Install("base64", $$"""
                read -r count < {{host.Root}}/count; echo $((count + 1)) > {{host.Root}}/count
                [ "$count" -lt {{file + 2}} ] ||
                    { head -c 10 | /usr/bin/base64 -d 2>/dev/null; echo 'base64: write error: No space left on device' >&2; exit 1; }
                exec /usr/bin/base64 "$@"
                """);
            await File.WriteAllTextAsync(Path.Combine(host.Root, "count"), "0\n", Token);
            await using HostSession session = await OpenAsync(new FaultySshConnector(host.Shell));

            EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => session.PlaceAsync(changes, state, Token));

            Assert.Equal("HostDiskFull", error.ErrorId);
            Assert.Contains(Files[file].Path, error.Message, StringComparison.Ordinal);
            Assert.All(Files, f => Assert.Equal("old", host.Read(f.Path)));
            Assert.Empty(host.StagingDirectories);
        }
    }

    private Task<HostSession> OpenAsync(ISshConnector connector, TimeSpan pause = default, ResolvedSshTarget? target = null)
        => HostSession.OpenAsync(
            connector, target ?? TestHost.Target, TestHost.RunOf("20261126T104227Z-00000002"), Token,
            new OperationLog(_verbose.Enqueue, _ => { }), new ReconnectPolicy([pause, pause]));

    private static async Task<(IReadOnlyList<ItemChange> Changes, HostState State, byte[] Sent)> PlanAsync(TestHost host)
    {
        // Record the bytes that a placement sends. Only random names differ between runs, and their length is fixed.
        await using HostSession plan = await host.OpenAsync("20261126T104227Z-00000003");
        HostState state = await plan.ObserveAsync(Files, Token);
        IReadOnlyList<ItemChange> changes = ItemComparer.Compare(Files, state);
        await plan.PlaceAsync(changes, state, Token);
        byte[] sent = host.Traffic[^1].Input;
        Restore(host);
        return (changes, state, sent);
    }

    private static void RequireNew(TestHost host, string when)
    {
        Assert.All(Files, file => Assert.True(Encoding.ASCII.GetString(file.Content.Span) == host.Read(file.Path), $"{file.Path}, {when}"));
        Assert.All(Files, file => Assert.StartsWith(file.Mode == 0x180 ? "0:0 600" : "0:0 644", host.Stat(file.Path)));
        Assert.True(host.StagingDirectories.Length == 0, when);
        Assert.False(File.Exists(host["/var/lib/etcdha/run"]), "the run did not come to its end in the journal, " + when);
    }

    private static EtcdSshException ConnectError(EtcdError error) => error switch
    {
        EtcdError.SshAuthenticationFailed => new EtcdSshAuthenticationException(error, "x", "y", "z", ""),
        EtcdError.SshHostKeyChanged => new EtcdSshHostKeyException(error, "x", "y", "z", "a", "b", "c", "d", "e", "f"),
        _ => new EtcdSshException(error, "x", "y"),
    };

    private static void Restore(TestHost host)
    {
        foreach (FileItem file in Files)
        {
            File.WriteAllText(host[file.Path], "old");
        }
    }

    private static async Task<TestHost> WithOldFilesAsync(string shell = "/usr/bin/dash")
    {
        TestHost host = await TestHost.CreateAsync(shell);
        foreach (FileItem file in Files)
        {
            host.Write(file.Path, "old", file.Mode == 0x180 ? "600" : "644");
        }

        return host;
    }
}
