using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Import;

/// <summary>Refreshes a staging folder after a colleague changed the cluster. The hosts have the files of the colleague's folder.</summary>
public sealed class RefreshedStagingTests : IDisposable
{
    private static readonly EtcdTopology Topology = Make.Topology() with { InitialClusterToken = "token" };

    private readonly TemporaryFolder _files = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task A_renewed_certificate_replaces_the_staged_one_and_only_the_keys_of_its_member_are_deleted()
    {
        StagingFolder own = await StageAsync("own");
        EtcdMember renewed = Topology.Members[0];
        EtcdMember unchanged = Topology.Members[1];
        string oldKey = File.ReadAllText(own.KeyPath(renewed, KubeadmCertificates.ServerName));
        string oldCertificate = File.ReadAllText(own.CertificatePath(renewed, KubeadmCertificates.ServerName));
        await own.Certificates(Topology, renewed, Make.Now).EnsureAsync(CertificateReplacement.All, Token);
        ImportedCertificates onHosts = CertificatesOf(own, Topology);
        File.WriteAllText(own.KeyPath(renewed, KubeadmCertificates.ServerName), oldKey);
        File.WriteAllText(own.CertificatePath(renewed, KubeadmCertificates.ServerName), oldCertificate);

        new ImportedStaging(own, Topology, onHosts, text => Assert.Fail($"{text}")).Write(Make.Now);

        Assert.Equal(onHosts.MemberCertificates[renewed.Name], CertificatesOf(own, Topology).MemberCertificates[renewed.Name]);
        Assert.All(KubeadmCertificates.LeafNames, name => Assert.Equal(
            (false, true), (File.Exists(own.KeyPath(renewed, name)), File.Exists(own.KeyPath(unchanged, name)))));
    }

    [Fact]
    public async Task An_unreachable_member_keeps_its_staged_keys_although_only_an_old_etcd_accepts_its_certificate()
    {
        EtcdTopology topology = Topology with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256 };
        StagingFolder own = new(_files["own"]);
        EtcdMember member = topology.Members[0];
        await own.Ca.EnsureAsync(topology, Make.Now, Token);
        await own.Certificates(topology, member, Make.Now).EnsureAsync(CertificateReplacement.All, Token);
        string path = own.CertificatePath(member, KubeadmCertificates.ServerName);
        File.WriteAllText(path, OddCertificate.Of(File.ReadAllText(path), File.ReadAllText(own.CaKeyPath)));

        new ImportedStaging(own, topology, CertificatesOf(own, topology with { Members = [] }), text => Assert.Fail($"{text}"))
            .Write(Make.Now);

        Assert.True(File.Exists(own.KeyPath(member, KubeadmCertificates.HealthcheckClientName)));
    }

    [Fact]
    public async Task The_folder_of_a_renamed_member_is_removed()
    {
        StagingFolder own = await StageAsync("own");
        EtcdTopology renamed = Topology with { Members = [.. Topology.Members.Take(2), Topology.Members[2] with { Name = "third" }] };
        await own.Certificates(renamed, renamed.Members[2], Make.Now).EnsureAsync(CertificateReplacement.All, Token);

        new ImportedStaging(own, renamed, CertificatesOf(own, renamed), text => Assert.Fail($"{text}")).Write(Make.Now);

        Assert.False(Directory.Exists(_files["own/infra2"]));
        Assert.Equal("third", StagedTopology.Read(own.Path).Members[2].Name);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task After_a_CA_rotation_the_old_CA_key_is_retired_and_never_deleted(bool includesCaKey)
    {
        StagingFolder own = await StageAsync("own"), colleague = await StageAsync("colleague");
        string oldKey = File.ReadAllText(own.CaKeyPath);
        byte[]? newKey = includesCaKey ? File.ReadAllBytes(colleague.CaKeyPath) : null;
        ImportedCertificates onHosts = CertificatesOf(colleague, Topology) with { CaKey = newKey?.ToArray() };

        new ImportedStaging(own, Topology, onHosts, _ => { }).Write(Make.Now);

        Assert.Equal(oldKey, File.ReadAllText(own.CaPath(Assert.Single(own.RetiredCas), ".key")));
        Assert.Equal(onHosts.CaPem, File.ReadAllText(own.CaCertificatePath));
        Assert.Equal(newKey, File.Exists(own.CaKeyPath) ? File.ReadAllBytes(own.CaKeyPath) : null);
    }

    private static ImportedCertificates CertificatesOf(StagingFolder folder, EtcdTopology topology) => new(
        File.ReadAllText(folder.CaCertificatePath),
        topology.Members.ToDictionary(
            member => member.Name,
            IReadOnlyDictionary<string, string> (member)
                => KubeadmCertificates.LeafNames.ToDictionary(
                    name => name, name => File.ReadAllText(folder.CertificatePath(member, name)))));

    private async Task<StagingFolder> StageAsync(string name)
    {
        var folder = new StagingFolder(_files[name]);
        TopologyRecorder.WriteStaged(Topology, folder.Path);
        await folder.Ca.EnsureAsync(Topology, Make.Now, Token);
        foreach (EtcdMember member in Topology.Members)
        {
            await folder.Certificates(Topology, member, Make.Now).EnsureAsync(CertificateReplacement.All, Token);
        }

        return folder;
    }
}
