using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>
/// A relay stops forwarding the output of a real sshd in each phase of a connection. Cancellation must not wait for the host.
/// </summary>
[Integration]
public sealed class SshPhaseTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // The byte counts stall sshd before, within and after its version banner, and then in the key exchange, the host key and the login.
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(42)]
    [InlineData(400)]
    [InlineData(1200)]
    [InlineData(1700)]
    [InlineData(2300)]
    public async Task Cancelling_returns_promptly_in_every_phase_of_the_handshake(int bytes)
    {
        using StallingRelay relay = new(fixture.Sshd.Port, bytes);
        ResolvedSshTarget target = fixture.Sshd.Target() with
        {
            Port = relay.Port,
            ConnectTimeout = HangGuard.Never,
            HostKeyPolicy = EtcdHostKeyPolicy.Pinned,
            HostKeyFingerprint = Fingerprint(),
        };
        using CancellationTokenSource cancel = new();
        Task<ISshTransport> connecting = new SshNetConnector().ConnectAsync(target, cancel.Token);
        await relay.Stalled.Guarded();
        Assert.False(connecting.IsCompleted);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting.Guarded());
    }

    [Theory]
    [InlineData("sleep 0.2; echo late; exec sleep 60", 100)]
    [InlineData("head -c 3000000 /dev/zero", 400_000)]
    [InlineData("cat >/dev/null; exec sleep 60", 0)]
    public async Task Cancelling_current_and_later_commands_returns_promptly_on_a_silent_host(string command, int more)
    {
        using StallingRelay relay = new(fixture.Sshd.Port, int.MaxValue);
        ResolvedSshTarget target =
            fixture.Sshd.Target() with { Port = relay.Port, HostKeyPolicy = EtcdHostKeyPolicy.Pinned, HostKeyFingerprint = Fingerprint() };
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(target, Token);
        using CancellationTokenSource cancel = new();
        relay.StallAfter(more);
        Task<SshExecResult> running = transport.ExecuteAsync(command, new byte[1 << 20], cancel.Token);
        await relay.Stalled.Guarded();

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.Guarded());

        // A silent host is not known to be lost, but it must not block a later cancelled command either.
        using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(200));
        Exception? later =
            await Record.ExceptionAsync(() => transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, limit.Token).Guarded());
        Assert.True(later is OperationCanceledException or EtcdSshException, $"{later}");
    }

    private string Fingerprint()
        => "SHA256:" + Convert.ToBase64String(
            SHA256.HashData(Convert.FromBase64String(fixture.Sshd.PublicKey("host_ed25519").Split(' ')[1])))
            .TrimEnd('=');

    /// <summary>Relays between a client and a local port, and stalls after the given number of bytes from the server.</summary>
    private sealed class StallingRelay : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly CancellationTokenSource _ending = new();
        private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly int _server;
        private long _left;

        public StallingRelay(int server, int bytes)
        {
            _server = server;
            _left = bytes;
            _listener.Start();
            Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
            _ = RelayAsync();
        }

        public int Port { get; }

        /// <summary>Completes when the last byte has been relayed.</summary>
        public Task Stalled => _stalled.Task;

        public void StallAfter(int bytes) => Interlocked.Exchange(ref _left, bytes);

        public void Dispose()
        {
            _ending.Cancel();
            _listener.Dispose();
        }

        private async Task RelayAsync()
        {
            try
            {
                using TcpClient client = await _listener.AcceptTcpClientAsync(_ending.Token);
                using TcpClient server = new();
                await server.ConnectAsync(IPAddress.Loopback, _server, _ending.Token);
                Task up = client.GetStream().CopyToAsync(server.GetStream(), _ending.Token);
                await DownAsync(server.GetStream(), client.GetStream());
                await up;
            }
            catch (Exception e) when (e is OperationCanceledException or IOException or SocketException or ObjectDisposedException)
            {
                // The test is over.
            }
        }

        private async Task DownAsync(NetworkStream from, NetworkStream to)
        {
            byte[] buffer = new byte[4096];
            while (true)
            {
                int count = await from.ReadAsync(buffer, _ending.Token);
                if (count == 0)
                {
                    return;
                }

                int passed = (int)Math.Min(count, Interlocked.Read(ref _left));
                await to.WriteAsync(buffer.AsMemory(0, passed), _ending.Token);
                if (Interlocked.Add(ref _left, -passed) <= 0)
                {
                    _stalled.TrySetResult();
                    await Task.Delay(Timeout.Infinite, _ending.Token);
                }
            }
        }
    }
}
