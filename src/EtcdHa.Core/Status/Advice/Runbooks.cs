using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Maps findings to the help topics that contain their runbooks (docs).</summary>
internal static class Runbooks
{
    // The help builder reads these rows for docs/findings.md, so keep each on one line. "Findings" is that page: no runbook helps.
    private static readonly Dictionary<EtcdFindingId, Row> Table = new()
    {
        [NotInstalled] = new("Install"),
        [NeverStarted] = new("Install"),
        [LocalStateStale] = new("TakeOverCluster"),
        [MemberListGuessed] = new("TakeOverCluster", Stacked: "RescueStackedCluster"),
        [QuorumLost] = new("DisasterRecovery", Stacked: "RescueStackedCluster"),
        [SeparateClusters] = new("DisasterRecovery"),
        [ClusterDataLost] = new("DataLossRollback", Stacked: "DisasterRecovery"),
        [QuorumUnknown] = new("DisasterRecovery", Stacked: "RescueStackedCluster"),
        [WritesTimeOut] = new("DisasterRecovery"),
        [NoFaultTolerance] = new("CheckHealth"),
        [LeaderUnstable] = new("Troubleshooting"),
        [PeersDisconnected] = new("Troubleshooting"),
        [RestoreUnfinished] = new("DisasterRecovery", Stacked: "RescueStackedCluster"),
        [ObjectRestoreUnfinished] = new("DeletedObjects"),
        [ControllersHeld] = new("DamagedDatabase"),
        [ObjectsUnreadable] = new("DamagedDatabase"),
        [UpgradeUnfinished] = new("UpgradeRollback"),
        [CaRotationUnfinished] = new("RotateCa"),
        [MemberChangeUnfinished] = new("AddRemoveMember"),
        [MigrationUnfinished] = new("MigrateToExternalEtcd"),
        [MemberUnreachable] = new("ReplaceHost", Stacked: "RescueStackedCluster"),
        [MemberStopped] = new("HostMaintenance"),
        [MemberDown] = new("CheckHealth"),
        [MemberNotJoined] = new("AddRemoveMember"),
        [MemberNotInCluster] = new("AddRemoveMember"),
        [MemberNotInTopology] = new("AddRemoveMember"),
        [PeerUrlDiffers] = new("Troubleshooting"),
        [MemberLagging] = new("CheckHealth"),
        [MemberDataLost] = new("ReplaceHost", Stacked: "RescueStackedCluster"),
        [MemberDataUnavailable] = new("HostMaintenance"),
        [MemberDataNewer] = new("DisasterRecovery"),
        [HostInOtherCluster] = new("ReplaceHost"),
        [DataInconsistent] = new("ReplaceHost"),
        [AlarmActive] = new("DatabaseFullDefrag"),
        [DatabaseNearQuota] = new("DatabaseFullDefrag"),
        [DiskSpaceLow] = new("Troubleshooting"),
        [KubeletDown] = new("Troubleshooting"),
        [PortBlocked] = new("Troubleshooting"),
        [DnsNameWrong] = new("Troubleshooting"),
        [AddressMissing] = new("Troubleshooting"),
        [PeerCertificateRejected] = new("Troubleshooting"),
        [PortInUse] = new("Troubleshooting"),
        [RuntimeDown] = new("Troubleshooting"),
        [CgroupDriverMismatch] = new("Troubleshooting"),
        [SwapEnabled] = new("Troubleshooting"),
        [ImageNotPulled] = new("Troubleshooting"),
        [EtcdOlderThanData] = new("Troubleshooting"),
        [EtcdStoppedByKubelet] = new("Troubleshooting"),
        [ManifestInvalid] = new("Troubleshooting"),
        [PodNotStarted] = new("Troubleshooting"),
        [DuplicateManifest] = new("Troubleshooting"),
        [DiskReadOnly] = new("Troubleshooting"),
        [DataOwnerWrong] = new("Troubleshooting"),
        [OutOfMemory] = new("Troubleshooting"),
        [ClockWrong] = new("Troubleshooting"),
        [DataDamaged] = new("DisasterRecovery"),
        [MemberRestarted] = new("Troubleshooting"),
        [DiskSlow] = new("Troubleshooting"),
        [LatencyHigh] = new("Troubleshooting"),
        [FrequentWarnings] = new("Troubleshooting"),
        [CertificateRejected] = new("Troubleshooting"),
        [EncryptionKeyOnlyInMemory] = new("Troubleshooting"),
        [ApiServerCacheStale] = new("Troubleshooting"),
        [ApiServerEndpointsWrong] = new("Troubleshooting"),
        [ApiServerNotReady] = new("Troubleshooting"),
        [DangerousSetting] = new("Findings"),
        [BootstrapEnabled] = new("Concepts"),
        [ImageDiffers] = new("UpgradeRollback"),
        [HostsDiffer] = new("CheckHealth"),
        [FileInvalid] = new("CheckHealth"),
        [ChangesPending] = new("CheckHealth"),
        [CertificateExpiring] = new("RenewExpiredCertificates"),
        [CertificateExpired] = new("RenewExpiredCertificates"),
        [CertificateInvalid] = new("RenewExpiredCertificates"),
        [FurtherCaTrusted] = new("TrustedCas"),
        [KubernetesCaTrusted] = new("TrustedCas"),
        [KubeadmConfigOutdated] = new("AddRemoveMember"),
        [KubeadmConfigDiffers] = new("Troubleshooting"),
        [SettingsUnknown] = new("TakeOverCluster"),
        [BackupMissing] = new("Backup"),
        [BackupUnverified] = new("Backup"),
        [BackupOfCopy] = new("RestoreDrill"),
        [BackupNotCopied] = new("OffsiteBackup"),
        [BackupCopyUnencrypted] = new("OffsiteBackup"),
        [PermissionDenied] = new("Findings"),
        [HostLocked] = new("Operations"),
        [QueriedThroughSsh] = new("Ssh"),
        [CheckSkipped] = new("CheckHealth"),
        [CheckFailed] = new("CheckHealth"),
        [OperationUnknown] = new("Concepts"),
        [BackupScriptVersionDiffers] = new("Concepts"),
    };

    public static string For(EtcdFindingId id, EtcdTopology topology)
    {
        Row row = Table[id];
        string? stacked = topology.ManagedBy == EtcdManager.Kubeadm ? row.Stacked : null;
        return "about_EtcdHa_" + (stacked ?? row.Topic);
    }

    /// <summary>Returns the sentence that leads to the remedies for a rare state, in the runbook of its finding.</summary>
    public static string See(EtcdFindingId id, string section) => $"See \"{section}\" in about_EtcdHa_{Table[id].Topic}.";

    /// <param name="Stacked">The topic for stacked etcd; null if it is the same.</param>
    private sealed record Row(string Topic, string? Stacked = null);
}
