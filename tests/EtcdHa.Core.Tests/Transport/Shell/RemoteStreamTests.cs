using System.Security.Cryptography;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Tests.Transport.Shell;

/// <summary>Binary transfers through a real sshd.</summary>
[Integration]
public sealed class RemoteStreamTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1 << 20)]
    [InlineData(20_000_003)]
    public Task Data_of_any_size_passes_unchanged_in_both_directions(int length) => WithShellAsync(async shell =>
    {
        byte[] data = RandomNumberGenerator.GetBytes(length);
        var chunks = new Queue<byte[]>(data.Chunk(100_000));
        using var received = new MemoryStream();

        RemoteOutput output = await shell.RunAsync(
            Script(
                "cat <&3; exit 3",
                new() { Read = () => chunks.TryDequeue(out byte[]? next) ? next : [], Write = b => received.Write(b.Span) }),
            Token);

        Assert.Equal((3, 0), (output.ExitCode, output.Output.Length));
        Assert.Equal(SHA256.HashData(data), SHA256.HashData(received.ToArray()));
    });

    [Fact]
    public Task An_endless_input_stops_when_the_script_exits() => WithShellAsync(async shell =>
    {
        byte[] chunk = new byte[100_000];
        Assert.Equal("5\n", (await shell.RunAsync(Script("head -c 5 <&3 | wc -c", new() { Read = () => chunk }), Token)).Text);
    });

    [Fact]
    public Task A_failed_callback_stops_the_script_and_its_exception_reaches_the_caller() => WithShellAsync(async shell =>
    {
        await Assert.ThrowsAsync<IOException>(
            () => shell.RunAsync(Script("cat /dev/zero", new() { Write = _ => throw new IOException() }), Token).Guarded());
    });

    [Fact]
    public Task A_slow_receiver_slows_down_the_host() => WithShellAsync(async shell =>
    {
        using var files = new Staging.TemporaryFolder();
        string done = Path.Combine(Directory.CreateDirectory(files["host"]).FullName, "done");
        bool? wasDone = null;

        await shell.RunAsync(Script($"head -c 200000000 /dev/zero; : > {PosixShell.Quote(done)}", new() { Write = Write }), Token);

        Assert.False(wasDone);
        Assert.True(File.Exists(done));

        void Write(ReadOnlyMemory<byte> bytes) => wasDone ??= SpinWait.SpinUntil(() => File.Exists(done), TimeSpan.FromSeconds(4));
    });

    [Fact]
    public Task A_stalled_transfer_times_out() => WithShellAsync(async shell =>
    {
        byte[] chunk = new byte[100_000];
        await Assert.ThrowsAsync<EtcdTimeoutException>(
            () => shell
                .RunAsync(Script("sleep 100", new() { Read = () => chunk }) with { Timeout = TimeSpan.FromSeconds(1) }, Token).Guarded());
    });

    private static RemoteScript Script(string text, RemoteStream stream) => new("try", text) { AsRoot = true, Stream = stream };

    private static async Task WithShellAsync(Func<RemoteShell, Task> test)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        await using TestSshd sshd = await TestSshd.StartAsync("MaxSessions 10");
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);
        await test(new RemoteShell(transport, "host"));
    }
}
