using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Lists the disaster recovery options for a cluster that has lost members or its quorum, and the data that each option loses.
/// </summary>
/// <remarks>
/// <para>The best option is listed first. Starting a host or its kubelet again loses no data, so it always comes first. The data on the
/// members' hosts and the snapshots in -BackupPath follow.</para>
/// <para>The Command property has the command to run. For members that Stop-EtcdMember stopped, use Start-EtcdMember instead. The cmdlet
/// changes nothing.</para>
/// <para>The revision, Raft index and term are read from each database, even if etcd is not running. The newest data comes first. A
/// snapshot whose members had other addresses is listed last and is not offered as an option.</para>
/// <para>See about_EtcdHa_DisasterRecovery.</para>
/// </remarks>
/// <example>
/// <summary>List the options after the quorum is lost</summary>
/// <code>$topology | Get-EtcdRecoveryOption -BackupPath ./backups</code>
/// <para>Returns one row for each option.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdRecoveryOption")]
[OutputType(typeof(EtcdRecoveryOption))]
public sealed class GetEtcdRecoveryOptionCommand : ClusterCommand
{
    private string[] _files = [];

    /// <summary>The paths of snapshots, or of folders that contain snapshots. Wildcards are allowed. Other files are ignored.</summary>
    [Parameter, ValidateNotNullOrEmpty, SupportsWildcards]
    public string[] BackupPath { get; set; } = [];

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Finding recovery options";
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
            cluster.Pipeline.WriteVerbose($"{cluster.Topology}: all members are healthy.");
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
                cluster.Pipeline.WriteWarning($"{path} is encrypted and was skipped. Decrypt it with Unprotect-EtcdSnapshot first.");
            }
            else if (found.Findings.All(f => f.Fault is not (EtcdSnapshotFault.NotDatabase or EtcdSnapshotFault.NotEtcd)))
            {
                cluster.Pipeline.WriteWarning($"{path} is damaged: {string.Join("; ", found.Findings)}");
            }
        }

        return usable;
    }
}
