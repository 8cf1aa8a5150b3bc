using System.Text;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.HostKeys;

/// <summary>Reading known_hosts files within a size limit, and appending keys to them.</summary>
public sealed class KnownHostsStoreTests : IDisposable
{
    private static readonly SshHostKey HostKey = PublicKeys.Ed25519(1);
    private static readonly SshHostKey Wrong = PublicKeys.Ed25519(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-known-");

    private string Known => Path.Combine(_folder.FullName, "known_hosts");

    [Fact]
    public async Task Concurrent_writers_lose_no_key_and_add_a_missing_final_newline()
    {
        await File.WriteAllTextAsync(Known, $"first {HostKey}", TestContext.Current.CancellationToken);

        HostKeyVerdict[] verdicts = await Task.WhenAll(Enumerable.Range(0, 20)
            .Select(i => Task.Run(() => KnownHostsStore.Append(Known, KnownHostsName.Of("Host-" + (i / 2), 2222), HostKey))));

        string text = await File.ReadAllTextAsync(Known, TestContext.Current.CancellationToken);
        string[] lines = text.Split('\n');
        Assert.All(verdicts, verdict => Assert.Equal(HostKeyStatus.Trusted, verdict.Status));
        Assert.All(verdicts, verdict => Assert.Equal($"{verdict.Entry!.Hosts} {HostKey}", lines[verdict.Entry.Line - 1]));
        Assert.Equal(($"first {HostKey}", ""), (lines[0], lines[^1]));
        Assert.Equal(Enumerable.Range(0, 10).Select(i => $"[host-{i}]:2222 {HostKey}"), lines[1..^1].Order(StringComparer.Ordinal));
        Assert.DoesNotContain('\r', text);
    }

    [Fact]
    public void A_key_is_not_added_if_another_key_was_recorded_in_the_meantime()
    {
        KnownHostsStore.Append(Known, KnownHostsName.Of("etcd-0", 22), Wrong);

        HostKeyVerdict verdict = KnownHostsStore.Append(Known, KnownHostsName.Of("etcd-0", 22), HostKey);

        Assert.Equal((HostKeyStatus.Changed, 1), (verdict.Status, verdict.Entry!.Line));
        Assert.Equal($"etcd-0 {Wrong}\n", File.ReadAllText(Known));
    }

    [Integration]
    [Fact]
    public void A_link_is_followed_even_if_its_target_does_not_exist_yet()
    {
        string real = Path.Combine(_folder.FullName, "real");
        File.CreateSymbolicLink(Known, real);

        KnownHostsStore.Append(Known, KnownHostsName.Of("etcd-0", 22), HostKey);
        KnownHostsStore.Append(Known, KnownHostsName.Of("etcd-1", 22), HostKey);

        Assert.Equal($"etcd-0 {HostKey}\netcd-1 {HostKey}\n", File.ReadAllText(real));
        Assert.Equal(real, File.ResolveLinkTarget(Known, true)!.FullName);
        Assert.SkipWhen(OperatingSystem.IsWindows(), "modes are Unix");
        Assert.Equal("600", TestSshd.Run("/usr/bin/stat", "-c", "%a", real).Trim());
    }

    [Fact]
    public void Appending_a_key_preserves_bytes_that_are_not_valid_UTF8()
    {
        byte[] before = [.. Encoding.ASCII.GetBytes($"host {Wrong} caf"), 0xE9, 0xFF];
        File.WriteAllBytes(Known, before);

        KnownHostsStore.Append(Known, KnownHostsName.Of("é", 22), HostKey);

        Assert.Equal([.. before, .. Encoding.UTF8.GetBytes($"\né {HostKey}\n")], File.ReadAllBytes(Known));
    }

    [Integration]
    [Fact]
    public void A_hashed_name_is_found_by_the_store_and_by_ssh_keygen()
    {
        HostKeyVerdict added = KnownHostsStore.Append(Known, KnownHostsName.Of("Etcd-0", 2222), HostKey, hashed: true);
        HostKeyVerdict again = KnownHostsStore.Append(Known, KnownHostsName.Of("etcd-0", 2222), HostKey, hashed: true);

        Assert.Equal((HostKeyStatus.Trusted, HostKeyStatus.Trusted), (added.Status, again.Status));
        string line = Assert.Single(File.ReadAllLines(Known));
        Assert.StartsWith("|1|", line, StringComparison.Ordinal);
        Assert.DoesNotContain("etcd", line, StringComparison.OrdinalIgnoreCase);
        Assert.SkipUnless(File.Exists("/usr/bin/ssh-keygen"), "ssh-keygen is not installed");
        Assert.Contains("found: line 1", TestSshd.Run("/usr/bin/ssh-keygen", "-F", "[etcd-0]:2222", "-f", Known), StringComparison.Ordinal);
    }

    [Integration]
    [Fact]
    public void An_unwritable_file_is_an_error_and_the_null_device_stores_nothing()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the paths are Linux's");

        Assert.Equal(
            "SshKnownHostsUnwritable",
            Assert.Throws<EtcdSshHostKeyException>(
                () => KnownHostsStore.Append("/proc/version", KnownHostsName.Of("etcd-0", 22), HostKey)).ErrorId);
        Assert.Equal(
            "SshKnownHostsUnwritable",
            Assert.Throws<EtcdSshHostKeyException>(
                () => KnownHostsStore.Append(_folder.FullName, KnownHostsName.Of("etcd-0", 22), HostKey)).ErrorId);
        Assert.Equal(HostKeyStatus.Trusted, KnownHostsStore.Append("/dev/null", KnownHostsName.Of("etcd-0", 22), HostKey).Status);
        Assert.Equal(HostKeyStatus.Trusted, KnownHostsStore.Append("/dev/null", KnownHostsName.Of("etcd-0", 22), Wrong).Status);
    }

    [Integration]
    [Fact]
    public void An_endless_or_oversized_file_is_refused_and_one_long_line_is_accepted()
    {
        ResolvedSshTarget target = new("etcd-0", 22, "me", [], [Known], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(1));
        File.WriteAllText(Known, "# " + new string('x', 5 << 20) + $"\netcd-0 {HostKey}\n");

        Assert.Equal(2, Load(target).Check(target.KnownHostsName, HostKey).Entry!.Line);

        File.AppendAllText(Known, new string('\n', KnownHostsStore.MaximumLength));
        EtcdSshHostKeyException error = Assert.Throws<EtcdSshHostKeyException>(() => Load(target));
        Assert.Equal("SshKnownHostsUnreadable", error.ErrorId);
        Wording.Mentions(error.Message, "16 MiB");
        Assert.SkipUnless(OperatingSystem.IsLinux(), "/dev/zero is Unix's");
        Assert.Equal(
            "SshKnownHostsUnreadable",
            Assert.Throws<EtcdSshHostKeyException>(() => Load(target with { KnownHostsFiles = ["/dev/zero"] })).ErrorId);
    }

    [Fact]
    public void A_UTF16_file_is_refused_and_a_UTF8_byte_order_mark_is_skipped()
    {
        ResolvedSshTarget target = new("etcd-0", 22, "me", [], [Known], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(1));
        File.WriteAllText(Known, $"etcd-0 {HostKey}\n", new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));
        Assert.Equal(HostKeyStatus.Trusted, Load(target).Check(target.KnownHostsName, HostKey).Status);

        File.WriteAllText(Known, $"etcd-0 {HostKey}\n", Encoding.Unicode);
        Assert.Equal(
            "SshKnownHostsEncodingUnsupported", Assert.Throws<EtcdSshHostKeyException>(() => Load(target)).ErrorId);
    }

    [Fact]
    public void Appended_UTF16_text_is_skipped_and_named_if_a_host_is_unknown()
    {
        ResolvedSshTarget target = new("etcd-0", 22, "me", [], [Known], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(1));
        File.WriteAllText(Known, $"other {Wrong} Büro\n", Encoding.Latin1);
        File.AppendAllText(Known, $"etcd-0 {HostKey}\n", Encoding.Unicode);
        HostKeyVerifier verifier = new(target, Load(target), TimeProvider.System);

        Assert.Equal(HostKeyStatus.Trusted, Load(target).Check(KnownHostsName.Of("other", 22), Wrong).Status);
        Assert.False(verifier.Accept(HostKey.Blob.ToArray()));
        Wording.Mentions(verifier.Refusal?.Message, Known, "UTF-16");
    }

    [Fact]
    public void Revoked_keys_are_also_read_for_a_pinned_host_and_an_invalid_list_is_an_error()
    {
        string list = Path.Combine(_folder.FullName, "revoked");
        ResolvedSshTarget target = new(
            "etcd-0", 22, "me", [], [Known], EtcdHostKeyPolicy.Pinned, HostKey.Fingerprint, TimeSpan.FromSeconds(1))
        {
            RevokedHostKeysFiles = [list],
        };

        string Unusable() => Assert.Throws<EtcdSshHostKeyException>(() => Load(target)).Message;

        Assert.Contains("Could not find", Unusable(), StringComparison.Ordinal);
        File.WriteAllText(list, $"etcd-0 {HostKey}\n");
        Wording.Approve(Unusable());
        File.WriteAllText(list, "SSHKRL\n\0\0\0\0\u0001");
        Assert.Contains("KRL", Unusable(), StringComparison.Ordinal);
        File.WriteAllText(list, $"# stolen\n{HostKey} etcd-0\n");
        Assert.Equal(HostKeyStatus.Revoked, Load(target).Check(target.KnownHostsName, HostKey).Status);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static KnownHosts Load(ResolvedSshTarget target) => KnownHostsStore.Load(target, CancellationToken.None);
}
