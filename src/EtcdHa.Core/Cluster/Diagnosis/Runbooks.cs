using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Maps findings to the help topics that contain their runbooks (docs).</summary>
internal static class Runbooks
{
    public static string For(EtcdFindingId id, EtcdTopology topology) => "about_EtcdHa_" + id switch
    {
        SeparateClusters or ClusterDataLost when topology.ManagedBy == EtcdManager.Kubeadm => "Recovery",
        QuorumLost or QuorumUnknown or RestoreUnfinished or MemberUnreachable or MemberDataLost or MemberListGuessed
            when topology.ManagedBy == EtcdManager.Kubeadm => "RescueStackedCluster",
        NotInstalled or NeverStarted or BootstrapEnabled => "Install",
        LocalStateStale or MemberListGuessed or SettingsUnknown => "TakeOverCluster",
        QuorumLost or QuorumUnknown or SeparateClusters or RestoreUnfinished or MemberDataNewer => "DisasterRecovery",
        ObjectRestoreUnfinished => "DeletedObjects",
        ControllersHeld or ObjectsUnreadable => "DamagedDatabase",
        ClusterDataLost => "DataLoss",
        DataDamaged or WritesTimeOut => "Recovery",
        UpgradeUnfinished => "UpgradeRollback",
        MigrationUnfinished => "MigrateToExternalEtcd",
        CaRotationUnfinished => "RotateCa",
        FurtherCaTrusted or KubernetesCaTrusted => "TrustedCas",
        MemberChangeUnfinished or MemberNotJoined or MemberNotInCluster or MemberNotInTopology => "AddRemoveMember",
        KubeadmConfigOutdated => "AddRemoveMember",
        MemberUnreachable or MemberDataLost or HostInOtherCluster or DataInconsistent => "ReplaceHost",
        MemberStopped or MemberDataUnavailable => "HostMaintenance",
        AlarmActive or DatabaseNearQuota or DiskSpaceLow => "DatabaseFullDefrag",
        CertificateExpiring or CertificateExpired or CertificateInvalid => "RenewExpiredCertificates",
        BackupMissing or BackupUnverified or BackupOfCopy => "Backup",
        BackupNotCopied => "OffsiteBackup",
        LeaderUnstable or KubeadmConfigDiffers or (>= KubeletDown and <= ApiServerNotReady) => "Troubleshooting",
        _ => "CheckHealth",
    };
}
