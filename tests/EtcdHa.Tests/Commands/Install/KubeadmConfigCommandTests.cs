namespace EtcdHa.Tests.Commands;

public sealed class KubeadmConfigCommandTests : CommandTest
{
    private const string GuideTopology = "0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" } | New-EtcdTopology";

    [Theory]
    [InlineData("v1.13.12", "v1beta1")]
    [InlineData("v1.20.2", "v1beta2")]
    [InlineData("v1.30.14", "v1beta3")]
    [InlineData("v1.36.3", "v1beta4")]
    public void The_API_version_follows_the_Kubernetes_version(string version, string api)
    {
        Run(
            $"$topology = {GuideTopology} -KubernetesVersion {version} -HealthCheckTimeout 10m; "
            + $"$configs = $topology | New-EtcdKubeadmConfig -StagingPath ./a");
        Assert.Equal(api, One<string>("$configs[0].ApiVersion"));
        Assert.Equal(api, One<string>("$topology.KubeadmApiVersion"));
    }

    [Fact]
    public void ClusterConfigurationOnly_omits_InitConfiguration_and_is_refused_for_new_versions()
    {
        Assert.DoesNotContain(
            "InitConfiguration",
            One<string>(
                $"({GuideTopology} -KubernetesVersion v1.20.2 | New-EtcdKubeadmConfig -Member infra0 -ClusterConfigurationOnly).Content"),
            StringComparison.Ordinal);
        Refusal(
            $"{GuideTopology} | New-EtcdKubeadmConfig -StagingPath ./none -ClusterConfigurationOnly",
            "ClusterConfigurationOnlyUnsupported",
            "NewEtcdKubeadmConfig");
        Assert.False(Directory.Exists(Folder["none"]));
    }

    [Fact]
    public void ExtraEnv_accepts_text_or_a_hashtable_with_a_field_path()
    {
        EtcdTopology topology =
            One<EtcdTopology>($"{GuideTopology} -ExtraEnvs GOMAXPROCS=2, @{{ Name = 'POD_IP'; FieldPath = 'status.podIP' }}");

        Assert.Equal([new("GOMAXPROCS", "2"), new() { Name = "POD_IP", FieldPath = "status.podIP" }], topology.ExtraEnvs);
    }

    [Fact]
    public void The_external_config_is_returned_as_text_and_is_written_to_a_file_if_a_path_is_given()
    {
        Run(
            $"$topology = {GuideTopology}; $text = $topology | New-EtcdExternalConfig; "
            + $"$file = $topology | New-EtcdExternalConfig ./kubeadm-config.yaml");

        string text = One<string>("$text.Content");
        Assert.Contains("    external:\n        endpoints:\n        - https://10.0.0.6:2379\n", text, StringComparison.Ordinal);
        Assert.Equal(text, File.ReadAllText(Folder["kubeadm-config.yaml"]));
        Assert.Equal(EtcdChange.Created, One<EtcdExternalConfig>("$file").Status);
        Assert.Equal(EtcdChange.Unchanged, One<EtcdExternalConfig>("$topology | New-EtcdExternalConfig ./kubeadm-config.yaml").Status);
        Refusal(
            "$topology | New-EtcdExternalConfig ./kubeadm-config.yaml -ApiVersion v1beta3", "FileAlreadyExists", "NewEtcdExternalConfig");
        Assert.Equal(
            EtcdChange.Updated,
            One<EtcdExternalConfig>("$topology | New-EtcdExternalConfig ./kubeadm-config.yaml -ApiVersion v1beta3 -Force").Status);
    }

    [Theory]
    [InlineData("-KubernetesVersion v1.34.3 -ImageTag 3.5.16-0", "", 1, 1)]
    [InlineData("-KubernetesVersion v1.33.4", "-KubernetesVersion v1.34.3", 0, 1)]
    [InlineData("-KubernetesVersion v1.33.4", "-KubernetesVersion v1.34.0", 0, 0)]
    [InlineData("-KubernetesVersion v1.34.3 -ImageTag 3.5.24-0", "", 0, 0)]
    public void An_etcd_that_kubeadm_would_refuse_is_a_warning_with_the_upgrade_command(
        string topology, string config, int ofTopology, int ofConfig)
    {
        Run($"$null = {GuideTopology} {topology} -WarningVariable first | New-EtcdExternalConfig {config} -WarningVariable second");

        const string Count = "@({0} | Where-Object Message -like '*such as 3.5.24*').Count";
        Assert.Equal(ofTopology, One<int>(Count.Replace("{0}", "$first", StringComparison.Ordinal)));
        Assert.Equal(ofConfig, One<int>(Count.Replace("{0}", "$second", StringComparison.Ordinal)));
    }

    [Fact]
    public void Piped_member_results_give_one_external_config_per_cluster() =>
        Assert.Single(All<EtcdExternalConfig>($"{GuideTopology} | New-EtcdKubeadmConfig | New-EtcdExternalConfig"));

    [Fact]
    public void An_external_config_for_an_unsupported_Kubernetes_version_is_refused() =>
        Refusal(
            $"{GuideTopology} | New-EtcdExternalConfig -KubernetesVersion v1.20.2",
            "ExternalConfigApiVersionUnsupported",
            "NewEtcdExternalConfig");
}
