using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The steps that run a cmdlet. A test fails if a cmdlet that changes hosts is missing here.</summary>
internal static class Commands
{
    public const string OldVersion = "3.5.16";
    public const string NewVersion = "3.5.30";
    public const string ControlPlaneDirectory = "/srv/control-plane";

    /// <summary>The placeholder for a free host, as in the module's advice.</summary>
    public const string NewHost = "<new host>";

    /// <summary>The lab's last host, which may also run a member.</summary>
    public static readonly LabHost ControlPlane = new("infra4", "10.0.0.10");

    public static readonly IReadOnlyList<Command> All =
    [
        new("install", 3, 5, c => "T | Install-EtcdCluster" + c.MemberOption, TargetsRun),
        new("change-flag", 2, 5, c => $"{SetFlag(c)}; T | Install-EtcdCluster{c.MemberOption}", HasFlag),
        new("disable-bootstrap", 1, 5, c => "T | Install-EtcdCluster -DisableBootstrap" + c.MemberOption,
            (c, after) => c.AllTargets(after, host => host.Manifest.Contains("state=existing", StringComparison.Ordinal))),
        new("image", 1, 1, c => "T | Install-EtcdImage" + c.MemberOption, NothingToObserve),
        new("kubelet", 1, 1, c => "T | Install-EtcdKubeletService" + c.MemberOption,
            (c, after) => c.AllTargets(after, host => host.HasKubeletDropIn)),
        new("copy-files", 2, 1, c => "T | Copy-EtcdMemberFiles" + c.MemberOption,
            (c, after) => c.AllTargets(after, host => host.CertificateName is not null)),
        new("static-pod", 2, 1, c => "T | Install-EtcdStaticPod" + c.MemberOption,
            (c, after) => c.AllTargets(after, host => host.Manifest.Length > 0)),

        new("stop", 3, 1, c => $"T | Stop-EtcdMember -Member {c.Member.Name}", (c, after) => IsStopped(after[c.Member.Host])),
        new("start", 2, 1, c => "T | Start-EtcdMember" + c.MemberOption, TargetsRun),
        new("restart", 2, 1, c => "T | Restart-EtcdMember" + c.MemberOption,
            (c, after) => TargetsRun(c, after) && c.AllTargets(after, host => host.Process != c.Before[host.Host].Process)),
        new("move-leader", 2, 1, c => $"T | Move-EtcdLeader -To {c.Member.Name}",
            (c, after) => after[c.Member.Host].Status?.IsLeader == true),
        new("defragment", 1, 1, c => $"T | Optimize-EtcdDatabase{c.MemberOption} -MinimumFree 0 -MinimumFreePercent 0 -Pause 0",
            NothingToObserve),
        new("defragment-offline", 1, 1,
            c => $"T | Optimize-EtcdDatabase -Member {c.Member.Name} -Offline -MinimumFree 0 -MinimumFreePercent 0 -Pause 0",
            NothingToObserve),
        new("clear-alarm", 1, 2, _ => "T | Clear-EtcdAlarm -Recover", (_, after) => after.Serving.All(host => !host.Status!.HasAlarm)),
        new("keep-data", 1, 1, KeepData, NothingToObserve),
        new("unlock", 1, 1, c => "T | Unlock-EtcdHost" + c.MemberOption, NothingToObserve),

        // One host stays free, so that a member can always be replaced.
        new("add", 3, 7, c => c.FreeHosts.Count < 2 ? null : $"T | Add-EtcdMember added{c.Number}={NewHost}",
            (c, after) => IsHealthyVoter(after, $"added{c.Number}")),
        new("remove", 2, 4, c => $"T | Remove-EtcdMember -Member {c.Member.Name}", (c, after) => after.Listed(c.Member.Host) is null),
        new("repair", 1, 11, c => $"T | Repair-EtcdMember -Member {c.Member.Name}", IsReplaced),
        new("replace", 1, 12, c => $"T | Repair-EtcdMember -Member {c.Member.Name} -Address {NewHost}",
            (c, after) => IsReplaced(c, after) && after.Listed(c.Member.Host) is null),
        new("rename", 2, 5, c => $"T | Set-EtcdMember -Member {c.Member.Name} -NewName renamed{c.Number}",
            (c, after) => IsHealthyVoter(after, $"renamed{c.Number}")),
        new("uninstall-member", 1, 2, c => $"T | Clear-EtcdHost -Member {c.Member.Name}",
            (c, after) => IsUninstalled(after[c.Member.Host])),
        new("uninstall-cluster", 1, 2, _ => "T | Uninstall-EtcdCluster", (c, after) => c.AllMembers(after, IsUninstalled)),

        new("renew", 4, 3, c => "T | Update-EtcdCertificate" + c.MemberOption, (c, after) => c.AllTargets(
            after, host => !host.HasExpiredCertificate && host.Pem("server.crt") != c.Before[host.Host].Pem("server.crt"))),
        new("rotate-ca", 1, 5, _ => "T | Update-EtcdCertificateAuthority", (c, after) => c.AllMembers(
            after, host => host.Data is not null && host.Pem("ca.crt").Split("BEGIN").Length == 2
                && host.Pem("ca.crt") != c.Before[host.Host].Pem("ca.crt"))),
        new("start-rotation", 1, 3, _ => "T | Update-EtcdCertificateAuthority -Phase TrustBoth",
            (c, after) => c.AllMembers(after, host => host.Data is not null && host.Pem("ca.crt").Split("BEGIN").Length == 3)),
        new("undo-rotation", 1, 3, _ => "T | Update-EtcdCertificateAuthority -Undo",
            (c, after) => c.AllMembers(after, host => host.Pem("ca.crt").Split("BEGIN").Length == 2)),
        new("hold-upgrade", 1, 5, _ => $"T | Update-EtcdCluster -EtcdVersion {NewVersion} -HoldLast",
            (c, after) => c.Topology.Members.Count(member => after[member.Host].Status?.Version != NewVersion) <= 1),
        new("upgrade", 2, 5, _ => $"T | Update-EtcdCluster -EtcdVersion {NewVersion}",
            (c, after) => c.AllMembers(after, host => host.Status?.Version == NewVersion)),
        new("undo-upgrade", 1, 3, _ => "T | Update-EtcdCluster -Undo", (c, after) => c.AllMembers(after, host => host.Data is not null)),

        new("backup", 2, 1, c => $"T | Backup-EtcdCluster '{c.Backups}'", (c, _) => !c.Before.HasQuorum || c.Before.IsEmptied
            || c.Before.Serving.Min(host => host.Data!.Revision) <= c.BestBackup()),
        new("backup-member", 1, 1, c => $"T | Backup-EtcdCluster '{c.Backups}' -Member {c.Member.Name}", NothingToObserve),
        new("download", 1, 1, c => $"T | Copy-EtcdBackup '{c.Backups}'", NothingToObserve),
        new("prune", 1, 1, c => $"Remove-EtcdBackup '{c.Backups}' -KeepLast 1; 'pruned'", NothingToObserve),
        new("boot-snapshot", 1, 2, c => $"Test-EtcdSnapshot '{c.Snapshot}' -Topology (T) -BootMember {c.Member.Name}", NothingToObserve),
        new("schedule", 2, 2,
            c => "T | Register-EtcdBackupSchedule -Interval 24h -KeepLast 1 -CopyCommand 'cp -R \"$BACKUP_DIR/.\" /var/tmp/offsite'"
                + (c.Before.Hosts.Values.Any(host => host.EncryptsCopies) ? "" : " -EncryptionCertificatePath ''"),
            (c, after) => c.AllMembers(after, host => host.HasBackupTimer)),
        new("encrypt-copies", 1, 2, _ => $"T | Register-EtcdBackupSchedule -EncryptionCertificatePath {Workstation.BackupCertificate}",
            (c, after) => c.AllMembers(after, host => host.EncryptsCopies)),
        new("unschedule", 1, 2, _ => "T | Unregister-EtcdBackupSchedule", (c, after) => c.AllMembers(after, host => !host.HasBackupTimer)),
        new("restore-member", 1, 10, c => $"T | Restore-EtcdCluster -FromMember {c.Member.Name} {c.RestoreOptions}", IsRestored),
        new("restore-snapshot", 1, 9, c => $"T | Restore-EtcdCluster -BackupPath '{c.Snapshot}' {c.RestoreOptions}",
            IsRestoredFromSnapshot),
        new("rollback", 2, 12, c => $"T | Restore-EtcdCluster -BackupPath '{c.Snapshot}' -Rollback {c.RestoreOptions}",
            IsRestoredFromSnapshot),

        new(
            "rollback-to-best", 1, 12, c => $"T | Restore-EtcdCluster -BackupPath '{c.Backups}' -Rollback {c.RestoreOptions}",
            IsRestored),
        new("restore-single", 1, 10, c => $"T | Restore-EtcdCluster -FromMember {c.Member.Name} -SingleMember {c.RestoreOptions}",
            (c, after) => IsHealthyVoter(after, c.Member.Name) && after.MemberList.Count == 1),
        new("restore-new-hosts", 1, 10, RestoreOnNewHosts, IsRestored),
        new("rebuild", 1, 12, Rebuild, (c, after) => IsRestoredFromSnapshot(c with { Topology = c.Current() }, after)),
        new("drill", 2, 12, Drill,
            (c, after) => c.Before.Serving.All(old => after.Serving.All(host => host.Data!.ClusterId == old.Data!.ClusterId))),
        new("end-drill", 1, 2, c => c.Drill is null ? null : $"Uninstall-EtcdCluster '{c.Drill}'", NothingToObserve),
        new("client-files", 1, 2,
            c => c.Before[ControlPlane].IsReachable
                ? $"T | Copy-EtcdClientFiles ubuntu@{ControlPlane.Address} -CertificatesDir {ControlPlaneDirectory}" : null,
            (_, after) => after[ControlPlane].HasClientFiles),
        new("external-config", 1, 2, _ => "T | Update-EtcdExternalConfig", NothingToObserve),
        new("refresh", 2, 1, _ => "T | Import-EtcdCluster -Refresh -AcceptChanges", (c, after) => !c.Before.HasQuorum
            || after.MemberList.Where(m => m.Name.Length > 0).All(m => c.Current().Members.Contains(new(m.Name, m.Host)))),
    ];

    public static Command? Find(string name) => All.FirstOrDefault(command => command.Name == name);

    private static string SetFlag(Call call) => $"$t = T; $t.ExtraArgs = [EtcdHa.EtcdNameValue[]] @('max-wals={call.Number + 10}'); "
        + "$t | Export-EtcdTopology ./etcd.yaml -Force";

    // The operator never accepts an empty cluster.
    private static string? KeepData(Call call)
        => call.Before.ServesData ? $"T | Confirm-EtcdClusterData -ClusterName prod -BackupPath '{call.Backups}'" : null;

    private static string? RestoreOnNewHosts(Call call)
    {
        string[] moved =
        [
            .. call.Topology.Members
                .Where(member => member != call.Member && call.Before[member.Host] is { IsReachable: true, HasData: false })
                .Take(call.FreeHosts.Count)
                .Select(member => $"{member.Name}={NewHost}"),
        ];
        if (moved.Length == 0)
        {
            return null;
        }

        return $"T | Restore-EtcdCluster -FromMember {call.Member.Name} -Address {string.Join(", ", moved)} {call.RestoreOptions}";
    }

    // The command gets only the backup and the CA key. It finds the cluster only through a host that is still in that backup.
    private static string? Rebuild(Call call)
    {
        bool findsCluster = call.SavedMembers.Any(saved =>
            call.Topology.Members.Any(member => member.Host == saved.Host) && call.Before[saved.Host].IsReachable);
        if (!findsCluster)
        {
            return null;
        }

        return $"Restore-EtcdCluster -BackupPath '{call.Snapshot}' -Destination {Workstation.Rebuilt} "
            + $"-CaKeyPath ./etcd-staging/pki/etcd/ca.key {call.RestoreOptions} "
            + $"-ConfirmHost {string.Join(", ", LabEnvironment.AllHosts().Select(host => host.Address))}";
    }

    private static string? Drill(Call call)
    {
        bool hasFreeHost = call.FreeHosts.Count > 0 && call.FreeHosts[0] != ControlPlane;
        if (!hasFreeHost || call.SavedMembers.Count == 0)
        {
            return null;
        }

        Member copied = call.SavedMembers.FirstOrDefault(saved => saved.Name == call.Member.Name) ?? call.SavedMembers[0];
        return $"New-EtcdDrillCluster -BackupPath '{call.Snapshot}' -ClusterName prod -Name drill -Destination ../drill{call.Number} "
            + $"-Address {copied.Name}={NewHost}";
    }

    private static bool HasFlag(Call call, Observation after)
        => call.AllTargets(after, host => host.Process.Contains($"--max-wals={call.Number + 10}", StringComparison.Ordinal));

    private static bool NothingToObserve(Call call, Observation after) => true;

    // Without a quorum, a member can run but cannot answer.
    private static bool TargetsRun(Call call, Observation after)
        => call.AllTargets(after, host => after.HasQuorum ? host.Data is not null : host.Process.Length > 0);

    private static bool IsStopped(HostFacts host) => host is { IsReachable: true, Process: "", Manifest: "" };

    private static bool IsUninstalled(HostFacts host) => IsStopped(host) && !host.HasData;

    private static bool IsHealthyVoter(Observation after, string name)
        => after.MemberList.Any(member => member.Name == name && !member.IsLearner && after[member.Host].Data is not null);

    // A resumed repair finds the new member in the list already, so the ID must change only if the member was a voter that did not answer.
    private static bool IsReplaced(Call call, Observation after)
    {
        if (!IsHealthyVoter(after, call.Member.Name))
        {
            return false;
        }

        if (call.Before.Listed(call.Member.Host) is not { IsLearner: false } old || call.Before[old.Host].Data is not null)
        {
            return true;
        }

        return after.MemberList.All(member => member.Id != old.Id);
    }

    private static bool IsRestored(Call call, Observation after)
        => call.Topology.Members.Except(call.Unreachable).All(member => IsHealthyVoter(after, member.Name));

    private static bool IsRestoredFromSnapshot(Call call, Observation after)
    {
        long revision = Observer.RevisionOfSnapshot(call.Snapshot);
        return IsRestored(call, after)
            && after.Serving.All(host => !call.Before.Acknowledged.Any(w => w.Revision > revision && host.Data!.Keys.ContainsKey(w.Key)));
    }
}
