namespace EtcdHa;

/// <summary>How a whole cluster is, in a row.</summary>
public sealed record EtcdClusterStatus
{
    /// <summary>The topology that was asked for.</summary>
    public EtcdTopology Topology => Quorum.Topology;

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>What it is called: its topology's name, or its members'.</summary>
    public string Cluster => Topology.ToString();

    /// <summary>How it is.</summary>
    public required EtcdClusterState State { get; init; }

    /// <summary>Its members, and what one more loss would mean.</summary>
    public required EtcdQuorum Quorum { get; init; }

    /// <summary>How many members that vote serve.</summary>
    public int Healthy => Quorum.Serving;

    /// <summary>How many members vote.</summary>
    public int Voters => Quorum.Voters;

    /// <summary>How many more may fail before it stops answering.</summary>
    public int SpareFailures => Quorum.SpareFailures;

    /// <summary>The leader's name; null when there is none, or nobody told.</summary>
    public string? Leader => Quorum.Leader;

    /// <summary>The versions of etcd that its members run.</summary>
    public IReadOnlyList<string> Versions { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>What etcd's maintainers say against these versions.</summary>
    public IReadOnlyList<string> Advisories { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Size in bytes of the database that is nearest to its quota; null when nobody told.</summary>
    public long? DbSize { get; init; }

    /// <summary>The quota of that database in bytes.</summary>
    public long? DbSizeQuota { get; init; }

    /// <summary>How many entries the member that is furthest behind has not applied; null when nobody told.</summary>
    public ulong? Lag { get; init; }

    /// <summary>When the first certificate ends, UTC: of the CA, of the API servers, and of those that the members show clients and each
    /// other. <c>Get-EtcdCertificate</c> shows all. Null if it is unknown.</summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }

    /// <summary>True when the topology lists control plane hosts and the API server's certificate was checked on each.</summary>
    public bool IsControlPlaneChecked { get; init; }

    /// <summary>When the newest verified backup was taken, UTC; null when there is none, or no folder was named.</summary>
    public DateTimeOffset? VerifiedBackup { get; init; }

    /// <summary>How the backups go that the hosts take by themselves; null where none does, or the hosts were not asked.</summary>
    public EtcdBackupSchedule? BackupSchedule { get; init; }

    /// <summary>The alarms that are raised, such as <c>NOSPACE</c>: with one the cluster takes no writes.</summary>
    public IReadOnlyList<string> Alarms { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Members that were added and do not vote yet, or have never started.</summary>
    public IReadOnlyList<string> PendingMembers { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>What is not as it should be, the gravest first.</summary>
    public IReadOnlyList<string> Problems { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The problems in one line; empty when there is none.</summary>
    public string Reason => string.Join("; ", Problems);

    /// <summary>What the status does not cover. A note does not change <see cref="State"/>.</summary>
    public IReadOnlyList<string> Notes { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>When it was asked, UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>Cluster and state.</summary>
    public override string ToString() => $"{Cluster}: {State}";
}
