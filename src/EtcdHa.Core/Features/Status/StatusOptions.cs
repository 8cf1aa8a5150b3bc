using EtcdHa.Core.Cluster.Diagnosis;

namespace EtcdHa.Core.Features.Status;

/// <summary>How to reach the members' client ports. The topology's throughSsh setting always selects <see cref="Ssh"/>.</summary>
internal enum EtcdRoute
{
    /// <summary>Connect directly, and tunnel through SSH if that fails.</summary>
    DirectThenSsh,
    Direct,
    Ssh,
}

/// <summary>What <see cref="ClusterStatusReader"/> checks, and how long it waits.</summary>
internal sealed record StatusOptions
{
    /// <summary>The time for the whole query of one cluster.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The time in which a member must answer a request.</summary>
    public TimeSpan MemberTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time in which a host must accept the login and answer.</summary>
    public TimeSpan HostTimeout { get; init; } = TimeSpan.FromSeconds(20);

    public EtcdRoute Route { get; init; }

    public bool SkipsHosts { get; init; }

    /// <summary>Whether to ignore the hosts' locks, because the command that asks for the diagnosis may hold them itself.</summary>
    public bool IgnoresLocks { get; init; }

    /// <summary>Whether to check the scheduled backups and the API servers' certificates, which no recovery depends on.</summary>
    public bool ChecksBackupsAndControlPlane { get; init; }

    /// <summary>The backups in the folders that the operator named; null if no folder was named.</summary>
    public IReadOnlyList<EtcdBackup>? Backups { get; init; }

    /// <summary>The folder in which a new backup should be saved.</summary>
    public string? BackupFolder { get; init; }

    /// <summary>The undamaged snapshots that a restore could use.</summary>
    public IReadOnlyList<SavedSnapshot> Snapshots { get; init; } = [];

    /// <summary>
    /// Divides a timeout among the steps of the query. The members are queried in two rounds: first the members of the topology, then any
    /// that appear only in etcd's member list. The rest of the time is for comparing the data and reading logs.
    /// </summary>
    public static StatusOptions Within(TimeSpan timeout)
        => new() { Timeout = timeout, MemberTimeout = timeout / 4, HostTimeout = timeout / 2 };
}
