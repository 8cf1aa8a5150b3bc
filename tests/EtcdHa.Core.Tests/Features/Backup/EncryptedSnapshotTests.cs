using System.Security;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Backup;

[Integration]
public sealed class EncryptedSnapshotTests : IDisposable
{
    private static readonly string Snapshot = Golden.PathOf("snapshots/3.5.16/snapshot.db");

    private readonly TemporaryFolder _files = new();
    private int _recipients;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Encrypted_snapshots_are_compatible_with_OpenSSL_in_both_directions()
    {
        MakeRecipient("ops");
        await EncryptAsync("ours.cms", "ops");
        Assert.Equal(
            0,
            TestHost.Run(
                "openssl", "cms", "-decrypt", "-binary", "-inform", "DER", "-in", _files["ours.cms"], "-inkey", _files["ops.key"],
                "-recip", _files["ops.crt"], "-out", _files["theirs"]));
        Assert.Equal(File.ReadAllBytes(Snapshot), File.ReadAllBytes(_files["theirs"]));

        Assert.Equal(
            0,
            TestHost.Run(
                "openssl", "cms", "-encrypt", "-binary", "-stream", "-aes-256-cbc", "-outform", "DER", "-in", Snapshot,
                "-out", _files["theirs.cms"], _files["ops.crt"]));
        await DecryptAsync("theirs.cms", "ours", "ops");
        Assert.Equal(File.ReadAllBytes(Snapshot), File.ReadAllBytes(_files["ours"]));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            new FileInfo(_files["ours"]).UnixFileMode | new FileInfo(_files["ours.cms"]).UnixFileMode);
    }

    [Fact]
    public async Task Only_the_recipients_can_decrypt_a_snapshot()
    {
        MakeRecipient("one");
        MakeRecipient("two");
        MakeRecipient("other");
        await EncryptAsync("file.cms", "one", "two");
        await DecryptAsync("file.cms", "one.db", "one");
        await DecryptAsync("file.cms", "two.db", "two");
        Assert.Equal("SnapshotDecryptionFailed", await RefusalAsync(() => DecryptAsync("file.cms", "other.db", "other")));
        Assert.Equal("SnapshotDecryptionFailed", await RefusalAsync(() => DecryptAsync("one.db", "plain.db", "one")));
        Assert.Equal("SnapshotUnwritable", await RefusalAsync(() => DecryptAsync("file.cms", "two.db", "one")));
        Assert.False(File.Exists(_files["other.db"]));
    }

    [Fact]
    public async Task A_modified_or_truncated_encrypted_snapshot_is_refused_and_leaves_no_output_file()
    {
        MakeRecipient("ops");
        await EncryptAsync("file.cms", "ops");
        byte[] bytes = File.ReadAllBytes(_files["file.cms"]);
        File.WriteAllBytes(_files["cut.cms"], bytes[..(bytes.Length / 2)]);
        bytes[bytes.Length / 2] ^= 1;
        File.WriteAllBytes(_files["changed.cms"], bytes);

        Assert.Equal("SnapshotInvalid", await RefusalAsync(() => DecryptAsync("changed.cms", "out.db", "ops")));
        Assert.Equal("SnapshotDecryptionFailed", await RefusalAsync(() => DecryptAsync("cut.cms", "out.db", "ops")));
        Assert.Equal(
            [".gitignore", "changed.cms", "cut.cms", "file.cms", "ops.crt", "ops.key"],
            Directory.GetFiles(_files.Path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact, Soak]
    public async Task A_change_or_a_cut_anywhere_in_the_envelope_gives_the_snapshot_or_a_typed_error()
    {
        MakeRecipient("ops");
        await EncryptAsync("file.cms", "ops");
        byte[] bytes = File.ReadAllBytes(_files["file.cms"]);

        // The wrapped key takes up most of the envelope's 450 bytes, and any change to it has the same effect.
        foreach (int at in Enumerable.Range(0, 480).Where(at => at is < 150 or > 370))
        {
            await RequireSnapshotOrErrorAsync(bytes[..at]);
            await RequireSnapshotOrErrorAsync([.. bytes[..at], (byte)(bytes[at] ^ 0x21), .. bytes[(at + 1)..]]);
        }

        async Task RequireSnapshotOrErrorAsync(byte[] file)
        {
            File.WriteAllBytes(_files["bad.cms"], file);
            if (await Record.ExceptionAsync(() => DecryptAsync("bad.cms", "out.db", "ops")) is { } error)
            {
                Assert.True(error is EtcdStagingException { ErrorId: "SnapshotDecryptionFailed" or "SnapshotInvalid" }, $"{error}");
                return;
            }

            Assert.Equal(File.ReadAllBytes(Snapshot), File.ReadAllBytes(_files["out.db"]));
            File.Delete(_files["out.db"]);
        }
    }

    [Fact]
    public async Task An_encrypted_private_key_decrypts_a_snapshot_only_with_its_passphrase()
    {
        MakeRecipient("ops");
        await EncryptAsync("file.cms", "ops");
        Assert.Equal(
            0,
            TestHost.Run(
                "openssl", "pkcs8", "-topk8", "-in", _files["ops.key"], "-out", _files["locked.key"], "-passout", "pass:open sesame"));
        foreach ((string file, SecureString? secret) in
            new[] { ("locked.key", null), ("locked.key", Secret("wrong")), ("ops.crt", null), ("none.key", null) })
        {
            Task DecryptAsync()
                => EncryptedSnapshot.DecryptAsync(_files["file.cms"], _files["out.db"], _files[file], secret, _ => { }, Token);
            Assert.Equal("RecipientKeyInvalid", (await Assert.ThrowsAsync<EtcdCertificateException>(DecryptAsync)).ErrorId);
        }

        await EncryptedSnapshot.DecryptAsync(
            _files["file.cms"], _files["out.db"], _files["locked.key"], Secret("open sesame"), _ => { }, Token);
        File.Move(_files["ops.key"], _files["no.crt"]);
        Assert.Equal(
            "RecipientCertificateInvalid",
            (await Assert.ThrowsAsync<EtcdCertificateException>(() => EncryptAsync("no.cms", "no"))).ErrorId);
    }

    private static async Task<string> RefusalAsync(Func<Task> work) => (await Assert.ThrowsAsync<EtcdStagingException>(work)).ErrorId;

    private static SecureString Secret(string text)
    {
        var secret = new SecureString();
        foreach (char c in text)
        {
            secret.AppendChar(c);
        }

        return secret;
    }

    private void MakeRecipient(string name)
    {
        using PemWithKey made = CertificateFactory.CreateCa(
            EtcdKeyAlgorithm.Rsa2048, Make.Now, Make.Year, newKey: algorithm => Make.SharedKey(algorithm, _recipients++));
        File.WriteAllText(_files[name + ".key"], Make.KeyText(made));
        Assert.Equal(
            0,
            TestHost.Run("openssl", "req", "-x509", "-key", _files[name + ".key"], "-subj", "/CN=" + name, "-out", _files[name + ".crt"]));
    }

    private Task EncryptAsync(string to, params string[] recipients) => EncryptedSnapshot.EncryptAsync(
        Snapshot, _files[to], recipients.Select(r => _files[r + ".crt"]), _ => { }, Token);

    private Task DecryptAsync(string from, string to, string recipient)
        => EncryptedSnapshot.DecryptAsync(_files[from], _files[to], _files[recipient + ".key"], null, _ => { }, Token);
}
