using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.HostKeys;

public sealed class UnknownHostKeysTests : IDisposable
{
    private static readonly string[] Hosts = ["10.0.0.6", "10.0.0.7", "10.0.0.8"];

    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _questions = [];
    private readonly ConcurrentBag<string> _declined = [];

    private string KnownHosts => _folder["ssh/known_hosts"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_keys_of_all_hosts_are_trusted_with_one_answer()
    {
        Exception?[] errors = await ConnectAsync(Connector(answer: true));

        Assert.All(errors, Assert.Null);
        Assert.All(Hosts, host => Assert.Contains(KeyOf(host).Fingerprint, Assert.Single(_questions), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Declined_keys_are_not_offered_again_and_each_error_has_the_command_for_all_of_them()
    {
        UnknownHostKeys connector = Connector(answer: false);
        await ConnectAsync(connector);

        Exception?[] errors = await ConnectAsync(connector);

        Assert.Single(_questions);
        Assert.False(File.Exists(KnownHosts));
        string command = Assert.Single(errors.Select(e => ((EtcdHaException)e!).RecommendedAction.Split('\n')[^1]).Distinct());
        Assert.All(Hosts, host => Assert.Contains($"'{host} {KeyOf(host)}'", command, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(null, 2)]
    public async Task The_next_cmdlet_of_a_pipeline_asks_only_if_the_operator_has_not_answered(bool? answer, int questions)
    {
        await ConnectAsync(Connector(answer));

        await ConnectAsync(Connector(answer: false));

        Assert.Equal(questions, _questions.Count);
    }

    [Fact]
    public async Task A_changed_key_is_never_offered()
    {
        Directory.CreateDirectory(_folder["ssh"]);
        File.WriteAllText(KnownHosts, $"{Hosts[0]} {KeyOf("another host")}\n");

        Exception?[] errors = await ConnectAsync(Connector(answer: true));

        Assert.Equal([EtcdError.SshHostKeyChanged, null, null], errors.Select(error => (error as EtcdHaException)?.Id));
        Assert.DoesNotContain(Hosts[0], Assert.Single(_questions), StringComparison.Ordinal);
    }

    private static SshHostKey KeyOf(string host)
        => SshHostKey.FromBlob([0, 0, 0, 11, .. "ssh-ed25519"u8, 0, 0, 0, 32, .. SHA256.HashData([.. host.Select(c => (byte)c)])])!;

    private UnknownHostKeys Connector(bool? answer) => new(
        new Handshake(),
        question =>
        {
            _questions.Add(question);
            return Task.FromResult(answer);
        },
        _declined);

    private Task<Exception?[]> ConnectAsync(UnknownHostKeys connector)
    {
        var resolver = new SshTargetResolver(new SshEnvironment("ubuntu", _folder["home"], "/nowhere/known_hosts", _ => true));
        var topology = new EtcdTopology { Members = [], KubernetesVersion = "v1.33.13", Ssh = new() { KnownHostsFile = [KnownHosts] } };
        return Task.WhenAll(Hosts.Select(async host => await Record.ExceptionAsync(
            () => connector.ConnectAsync(
                resolver.Resolve(new EtcdMember("infra", host), topology), TestContext.Current.CancellationToken))));
    }

    // Verifies the key as a real connection does, but opens no connection.
    private sealed class Handshake : ISshConnector
    {
        public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
        {
            await Task.Yield();
            var verifier = new HostKeyVerifier(target, KnownHostsStore.Load(target, CancellationToken.None), TimeProvider.System);
            if (!verifier.Accept(KeyOf(target.HostName).ToArray()))
            {
                throw verifier.Refusal!;
            }

            return null!;
        }
    }
}
