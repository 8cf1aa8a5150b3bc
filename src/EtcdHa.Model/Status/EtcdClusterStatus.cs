namespace EtcdHa;

/// <summary>A summary of the status of one cluster.</summary>
public sealed record EtcdClusterStatus : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public EtcdTopology Topology => Quorum.Topology;

    /// <summary>The absolute path of the staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The name of the topology, or the member names if the topology has no name.</summary>
    public string Cluster => Topology.ToString();

    /// <summary>The overall health of the cluster.</summary>
    public required EtcdClusterState State { get; init; }

    /// <summary>Whether all is well, which means that <see cref="State"/> is Ok.</summary>
    public bool IsOk => State == EtcdClusterState.Ok;

    /// <summary>The state of each member, as <c>Get-EtcdMember</c> returns it.</summary>
    public IReadOnlyList<EtcdMemberStatus> Members { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdMemberStatus>();

    /// <summary>The cluster's members and quorum status.</summary>
    public required EtcdQuorum Quorum { get; init; }

    /// <summary>The number of healthy voting members. For a Boolean, use <see cref="IsOk"/>.</summary>
    public int Healthy => Quorum.Healthy;

    /// <summary>The number of voting members.</summary>
    public int Voters => Quorum.Voters;

    /// <summary>How many more members can fail before the cluster loses quorum.</summary>
    public int FaultTolerance => Quorum.FaultTolerance;

    /// <summary>The name of the leader; null if there is no leader or no member reported one.</summary>
    public string? Leader => Quorum.Leader;

    /// <summary>The etcd versions that the members run.</summary>
    public IReadOnlyList<string> Versions { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The warnings that the etcd maintainers have published about the etcd versions that the members run.</summary>
    public IReadOnlyList<string> Advisories { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The size in bytes of the database that is closest to its quota; null if no member reported a size.</summary>
    public long? DbSize { get; init; }

    /// <summary>The storage quota, in bytes, of the member whose database size is shown in <see cref="DbSize"/>.</summary>
    public long? DbSizeQuota { get; init; }

    /// <summary>The number of Raft entries that the slowest member has not applied yet; null if unknown.</summary>
    public ulong? Lag { get; init; }

    /// <summary>
    /// The time, in UTC, at which the first of the cluster's certificates expires; null if unknown. The value covers the certificates on
    /// the members' hosts and ports, and the API servers' client certificates. To list them, use <c>Get-EtcdCertificate</c>.
    /// </summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }

    /// <summary>The same as <see cref="CertificateNotAfter"/>, under the name of its column.</summary>
    public DateTimeOffset? CertExpiry => CertificateNotAfter;

    /// <summary>Whether every known control plane host was checked. False if neither the topology nor etcd's data names one.</summary>
    public bool IsControlPlaneChecked { get; init; }

    /// <summary>When the newest backup on the hosts or in -BackupPath was taken, in UTC; null if none is known.</summary>
    public DateTimeOffset? LastBackup { get; init; }

    /// <summary>When the newest verified backup was taken, in UTC; null if there is none or no backup folder was specified.</summary>
    public DateTimeOffset? VerifiedBackup { get; init; }

    /// <summary>The status of the scheduled backups; null if no host has a schedule or the hosts were not queried.</summary>
    public EtcdBackupSchedule? BackupSchedule { get; init; }

    /// <summary>The active alarms, such as <c>NOSPACE</c>. The cluster rejects writes while an alarm is active.</summary>
    public IReadOnlyList<string> Alarms { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The state of each API server that was found, such as <c>infra0: ready</c>.</summary>
    public IReadOnlyList<string> ApiServers { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The members that have not finished joining the cluster: they do not vote yet, or have never started.</summary>
    public IReadOnlyList<string> PendingMembers { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>
    /// The result of the diagnosis, including what was not checked. The findings are in the order in which they should be resolved.
    /// </summary>
    public IReadOnlyList<EtcdFinding> Findings { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdFinding>();

    /// <summary>The actions that can run, with those for later last. Use the first whose condition is true, then check again.</summary>
    public IReadOnlyList<EtcdAction> NextSteps { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdAction>();

    /// <summary>
    /// Every known copy of the data, with the best first. The hosts' other directories and the files that are no backups of EtcdHa are
    /// read only if the data is in question, or with <c>-Detailed</c>.
    /// </summary>
    public IReadOnlyList<EtcdDataCopy> Copies { get => FindCopies.Value; init => FindCopies = new(IndexedList.Of(value)); }

    /// <summary>
    /// During the hold after a salvage: the objects that Kubernetes would delete, and those that are missing. What holds data comes first.
    /// The finding <see cref="EtcdFindingId.ControllersHeld"/> says if the list is incomplete.
    /// </summary>
    public IReadOnlyList<EtcdObjectRisk> ObjectRisks { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdObjectRisk>();

    /// <summary>The evidence of the findings that are problems.</summary>
    public IReadOnlyList<string> Problems { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The descriptions of the cluster's problems, joined into one line; empty if the cluster has no problems.</summary>
    public string Reason => string.Join("; ", Problems);

    /// <summary>The evidence of the findings that do not affect <see cref="State"/>, such as skipped checks.</summary>
    public IReadOnlyList<string> Notes { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>When the cluster was queried, in UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The core's facts, which the HTML report shows. The model cannot name their type.</summary>
    internal object? Facts { get; init; }

    /// <summary>Monitoring reads many clusters with many backups, and never needs the step for each backup.</summary>
    internal Lazy<IReadOnlyList<EtcdDataCopy>> FindCopies { get; init; } = new(IndexedList.Empty<EtcdDataCopy>());

    /// <summary>Returns the cluster name and the state.</summary>
    public override string ToString() => $"{Cluster}: {State}";
}
