using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Engine.Collect;

namespace EtcdHa.Core.Status.Collect;

/// <summary>How much a status reads. Each value includes the ones before it.</summary>
internal enum StatusDepth
{
    /// <summary>The state of each member, without the reasons behind it.</summary>
    Members,

    /// <summary>Everything that a recovery depends on. Nothing gives advice with less.</summary>
    Diagnosis,

    /// <summary>Also the scheduled backups, the API servers and the last minutes of each member's log.</summary>
    Status,

    /// <summary>Also each host's kubelet, system and files, and the changes that an installation would make.</summary>
    Detailed,
}

/// <summary>What <see cref="StatusCollector"/> checks, and how long it waits.</summary>
internal sealed record StatusOptions
{
    public StatusDepth Depth { get; init; } = StatusDepth.Diagnosis;

    /// <summary>Whether to leave out everything that needs an SSH login.</summary>
    public bool SkipsHosts { get; init; }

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

    public bool ReadsHosts(StatusDepth depth) => !SkipsHosts && Depth >= depth;
}
