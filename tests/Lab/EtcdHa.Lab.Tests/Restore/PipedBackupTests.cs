using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

[Collection<OwnCluster>]
public sealed class PipedBackupTests(OwnClusters clusters)
{
    private const string Older = "Get-EtcdBackup ./backups | Select-Object -Last 1 | Restore-EtcdCluster ./etcd.yaml -ClusterName \"$(T)\"";

    [LabFact]
    public void An_older_piped_backup_needs_Rollback_or_its_path_and_the_remains_of_a_drill_are_not_newer()
    {
        LabHost[] hosts = [.. LabEnvironment.Hosts(4)];
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        hosts[0].Ctl("ctl put later yes");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        string newer = folder.Succeed("Split-Path -Leaf (Get-EtcdBackup ./backups)[0].Path").Text();
        folder.Succeed($"""
            New-EtcdDrillCluster ./etcd.yaml -BackupPath ./backups -ClusterName "$(T)" -Name drill -Address infra0={hosts[3].Address}
            Uninstall-EtcdCluster ./drill/etcd.yaml
            T | Stop-EtcdMember -Member infra0
            T | Repair-EtcdMember -Member infra0 -Address {hosts[3].Address}
            """);

        var running = (EtcdHaException)Assert.Single(folder.Run(Older).Errors).Exception;
        Assert.Equal(EtcdError.ClusterHasQuorum, running.Id);
        Assert.DoesNotContain("path to confirm", running.Message + running.RecommendedAction, StringComparison.Ordinal);
        Assert.Equal(
            "RestoreSourceAmbiguous", folder.ErrorOf(Older.Replace("-Last 1", "-Last 2", StringComparison.Ordinal) + " -Rollback"));
        folder.Succeed($"{Older} -Rollback -WhatIf");
        string preview = string.Join(' ', folder.HostLines).ReplaceLineEndings(" ");
        string copies = Regex.Match(preview, "Other copies:.*lists all copies").Value;
        Assert.Contains(newer, copies, StringComparison.Ordinal);
        Assert.DoesNotContain("/var/lib/etcd", copies, StringComparison.Ordinal);
        Assert.Equal(
            "OtherCluster",
            folder.Succeed("((T | Get-EtcdCluster -Detailed).Copies | Where-Object Revision -gt 1e12).Relation").Text());

        MemberData.LoseHost(hosts[1..]);
        Assert.Equal("RestorePeerSilent", folder.ErrorOf(Older));
        var refusal = (EtcdHaException)folder.Run($"{Older} -LostMember {hosts[0].Address}").Errors[0].Exception;
        Assert.Equal(EtcdError.RestoreSourceNotNewest, refusal.Id);
        folder.Succeed(refusal.RecommendedAction.Split('\n').Last(line => line.Contains("Restore-EtcdCluster", StringComparison.Ordinal)));
        Assert.Equal("", hosts[1].Ctl("ctl get later --print-value-only"));
    }
}
