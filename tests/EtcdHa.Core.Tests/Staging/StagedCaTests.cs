using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>The CA in the staging folder. The case numbers refer to golden/reuse-kubeadm-1.36.3.txt.</summary>
public sealed class StagedCaTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();
    private readonly StagingFolder _staging;
    private readonly EtcdTopology _topology = Make.Topology();

    public StagedCaTests() => _staging = new StagingFolder(_temporary["staging"]);

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task A_new_CA_is_returned_with_its_subject_and_algorithm_and_paths()
    {
        EtcdCertificateAuthority ca = await Ensure();

        Assert.Equal(EtcdChange.Created, ca.Status);
        Assert.True(ca.HasKey);
        Assert.Equal(_staging.CaKeyPath, ca.KeyPath);
        Assert.Equal(("etcd/ca", "CN=etcd-ca", EtcdKeyAlgorithm.EcdsaP256), (ca.Name, ca.Subject, ca.KeyAlgorithm));
        Assert.Equal(["etcd-ca"], ca.SubjectAlternativeName);
        Assert.Equal(_staging.Path, ca.StagingPath);
        Assert.Same(_topology, ca.Topology);
        Assert.Equal(TimeSpan.Zero, ca.NotAfter.Offset);
    }

    // Case 1.
    [Fact]
    public async Task A_second_run_keeps_every_byte()
    {
        EtcdCertificateAuthority first = await Ensure();
        byte[] certificate = File.ReadAllBytes(_staging.CaCertificatePath);
        byte[] key = File.ReadAllBytes(_staging.CaKeyPath);
        EtcdCertificateAuthority second = await Ensure();

        Assert.Equal(first with { Status = EtcdChange.Unchanged, SubjectAlternativeName = second.SubjectAlternativeName }, second);
        Assert.Equal(certificate, File.ReadAllBytes(_staging.CaCertificatePath));
        Assert.Equal(key, File.ReadAllBytes(_staging.CaKeyPath));
        Assert.Equal(second.Sha256, _staging.Ca.Read(Make.Now).Sha256);
    }

    // Case 5.
    [Fact]
    public async Task A_CA_without_its_key_is_an_external_CA()
    {
        await Ensure();
        File.Delete(_staging.CaKeyPath);
        EtcdCertificateAuthority ca = await Ensure();

        Assert.False(ca.HasKey);
        Assert.Equal(EtcdChange.Unchanged, ca.Status);
        Assert.False(File.Exists(_staging.CaKeyPath));
    }

    // Case 7.
    [Fact]
    public async Task A_key_without_its_CA_is_never_replaced()
    {
        await Ensure();
        byte[] key = File.ReadAllBytes(_staging.CaKeyPath);
        File.Delete(_staging.CaCertificatePath);

        await AssertWrong("CaCertificateMissing", Ensure);
        Assert.Equal(key, File.ReadAllBytes(_staging.CaKeyPath));
    }

    // Case 11.
    [Fact]
    public void Reading_a_missing_CA_fails_with_CaNotFound()
        => Assert.Equal("CaNotFound", Assert.Throws<EtcdCertificateException>(() => _staging.Ca.Read(Make.Now)).ErrorId);

    // Case 12: kubeadm reuses it without a warning.
    [Fact]
    public async Task A_leaf_in_the_place_of_the_CA_is_refused()
    {
        await Ensure();
        await _staging.Certificates(_topology, _topology.Members[0], Make.Now).EnsureAsync(CertificateReplacement.None, default);
        File.Copy(
            _staging.CertificatePath(_topology.Members[0], KubeadmCertificates.ServerName), _staging.CaCertificatePath, overwrite: true);
        File.Copy(_staging.KeyPath(_topology.Members[0], KubeadmCertificates.ServerName), _staging.CaKeyPath, overwrite: true);

        EtcdCertificateException error = await AssertWrong("CertificateNotCa", Ensure);
        Wording.Approve(error.Message);
    }

    // The operator must decide on a new CA. The expired CA is kept until it is deleted, and then all certificates are reissued.
    [Fact]
    public async Task An_expired_CA_is_refused_for_every_member_and_a_new_CA_reissues_the_certificates()
    {
        await Ensure();
        await _staging.Certificates(_topology, _topology.Members[0], Make.Now).EnsureAsync(CertificateReplacement.None, default);
        DateTimeOffset later = Make.Now.AddYears(11);

        EtcdCertificateException error = await AssertWrong("CertificateExpired", () => Ensure(later));
        Wording.Mentions(error.Message, " 2036-11-");
        Assert.Contains("New-EtcdCertificateAuthority", error.RecommendedAction, StringComparison.Ordinal);
        foreach (EtcdMember member in _topology.Members)
        {
            await AssertWrong(
                "CertificateExpired",
                () => _staging.Certificates(_topology, member, later).EnsureAsync(CertificateReplacement.Invalid, default));
        }

        File.Delete(_staging.CaCertificatePath);
        File.Delete(_staging.CaKeyPath);
        Assert.Equal(EtcdChange.Created, (await Ensure(later)).Status);
        EtcdCertificateSet reissued =
            await _staging.Certificates(_topology, _topology.Members[0], later).EnsureAsync(CertificateReplacement.Invalid, default);
        Assert.All(reissued.Certificates, c => Assert.Equal(EtcdChange.Updated, c.Status));
    }

    [Fact]
    public async Task Each_other_kind_of_invalid_CA_is_refused_with_its_own_error()
    {
        await Ensure();
        await AssertWrong("CertificateNotYetValid", () => Ensure(Make.Now.AddDays(-1)));

        using PemWithKey other = Make.Ca();
        File.WriteAllBytes(_staging.CaKeyPath, other.KeyPem.ToArray());
        await AssertWrong("CertificateKeyMismatch", Ensure);
        File.WriteAllText(_staging.CaKeyPath, Foreign.Ed25519Key);
        await AssertWrong("CertificateKeyUnreadable", Ensure);
        File.WriteAllText(_staging.CaCertificatePath, "garbage");
        await AssertWrong("CertificateUnreadable", Ensure);
        File.Delete(_staging.CaKeyPath);
        File.WriteAllText(_staging.CaCertificatePath, Foreign.Ed25519Ca);
        await AssertWrong("KeyAlgorithmUnsupported", () => Ensure(Make.Now.AddDays(1)));
    }

    [Fact]
    public async Task A_canceled_CA_creation_writes_nothing()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _staging.Ca.EnsureAsync(_topology, Make.Now, new CancellationToken(canceled: true)));
        Assert.False(Directory.Exists(_staging.Path));
    }

    [Fact]
    public async Task Concurrent_runs_create_only_one_CA()
    {
        Task<EtcdCertificateAuthority>[] runs = [.. Enumerable.Range(0, 8).Select(_ => Ensure())];
        await ((Task)Task.WhenAll(runs))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(1, runs.Count(r => r.IsCompletedSuccessfully && r.Result.Status == EtcdChange.Created));
        Assert.All(runs.Where(r => r.IsFaulted), r => Assert.IsAssignableFrom<EtcdHaException>(r.Exception!.InnerException));
        Assert.True(_staging.Ca.Read(Make.Now).HasKey);
        // The certificate, the key and .gitignore.
        Assert.Equal(
            3,
            Directory.GetFiles(_staging.Path, "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 }).Length);
    }

    [Fact]
    public void An_imported_CA_is_written_in_kubeadms_form()
    {
        using PemWithKey source = Make.Ca();
        using ECDsa key = ECDsa.Create();
        key.ImportFromPem(Make.KeyText(source));
        string bundle = "a comment\r\n" + source.Pem.ReplaceLineEndings("\r\n") + key.ExportPkcs8PrivateKeyPem();

        EtcdCertificateAuthority imported = Import(bundle, key.ExportPkcs8PrivateKeyPem());

        Assert.Equal(EtcdChange.Created, imported.Status);
        Assert.Equal(source.Pem, File.ReadAllText(_staging.CaCertificatePath));
        Assert.Equal(Make.KeyText(source), File.ReadAllText(_staging.CaKeyPath));
        Assert.Equal(EtcdChange.Unchanged, Import(bundle, key.ExportPkcs8PrivateKeyPem()).Status);
    }

    [Fact]
    public void A_CA_with_a_byte_order_mark_is_imported()
    {
        using PemWithKey source = Make.Ca();
        Assert.True(Import("\uFEFF" + source.Pem, "\uFEFF" + Make.KeyText(source)).HasKey);
        Assert.Equal(source.Pem, File.ReadAllText(_staging.CaCertificatePath));
    }

    [Fact]
    public void A_CA_may_be_imported_without_its_key_and_the_key_later()
    {
        using PemWithKey source = Make.Ca();

        Assert.False(Import(source.Pem, null).HasKey);
        EtcdCertificateAuthority withKey = Import(source.Pem, Make.KeyText(source));
        Assert.Equal((true, EtcdChange.Updated), (withKey.HasKey, withKey.Status));
        EtcdCertificateAuthority again = Import(source.Pem, null);
        Assert.Equal((true, EtcdChange.Unchanged), (again.HasKey, again.Status));
    }

    [Fact]
    public void A_different_CA_is_replaced_only_by_force()
    {
        using PemWithKey first = Make.Ca();
        using PemWithKey second = Make.Ca();
        Import(first.Pem, Make.KeyText(first));

        Assert.Equal("CaAlreadyExists", Assert.Throws<EtcdCertificateException>(() => Import(second.Pem, Make.KeyText(second))).ErrorId);
        Assert.Equal(first.Pem, File.ReadAllText(_staging.CaCertificatePath));
        Assert.Equal(EtcdChange.Updated, Import(second.Pem, Make.KeyText(second), force: true).Status);
        Assert.Equal(Make.KeyText(second), File.ReadAllText(_staging.CaKeyPath));
        Assert.False(Import(first.Pem, null, force: true).HasKey);
        Assert.False(File.Exists(_staging.CaKeyPath));
        Assert.False(_staging.Ca.Read(Make.Now).HasKey);
    }

    [Fact]
    public void A_staged_key_without_its_certificate_accepts_only_the_matching_CA_certificate()
    {
        using PemWithKey source = Make.Ca();
        using PemWithKey stranger = Make.Ca();
        Import(source.Pem, Make.KeyText(source));
        File.Delete(_staging.CaCertificatePath);

        Assert.Equal(
            "CaAlreadyExists", Assert.Throws<EtcdCertificateException>(() => Import(stranger.Pem, Make.KeyText(stranger))).ErrorId);
        EtcdCertificateAuthority complete = Import(source.Pem, null);
        Assert.Equal((true, EtcdChange.Updated), (complete.HasKey, complete.Status));
    }

    [Fact]
    public void An_invalid_CA_is_not_imported()
    {
        using PemWithKey source = Make.Ca();
        using PemWithKey other = Make.Ca();
        using PemWithKey leaf = Make.Leaf(source, Make.Profile(KubeadmCertificates.PeerName));

        Assert.Equal("CertificateKeyMismatch", ImportError(source.Pem, Make.KeyText(other), Make.Now));
        Assert.Equal("CertificateNotCa", ImportError(leaf.Pem, Make.KeyText(leaf), Make.Now));
        Assert.Equal("CertificateExpired", ImportError(source.Pem, null, Make.Now.AddYears(11)));
        Assert.Equal("CertificateNotYetValid", ImportError(source.Pem, null, Make.Now.AddYears(-1)));
        Assert.Equal("CertificateUnreadable", ImportError("", null, Make.Now));
        Assert.Equal("KeyAlgorithmUnsupported", ImportError(Foreign.Ed25519Ca, null, Make.Now.AddDays(1)));
        Assert.Equal(
            "CertificateFileUnreadable",
            Assert.Throws<EtcdCertificateException>(() => _staging.Ca.Import(_temporary["none.crt"], null, Make.Now, false)).ErrorId);
        Assert.False(Directory.Exists(_staging.Path));
    }

    private static async Task<EtcdCertificateException> AssertWrong(string errorId, Func<Task> action)
    {
        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(action);
        Assert.Equal(errorId, error.ErrorId);
        Assert.NotNull(error.Subject);
        return error;
    }

    private Task<EtcdCertificateAuthority> Ensure() => Ensure(Make.Now);

    private Task<EtcdCertificateAuthority> Ensure(DateTimeOffset now) => _staging.Ca.EnsureAsync(_topology, now, default);

    private string ImportError(string certificate, string? key, DateTimeOffset now)
        => Assert.Throws<EtcdCertificateException>(() => Import(certificate, key, now: now)).ErrorId;

    private EtcdCertificateAuthority Import(string certificate, string? key, bool force = false, DateTimeOffset? now = null)
    {
        File.WriteAllText(_temporary["my-ca.crt"], certificate);
        File.WriteAllText(_temporary["my-ca.key"], key);
        return _staging.Ca.Import(_temporary["my-ca.crt"], key is null ? null : _temporary["my-ca.key"], now ?? Make.Now, force);
    }
}
