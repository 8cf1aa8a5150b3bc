using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using static EtcdHa.Core.Tests.Documents.Pki.CompanyCa;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>etcd gives full access to the clients of every CA in its CA file, so an import must not trust a chain.</summary>
public sealed class CaChainImportTests : IDisposable
{
    private static readonly string Chain = Own.Pem + Issuing.Pem + Root.Pem;

    private readonly TemporaryFolder _temporary = new();
    private readonly StagingFolder _staging;
    private IReadOnlyList<string> _warnings = [];

    public CaChainImportTests() => _staging = new StagingFolder(_temporary["staging"]);

    private string Staged => File.ReadAllText(_staging.CaCertificatePath);

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData("etcd issuing root", true)]
    [InlineData("root issuing etcd", true)]
    [InlineData("laptops etcd root", true)]
    [InlineData("etcd issuing root", false)]
    [InlineData("root issuing etcd", false)]
    [InlineData("issuing etcd root etcd", false)]
    public void Only_the_certificate_of_the_key_or_else_the_lowest_of_the_chain_is_trusted(string names, bool hasKey)
    {
        Assert.Equal(Own.Subject, Import(FileOf(names), hasKey ? Own.Key : null).Subject);

        Assert.Equal(Own.Pem, Staged);
    }

    [Fact]
    public void The_warnings_say_what_was_left_out_and_who_has_access_but_not_again_for_the_key_alone()
    {
        Import(Chain, null);
        Wording.Approve(string.Join('\n', _warnings));

        Import(Own.Pem, Own.Key);
        Assert.Empty(_warnings);
    }

    [Fact]
    public void A_converted_PFX_file_serves_as_certificate_and_as_key()
    {
        string converted = $"Bag Attributes\n{Root.Pem}Bag Attributes\n{Own.Pem}{Issuing.Pem}Key Attributes\n{Own.Key}\n";

        Assert.True(Import(converted, converted).HasKey);

        Assert.Equal(Own.Pem, Staged);
    }

    [Theory]
    [InlineData("etcd laptops issuing root", false)]
    [InlineData("etcd root", false)]
    [InlineData("etcd renewed issuing", false)]
    [InlineData("etcd renewed issuing", true)]
    public void A_file_with_several_candidates_is_refused_and_nothing_is_written(string names, bool hasKey)
    {
        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(() => Import(FileOf(names), hasKey ? Own.Key : null));

        Assert.Equal("CaAmbiguous", error.ErrorId);
        Wording.Mentions(error.Message, Own.Subject);
        Assert.False(Directory.Exists(_staging.Path));
    }

    [Fact]
    public void The_chain_of_a_server_certificate_is_not_taken_for_a_CA() => Assert.Equal(
        "CertificateNotCa",
        Assert.Throws<EtcdCertificateException>(() => Import(Issuing.Pem + Issuing.Sign(Make.Profile("etcd/server")), null)).ErrorId);

    [Fact]
    public void A_chain_without_the_certificate_of_the_key_is_refused()
        => Assert.Equal("CertificateKeyMismatch", Assert.Throws<EtcdCertificateException>(() => Import(Chain, Laptops.Key)).ErrorId);

    [Fact]
    public void A_chain_with_a_damaged_certificate_is_refused_because_that_one_may_be_the_lowest() => Assert.Equal(
        "CertificateUnreadable",
        Assert.Throws<EtcdCertificateException>(() => Import(Root.Pem + Pem.Write(Pem.Certificate, [1, 2, 3]), null)).ErrorId);

    [Theory]
    [InlineData("etcd", false)]
    [InlineData("etcd", true)]
    [InlineData("root etcd laptops", true)]
    [InlineData("renewed etcd", false)]
    public void An_import_of_the_key_leaves_the_CA_file_of_an_existing_cluster_as_it_is(string names, bool force)
    {
        string onHosts = "# From the company.\n" + Own.Pem + Root.Pem;
        StageCluster(onHosts);

        Assert.True(Import(FileOf(names), Own.Key, force).HasKey);

        Assert.Equal(onHosts, Staged);
        Wording.Mentions(_warnings[^1], Root.Subject, "kept");
    }

    [Fact]
    public void An_existing_cluster_keeps_its_other_CAs_when_another_one_of_them_becomes_the_signer()
    {
        StageCluster(Root.Pem + Own.Pem);

        Import(Own.Pem, Own.Key, force: true);

        Assert.Equal(Own.Pem + Root.Pem, Staged);
    }

    [Fact]
    public void A_chain_that_was_staged_by_hand_for_a_new_cluster_is_replaced_only_by_force()
    {
        _staging.Files.WriteText(_staging.CaCertificatePath, Chain);
        EtcdTopology topology = Make.Topology();
        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(
            () => StagedPlan.Inspect(topology, [], _staging.Path, Make.Now, keys: null));
        Assert.Equal("CaFileHasFurtherCas", error.ErrorId);
        Wording.Mentions($"{error.Message} {error.Advice}", Root.Subject, "-ReplaceCa");

        Import(Chain, Own.Key);
        Assert.Equal(Chain, Staged);

        Import(Chain, Own.Key, force: true);
        Assert.Equal(Own.Pem, Staged);
    }

    [Fact]
    public async Task A_chain_in_the_folder_of_a_member_is_not_copied_to_a_new_cluster()
    {
        EtcdTopology topology = Make.Topology();
        EtcdMember[] first = [topology.Members[0]];
        StagedPlan plan = StagedPlan.Inspect(topology, first, _staging.Path, Make.Now, keys: null);
        await plan.ApplyAsync(isCertificate: false, Make.Now, _ => { }, TestContext.Current.CancellationToken);
        await plan.ApplyAsync(isCertificate: true, Make.Now, _ => { }, TestContext.Current.CancellationToken);
        File.AppendAllText(_staging.CertificatePath(first[0], KubeadmCertificates.CaName), Root.Pem);

        Assert.Equal(
            "CaFileHasFurtherCas", Assert.Throws<EtcdCertificateException>(() => StagedPlan.Read(topology, first, _staging.Path)).ErrorId);
    }

    [Fact]
    public void A_restore_keeps_every_CA_of_the_cluster_and_puts_the_signer_first()
    {
        File.WriteAllText(_temporary["ca.crt"], Root.Pem + Own.Pem);
        File.WriteAllText(_temporary["ca.key"], Own.Key);

        _staging.Ca.Import(_temporary["ca.crt"], _temporary["ca.key"], Make.Now, force: false, isInUse: true);

        Assert.Equal(Own.Pem + Root.Pem, Staged);
    }

    private static string FileOf(string names) => string.Concat(names.Split(' ').Select(name => name switch
    {
        "root" => Root.Pem,
        "issuing" => Issuing.Pem,
        "laptops" => Laptops.Pem,
        "renewed" => Renewed.Pem,
        _ => Own.Pem,
    }));

    private void StageCluster(string cas)
    {
        TopologyRecorder.WriteStaged(Make.Topology() with { ClusterId = "beef" }, _staging.Path);
        _staging.Files.WriteText(_staging.CaCertificatePath, cas);
    }

    private EtcdCertificateAuthority Import(string certificates, string? key, bool force = false)
    {
        File.WriteAllText(_temporary["ca.crt"], certificates);
        File.WriteAllText(_temporary["ca.key"], key);
        var ca = new StagedCa(_staging);
        _warnings = ca.ImportWarnings;
        return ca.Import(_temporary["ca.crt"], key is null ? null : _temporary["ca.key"], Make.Now, force);
    }
}
