using System.Security.Cryptography;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>A member's certificates. The case numbers refer to golden/reuse-kubeadm-1.36.3.txt.</summary>
public sealed class CertificateSetTests : IAsyncLifetime
{
    private readonly TemporaryFolder _temporary = new();
    private readonly StagingFolder _staging;
    private readonly EtcdTopology _topology = Make.Topology();

    public CertificateSetTests() => _staging = new StagingFolder(_temporary["staging"]);

    private EtcdMember Infra0 => _topology.Members[0];

    private string ServerCertificate => _staging.CertificatePath(Infra0, KubeadmCertificates.ServerName);

    private string ServerKey => _staging.KeyPath(Infra0, KubeadmCertificates.ServerName);

    public async ValueTask InitializeAsync() => await _staging.Ca.EnsureAsync(_topology, Make.Now, default);

    public ValueTask DisposeAsync()
    {
        _temporary.Dispose();
        return default;
    }

    [Fact]
    public async Task A_new_set_is_returned_with_its_paths_and_subjects_and_SANs()
    {
        EtcdCertificateSet set = await Ensure();

        Assert.Equal(EtcdChange.Created, set.Status);
        Assert.Equal(KubeadmCertificates.LeafNames, set.Certificates.Select(c => c.Name));
        Assert.Equal(_staging.CertificatesFolder(Infra0), set.Path);
        Assert.Equal(_staging.Path, set.StagingPath);
        EtcdCertificate server = set.Certificates[0];
        Assert.Equal((ServerCertificate, ServerKey, "CN=infra0"), (server.Path, server.KeyPath, server.Subject));
        Assert.Equal(["infra0", "localhost", "10.0.0.6", "127.0.0.1", "::1"], server.SubjectAlternativeName);
        Assert.Equal(new DateTimeOffset(2027, 11, 23, 5, 19, 51, TimeSpan.Zero), set.NotAfter);
        Assert.Equal(
            File.ReadAllText(_staging.CaCertificatePath), File.ReadAllText(_staging.CertificatePath(Infra0, KubeadmCertificates.CaName)));
    }

    // Case 1.
    [Fact]
    public async Task A_second_run_keeps_every_byte()
    {
        await Ensure();
        Dictionary<string, string> before = Contents();
        EtcdCertificateSet second = await Ensure();

        Assert.Equal(EtcdChange.Unchanged, second.Status);
        Assert.All(second.Certificates, c => Assert.Equal(EtcdChange.Unchanged, c.Status));
        Assert.Equal(before, Contents());
        Assert.Equal(EtcdChange.Unchanged, _staging.Certificates(_topology, Infra0, Make.Now).Find([])!.Status);
    }

    // Case 2: kubeadm does not check the key.
    [Fact]
    public async Task A_missing_key_is_refused()
    {
        await Ensure();
        File.Delete(ServerKey);

        Wording.Approve(await Findings());
    }

    [Fact]
    public async Task A_set_whose_keys_were_all_removed_has_its_own_error_and_can_be_reissued()
    {
        await Ensure();
        foreach (string key in Directory.GetFiles(
            Path.GetDirectoryName(Path.GetDirectoryName(ServerKey))!, "*.key", SearchOption.AllDirectories))
        {
            File.Delete(key);
        }

        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(() => Ensure());
        Assert.Equal("CertificateKeysRemoved", error.ErrorId);
        Assert.Equal(EtcdChange.Updated, (await Ensure(CertificateReplacement.All)).Status);
    }

    // Case 3: kubeadm stops with an error.
    [Fact]
    public async Task A_key_without_certificate_gets_one_and_is_kept()
    {
        await Ensure();
        string key = File.ReadAllText(ServerKey);
        File.Delete(ServerCertificate);
        EtcdCertificateSet set = await Ensure();

        Assert.Equal(EtcdChange.Updated, set.Status);
        Assert.Equal(
            [EtcdChange.Created, EtcdChange.Unchanged, EtcdChange.Unchanged, EtcdChange.Unchanged], set.Certificates.Select(c => c.Status));
        Assert.Equal(key, File.ReadAllText(ServerKey));
        Assert.Equal(EtcdChange.Unchanged, (await Ensure()).Status);
    }

    [Fact]
    public async Task A_PKCS8_key_without_certificate_is_kept_and_written_as_kubeadm_writes_keys()
    {
        await Ensure();
        string key = File.ReadAllText(ServerKey);
        using ECDsa ec = ECDsa.Create();
        ec.ImportFromPem(key);
        File.WriteAllText(ServerKey, ec.ExportPkcs8PrivateKeyPem());
        File.Delete(ServerCertificate);
        await Ensure();

        Assert.Equal(key, File.ReadAllText(ServerKey));
    }

    [Fact]
    public async Task A_key_without_certificate_that_cannot_be_used_is_refused()
    {
        await Ensure();
        File.Delete(ServerCertificate);
        File.WriteAllText(ServerKey, "x");
        Wording.Approve(await Findings());

        using RSA rsa = RSA.Create(2048);
        File.WriteAllText(ServerKey, rsa.ExportRSAPrivateKeyPem());
        Wording.Approve(await Findings());
        Assert.Equal(EtcdChange.Updated, (await Ensure(CertificateReplacement.Invalid)).Status);
    }

    // Case 4: kubeadm does not compare SANs.
    [Fact]
    public async Task Other_SANs_are_refused_and_both_certificates_named()
    {
        await Ensure();
        EtcdTopology changed = _topology with { ServerCertSans = ["infra0.example.com"], PeerCertSans = ["10.9.9.9"] };

        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(
            () => _staging.Certificates(changed, Infra0, Make.Now).EnsureAsync(CertificateReplacement.None, default));
        Assert.Equal("CertificateSetInvalid", error.ErrorId);
        Assert.Equal(Infra0, error.Subject);
        Assert.Contains("etcd/server.crt: SAN missing: DNS infra0.example.com", error.Message, StringComparison.Ordinal);
        Assert.Contains("etcd/peer.crt: SAN missing: IP 10.9.9.9", error.Message, StringComparison.Ordinal);
    }

    // Case 5.
    [Fact]
    public async Task Without_the_CA_key_a_valid_set_is_kept()
    {
        await Ensure();
        File.Delete(_staging.CaKeyPath);
        Assert.Equal(EtcdChange.Unchanged, (await Ensure()).Status);
    }

    // Case 6.
    [Fact]
    public async Task Without_the_CA_key_no_certificate_is_issued()
    {
        File.Delete(_staging.CaKeyPath);
        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(() => Ensure());

        Assert.Equal("CaKeyMissing", error.ErrorId);
        Assert.Contains(
            "infra0: etcd/server, etcd/peer, etcd/healthcheck-client, apiserver-etcd-client", error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_temporary["staging/infra0"]));
    }

    [Fact]
    public void The_advised_download_of_the_CA_key_does_not_overwrite_the_topology_file()
    {
        TopologyRecorder.WriteStaged(_topology, _staging.Path);

        string action =
            _staging.Ca.KeyMissing(_topology with { Path = _temporary["etcd.yaml"] }, Infra0, [], _topology.Members).RecommendedAction;

        Assert.Contains($"  Import-EtcdCluster '{_temporary["etcd.yaml"]}' -IncludeCaKey", action, StringComparison.Ordinal);
        Assert.DoesNotContain("-Refresh", action, StringComparison.Ordinal);
    }

    // Case 11.
    [Fact]
    public async Task Without_a_CA_no_certificate_is_issued()
    {
        _staging.Remove();
        Assert.Equal("CaNotFound", (await Assert.ThrowsAsync<EtcdCertificateException>(() => Ensure())).ErrorId);
    }

    // Case 8.
    [Fact]
    public async Task A_set_of_another_CA_is_refused_and_replaced_on_demand()
    {
        await Ensure();
        using PemWithKey other = Make.Ca();
        File.WriteAllText(_temporary["other.crt"], other.Pem);
        File.WriteAllText(_temporary["other.key"], Make.KeyText(other));
        _staging.Ca.Import(_temporary["other.crt"], _temporary["other.key"], Make.Now, force: true);

        IReadOnlyList<string> findings = await Findings();
        Wording.Approve(findings[0]);
        Wording.Approve(findings[1]);
        Assert.Equal(5, findings.Count);
        Assert.Equal(EtcdChange.Updated, (await Ensure(CertificateReplacement.Invalid)).Status);
        Assert.Equal(EtcdChange.Unchanged, (await Ensure()).Status);
    }

    // Case 9.
    [Fact]
    public async Task Expired_certificates_are_refused()
    {
        await Ensure();
        IReadOnlyList<string> findings = await Findings(Make.Now.AddYears(2));
        Assert.Equal(4, findings.Count);
        Wording.Approve(findings[0]);
    }

    // Case 10.
    [Fact]
    public async Task An_unreadable_certificate_is_refused()
    {
        await Ensure();
        File.WriteAllText(ServerCertificate, "garbage\n");
        Wording.Approve(await Findings());
    }

    // Case 13: kubeadm does not compare key and certificate.
    [Fact]
    public async Task Another_members_key_is_refused()
    {
        await Ensure();
        await _staging.Certificates(_topology, _topology.Members[1], Make.Now).EnsureAsync(CertificateReplacement.None, default);
        File.Copy(_staging.KeyPath(_topology.Members[1], KubeadmCertificates.ServerName), ServerKey, overwrite: true);

        Wording.Approve(await Findings());
    }

    [Fact]
    public async Task A_refusal_changes_nothing()
    {
        await Ensure();
        File.Delete(ServerKey);
        File.Delete(_staging.CertificatePath(Infra0, KubeadmCertificates.PeerName));
        Dictionary<string, string> before = Contents();
        await Findings();

        Assert.Equal(before, Contents());
    }

    [Fact]
    public async Task Only_invalid_certificates_are_reissued()
    {
        await Ensure();
        Dictionary<string, string> before = Contents();
        EtcdTopology changed = _topology with { ServerCertSans = ["infra0.example.com"] };
        EtcdCertificateSet set =
            await _staging.Certificates(changed, Infra0, Make.Now).EnsureAsync(CertificateReplacement.Invalid, default);

        Assert.Equal(EtcdChange.Updated, set.Status);
        Assert.Equal(
            [EtcdChange.Updated, EtcdChange.Unchanged, EtcdChange.Unchanged, EtcdChange.Unchanged], set.Certificates.Select(c => c.Status));
        Assert.Equal(
            [ServerCertificate, ServerKey],
            Contents().Where(f => before[f.Key] != f.Value).Select(f => f.Key).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task All_certificates_are_reissued_on_request()
    {
        await Ensure();
        Dictionary<string, string> before = Contents();
        EtcdCertificateSet set = await Ensure(CertificateReplacement.All);

        Assert.Equal(EtcdChange.Updated, set.Status);
        Assert.Equal(8, Contents().Count(f => before[f.Key] != f.Value));
        Assert.Equal(EtcdChange.Unchanged, (await Ensure()).Status);
    }

    [Integration]
    [Fact]
    public async Task A_canceled_run_writes_nothing()
    {
        using CancellationTokenSource source = new();
        Task<EtcdCertificateSet> run = _staging.Certificates(Make.Topology(EtcdKeyAlgorithm.Rsa3072), Infra0, Make.Now)
            .EnsureAsync(CertificateReplacement.None, source.Token);
        await source.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.False(Directory.Exists(_temporary["staging/infra0"]));
    }

    [Fact]
    public async Task Certificates_for_several_members_can_be_issued_in_parallel()
    {
        EtcdCertificateSet[] sets = await Task.WhenAll(
            _topology.Members.Select(m => _staging.Certificates(_topology, m, Make.Now).EnsureAsync(CertificateReplacement.None, default)));

        Assert.All(sets, s => Assert.Equal(EtcdChange.Created, s.Status));
        Assert.Equal(12, sets.SelectMany(s => s.Certificates).Select(c => c.SerialNumber).Distinct().Count());
    }

    private async Task<IReadOnlyList<string>> Findings(DateTimeOffset? now = null)
    {
        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(() => Ensure(CertificateReplacement.None, now));
        Assert.Equal("CertificateSetInvalid", error.ErrorId);
        return [.. error.Message.Split("\n  ").Skip(1)];
    }

    private Task<EtcdCertificateSet> Ensure(CertificateReplacement replacement = CertificateReplacement.None, DateTimeOffset? now = null)
        => _staging.Certificates(_topology, Infra0, now ?? Make.Now).EnsureAsync(replacement, default);

    private Dictionary<string, string> Contents()
        => Directory.EnumerateFiles(_temporary["staging/infra0"], "*", SearchOption.AllDirectories).ToDictionary(f => f, File.ReadAllText);
}
