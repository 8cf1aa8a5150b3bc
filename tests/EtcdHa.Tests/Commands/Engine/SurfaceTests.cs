using System.Management.Automation;
using System.Reflection;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Rules that hold for the parameters and output types of all cmdlets.</summary>
public sealed class SurfaceTests : CommandTest
{
    private const string Exported = "$topology = " + WithoutSsh + "; $topology | Export-EtcdTopology ./etcd.yaml;";

    private CmdletInfo[] Cmdlets => All<CmdletInfo>("Get-Command -Module EtcdHa");

    private IEnumerable<(string Cmdlet, ParameterMetadata Parameter)> Parameters
        => Cmdlets.SelectMany(cmdlet => cmdlet.Parameters.Values.Select(parameter => (cmdlet.Name, parameter)));

    [Fact]
    public void Every_duration_is_a_TimeSpan() => Assert.All(
        Parameters.Where(
            p => ((string[])["Timeout", "Sec", "Interval", "Duration", "Pause", "Validity", "Within"]).Any(p.Parameter.Name.EndsWith)),
        p => Assert.Equal(typeof(TimeSpan), Nullable.GetUnderlyingType(p.Parameter.ParameterType) ?? p.Parameter.ParameterType));

    [Theory]
    [InlineData("90", true)]
    [InlineData("90s", true)]
    [InlineData("5m", true)]
    [InlineData("(New-TimeSpan -Minutes 5)", true)]
    [InlineData("0", false)]
    [InlineData("2d", false)]
    [InlineData("soon", false)]
    public void A_timeout_takes_seconds_or_a_duration_within_its_range(string value, bool isValid)
        => Assert.Equal(isValid, Session.Invoke($"@() | Restart-EtcdMember -HealthTimeout {value}").Errors.Count == 0);

    [Fact]
    public void Force_exists_only_where_it_overwrites_a_local_file() => Assert.Equal(
        ["Export-EtcdStatus", "Export-EtcdTopology", "Import-EtcdCertificate", "New-EtcdExternalConfig", "New-EtcdKubeadmConfig"],
        Parameters.Where(p => p.Parameter.Name == "Force").Select(p => p.Cmdlet).Order(StringComparer.Ordinal));

    [Fact]
    public void Timeout_exists_only_where_it_limits_the_whole_wait_for_a_cluster() => Assert.Equal(
        ["Get-EtcdCluster", "Get-EtcdMember", "Test-EtcdClusterHealth"],
        Parameters.Where(p => p.Parameter.Name == "Timeout").Select(p => p.Cmdlet).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("Import-EtcdCluster", "KubernetesVersion", "Refresh")]
    [InlineData("Remove-EtcdMember", "Member", "MemberId")]
    [InlineData("Test-EtcdSnapshot", "Usage", "Quiet")]
    [InlineData("Test-EtcdSnapshot", "Usage", "Topology")]
    public void A_parameter_cannot_be_combined_with_one_that_would_disable_it(string cmdlet, string parameter, string other)
        => Assert.All(SetsWith(cmdlet, parameter), set => Assert.DoesNotContain(set.Parameters, p => p.Name == other));

    [Theory]
    [InlineData("Import-EtcdCluster", "SourceCluster", "Refresh")]
    [InlineData("Clear-EtcdAlarm", "KeepRevision", "Recover")]
    [InlineData("Export-EtcdStatus", "PassThru", "Path")]
    [InlineData("Test-EtcdSnapshot", "StagingPath", "Topology")]
    public void A_parameter_requires_the_one_that_gives_it_an_effect(string cmdlet, string parameter, string required)
        => Assert.All(SetsWith(cmdlet, parameter), set => Assert.Contains(set.Parameters, p => p.Name == required && p.IsMandatory));

    [Theory]
    [InlineData("'./a.db' | Test-EtcdSnapshot -Topology ./etcd.yaml -BootMember infra7 -ErrorAction Ignore")]
    [InlineData("Get-Item ./a.db | Test-EtcdSnapshot -Topology ./etcd.yaml -BootMember infra7 -ErrorAction Ignore")]
    [InlineData($"{WithoutSsh} -ControlPlane 127.0.0.1:1 | Update-EtcdExternalConfig -CertificateMember infra7")]
    public void An_unknown_member_name_is_refused(string call)
        => Assert.Equal(["MemberNotFound"], Session.Invoke($"{Exported} Set-Content ./a.db x; {call}").ErrorIds);

    [Fact]
    public void ExternalEtcd_implies_All() => Assert.Equal(
        All<string>("(Get-EtcdImage v1.34.1 -All).Image -notmatch '/etcd:'"), All<string>("(Get-EtcdImage v1.34.1 -ExternalEtcd).Image"));

    [Fact]
    public void Every_cmdlet_that_can_take_a_member_down_has_a_high_impact() => Assert.All(
        Cmdlets.Where(cmdlet => cmdlet.Parameters.ContainsKey("AllowQuorumLoss")),
        cmdlet => Assert.Equal(ConfirmImpact.High, cmdlet.ImplementingType.GetCustomAttribute<CmdletAttribute>()!.ConfirmImpact));

    [Fact]
    public void The_noun_of_a_Get_cmdlet_names_its_output_type() => Assert.All(
        Cmdlets.Where(cmdlet => cmdlet.Verb == "Get"),
        cmdlet => Assert.Contains(cmdlet.OutputType, output => output.Type.Name.StartsWith(cmdlet.Noun, StringComparison.Ordinal)));

    // These four take the file that they write, check or import as their first argument.
    [Fact]
    public void The_topology_is_the_first_argument_everywhere() => Assert.All(
        Parameters.Where(
            p => p.Parameter.Name == "Topology"
                && p.Cmdlet is not ("Export-EtcdTopology" or "Test-EtcdSnapshot" or "Compare-EtcdSnapshot"
                    or "Import-EtcdCertificateAuthority")),
        p => Assert.Contains(p.Parameter.ParameterSets.Values, set => set.Position == 0));

    [Theory]
    [InlineData("Backup-EtcdCluster", "./backups", "backups")]
    [InlineData("Copy-EtcdBackup", "./backups", "backups")]
    [InlineData("New-EtcdExternalConfig", "./kubeadm-config.yaml", "kubeadm-config.yaml")]
    [InlineData("Copy-EtcdClientFiles", "ubuntu@10.0.0.10:2222", "10.0.0.10")]
    public void A_second_argument_follows_a_topology_path_an_object_or_the_pipe(string cmdlet, string argument, string shown)
    {
        Run(Exported);
        foreach (string call in
            (string[])[$"{cmdlet} ./etcd.yaml", $"{cmdlet} $topology", $"$topology | {cmdlet}", $"'./etcd.yaml' | {cmdlet}"])
        {
            int before = Session.Host.Lines.Count;
            Run($"{call} {argument} -WhatIf");
            Assert.Contains(Session.Host.Lines.Skip(before), line => line.Contains(shown, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("Add-EtcdMember ./etcd.yaml infra3=10.0.0.9 -WhatIf")]
    [InlineData("$topology | Add-EtcdMember infra3=10.0.0.9 -WhatIf")]
    [InlineData("Import-EtcdCertificate ./etcd.yaml ./*.crt -WhatIf")]
    [InlineData("Import-EtcdCluster ./etcd.yaml -Refresh -WhatIf")]
    [InlineData("$topology | Import-EtcdCluster -Refresh -WhatIf")]
    [InlineData("$topology | Import-EtcdCluster -KubernetesVersion v1.34.1 -WhatIf")]
    [InlineData("$topology | Remove-EtcdMember -MemberId 8211f1d0f64f3269 -WhatIf")]
    [InlineData("Import-EtcdCluster 127.0.0.1:1 -WhatIf")]
    [InlineData("Get-EtcdSshHostKey ./etcd.yaml")]
    [InlineData("Get-EtcdSshHostKey 127.0.0.1:1")]
    [InlineData("Get-EtcdImage ./etcd.yaml")]
    [InlineData("Get-EtcdImage v1.34.1")]
    [InlineData("Restore-EtcdCluster ./etcd.yaml -FromMember infra0 -ClusterName infra0,infra1,infra2 -WhatIf")]
    public void Positional_arguments_bind(string call)
        => Assert.All(Session.Invoke(Exported + call).Errors, error => Assert.IsType<EtcdHaException>(error.Exception, exactMatch: false));

    [Theory]
    [InlineData("Backup-EtcdCluster")]
    [InlineData("Copy-EtcdBackup")]
    [InlineData("Import-EtcdCertificate")]
    [InlineData("Copy-EtcdClientFiles")]
    [InlineData("New-EtcdExternalConfig")]
    [InlineData("Add-EtcdMember")]
    public void Two_arguments_after_a_piped_topology_are_refused(string cmdlet)
    {
        ErrorRecord error = Assert.Single(Session.Invoke($"{WithoutSsh} | {cmdlet} one two -WhatIf").Errors);

        Assert.Equal("ArgumentUnexpected", Assert.IsType<EtcdTopologyException>(error.Exception.GetBaseException()).ErrorId);
    }

    [Fact]
    public void A_mistyped_topology_path_is_a_topology_error() => Assert.IsType<EtcdTopologyException>(
        Assert.Single(Session.Invoke("Backup-EtcdCluster ./etdc.yaml ./backups").Errors).Exception);

    [Theory]
    [InlineData("Uninstall-EtcdCluster")]
    [InlineData("Update-EtcdCluster -EtcdVersion 3.6.14")]
    [InlineData("Update-EtcdCertificateAuthority")]
    [InlineData("Unregister-EtcdBackupSchedule")]
    [InlineData("Clear-EtcdAlarm")]
    [InlineData("Confirm-EtcdClusterData -ClusterName prod")]
    [InlineData("Add-EtcdMember infra3=10.0.0.9")]
    [InlineData("Restore-EtcdCluster -FromMember infra0 -ClusterName x")]
    public void A_cmdlet_for_the_whole_cluster_has_no_Member_and_refuses_the_result_of_one_member(string call)
    {
        Assert.DoesNotContain("Member", One<CmdletInfo>($"Get-Command {call.Split(' ')[0]}").Parameters.Keys);
        ScriptResult result = Session.Invoke($"{WithoutSsh} | New-EtcdKubeadmConfig -Member infra1 | {call} -Confirm:$false");
        Exception cause = Assert.Single(result.Errors).Exception.GetBaseException();
        Assert.Equal(EtcdError.MemberResultNotAllowed, Assert.IsType<EtcdTopologyException>(cause).Id);
    }

    [Theory]
    [InlineData("Update-EtcdCluster -Undo:$false", "UpgradeTargetMissing")]
    [InlineData("Register-EtcdBackupSchedule -Interval 5h", "BackupScheduleInvalid")]
    [InlineData("Restore-EtcdCluster -FromMember infra0 -ClusterName infra0,infra1", "ClusterNameMismatch")]
    public void A_bad_argument_is_a_typed_error(string call, string id)
        => Assert.Equal([id], Session.Invoke($"{WithoutSsh} | {call} -Confirm:$false").ErrorIds);

    [Fact]
    public void A_backup_pipes_into_a_restore_and_two_backups_are_refused()
    {
        Run(
            Exported
            + "$null = $topology | New-EtcdKubeadmConfig | New-EtcdCertificateSet; 'a.db', 'b.db' | ForEach-Object { Set-Content $_ x }");
        Session.Runspace.SessionStateProxy.SetVariable("backups", (EtcdBackup[])[BackupAt("a.db"), BackupAt("b.db")]);
        const string Restore = "Restore-EtcdCluster ./etcd.yaml -ClusterName infra0,infra1,infra2 -Confirm:$false";

        // The file is read, so the path was bound and the unquoted name was accepted.
        Assert.Equal(["SnapshotRejected"], Session.Invoke($"$backups[0] | {Restore}").ErrorIds);
        Assert.Equal(["RestoreSourceAmbiguous"], Session.Invoke($"$backups | {Restore}").ErrorIds);

        Session.Runspace.SessionStateProxy.SetVariable("saved", BackupAt("a.db"));
        Assert.Equal(
            ["RestoreTopologyRequired"],
            Session.Invoke("$saved | Restore-EtcdCluster -ClusterName x -Destination ./new -Confirm:$false").ErrorIds);
    }

    [Fact]
    public void An_advisory_is_not_repeated_by_every_command()
    {
        ScriptResult result = Run(
            $"{Topology} -KubernetesVersion v1.32.0 | Export-EtcdTopology ./etcd.yaml; Import-EtcdTopology ./etcd.yaml; "
            + $"New-EtcdKubeadmConfig ./etcd.yaml");
        Assert.Empty(result.Warnings);
        Assert.Empty(Session.Host.Lines);
    }

    [Fact]
    public void WhatIf_needs_no_staged_files_in_any_step() => Assert.All(
        (string[])["Install-EtcdKubeletService", "Copy-EtcdMemberFiles", "Install-EtcdImage", "Copy-EtcdClientFiles 10.0.0.10"],
        step => Run($"{WithoutSsh} | {step} -WhatIf"));

    [Theory]
    [InlineData("30d", true)]
    [InlineData("3d", false)]
    public void A_renewal_warns_if_new_certificates_would_already_be_due(string within, bool warns) => Assert.Equal(
        warns,
        Session.Invoke($"{WithoutSsh} -CertificateValidityPeriod 7d | Update-EtcdCertificate -Within {within} -WhatIf").Warnings
            .Any(warning => warning.Contains("certificateValidityPeriod", StringComparison.Ordinal)));

    [Fact]
    public void Remove_EtcdStaging_takes_a_topology_path()
    {
        Run(Exported + "$null = New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdCertificateSet");
        Run("Remove-EtcdStaging ./etcd.yaml -WhatIf");
        Assert.Contains("the CA key, 12 member keys", Session.Host.Lines[^1], StringComparison.Ordinal);
        Run("Remove-EtcdStaging ./etcd.yaml -KeepCaKey -Confirm:$false; Remove-EtcdStaging ./etcd.yaml -WhatIf");
        Assert.Contains("the CA key, 0 member keys", Session.Host.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_negative_timeout_is_refused() => Assert.NotEmpty(Session.Invoke("New-EtcdSshTarget h -ConnectTimeout '-5'").Errors);

    private CommandParameterSetInfo[] SetsWith(string cmdlet, string parameter)
    {
        CommandParameterSetInfo[] sets =
            [.. One<CmdletInfo>($"Get-Command {cmdlet}").ParameterSets.Where(set => set.Parameters.Any(p => p.Name == parameter))];
        Assert.NotEmpty(sets);
        return sets;
    }

    private EtcdBackup BackupAt(string name)
    {
        string path = Path.Combine(Folder.Path, name);
        return new()
        {
            Path = path,
            Cluster = "prod",
            Time = DateTimeOffset.UtcNow,
            Source = "infra0",
            Snapshot = One<EtcdSnapshot>($"Test-EtcdSnapshot '{path}' -ErrorAction Ignore"),
        };
    }
}
