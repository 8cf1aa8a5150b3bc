namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Runs every cmdlet that changes a host against one situation. The list of cmdlets comes from the module, so a new cmdlet
/// fails these tests until it has a row here.</summary>
internal static class HostChangingCommands
{
    /// <summary>Cmdlets that connect to hosts and support -WhatIf, but write only on the workstation.</summary>
    private static readonly string[] WorkstationOnly =
        ["Backup-EtcdCluster", "Copy-EtcdBackup", "Export-EtcdStatus", "Import-EtcdCluster", "Remove-EtcdStaging", "Repair-EtcdDatabase"];

    /// <summary>Cmdlets that need a control plane. MigrationTests and RestoreObjectTests cover them.</summary>
    private static readonly string[] WithControlPlane = ["Move-EtcdCluster", "Restore-EtcdObject"];

    /// <summary>A drill changes only new hosts. RecoveryRunbookTests covers it.</summary>
    private const string Drill = "New-EtcdDrillCluster";

    // $member is the member that the situation is about. The lab's last host is spare. ./snapshot.db comes from Prepare.
    private static readonly Dictionary<string, string> Scripts = new()
    {
        ["Add-EtcdMember"] = "T | Add-EtcdMember infra4=10.0.0.10",
        ["Clear-EtcdAlarm"] = "T | Clear-EtcdAlarm",
        ["Confirm-EtcdClusterData"] = "T | Confirm-EtcdClusterData -ClusterName \"$(T)\"",
        ["Copy-EtcdClientFiles"] = "T | Copy-EtcdClientFiles ubuntu@10.0.0.10",
        ["Copy-EtcdMemberFiles"] = "T | Copy-EtcdMemberFiles -Member $member",
        ["Install-EtcdCluster"] = "T | Install-EtcdCluster -Member $member",
        ["Install-EtcdImage"] = "T | Install-EtcdImage -Member $member",
        ["Install-EtcdKubeletService"] = "T | Install-EtcdKubeletService -Member $member",
        ["Install-EtcdStaticPod"] = "T | Install-EtcdStaticPod -Member $member",
        ["Move-EtcdLeader"] = "T | Move-EtcdLeader",
        ["Set-EtcdMember"] = "T | Set-EtcdMember -Member $member -Address 10.0.0.98",
        ["Optimize-EtcdDatabase"] = "T | Optimize-EtcdDatabase -Member $member -Offline -MinimumFree 0 -MinimumFreePercent 0",
        ["Register-EtcdBackupSchedule"] = "T | Register-EtcdBackupSchedule -Interval 1h",
        ["Remove-EtcdMember"] = "T | Remove-EtcdMember -Member $member",
        ["Set-EtcdMember -NewName"] = "T | Set-EtcdMember -Member $member -NewName renamed",
        ["Repair-EtcdMember"] = "T | Repair-EtcdMember -Member $member",
        ["Restart-EtcdMember"] = "T | Restart-EtcdMember -Member $member",
        ["Restore-EtcdCluster"] = "T | Restore-EtcdCluster -BackupPath ./snapshot.db -ClusterName \"$(T)\"",
        ["Start-EtcdMember"] = "T | Start-EtcdMember -Member $member",
        ["Stop-EtcdMember"] = "T | Stop-EtcdMember -Member $member",
        ["Test-EtcdSnapshot"] = "Test-EtcdSnapshot ./snapshot.db -Topology (T) -BootMember $member",
        ["Update-EtcdCluster -Undo"] = "T | Update-EtcdCluster -Undo",
        ["Uninstall-EtcdCluster"] = "T | Uninstall-EtcdCluster",
        ["Clear-EtcdHost"] = "T | Clear-EtcdHost -Member $member",
        ["Unlock-EtcdHost"] = "T | Unlock-EtcdHost -Member $member",
        ["Unregister-EtcdBackupSchedule"] = "T | Unregister-EtcdBackupSchedule",
        ["Update-EtcdCertificate"] = "T | Update-EtcdCertificate",
        ["Update-EtcdCertificateAuthority"] = "T | Update-EtcdCertificateAuthority",
        ["Update-EtcdCluster"] = "T | Update-EtcdCluster -EtcdVersion 3.5.30",

        // The row of Copy-EtcdClientFiles has recorded the control plane host.
        ["Update-EtcdExternalConfig"] = "T | Update-EtcdExternalConfig",
    };

    /// <summary>The names of the module's cmdlets that change the hosts of a cluster that EtcdHa manages, sorted.</summary>
    public static IEnumerable<string> Names()
    {
        using var session = new LabSession();
        return session.Run("""
            Get-Command -Module EtcdHa | Where-Object { $_.Parameters.ContainsKey('WhatIf') -and $_.Parameters.ContainsKey('Credential') } |
                ForEach-Object Name
            """).RequireNoErrors().As<string>().Except([.. WorkstationOnly, .. WithControlPlane, Drill]).Order();
    }

    /// <summary>Saves the snapshot that some rows need, while the cluster is healthy.</summary>
    public static void Prepare(OperatorFolder folder) => folder.Succeed("""
        T | Backup-EtcdCluster ./backups | Out-Null
        Copy-Item (Get-ChildItem ./backups -Recurse -Filter *.db)[-1] ./snapshot.db
        """);

    /// <summary>Runs every cmdlet, and requires that none changes a manifest, a certificate, the data or an etcd process.</summary>
    /// <param name="folder">The operator's folder.</param>
    /// <param name="member">The member that commands are aimed at.</param>
    /// <param name="watched">The hosts that must stay as they are. Their etcd must not be in a crash loop.</param>
    /// <param name="refusal">The error id that every cmdlet must fail with.</param>
    /// <param name="exceptions">Cmdlets with another outcome: an error id, "" for success, or -WhatIf for a cmdlet that is allowed and
    /// would change the situation. A bar separates alternatives.</param>
    public static void Run(
        OperatorFolder folder, string member, IReadOnlyList<LabHost> watched, string refusal, Dictionary<string, string> exceptions)
    {
        Assert.Equal(Names(), Scripts.Keys.Select(key => key.Split(' ')[0]).Distinct().Order());
        Assert.Empty(exceptions.Keys.Except(Scripts.Keys));

        string[] before = [.. watched.Select(State)];
        folder.Succeed($"$member = '{member}'");
        List<string> wrong = [];
        foreach ((string name, string script) in Scripts)
        {
            string expected = exceptions.GetValueOrDefault(name, refusal);
            bool isWhatIf = expected == "-WhatIf";
            string actual = folder.ErrorOf(isWhatIf ? script + " -WhatIf" : script);
            string[] accepted = isWhatIf ? [""] : expected.Split('|');
            if (!accepted.Contains(actual))
            {
                wrong.Add($"{name}: expected '{expected}', got '{actual}'");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.Equal(before, watched.Select(State));
    }

    private static string State(LabHost host) => host.Root("""
        find /etc/kubernetes /etc/systemd/system/kubelet.service.d /home/ubuntu/kubeadmcfg.yaml -type f \
            -exec sha256sum {} + 2>/dev/null | sort
        stat -c %i /var/lib/etcd/member 2>/dev/null || :
        pgrep -x etcd || :
        """);
}
