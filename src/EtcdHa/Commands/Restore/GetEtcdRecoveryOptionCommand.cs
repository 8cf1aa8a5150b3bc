using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Shows what could bring a cluster back that has lost members or its quorum, and what each way loses, the best first.</summary>
/// <remarks>
/// <para>A host that only needs its power or its kubelet back loses nothing, and comes before all else; then what the members still have on
/// their hosts, and the snapshots of -BackupPath. Command has what to run;
/// members that Stop-EtcdMember stopped need Start-EtcdMember instead. Nothing is changed.</para>
/// <para>Revision, Raft index and term are read from each database, whether or not its etcd runs, and the newest comes first. A snapshot of
/// members at other addresses comes last, as no way.</para>
/// </remarks>
/// <example>
/// <summary>The quorum is lost</summary>
/// <code>$topology | Get-EtcdRecoveryOption -BackupPath ./backups</code>
/// <para>One row a way.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdRecoveryOption")]
[OutputType(typeof(EtcdRecoveryOption))]
public sealed class GetEtcdRecoveryOptionCommand : ClusterCommand
{
    private string[] _files = [];

    /// <summary>Snapshots, or folders with some; wildcards are allowed. Files that are none are passed over.</summary>
    [Parameter, ValidateNotNullOrEmpty, SupportsWildcards]
    public string[] BackupPath { get; set; } = [];

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Looking for what is left";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Collect() => _files =
    [
        .. BackupPath.SelectMany(path => FilePaths.Existing(this, path, literal: false))
            .SelectMany(path => Directory.Exists(path) ? Directory.GetFiles(path) : [path]),
    ];

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var options = new RecoveryOptions(cluster.Context);
        IReadOnlyList<EtcdRecoveryOption> found = await options.FindAsync(Snapshots(cluster, cancellationToken), cancellationToken);
        foreach (EtcdRecoveryOption option in found)
        {
            cluster.Pipeline.WriteObject(option);
        }

        if (found.Count == 0)
        {
            cluster.Pipeline.WriteVerbose($"{cluster.Topology}: all members serve.");
        }
    }

    private List<EtcdSnapshot> Snapshots(ClusterWork cluster, CancellationToken cancellationToken)
    {
        List<EtcdSnapshot> usable = [];
        foreach (string path in _files)
        {
            using FileStream file = File.OpenRead(path);
            EtcdSnapshot found = SnapshotReader.Read(file, path, cancellationToken);
            if (found.Integrity != EtcdSnapshotIntegrity.Invalid)
            {
                usable.Add(found);
            }
            else if (path.EndsWith(".cms", StringComparison.OrdinalIgnoreCase))
            {
                cluster.Pipeline.WriteWarning($"{path} is encrypted, so what it has is not shown: Unprotect-EtcdSnapshot first.");
            }
            else if (found.Findings.All(f => f.Fault is not (EtcdSnapshotFault.NotDatabase or EtcdSnapshotFault.NotEtcd)))
            {
                cluster.Pipeline.WriteWarning($"{path} is damaged: {string.Join("; ", found.Findings)}");
            }
        }

        return usable;
    }
}
