using System.Management.Automation;
using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The steps of the kubeadm guide that need no host, from defining the members to removing the keys.</summary>
public sealed class LocalStepsTests : CommandTest
{
    private static readonly string[] StagedFiles =
    [
        .. new[] { "infra0", "infra1", "infra2" }.SelectMany(m => new[]
        {
            $"{m}/.kubeadmcfg.yaml.orig",
            $"{m}/kubeadmcfg.yaml", $"{m}/pki/apiserver-etcd-client.crt", $"{m}/pki/apiserver-etcd-client.key", $"{m}/pki/etcd/ca.crt",
            $"{m}/pki/etcd/healthcheck-client.crt",
            $"{m}/pki/etcd/healthcheck-client.key",
            $"{m}/pki/etcd/peer.crt",
            $"{m}/pki/etcd/peer.key",
            $"{m}/pki/etcd/server.crt", $"{m}/pki/etcd/server.key",
        }),
        "pki/etcd/ca.crt", "pki/etcd/ca.key", "topology.yaml", ".topology.yaml.orig",
    ];

    [Fact]
    public void One_pipeline_turns_table_rows_into_certificate_sets()
    {
        EtcdCertificateSet[] sets = All<EtcdCertificateSet>(
            """
            0..2 | ForEach-Object { [pscustomobject] @{ Name = "infra$_"; Address = "10.0.0.$($_ + 6)"; Rack = 'r1' } } |
                New-EtcdMember | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256 |
                New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet
            """);
        Assert.Equal(["infra0", "infra1", "infra2"], sets.Select(s => s.Member.Name));
        Assert.All(sets, s => Assert.Equal(EtcdChange.Created, s.Status));
        Assert.All(
            sets, s => Assert.Equal(EtcdKeyAlgorithm.EcdsaP256, Assert.Single(s.Certificates.Select(c => c.KeyAlgorithm).Distinct())));
        Assert.Equal(StagedFiles.Append(".gitignore").Order(StringComparer.Ordinal), Files());
    }

    [Fact]
    public void Empty_table_cells_give_the_default_member_settings()
    {
        EtcdMember member = One<EtcdMember>(
            "[pscustomobject] @{ Name = 'infra0'; Address = '10.0.0.6'; SshTarget = ''; ClientPort = ''; PeerPort = ' '; MetricsPort = ''; "
            + "ServerCertSan = ''; PeerCertSan = '' } | New-EtcdMember");
        Assert.Null(member.Ssh);
        Assert.Null(member.ClientPort);
        Assert.Null(member.PeerPort);
        Assert.Null(member.MetricsPort);
        Assert.Empty(member.ServerCertSans);
        Assert.Empty(member.PeerCertSans);
    }

    [Fact]
    public void Filled_table_cells_set_the_member_settings()
    {
        EtcdMember member = One<EtcdMember>(
            "[pscustomobject] @{ Name = 'infra0'; IPAddress = '10.0.0.6'; SshTarget = 'ubuntu@gate:2222'; ClientPort = '12379'; "
            + "ServerCertSan = 'a.example.com' } | New-EtcdMember");
        Assert.Equal("ubuntu@gate:2222", member.Ssh!.ToString());
        Assert.Equal(12379, member.ClientPort);
        Assert.Equal(["a.example.com"], member.ServerCertSans);
    }

    [Fact]
    public void A_second_run_changes_nothing()
    {
        Run(Stage);
        IReadOnlyList<string> before = Folder.Tree();
        Run(
            "$configs = $topology | New-EtcdKubeadmConfig; $ca = $configs | New-EtcdCertificateAuthority; "
            + "$sets = $configs | New-EtcdCertificateSet");
        Assert.Equal(
            Enumerable.Repeat(EtcdChange.Unchanged, 7), All<EtcdChange>("$configs.Status; $ca.Status; $sets.Status"));
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void A_second_run_of_the_same_script_keeps_the_staged_token()
    {
        // Each run creates a new topology, with a new token.
        const string script = Topology + " | New-EtcdKubeadmConfig";
        EtcdKubeadmConfig first = All<EtcdKubeadmConfig>(script)[0];
        IReadOnlyList<string> before = Folder.Tree();
        EtcdKubeadmConfig[] second = All<EtcdKubeadmConfig>(script);
        Assert.All(second, c => Assert.Equal(EtcdChange.Unchanged, c.Status));
        Assert.All(second, c => Assert.Equal(first.Topology.InitialClusterToken, c.Topology.InitialClusterToken));
        Assert.Contains(first.Topology.InitialClusterToken!, second[2].Content, StringComparison.Ordinal);
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void Two_new_topologies_have_different_tokens()
        => Assert.Equal(2, All<string>($"({Topology}).InitialClusterToken; ({Topology}).InitialClusterToken").Distinct().Count());

    [Theory]
    [InlineData("-InitialClusterToken other")]
    [InlineData("-NoInitialClusterToken")]
    public void A_token_that_differs_from_the_staged_token_is_refused_and_nothing_is_written(string token)
    {
        Run(Topology + " -InitialClusterToken mine | New-EtcdKubeadmConfig");
        IReadOnlyList<string> before = Folder.Tree();
        ErrorRecord error =
            Refusal($"{Topology} {token} -WarningAction Ignore | New-EtcdKubeadmConfig", "StagingTokenMismatch", "NewEtcdKubeadmConfig");
        Assert.Contains("token mine,", error.ErrorDetails.Message, StringComparison.Ordinal);
        Assert.Equal(Folder["etcd-staging"], error.TargetObject);
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void The_staging_folder_of_another_cluster_is_refused()
    {
        Run(Stage);
        IReadOnlyList<string> before = Folder.Tree();
        ErrorRecord error = Refusal(
            "New-EtcdMember infra0 10.0.1.6 | New-EtcdTopology -WarningAction Ignore | New-EtcdKubeadmConfig",
            "StagingFolderClusterMismatch",
            "NewEtcdKubeadmConfig");
        Assert.Contains(Folder["etcd-staging"], error.ErrorDetails.Message, StringComparison.Ordinal);
        Refusal(
            "New-EtcdMember infra0 10.0.1.6 -SshTarget 127.0.0.1:1 | New-EtcdTopology -WarningAction Ignore "
                + "| Restore-EtcdCluster -FromMember infra0 -ClusterName infra0 -Confirm:$false",
            "StagingFolderClusterMismatch",
            "RestoreEtcdCluster");
        Assert.Equal(before, Folder.Tree());
    }

    [Fact]
    public void Without_a_token_the_configs_match_the_kubeadm_guide_byte_for_byte()
    {
        EtcdKubeadmConfig[] configs = All<EtcdKubeadmConfig>(
            Topology.Replace(" -EncryptionAlgorithm ECDSA-P256", "", StringComparison.Ordinal)
            + " -NoInitialClusterToken -KubernetesVersion v1.36.3 -EncryptionAlgorithm RSA-2048 -WarningAction Ignore "
            + "| New-EtcdKubeadmConfig");
        Assert.Equal(3, configs.Length);
        Assert.All(configs, config =>
        {
            byte[] golden = File.ReadAllBytes(
                Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden/kubeadm-1.36.3", config.Member.Name, "config.yaml"));
            Assert.Equal(golden, File.ReadAllBytes(Folder[$"etcd-staging/{config.Member}/kubeadmcfg.yaml"]));
        });
    }

    [Fact]
    public void A_topology_file_without_a_token_gets_a_generated_token_that_later_runs_keep()
    {
        Folder.Write("etcd.yaml", TopologyFileCommandTests.HandWritten);
        string token = One<string>("(Import-EtcdTopology ./etcd.yaml | New-EtcdKubeadmConfig -Member infra0).Topology.InitialClusterToken");
        Assert.StartsWith("etcd-cluster-", token, StringComparison.Ordinal);
        EtcdKubeadmConfig[] later = All<EtcdKubeadmConfig>("Import-EtcdTopology ./etcd.yaml | New-EtcdKubeadmConfig");
        Assert.Equal([EtcdChange.Unchanged, EtcdChange.Created, EtcdChange.Created], later.Select(c => c.Status));
        Assert.All(later, c => Assert.Equal(token, c.Topology.InitialClusterToken));
    }

    [Fact]
    public void A_static_pod_without_a_staged_token_is_refused_before_any_host_is_contacted()
    {
        // If the command did connect, it would reach this machine, where nothing listens on these ports.
        Folder.Write(
            "etcd.yaml", Regex.Replace(TopologyFileCommandTests.HandWritten, @"address: 10\.0\.0\.(\d)", "$0\n  ssh: 127.0.0.1:$1"));
        Refusal("Import-EtcdTopology ./etcd.yaml | Install-EtcdStaticPod", "StagingTokenMissing", "InstallEtcdStaticPod");
    }

    [Fact]
    public void Missing_staged_files_are_reported_before_any_host_is_contacted()
    {
        Run(
            "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" -SshTarget \"127.0.0.1:$($_ + 6)\" } "
            + "| New-EtcdTopology");
        Run("$null = $topology | New-EtcdKubeadmConfig -Member infra0, infra1");
        ScriptResult result = Session.Invoke("$topology | Copy-EtcdMemberFiles");
        Assert.Null(result.Terminating);
        Assert.Equal(3, result.Errors.Count);
        Assert.All(
            result.Errors, e => Assert.Equal("StagingFileMissing,EtcdHa.Commands.CopyEtcdMemberFilesCommand", e.FullyQualifiedErrorId));
        Assert.All(new[] { ("infra0", "New-EtcdCertificateSet"), ("infra2", "New-EtcdKubeadmConfig") }, expected =>
            Assert.Contains(
                expected.Item2,
                result.Errors.Single(e => e.ErrorDetails.Message.StartsWith(expected.Item1, StringComparison.Ordinal))
                    .ErrorDetails.RecommendedAction,
                StringComparison.Ordinal));
    }

    [Fact]
    public void An_invalid_certificate_set_is_refused_before_any_host_is_contacted()
    {
        Run(
            "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" -SshTarget \"127.0.0.1:$($_ + 6)\" } "
            + "| New-EtcdTopology -EncryptionAlgorithm ECDSA-P256");
        Run("$null = $topology | New-EtcdKubeadmConfig | New-EtcdCertificateSet");
        File.Copy(Folder["etcd-staging/infra0/pki/etcd/server.key"], Folder["etcd-staging/infra1/pki/etcd/server.key"], overwrite: true);
        ErrorRecord error = Assert.Single(Session.Invoke("$topology | Copy-EtcdMemberFiles -Member infra1").Errors);
        Assert.Equal("CertificateSetInvalid,EtcdHa.Commands.CopyEtcdMemberFilesCommand", error.FullyQualifiedErrorId);
    }

    [Fact]
    public void The_default_staging_folder_is_in_the_PowerShell_location()
    {
        Directory.CreateDirectory(Folder["here"]);
        Session.Runspace.SessionStateProxy.Path.SetLocation(Folder["here"]);
        Assert.Equal(Folder["here/etcd-staging"], All<EtcdKubeadmConfig>(Topology + " | New-EtcdKubeadmConfig")[0].StagingPath);
        Assert.True(File.Exists(Folder["here/etcd-staging/infra2/kubeadmcfg.yaml"]));
    }

    [Fact]
    public void New_EtcdCertificateSet_creates_a_missing_CA() =>
        Assert.Equal(
            EtcdChange.Unchanged,
            One<EtcdChange>(Topology + " | New-EtcdCertificateSet | New-EtcdCertificateAuthority | ForEach-Object Status"));

    [Fact]
    public void An_invalid_certificate_set_is_an_error_for_its_member_and_Reissue_replaces_it()
    {
        Run(Stage);
        File.Copy(Folder["etcd-staging/infra0/pki/etcd/server.key"], Folder["etcd-staging/infra1/pki/etcd/server.key"], overwrite: true);
        ScriptResult result = Session.Invoke("$topology | New-EtcdCertificateSet");
        Assert.Equal(["infra0", "infra2"], result.As<EtcdCertificateSet>().Select(s => s.Member.Name));
        ErrorRecord error = Assert.Single(result.Errors);
        Assert.Equal("CertificateSetInvalid,EtcdHa.Commands.NewEtcdCertificateSetCommand", error.FullyQualifiedErrorId);
        Assert.Contains("server", error.ErrorDetails.Message, StringComparison.Ordinal);
        Assert.Equal("infra1", error.TargetObject.ToString());
        Assert.Equal(EtcdChange.Updated, One<EtcdCertificateSet>("$topology | New-EtcdCertificateSet -Reissue -Member infra1").Status);
        Assert.Equal(3, Run("$topology | New-EtcdCertificateSet").Output.Count);
    }

    [Fact]
    public void Remove_EtcdStaging_deletes_the_private_keys_and_keeps_the_other_files()
    {
        Run(Stage);
        string[] removed = All<string>("$topology | New-EtcdCertificateSet | Remove-EtcdStaging -KeepCaKey -PassThru -Confirm:$false");
        Assert.Equal(12, removed.Length);
        Assert.Equal(["pki/etcd/ca.key"], Files().Where(f => f.EndsWith(".key", StringComparison.Ordinal)));
        Run("Remove-EtcdStaging ./etcd-staging -AllowCaKeyLoss -Confirm:$false");
        Assert.Equal(
            StagedFiles.Append(".gitignore").Where(f => !f.EndsWith(".key", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
            Files());
    }

    [Fact]
    public void Remove_EtcdStaging_All_keeps_foreign_files_and_warns_about_them()
    {
        Run(Stage);
        Folder.Write("etcd-staging/infra0/notes.txt", "mine");
        string warning = Assert.Single(Run("Remove-EtcdStaging ./etcd-staging -All -AllowCaKeyLoss -Confirm:$false").Warnings);
        Assert.Contains("notes.txt", warning, StringComparison.Ordinal);
        Assert.Equal([".gitignore", "infra0/notes.txt"], Files());
        File.Delete(Folder["etcd-staging/infra0/notes.txt"]);
    }

    [Fact]
    public void Remove_EtcdStaging_refuses_a_folder_that_does_not_exist()
    {
        Run(Stage);
        ErrorRecord error = Refusal("Remove-EtcdStaging ./etcd-stagin -Confirm:$false", "PathNotFound", "RemoveEtcdStaging");
        Assert.Equal("./etcd-stagin", error.TargetObject);
    }

    [Fact]
    public void An_existing_CA_is_imported_once_into_the_piped_staging_folder()
    {
        Run($"$topology = {Topology}; $null = $topology | New-EtcdCertificateAuthority -StagingPath other");
        EtcdCertificateAuthority ca = One<EtcdCertificateAuthority>(
            "$topology | New-EtcdKubeadmConfig -StagingPath s "
            + "| Import-EtcdCertificateAuthority ./other/pki/etcd/ca.crt ./other/pki/etcd/ca.key");
        Assert.Equal(Folder["s/pki/etcd/ca.crt"], ca.Path);
        Assert.Equal(EtcdChange.Created, ca.Status);
        Assert.Equal(File.ReadAllBytes(Folder["other/pki/etcd/ca.crt"]), File.ReadAllBytes(ca.Path));
    }

    [Theory]
    [InlineData("th-TH")]
    [InlineData("ar-SA")]
    [InlineData("tr-TR")]
    [InlineData("de-DE")]
    public void Files_and_durations_are_the_same_in_every_culture(string culture)
    {
        Run($"[cultureinfo]::CurrentCulture = '{culture}'; $topology = {Topology}; $topology | Export-EtcdTopology ./own.yaml");
        Run("[cultureinfo]::CurrentCulture = ''; $topology | Export-EtcdTopology ./invariant.yaml");

        Assert.Equal(File.ReadAllText(Folder["invariant.yaml"]), File.ReadAllText(Folder["own.yaml"]));
        Assert.Equal(
            1.5,
            One<double>(
                $"[cultureinfo]::CurrentCulture = '{culture}'; (New-EtcdSshTarget h -ConnectTimeout 1.5s).ConnectTimeout.TotalSeconds"));
    }

    [Fact]
    public void ExtraArg_and_ExtraEnv_accept_all_their_input_forms()
    {
        const string New = "(New-EtcdTopology infra0=10.0.0.6 -KubernetesVersion v1.36.3 ";
        Assert.Equal("enable-pprof=true", Run(New + "-ExtraArgs '--enable-pprof').ExtraArgs").Text());
        Assert.Equal("GOMAXPROCS=2", Run(New + "-ExtraEnvs @{ GOMAXPROCS = 2 }).ExtraEnvs").Text());
        Assert.Equal("POD_IP=(status.podIP)", Run(New + "-ExtraEnvs @{ Name = 'POD_IP'; FieldPath = 'status.podIP' }).ExtraEnvs").Text());
        Assert.Equal("C=d;e\nF=g", Run("(New-EtcdMember infra0 10.0.0.6 -ExtraEnvs 'C=d;e;F=g').ExtraEnvs").Text());
        Assert.Contains(
            Session.Invoke(New + "-ExtraEnvs ETCD_HEARTBEAT_INTERVAL=900)").Warnings,
            w => w.Contains("heartbeat-interval=900", StringComparison.Ordinal));
    }

    [Fact]
    public void A_staged_topology_file_uses_its_own_folder_as_the_staging_folder()
    {
        Run($"$topology = {Topology}; $null = $topology | New-EtcdKubeadmConfig -StagingPath q | New-EtcdCertificateAuthority");

        Assert.Equal(Folder["q/pki/etcd/ca.crt"], One<EtcdCertificateAuthority>("New-EtcdCertificateAuthority ./q/topology.yaml").Path);
        Assert.False(Directory.Exists(Folder["q/etcd-staging"]));
    }

    [Fact]
    public void A_user_file_named_topology_yaml_gets_a_staging_folder_beside_it()
    {
        Run($"{Topology} | Export-EtcdTopology ./own/topology.yaml");
        string first = One<EtcdCertificateAuthority>("New-EtcdCertificateAuthority ./own/topology.yaml").Path;

        Assert.Equal(Folder["own/etcd-staging/pki/etcd/ca.crt"], first);
        Assert.Equal(first, One<EtcdCertificateAuthority>("New-EtcdCertificateAuthority ./own/topology.yaml").Path);
    }

    private string[] Files() =>
    [
        .. Directory.EnumerateFiles(Folder["etcd-staging"], "*", SearchOption.AllDirectories)
            .Select(f => Path.GetRelativePath(Folder["etcd-staging"], f).Replace('\\', '/')).Order(StringComparer.Ordinal),
    ];
}
