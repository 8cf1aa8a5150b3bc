using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>The progress of a CA rotation, which only the files in the staging folder record.</summary>
public sealed class StagedRotationTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();
    private readonly EtcdTopology _topology = Make.Topology();
    private readonly StagingFolder _staging;
    private readonly StagedRotation _rotation;

    public StagedRotationTests()
    {
        _staging = new StagingFolder(_temporary["staging"]);
        _rotation = new StagedRotation(_staging);
    }

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task Each_pass_sets_the_signing_CA_and_the_trust_bundle_and_the_old_key_is_deleted_at_the_end()
    {
        await BuildAsync();
        string oldPem = File.ReadAllText(_staging.CaCertificatePath);
        string oldKey = File.ReadAllText(_staging.CaKeyPath);
        Assert.Null(_rotation.CurrentPhase);

        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        Assert.Equal(EtcdCaRotationPhase.TrustBoth, _rotation.CurrentPhase);
        Assert.Equal(oldPem, File.ReadAllText(_staging.CaCertificatePath));
        string newPem = _rotation.TargetPem;

        foreach ((EtcdCaRotationPhase pass, string trusted) in new[]
        {
            (EtcdCaRotationPhase.TrustBoth, oldPem + newPem),
            (EtcdCaRotationPhase.Reissue, newPem + oldPem),
            (EtcdCaRotationPhase.RemoveOldCa, newPem),
        })
        {
            _rotation.Enter(pass, _topology);
            Assert.Equal(pass, _rotation.CurrentPhase);
            Assert.Equal(trusted, File.ReadAllText(_staging.CaCertificatePath));
            Assert.All(
                _topology.Members, m => Assert.Equal(trusted, File.ReadAllText(_staging.CertificatePath(m, KubeadmCertificates.CaName))));
            Assert.Equal(pass == EtcdCaRotationPhase.TrustBoth, File.ReadAllText(_staging.CaKeyPath) == oldKey);

            // During the rotation, the folder has a CA with its key, and member certificates that a trusted CA has signed.
            Assert.True(_staging.Ca.Read(Make.Now).HasKey);
            if (pass != EtcdCaRotationPhase.RemoveOldCa)
            {
                Assert.All(_topology.Members, m => Assert.Empty(_staging.Certificates(_topology, m, Make.Now).ToIssue()));
            }
        }

        _rotation.DeleteFiles();
        Assert.Null(_rotation.CurrentPhase);
        Assert.Equal(["pki/etcd/ca.crt", "pki/etcd/ca.key"], Files().Where(f => f.StartsWith("pki/", StringComparison.Ordinal)));
        Assert.DoesNotContain(Files(), file => File.ReadAllText(_temporary["staging/" + file]) == oldKey);
    }

    [Fact]
    public async Task A_rollback_runs_the_passes_with_the_CAs_swapped_and_restores_the_old_CA()
    {
        await BuildAsync();
        string oldPem = File.ReadAllText(_staging.CaCertificatePath);
        string oldKey = File.ReadAllText(_staging.CaKeyPath);
        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        var back = new StagedRotation(_staging, isRollback: true);
        foreach ((EtcdCaRotationPhase forward, EtcdCaRotationPhase begun) in new[]
        {
            (EtcdCaRotationPhase.TrustBoth, EtcdCaRotationPhase.Reissue),
            (EtcdCaRotationPhase.Reissue, EtcdCaRotationPhase.TrustBoth),
            (EtcdCaRotationPhase.RemoveOldCa, EtcdCaRotationPhase.TrustBoth),
        })
        {
            _rotation.Enter(forward, _topology);
            Assert.Equal(begun, back.CurrentPhase);
        }

        back.Enter(EtcdCaRotationPhase.RemoveOldCa, _topology);
        Assert.Equal((EtcdCaRotationPhase.RemoveOldCa, EtcdCaRotationPhase.TrustBoth), (back.CurrentPhase, _rotation.CurrentPhase));
        back.DeleteFiles();
        Assert.Null(_rotation.CurrentPhase);
        Assert.Equal((oldPem, oldKey), (File.ReadAllText(_staging.CaCertificatePath), File.ReadAllText(_staging.CaKeyPath)));
    }

    [Fact]
    public async Task The_new_CA_has_the_old_subject_and_a_new_serial_number_and_always_a_key_ID()
    {
        EtcdTopology old = _topology with { KubernetesVersion = "v1.17.17" };
        await _staging.Ca.EnsureAsync(old, Make.Now, TestContext.Current.CancellationToken);
        await _rotation.BeginAsync(old, Make.Now, TestContext.Current.CancellationToken);
        CertificateDocument before = CertificateDocument.TryRead(_rotation.OutgoingPem, out _)!;
        CertificateDocument after = CertificateDocument.TryRead(_rotation.TargetPem, out _)!;
        Assert.Equal(before.Subject, after.Subject);
        Assert.NotEqual(before.SerialNumber, after.SerialNumber);
        Assert.NotNull(after.SubjectKeyIdentifier);
    }

    [Fact]
    public async Task Every_key_of_a_rotation_is_private_and_removed_with_the_others()
    {
        await BuildAsync();
        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        string[] keys = [_temporary["staging/pki/etcd/old-ca.key"], _temporary["staging/pki/etcd/new-ca.key"]];
        foreach (string key in keys)
        {
            Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(key) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        }

        _staging.RemoveKeys(keepCaKey: true);
        Assert.All(keys, key => Assert.True(File.Exists(key)));
        Assert.Superset(keys.ToHashSet(), _staging.RemoveKeys(keepCaKey: false).ToHashSet());
        Assert.Empty(_staging.Remove().Remaining);
    }

    [Fact]
    public async Task A_missing_new_CA_key_can_be_supplied_as_ca_key_and_the_next_pass_keeps_it()
    {
        await BuildAsync();
        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        _rotation.Enter(EtcdCaRotationPhase.TrustBoth, _topology);
        string key = File.ReadAllText(_staging.CaPath("etcd/new-ca", ".key"));
        _staging.RemoveKeys(keepCaKey: false);
        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(() => _rotation.RequireKey(_topology));
        Assert.Equal("CaKeyMissing", error.ErrorId);
        Assert.DoesNotContain("-IncludeCaKey", error.RecommendedAction, StringComparison.Ordinal);

        File.WriteAllText(_staging.CaKeyPath, key);
        _rotation.RequireKey(_topology);
        _rotation.Enter(EtcdCaRotationPhase.Reissue, _topology);
        Assert.Equal(key, File.ReadAllText(_staging.CaKeyPath));
    }

    // Each case is a cleanup that was killed after it had deleted these files.
    [Theory]
    [InlineData("new-ca.crt")]
    [InlineData("new-ca.crt", "old-ca.key")]
    [InlineData("new-ca.crt", "old-ca.key", "new-ca.key")]
    public async Task An_interrupted_cleanup_is_finished_and_not_mistaken_for_a_new_rotation(params string[] deleted)
    {
        await BuildAsync();
        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        _rotation.Enter(EtcdCaRotationPhase.RemoveOldCa, _topology);
        Assert.False(_rotation.IsCleanupPending);
        string own = File.ReadAllText(_staging.CaKeyPath);
        foreach (string file in deleted)
        {
            File.Delete(_temporary["staging/pki/etcd/" + file]);
        }

        Assert.True(_rotation.IsCleanupPending);
        Assert.Throws<EtcdCertificateException>(() => _rotation.Enter(EtcdCaRotationPhase.RemoveOldCa, _topology));
        _rotation.DeleteFiles();
        Assert.False(_rotation.IsCleanupPending);
        Assert.Equal(own, File.ReadAllText(_staging.CaKeyPath));
    }

    [Fact]
    public async Task A_CA_whose_key_is_lost_can_still_be_rotated()
    {
        await BuildAsync();
        File.Delete(_staging.CaKeyPath);
        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        _rotation.Enter(EtcdCaRotationPhase.TrustBoth, _topology);
        Assert.False(File.Exists(_staging.CaKeyPath));
        _rotation.Enter(EtcdCaRotationPhase.Reissue, _topology);
        Assert.True(_staging.Ca.Read(Make.Now).HasKey);
    }

    [Theory]
    [InlineData(EtcdCaRotationPhase.Reissue, false)]
    [InlineData(EtcdCaRotationPhase.RemoveOldCa, true)]
    public async Task A_rollback_remembers_until_its_cleanup_whether_the_old_CA_was_removed(EtcdCaRotationPhase reached, bool wasDropped)
    {
        await BuildAsync();
        await _rotation.BeginAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        _rotation.Enter(reached, _topology);

        var back = new StagedRotation(_staging, isRollback: true);
        back.Enter(EtcdCaRotationPhase.TrustBoth, _topology);
        Assert.Equal(wasDropped, back.WasOldDropped);
        back.DeleteFiles();
        Assert.False(back.WasOldDropped);
    }

    private async Task BuildAsync()
    {
        await _staging.Ca.EnsureAsync(_topology, Make.Now, TestContext.Current.CancellationToken);
        foreach (EtcdMember member in _topology.Members)
        {
            await _staging.Certificates(_topology, member, Make.Now)
                .EnsureAsync(CertificateReplacement.None, TestContext.Current.CancellationToken);
        }
    }

    private IEnumerable<string> Files() => Directory.EnumerateFiles(_staging.Path, "*", SearchOption.AllDirectories)
        .Select(f => Path.GetRelativePath(_staging.Path, f).Replace('\\', '/')).Order(StringComparer.Ordinal);
}
