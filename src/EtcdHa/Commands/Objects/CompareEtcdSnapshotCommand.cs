using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Objects;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Lists the Kubernetes objects that differ between a snapshot and the cluster.</summary>
/// <remarks>
/// <para>The cmdlet compares the keys and revisions in a backup, or in a snapshot from etcdctl, with those in the running cluster. It
/// returns one result for each object that differs. It shows no content of any object, and changes nothing. The cluster needs a
/// quorum.</para>
/// <para>An object is Replaced if it was deleted, and another object has its name now. It is Changed if the same object was written again,
/// even with the same content. Events are listed only if -ResourceType selects them. Only the API server's default key prefix, /registry,
/// is compared. Keys with control or invisible characters are skipped.</para>
/// <para>To bring deleted objects back, pipe them to Restore-EtcdObject.</para>
/// <para>See about_EtcdHa_DeletedObjects.</para>
/// </remarks>
/// <example>
/// <summary>List what has happened in a namespace</summary>
/// <code>Compare-EtcdSnapshot ./snapshot.db -Topology ./etcd.yaml -Namespace shop</code>
/// <para>The output includes the Namespace itself, and the volumes of its claims.</para>
/// </example>
/// <example>
/// <summary>Find the backups that have a deleted Secret</summary>
/// <code>Get-EtcdBackup ./backups | Compare-EtcdSnapshot -Topology ./etcd.yaml -ResourceType secrets -Name db</code>
/// <para>The output has one table for each backup in which the Secret differs from the cluster.</para>
/// </example>
/// <example>
/// <summary>Count the differences by resource type</summary>
/// <code>Compare-EtcdSnapshot ./snapshot.db -Topology ./etcd.yaml | Group-Object Change, ResourceType -NoElement</code>
/// <para>Leases change all the time in a running cluster.</para>
/// </example>
[Cmdlet(VerbsData.Compare, "EtcdSnapshot")]
[OutputType(typeof(EtcdObjectDifference))]
public sealed class CompareEtcdSnapshotCommand : ClusterCommand
{
    private readonly List<string> _files = [];

    /// <summary>The snapshot file, which may be compressed. For a folder, each of its backups is compared.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty]
    [Alias("BackupPath", "PSPath"), BackupPath]
    public string Path { get; set; } = "";

    /// <summary>The topology of the running cluster, or the path of its file. The default is etcd.yaml in the current location.</summary>
    [Parameter(Position = 1), ValidateNotNull, TopologyTransformation, PSDefaultValue(Help = "./etcd.yaml")]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The namespaces to compare. Each includes the Namespace object itself, and the volumes of its claims. Wildcards are allowed.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all objects")]
    public string[]? Namespace { get; set; }

    /// <summary>
    /// The resource types to compare, in the plural, such as secrets or certificates.cert-manager.io. Only custom resources and the
    /// extension APIs have the API group in their names. Wildcards are allowed.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all types except events")]
    public string[]? ResourceType { get; set; }

    /// <summary>The names of the objects to compare. Wildcards are allowed.</summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all names")]
    public string[]? Name { get; set; }

    /// <summary>Hides the inherited -Member parameter, because all members have the same objects.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>Hides -ThrottleLimit, because only one member is queried.</summary>
    public override int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <summary>Hides -ClusterThrottleLimit, because the parameters name one cluster.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    /// <summary>Hidden together with -ClusterThrottleLimit.</summary>
    public override int? FailureLimit { get; set; }

    private protected override string Activity => "Comparing the snapshot with the cluster";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Collect() => _files.AddRange(SnapshotSearch.At(FilePaths.Existing(this, Path, literal: true)[0]));

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ObjectFilter filter = new(
            PatternsOf(nameof(Namespace), Namespace), PatternsOf(nameof(ResourceType), ResourceType), PatternsOf(nameof(Name), Name));
        var comparison = new SnapshotComparison(cluster.Context, filter);
        foreach (string file in _files)
        {
            cluster.Pipeline.WriteObjects(await comparison.RunAsync(file, cancellationToken));
        }

        foreach (Message warning in comparison.Warnings())
        {
            cluster.Pipeline.WriteWarning(warning);
        }
    }

    private static ObjectPattern[] PatternsOf(string parameter, string[]? wildcards)
        => [.. (wildcards ?? []).Select(text => new ObjectPattern(parameter, text, Wildcards.Pattern(text).IsMatch))];
}
