using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

public sealed class WhatIfTests(LabCluster cluster) : LabTest(cluster)
{
    // Every cmdlet that changes something, given something it would change.
    private static readonly Dictionary<string, string> Commands = new()
    {
        ["Export-EtcdTopology"] = "$topology | Export-EtcdTopology \"$work/new.yaml\" -WhatIf",
        ["Export-EtcdStatus"] = "@() | Export-EtcdStatus -Format Json -Path \"$work/status.json\" -WhatIf",
        ["New-EtcdKubeadmConfig"] = "$topology | New-EtcdKubeadmConfig -StagingPath \"$work/new\" -WhatIf",
        ["New-EtcdExternalConfig"] = "$topology | New-EtcdExternalConfig \"$work/external.yaml\" -WhatIf",
        ["New-EtcdStaticPodManifest"] = "$topology | New-EtcdStaticPodManifest -StagingPath \"$work/new\" -WhatIf",
        ["New-EtcdCertificateAuthority"] = "$topology | New-EtcdCertificateAuthority -StagingPath \"$work/new\" -WhatIf",
        ["Import-EtcdCertificateAuthority"] =
            "Import-EtcdCertificateAuthority \"$staging/pki/etcd/ca.crt\" \"$staging/pki/etcd/ca.key\" -StagingPath \"$work/new\" -WhatIf",
        ["New-EtcdCertificateRequest"] = "$topology | New-EtcdCertificateRequest -StagingPath \"$work/new\" -WhatIf",
        ["Import-EtcdCertificate"] =
            "$topology | Import-EtcdCertificate -Path \"$work/other/infra1/pki/etcd/server.crt\" -StagingPath \"$work/bare\" -WhatIf",
        ["Import-EtcdCluster"] = "$topology | Import-EtcdCluster -StagingPath \"$work/imported\" -WhatIf",
        ["New-EtcdCertificateSet"] = "$topology | New-EtcdCertificateSet -StagingPath \"$work/new\" -WhatIf",
        ["Backup-EtcdCluster"] = "$topology | Backup-EtcdCluster \"$work/backups\" -StagingPath $staging -WhatIf",
        ["Protect-EtcdSnapshot"] =
            "Protect-EtcdSnapshot \"$staging/pki/etcd/ca.crt\" -CertificatePath \"$staging/pki/etcd/ca.crt\" -WhatIf",
        ["Unprotect-EtcdSnapshot"] = "Unprotect-EtcdSnapshot \"$staging/pki/etcd/ca.crt\" -KeyPath \"$staging/pki/etcd/ca.key\" -WhatIf",
        ["Remove-EtcdBackup"] = "Remove-EtcdBackup \"$work\" -KeepLast 1 -WhatIf",
        ["Remove-EtcdStaging"] = "Remove-EtcdStaging \"$work/other\" -WhatIf",
        ["Install-EtcdKubeletService"] = "$otherKubelet | Install-EtcdKubeletService -WhatIf",
        ["Install-EtcdImage"] = "$older | Install-EtcdImage -WhatIf",
        ["Copy-EtcdClientFiles"] =
            "$topology | Copy-EtcdClientFiles -StagingPath $staging -SshTarget $target -CertificatesDir /etc/control-plane -WhatIf",
        ["Copy-EtcdMemberFiles"] = "$topology | Copy-EtcdMemberFiles -StagingPath \"$work/other\" -ReplaceCa -WhatIf",
        ["Repair-EtcdDatabase"] = "$topology | Repair-EtcdDatabase -Path \"$work/backups\" -Member infra0 -WhatIf",
        ["Copy-EtcdBackup"] = "$topology | Copy-EtcdBackup \"$work/backups\" -StagingPath $staging -WhatIf",
        ["Remove-EtcdMember"] = "$topology | Remove-EtcdMember -Member infra2 -StagingPath $staging -WhatIf",
        ["Set-EtcdMember"] = "$topology | Set-EtcdMember -Member infra2 -NewName etcd-c -StagingPath $staging -WhatIf",
        ["Move-EtcdLeader"] = "$topology | Move-EtcdLeader -StagingPath $staging -WhatIf",
        ["Optimize-EtcdDatabase"] = "$topology | Optimize-EtcdDatabase -MinimumFree 0 -MinimumFreePercent 0 -StagingPath $staging -WhatIf",
        ["Register-EtcdBackupSchedule"] = "$topology | Register-EtcdBackupSchedule -StagingPath $staging -WhatIf",
        ["Unregister-EtcdBackupSchedule"] = "$topology | Unregister-EtcdBackupSchedule -StagingPath $staging -WhatIf",
        ["Restart-EtcdMember"] = "$topology | Restart-EtcdMember -StagingPath $staging -WhatIf",
        ["Stop-EtcdMember"] = "$topology | Stop-EtcdMember -Member infra2 -StagingPath $staging -WhatIf",
        ["Test-EtcdSnapshot"] =
            $"Test-EtcdSnapshot '{BuiltModule.Root}/tests/EtcdHa.Core.Tests/golden/snapshots/3.5.30/snapshot.db' -Topology $topology -Boot "
            + $"-StagingPath $staging -WhatIf | Out-Null",
        ["Clear-EtcdHost"] = "$topology | Clear-EtcdHost -Member infra1 -WhatIf",
        ["Uninstall-EtcdCluster"] = "$topology | Uninstall-EtcdCluster -WhatIf",
        ["Unlock-EtcdHost"] = "$topology | Unlock-EtcdHost -WhatIf",
        ["Update-EtcdCertificate"] = "$topology | Update-EtcdCertificate -StagingPath $staging -WhatIf",
        ["Update-EtcdCertificateAuthority"] = "$topology | Update-EtcdCertificateAuthority -StagingPath $staging -WhatIf",
        ["Update-EtcdCluster"] = "$topology | Update-EtcdCluster -EtcdVersion 3.5.16 -StagingPath $staging -WhatIf",
        ["Install-EtcdCluster"] = "$changed | Install-EtcdCluster -StagingPath $staging -Confirm:$false -WhatIf",
        ["Install-EtcdStaticPod"] = "$changed | Install-EtcdStaticPod -StagingPath $staging -WhatIf",
    };

    [LabFact]
    public void WhatIf_describes_every_change_and_writes_nothing_on_the_workstation_or_the_hosts()
    {
        string work = Path.Combine(Cluster.Folder, "what-if");
        Session.Set("work", work);
        Directory.SetLastWriteTimeUtc(Directory.CreateDirectory(Path.Combine(work, ".old.cluster.part")).FullName, DateTime.UnixEpoch);
        Session.Set("changed", Cluster.Topology with { ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "4294967296")] });
        Session.Set("otherKubelet", Cluster.Topology with { Kubelet = new() { ConfigPath = "/etc/kubernetes/another.yaml" } });
        Session.Set("older", Cluster.Topology with { ImageTag = "3.5.16-0" });
        Session.Set("target", $"ubuntu@{Hosts[2].Address}");
        Run("$topology | New-EtcdKubeadmConfig -StagingPath \"$work/other\" | New-EtcdCertificateSet").RequireNoErrors();
        Run("""
            Import-EtcdCertificateAuthority "$work/other/pki/etcd/ca.crt" -StagingPath "$work/bare"
            $topology | New-EtcdCertificateRequest -StagingPath "$work/bare"
            """).RequireNoErrors();
        Run("$plan = $changed | Get-EtcdPlan -StagingPath $staging").RequireNoErrors();
        Assert.False(Session.Get<EtcdPlan>("plan").Single().IsEmpty);
        string[] changing =
        [
            .. Run("Get-Command -Module EtcdHa | Where-Object { $_.Parameters.ContainsKey('WhatIf') } | ForEach-Object Name")
                .RequireNoErrors().As<string>(),
        ];

        // These cmdlets have nothing to do on a healthy cluster that EtcdHa manages, or need another host or an API server. Their -WhatIf
        // is tested in MembershipTests, MemberTests, RestoreTests, RollingUpgradeTests, ExternalConfigTests, MigrationTests and
        // RestoreObjectTests.
        string[] elsewhere =
        [
            "Add-EtcdMember", "Clear-EtcdAlarm", "Confirm-EtcdClusterData", "Move-EtcdCluster", "Repair-EtcdMember", "Restore-EtcdCluster",
            "New-EtcdDrillCluster", "Restore-EtcdObject", "Start-EtcdMember", "Update-EtcdExternalConfig",
        ];
        Assert.Equal(Commands.Keys.Concat(elsewhere).Order(), changing.Order());

        // The next real run cleans up after an interrupted run. A -WhatIf run must not.
        using IDisposable interrupted = Hosts[1].Inject(
            """
            mkdir -p /var/lib/etcdha/runs
            printf 'run|what-if\nowner|ada@elsewhere\npid|1\ncommand|Install-EtcdCluster\nsince|1795000000\nstep|1795000001|place files\n' \
                > /var/lib/etcdha/run
            """,
            "rm -f /var/lib/etcdha/runs/what-if");
        string here = WorkstationState();
        string[] there = [.. Hosts.Select(HostState)];
        string[] processes = [.. Hosts.Select(h => h.Processes())];

        foreach ((string name, string command) in Commands)
        {
            int said = Session.HostLines.Count;
            Assert.Empty(Run(command).RequireNoErrors().Output);
            Assert.True(Session.HostLines.Count > said, $"{name} -WhatIf said nothing.");
        }

        // With nothing to do, -WhatIf also writes no lock, journal or file.
        Run("$topology | Install-EtcdCluster -StagingPath $staging -WhatIf").RequireNoErrors();

        Assert.Equal(here, WorkstationState());
        Assert.Equal(there, Hosts.Select(HostState));
        Assert.Equal(processes, Hosts.Select(h => h.Processes()));

        string[] warnings = [.. Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false").RequireNoErrors().Warnings];
        Assert.Contains(
            warnings,
            w => w.Contains("an earlier EtcdHa command was interrupted, in the step 'place files'", StringComparison.Ordinal)
                && w.Contains("ada@elsewhere", StringComparison.Ordinal));
        Assert.Equal("what-if", Hosts[1].Root("ls /var/lib/etcdha/runs | grep what-if; [ ! -e /var/lib/etcdha/run ]"));
    }

    // The staging folders, the files that the commands name, and the home folder. PowerShell writes its startup profile to .cache, so that
    // is left out.
    private string WorkstationState() => WorkstationFiles.Fingerprint(Cluster.Folder) + "\n"
        + string.Join('\n', WorkstationFiles.Fingerprint(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), mayRead: false)
            .Split('\n').Where(file => !file.Contains("/.cache", StringComparison.Ordinal)));

    // The fingerprint, plus locks, journals, temporary files and the folders of the data directory. The running etcd changes the data
    // files.
    private static string HostState(LabHost host) => host.Fingerprint() + "\n" + host.Root("""
        find /var/lib/etcd -type d -printf '%p %m %u:%g %i\n' | sort
        for state in /var/lib/etcdha /run/etcdha; do
            [ ! -e "$state" ] || find "$state" -printf '%p %y %m %u:%g %T@ %s\n' | sort
        done
        ls -A /tmp /run /root /var/lib
        """);
}
