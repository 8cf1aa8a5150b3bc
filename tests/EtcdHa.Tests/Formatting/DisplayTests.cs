using EtcdHa.Formatting;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

public sealed class DisplayTests : IDisposable
{
    // The core can be resolved only after the module is imported.
    private readonly PowerShellSession _session = new();

    private static readonly EtcdTopology Topology = new()
    {
        Members = [.. Enumerable.Range(0, 5).Select(i => new EtcdMember($"infra{i}", $"10.0.0.{6 + i}"))],
        KubernetesVersion = "v1.33.13",
    };

    public void Dispose() => _session.Dispose();

    [Theory]
    [InlineData(0.0121276, "12.1ms")]
    [InlineData(0.00001, "0s")]
    [InlineData(0.99996, "1s")]
    [InlineData(5.0066037, "5.01s")]
    [InlineData(65.001, "1m5s")]
    public void A_duration_is_rounded_to_its_significant_digits(double seconds, string text)
        => Assert.Equal(text, Display.Took(TimeSpan.FromSeconds(seconds)));

    [Fact]
    public void All_members_are_shown_and_not_only_the_first_four() =>
        Assert.Equal("infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8, infra3=10.0.0.9, infra4=10.0.0.10", Display.Members(Topology));

    [Fact]
    public void The_views_of_a_topology_and_its_members_show_no_password()
    {
        string shown = string.Concat(_session.Invoke("""
            $member = New-EtcdMember infra0 10.0.0.6 -ExtraArgs discovery-user=root:sesame
            $topology = New-EtcdTopology $member -ExtraArgs discovery-password=sesame -ExtraEnvs GOGC=50, A_TOKEN=sesame
            $topology, $member | ForEach-Object { $_ | Out-String -Width 200 }
            """).Output);

        Wording.Mentions(shown, "discovery-user=", "discovery-password=", "GOGC=50", "A_TOKEN=");
        Assert.DoesNotContain("sesame", shown, StringComparison.Ordinal);
    }

    [Fact]
    public void Default_settings_are_shown_instead_of_blanks()
    {
        Assert.Equal("default", Display.OrDefault(null));
        Assert.Equal("2379", Display.OrDefault(2379));
        Assert.Equal("a, b", Display.OrDefault(new[] { "a", "b" }));
        Assert.Equal("default", Display.Ssh(new EtcdSshSettings()));
        Wording.Approve(Display.Ssh(new EtcdSshSettings
        {
            User = "ubuntu",
            IdentityFile = ["k1", "k2"],
            ConnectTimeout = TimeSpan.FromSeconds(10),
        }));
    }

    [Fact]
    public void The_full_image_name_is_shown_and_an_unknown_version_gives_empty_text()
    {
        Assert.Equal("x", Display.ImageTag(Topology with { ImageTag = "x" }));
        Assert.Equal("registry.k8s.io (default)", Display.ImageRepository(Topology));
        Assert.StartsWith("3.5", Display.ImageTag(Topology));
        Assert.Equal("", Display.ImageTag(Topology with { KubernetesVersion = "v9.9.9" }));
    }

    [Fact]
    public void Validity_and_algorithm_are_written_as_kubeadm_writes_them()
    {
        Assert.Equal("8760h", Display.Duration(Topology.CertificateValidityPeriod));
        Assert.Equal("ECDSA-P256", Display.Algorithm(EtcdKeyAlgorithm.EcdsaP256));
        Assert.Equal("", Display.Algorithm(null));
    }

    [Fact]
    public void An_omitted_token_and_a_token_that_is_not_generated_yet_are_shown_differently()
    {
        Assert.Equal("t", Display.Token(Topology with { InitialClusterToken = "t" }));
        Assert.Contains("etcd-cluster", Display.Token(Topology), StringComparison.Ordinal);
        Assert.Contains(
            "New-EtcdKubeadmConfig", Display.Token(Topology with { InitialClusterTokenGenerated = true }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd/server", "etcd/server.crt")]
    [InlineData("apiserver-etcd-client", "apiserver-etcd-client.crt")]
    public void A_certificate_is_grouped_by_its_members_folder(string name, string file)
    {
        string folder = Path.Combine(Path.GetTempPath(), "infra0", "pki");
        Assert.Equal(folder, Display.Group(ViewTests.Certificate(name, Path.Combine(folder, file))));
    }
}
