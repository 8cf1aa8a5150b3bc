using System.Management.Automation;
using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class WhatIfTests : CommandTest
{
    // Nothing listens on these ports, so a step that needed a connection would fail.
    private const string Unreachable =
        "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"192.0.2.$($_ + 6)\" -SshTarget \"ubuntu@127.0.0.1:$($_ + 1)\" } "
        + "| New-EtcdTopology;";

    public static TheoryData<string, string, string> LocalSteps => new()
    {
        { "$topology | New-EtcdKubeadmConfig", "infra1", "Write kubeadmcfg.yaml" },
        { "$topology | New-EtcdCertificateAuthority", "etcd-staging", "Create the etcd certificate authority" },
        { "$topology | New-EtcdCertificateSet", "infra1", "Create the member's certificates" },
        { "$topology | New-EtcdCertificateSet -Reissue", "infra1", "Create the member's certificates" },
        { "$topology | New-EtcdCertificateRequest", "infra1", "Create the member's keys and certificate requests" },
        { "$topology | Import-EtcdCertificate -Path ./other/infra1/pki/etcd/server.crt", "infra1", "Import the member's certificates" },
        { "$topology | Export-EtcdTopology ./etcd.yaml", "etcd.yaml", "Write the topology" },
        { "@() | Export-EtcdStatus -Format Json -Path ./status.json", "status.json", "Write the status" },
        { "$topology | New-EtcdStaticPodManifest", "infra1", "Write etcd.yaml" },
        { "$topology | New-EtcdExternalConfig ./kubeadm-config.yaml", "kubeadm-config.yaml", "Write etcd.external" },
        {
            "$topology | Import-EtcdCertificateAuthority ./other/pki/etcd/ca.crt ./other/pki/etcd/ca.key",
            "etcd-staging",
            "Import the certificate authority"
        },
        { "Protect-EtcdSnapshot ./other/pki/etcd/ca.crt -CertificatePath ./other/pki/etcd/ca.crt", "ca.crt.cms", "Encrypt the snapshot" },
        { "Unprotect-EtcdSnapshot ./other/pki/etcd/ca.crt -KeyPath ./other/pki/etcd/ca.key", "ca.crt.db", "Decrypt the snapshot" },
        { "Remove-EtcdBackup ./other -KeepLast 1", ".old.cluster.part", "Remove the files of an interrupted backup" },
        { "Remove-EtcdStaging ./other", "other", "Remove all private keys" },
        { "Remove-EtcdStaging ./other -KeepCaKey", "other", "Remove the members' private keys" },
        {
            "Remove-EtcdStaging ./other -All -AllowCaKeyLoss", "other",
            "Remove configurations, certificates, private keys and safety snapshots"
        },
    };

    public static TheoryData<string, string> RemoteSteps => new()
    {
        { "Install-EtcdKubeletService", "kubelet" },
        { "Install-EtcdImage", "image" },
        { "Copy-EtcdMemberFiles", "certificates" },
        { "Copy-EtcdMemberFiles -ReplaceCa", "certificates" },
        { "Install-EtcdStaticPod", "manifest" },
        { "Unlock-EtcdHost", "lock" },
        { "Register-EtcdBackupSchedule -Interval 1h", "every 1h with a systemd timer" },
        { "Unregister-EtcdBackupSchedule", "timer" },
        { "Install-EtcdStaticPod -Generator Kubeadm -SkipFileCheck", "manifest" },
    };

    [Fact]
    public void A_pipeline_whose_preview_ends_at_its_first_step_names_the_command_for_the_whole_preview()
    {
        Run($"{Unreachable} $WhatIfPreference = $true");

        Assert.Empty(Run("$topology | Install-EtcdKubeletService").Warnings);
        Assert.Matches(
            "Install-EtcdCluster .*-WhatIf",
            Assert.Single(Run("$topology | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet").Warnings));
    }

    [Theory]
    [MemberData(nameof(LocalSteps))]
    public void WhatIf_on_a_local_step_describes_the_change_and_writes_nothing(string step, string target, string effect)
    {
        Run(
            $"$topology = {Topology}; $null = $topology | New-EtcdCertificateSet -StagingPath other 6>$null; "
            + $"(New-Item -ItemType Directory ./other/.old.cluster.part).LastWriteTime = '2020-01-01'");
        IReadOnlyList<string> before = Folder.Tree();
        Assert.Empty(Run(step + " -WhatIf").Output);
        string line = Session.Host.Lines.First(l => l.Contains(target, StringComparison.Ordinal));
        Assert.Contains(effect, line, StringComparison.Ordinal);
        Assert.Equal(before, Folder.Tree());
    }

    [Theory]
    [MemberData(nameof(RemoteSteps))]
    public void WhatIf_on_a_remote_step_names_member_host_and_change_without_connecting(string step, string effect)
    {
        Run(Unreachable);
        IReadOnlyList<string> before = Folder.Tree();
        Assert.Empty(Run($"$topology | {step} -WhatIf").Output);
        Assert.All(new[] { 0, 1, 2 }, i =>
        {
            string line = Assert.Single(
                Session.Host.Lines, l => l.Contains($"infra{i} (ubuntu@127.0.0.1:{i + 1})", StringComparison.Ordinal));
            Assert.Contains(effect, line, StringComparison.Ordinal);
        });
        Assert.Equal(before, Folder.Tree());
    }

    // A cmdlet that must inspect the hosts for -WhatIf is tested in the lab's WhatIfTests.
    [Fact]
    public void Every_cmdlet_with_WhatIf_is_tested_here_or_in_the_lab()
    {
        string[] inspecting =
        [
            "Confirm-EtcdClusterData", "New-EtcdDrillCluster", "Restore-EtcdObject",
            "Add-EtcdMember", "Backup-EtcdCluster", "Clear-EtcdAlarm", "Copy-EtcdClientFiles", "Copy-EtcdBackup", "Import-EtcdCluster",
            "Repair-EtcdDatabase",
            "Install-EtcdCluster", "Move-EtcdCluster", "Move-EtcdLeader", "Set-EtcdMember", "Optimize-EtcdDatabase", "Remove-EtcdMember",
            "Repair-EtcdMember", "Restart-EtcdMember", "Restore-EtcdCluster", "Start-EtcdMember", "Stop-EtcdMember", "Test-EtcdSnapshot",
            "Uninstall-EtcdCluster", "Clear-EtcdHost", "Update-EtcdCertificate", "Update-EtcdCertificateAuthority",
            "Update-EtcdCluster", "Update-EtcdExternalConfig",
        ];
        IEnumerable<string> steps = LocalSteps.Select(row => row.Data.Item1).Concat(RemoteSteps.Select(row => row.Data.Item1));
        string[] withWhatIf =
            All<string>("Get-Command -Module EtcdHa | Where-Object { $_.Parameters.ContainsKey('WhatIf') } | ForEach-Object Name");
        Assert.Equal(
            steps.Select(step => Regex.Match(step, @"[A-Z][a-z]+-Etcd\w+").Value).Concat(inspecting).Distinct()
                .Order(StringComparer.Ordinal),
            withWhatIf.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Removing_keys_asks_for_confirmation_by_default()
    {
        Run(Stage);
        Run("Remove-EtcdStaging ./etcd-staging -KeepCaKey -Confirm:$false");
        Assert.Empty(Session.Host.Questions);
        Run("Remove-EtcdStaging ./etcd-staging -AllowCaKeyLoss");
        string question = Assert.Single(Session.Host.Questions);
        Assert.Contains(Folder["etcd-staging"], question, StringComparison.Ordinal);
        Wording.Approve(question);
        Assert.False(File.Exists(Folder["etcd-staging/pki/etcd/ca.key"]));
    }

    [Fact]
    public void Confirm_prompts_once_per_member() =>
        Assert.Equal(3, CountQuestions("$topology, $topology | New-EtcdKubeadmConfig -Confirm"));

    [Fact]
    public void A_missing_identity_file_is_an_error_for_its_host_and_WhatIf_lists_the_other_hosts()
    {
        Run(
            "$topology = (New-EtcdMember infra0 192.0.2.6 -SshTarget (New-EtcdSshTarget 192.0.2.6 -IdentityFile ./missing)), "
            + "(New-EtcdMember infra1 192.0.2.7), (New-EtcdMember infra2 192.0.2.8) | New-EtcdTopology");
        ScriptResult result = Session.Invoke("$topology | Install-EtcdKubeletService -WhatIf");
        Assert.Null(result.Terminating);
        ErrorRecord error = Assert.Single(result.Errors);
        Assert.Equal("SshIdentityFileMissing,EtcdHa.Commands.InstallEtcdKubeletServiceCommand", error.FullyQualifiedErrorId);
        Assert.StartsWith("infra0", error.ErrorDetails.Message, StringComparison.Ordinal);
        Assert.Contains("infra1, infra2: ", Assert.Single(Session.Host.Lines), StringComparison.Ordinal);
    }

    private int CountQuestions(string script)
    {
        Run($"$topology = {Topology}");
        Run(script);
        return Session.Host.Questions.Count;
    }
}
