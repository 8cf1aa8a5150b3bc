using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Status.Collect;

/// <summary>What <see cref="ClusterStatusReader"/> checks, and how long it waits.</summary>
internal sealed record StatusOptions
{
    public FactParts Parts { get; init; } = FactParts.Diagnosis;

    public FactLimits Limits { get; init; } = FactLimits.Within(FactLimits.DefaultTimeout);

    /// <summary>Whether to use only SSH tunnels, as with the topology's throughSsh.</summary>
    public bool IsThroughSsh { get; init; }

    /// <summary>The maximum number of hosts to inspect at the same time; null for all.</summary>
    public int? ThrottleLimit { get; init; }

    /// <summary>Whether to ignore the hosts' locks, because the command that asks for the diagnosis may hold them itself.</summary>
    public bool IgnoresLocks { get; init; }

    /// <summary>The backups in the folders that the operator named; null if no folder was named.</summary>
    public IReadOnlyList<EtcdBackup>? Backups { get; init; }

    /// <summary>The folder in which a new backup should be saved.</summary>
    public string? BackupFolder { get; init; }

    /// <summary>The undamaged snapshots that a restore could use.</summary>
    public IReadOnlyList<SavedSnapshot> Snapshots { get; init; } = [];

    /// <summary>Files that may be snapshots. See <c>CopyReader</c>.</summary>
    public IEnumerable<string> OtherFiles { get; init; } = [];
}
