using System.Buffers.Binary;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

/// <summary>The ssh-agent protocol. The agent's responses are untrusted input.</summary>
public sealed class SshAgentTests
{
    private static readonly byte[] KeyBlob = [.. String("ssh-ed25519"u8), .. String(new byte[32])];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(@"\\.\pipe\openssh-ssh-agent", "openssh-ssh-agent")]
    [InlineData("//./pipe/openssh-ssh-agent", "openssh-ssh-agent")]
    [InlineData(@"\\.\PIPE\pageant.me.0123", "pageant.me.0123")]
    [InlineData("/run/user/1000/ssh-agent.sock", null)]
    [InlineData(@"C:\Users\me\agent.sock", null)]
    public void A_Windows_named_pipe_is_distinguished_from_a_socket(string path, string? pipe)
        => Assert.Equal(pipe, SshAgent.PipeName(path));

    [Fact]
    public void The_Windows_agent_is_the_default_unless_another_is_configured()
    {
        SshEnvironment windows = new("me", "/home/me", "/known", _ => false) { DefaultAgent = SshEnvironment.WindowsAgent };
        EtcdSshTarget target = new("host");

        Assert.Equal(@"\\.\pipe\openssh-ssh-agent", new SshTargetResolver(windows).Resolve(target).IdentityAgent);
        Assert.Equal("/other", new SshTargetResolver(windows with { Variable = _ => "/other" }).Resolve(target).IdentityAgent);
        Assert.Null(new SshTargetResolver(windows).Resolve(target with { IdentityAgent = "none" }).IdentityAgent);
    }

    [Fact]
    public async Task A_missing_pipe_fails_without_waiting_for_the_timeout()
    {
        var agent = new SshAgent($@"\\.\pipe\etcdha-{Guid.NewGuid():N}", listTimeout: HangGuard.Never);

        EtcdHaException error = await Assert.ThrowsAsync<EtcdSshAuthenticationException>(() => agent.ListAsync(Token).Guarded());

        Assert.Equal("SshAgentUnavailable", error.ErrorId);
    }

    [Theory]
    [InlineData(SshEnvironment.WindowsAgent, 0)]
    [InlineData(@"\\.\pipe\etcdha-missing", 1)]
    public async Task A_missing_pipe_is_reported_unless_it_is_the_default_Windows_agent(string pipe, int problems)
    {
        SshEnvironment environment = new("me", "/home/me", "/known", _ => false) { DefaultAgent = pipe };
        ResolvedSshTarget target = new SshTargetResolver(environment).Resolve(new("host"));

        SshLogin login = await new SshLogins(target, new SshKeyRing(null), new(_ => { }, _ => { }, _ => { }))
            .PrepareAsync(new(null, new()), DateTimeOffset.UtcNow, Token);

        Assert.Equal(problems, login.Skipped.Count(e => e.ErrorId == "SshAgentUnavailable"));
    }

    [Fact]
    public void Damaged_keys_in_an_agent_listing_are_skipped()
    {
        byte[] answer =
        [
            12, .. Number(3),
            .. String(KeyBlob), .. String("me@host\e[31m"u8),
            .. String([.. String("ssh-ed25519"u8), 1, 2]), .. String("damaged"u8),
            .. String([1, 2, 3]), .. String(""u8),
        ];

        SshAgentIdentity identity = Assert.Single(SshAgentMessages.Identities(answer));

        Assert.Equal(("ssh-ed25519", "me@host\uFFFD[31m"), (identity.Key.Type, identity.Comment));
    }

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 5 })]
    [InlineData(new byte[] { 6 })]
    [InlineData(new byte[] { 12 })]
    [InlineData(new byte[] { 12, 255, 255, 255, 255 })]
    [InlineData(new byte[] { 12, 0, 0, 8, 1 })]
    [InlineData(new byte[] { 12, 0, 0, 8, 0 })]
    [InlineData(new byte[] { 12, 0, 0, 0, 1, 255, 255, 255, 255 })]
    public void An_invalid_response_is_refused_with_the_reason(byte[] answer) =>
        Wording.Approve(Assert.Throws<FormatException>(() => SshAgentMessages.Identities(answer)).Message);

    [Fact]
    public void A_signature_of_another_algorithm_is_refused()
    {
        byte[] signature = [.. String("ssh-rsa"u8), .. String([1, 2, 3])];

        Assert.Equal(signature, SshAgentMessages.Signature([14, .. String(signature)], "ssh-rsa"));
        Assert.Contains(
            "rsa-sha2-512",
            Assert.Throws<FormatException>(() => SshAgentMessages.Signature([14, .. String(signature)], "rsa-sha2-512")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Random_responses_cause_only_format_exceptions()
    {
        byte[][] pieces =
        [
            [12], [14], [5], Number(0), Number(1), Number(2), Number(-1), KeyBlob, String(KeyBlob), String("x"u8), [0], [255], new byte[40],
            String("ssh-ed25519-cert-v01@openssh.com"u8),
        ];
        Gen<byte[]> answers = Gen.Elements(pieces).ListOf().Select(list => list.SelectMany(piece => piece).ToArray());
        Prop.ForAll(
            answers.ToArbitrary(),
            answer => Harmless(() => SshAgentMessages.Identities(answer))
                && Harmless(() => SshAgentMessages.Signature(answer, "ssh-ed25519")))
            .Check(FsCheck.Config.QuickThrowOnFailure.WithMaxTest(3000).WithReplay(20261126UL, 1UL));
    }

    [Integration]
    [Fact]
    public async Task A_randomly_damaged_key_listing_is_read_or_refused()
    {
        byte[] answer = [.. Framed([12, .. Number(2), .. String(KeyBlob), .. String("a"u8), .. String(KeyBlob), .. String("b"u8)])];
        Random random = new(20261126);
        byte[] current = answer;
        using FakeAgent agent = new(_ => current);
        SshAgent client = new(agent.Socket, HangGuard.Limit);

        Assert.Equal(2, (await client.ListAsync(Token)).Count);
        for (int i = 0; i < 300; i++)
        {
            current = [.. answer[..random.Next(answer.Length + 1)], .. i % 3 == 0 ? answer : []];
            for (int changes = random.Next(4); changes > 0 && current.Length > 0; changes--)
            {
                current[random.Next(current.Length)] = (byte)random.Next(256);
            }

            try
            {
                await client.ListAsync(Token);
            }
            catch (EtcdSshAuthenticationException e)
            {
                Assert.Equal("SshAgentUnavailable", e.ErrorId);
            }
        }
    }

    [Integration]
    [Fact]
    public async Task An_oversized_response_is_refused_before_it_is_read()
    {
        using FakeAgent agent = new(_ => Number(0x7fffffff));

        EtcdSshAuthenticationException error =
            await Assert.ThrowsAsync<EtcdSshAuthenticationException>(() => new SshAgent(agent.Socket).ListAsync(Token));

        // The error must report the size. A truncation error would mean that the client tried to read the response.
        Wording.Approve(error.Message, @"(?<=')[^']*etcdha-[^']*");
    }

    [Integration]
    [Theory]
    [InlineData(null)]
    [InlineData(new byte[] { 0, 0, 0 })]
    public async Task An_agent_that_stops_responding_times_out(byte[]? start)
    {
        using FakeAgent agent = new(_ => start);
        SshAgent client = new(agent.Socket, TimeSpan.FromMilliseconds(200));
        using CancellationTokenSource stop = new(TimeSpan.FromMilliseconds(100));

        EtcdSshAuthenticationException error =
            await Assert.ThrowsAsync<EtcdSshAuthenticationException>(() => client.ListAsync(Token).Guarded());
        Assert.Equal("SshAgentUnavailable", error.ErrorId);
        if (start is null)
        {
            Wording.Mentions(error.Message, " 0.2 ");
            await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => new SshAgent(agent.Socket, HangGuard.Never).ListAsync(stop.Token).Guarded());
        }
    }

    [Fact]
    public async Task An_invalid_agent_path_is_reported_with_the_path()
    {
        string file = Path.GetTempFileName();
        foreach (string path in (string[])["/no/such/agent", file, "/" + new string('a', 300), "", "\0"])
        {
            EtcdSshAuthenticationException error =
                await Assert.ThrowsAsync<EtcdSshAuthenticationException>(() => new SshAgent(path).ListAsync(Token));
            Assert.Equal(("SshAgentUnavailable", path), (error.ErrorId, error.Subject));
        }

        File.Delete(file);
    }

    private static bool Harmless(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (FormatException)
        {
            return true;
        }
    }

    private static byte[] Framed(byte[] message) => [.. Number(message.Length), .. message];

    private static byte[] String(ReadOnlySpan<byte> bytes) => [.. Number(bytes.Length), .. bytes];

    private static byte[] Number(int value)
    {
        byte[] bytes = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }
}
