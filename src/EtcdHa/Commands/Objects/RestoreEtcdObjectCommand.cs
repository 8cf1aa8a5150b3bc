using System.Collections.Concurrent;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Objects;
using EtcdHa.Core.Host.Records;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Brings deleted Kubernetes objects back from a snapshot. The cluster keeps running.</summary>
/// <remarks>
/// <para>The cmdlet takes objects from Compare-EtcdSnapshot, and creates their keys in etcd again, with their old UIDs. It never overwrites
/// an object. Kubernetes does not officially support writes to etcd. The objects do not pass admission checks, and the contents of volumes
/// are not restored. Stop the operators that manage the objects first.</para>
/// <para>The cmdlet stops kube-controller-manager on every control plane host while it writes. It then starts it again, and verifies that
/// the garbage collector keeps the objects. The API servers and the Pods keep running. The topology must list all control plane hosts, and
/// one of them needs kubectl and /etc/kubernetes/admin.conf.</para>
/// <para>The first object of each type, API version and encryption key is read back through the API servers. If that fails, the cmdlet
/// removes that object again, and stops. At the end, an API server rewrites the objects that may have an old encryption key or storage
/// version. If that fails, a warning shows the command.</para>
/// <para>The cmdlet leaves out what controllers create again, such as owned Pods, Events, Leases and generated endpoints. It never restores
/// a Node, a VolumeAttachment, an IP address allocation, a key with an etcd lease, or an object that was already being deleted.</para>
/// <para>The cmdlet refuses before any write if an object's namespace, definition or owner is missing, if a node port or cluster IP is now
/// in use, or if Kubernetes might delete the storage of a volume because its claim is missing. The plan names the checks that are not
/// possible for encrypted values.</para>
/// <para>The cmdlet returns one result for each object. It also writes a non-terminating error for the objects with the state Conflict, and
/// one for those with the state Failed. Warnings name the related objects that stay deleted, replaced or changed.</para>
/// <para>After a failure or Ctrl+C, the cmdlet starts kube-controller-manager again, unless a written object still lacks a dependent or a
/// volume. Get-EtcdCluster then shows how to resume or abandon the restore.</para>
/// <para>See about_EtcdHa_DeletedObjects.</para>
/// </remarks>
/// <example>
/// <summary>Preview the restore of a deleted namespace</summary>
/// <code>
/// Compare-EtcdSnapshot ./snapshot.db -Topology ./etcd.yaml -Namespace shop |
///     Restore-EtcdObject -WhatIf
/// </code>
/// <para>Runs the checks, and lists the objects by type. Without -WhatIf, the cmdlet asks for confirmation and creates them.</para>
/// </example>
/// <example>
/// <summary>Bring back one Secret</summary>
/// <code>
/// Compare-EtcdSnapshot ./snapshot.db -Topology ./etcd.yaml -Namespace shop -ResourceType secrets -Name db |
///     Restore-EtcdObject
/// </code>
/// <para>If the cluster has another Secret with this name, the result is a conflict, and nothing is changed.</para>
/// </example>
[Cmdlet(
    VerbsData.Restore, "EtcdObject", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = nameof(InputObject))]
[OutputType(typeof(EtcdObjectRestore))]
public sealed class RestoreEtcdObjectCommand : ClusterCommand
{
    private readonly List<EtcdObjectDifference> _objects = [];
    private readonly ConcurrentQueue<Message> _warningsAfterStop = [];
    private string _snapshotPath = "";

    /// <summary>The results of Compare-EtcdSnapshot. They must all be from the same snapshot and the same cluster.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = nameof(InputObject))]
    [ValidateNotNullOrEmpty]
    public EtcdObjectDifference[] InputObject { get; set; } = [];

    /// <summary>
    /// The UID or ID of the cluster that the snapshot comes from, if that is another cluster or if EtcdHa cannot identify it. The error
    /// that refuses such a snapshot shows the value.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? SourceCluster { get; set; }

    /// <summary>Accepts a copy of a member's database file, which has no checksum. A damaged file is still refused.</summary>
    [Parameter]
    public SwitchParameter SkipHashCheck { get; set; }

    /// <summary>
    /// The names or addresses of control plane hosts that are powered off or permanently lost. Do not name a host that is only cut off from
    /// the network, because its controller manager could later delete the restored objects.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[] LostHost { get; set; } = [];

    /// <summary>
    /// How long to wait for kube-controller-manager to start, and then for its garbage collector. Specify a duration such as 90s or 5m, or
    /// a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromMinutes(3);

    /// <summary>Finishes an interrupted restore, with exactly the objects that it has recorded on the control plane hosts.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Resume))]
    public SwitchParameter Resume { get; set; }

    /// <summary>The snapshot file of the interrupted restore, a copy of that file, or a folder with a file of that name.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = nameof(Resume))]
    [BackupPath, ValidateNotNullOrEmpty]
    public string BackupPath { get; set; } = "";

    /// <summary>The topology of the cluster with the interrupted restore, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = nameof(Resume))]
    [ValidateNotNull, TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>Hides the inherited -Member parameter, because all members have the same objects.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>Hides -ClusterThrottleLimit, because the input objects name one cluster.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    /// <summary>Hidden together with -ClusterThrottleLimit.</summary>
    public override int? FailureLimit { get; set; }

    private protected override string Activity => "Restoring objects";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override bool ChangesClusters => true;

    // A prompt that returns late is better than a cluster without a controller manager.
    private protected override TimeSpan? UndoTimeout => HasBegunChanges ? TimeSpan.FromMinutes(1) : null;

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new RestoreObjectsRequest();

    private protected override void Check(EtcdTopology topology) => ControlPlaneRules.RequireHosts(topology);

    private protected override void Collect()
    {
        if (InputObject.Length == 0)
        {
            _snapshotPath = FilePaths.Existing(this, BackupPath, literal: true)[0];
            return;
        }

        _objects.AddRange(InputObject);
        EtcdObjectDifference first = _objects[0];
        if (Array.Find(InputObject, item => (item.SnapshotPath, item.StagingPath) != (first.SnapshotPath, first.StagingPath)) is { } other)
        {
            throw new EtcdStagingException(
                EtcdError.ObjectSourceAmbiguous, first.SnapshotPath, first.Topology, other.SnapshotPath, other.Topology);
        }

        _snapshotPath = first.SnapshotPath;
        Topology = first.Topology;
        StagingPath ??= first.StagingPath;
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        RestoreRequest source = new([]) { SnapshotPath = _snapshotPath, SourceCluster = SourceCluster, SkipsHashCheck = SkipHashCheck };
        SelectedObject[]? selected = _objects.Count == 0 ? null
            : [.. _objects.DistinctBy(item => item.Key).Select(item => new SelectedObject(item.Key, item.SnapshotRevision))];
        List<EtcdObjectRestore> results = [];
        ClusterContext context =
            cluster.ContextFor(ThisRun.On(cluster.Topology), new() { IsDryRun = IsDryRun, HealthTimeout = HealthTimeout });
        context = context.With(context.Events with { Detail = Write, Warning = Warn });
        await Runner.RunAsync(
            context, run => new RestoreObjectsProcedure(run, source, selected, LostHost), cluster.ConfirmAsync, cancellationToken);
        WriteError(EtcdError.ObjectConflict, results.FindAll(result => result.State == EtcdObjectState.Conflict));
        WriteError(EtcdError.ObjectNotRestored, results.FindAll(result => result.State == EtcdObjectState.Failed));

        void Write(object result)
        {
            results.Add((EtcdObjectRestore)result);
            cluster.Pipeline.WriteObject(result);
        }

        void Warn(Message text)
        {
            if (IsInterrupted)
            {
                _warningsAfterStop.Enqueue(text);
            }
            else
            {
                cluster.Pipeline.WriteWarning(text);
            }
        }

        void WriteError(EtcdError id, List<EtcdObjectRestore> rows)
        {
            if (rows.Count > 0)
            {
                Message problems = ObjectText.Problems(rows.Select(row => (row.Reason, ObjectKey.Parse(row.Key))));
                cluster.Pipeline.WriteError(ErrorRecords.From(new EtcdClusterException(id, problems) { Subject = rows.ToArray() }, null));
            }
        }
    }

    private protected override void ReportInterruption()
    {
        base.ReportInterruption();
        foreach (Message warning in _warningsAfterStop)
        {
            Host.Warn(warning, this.CurrentFolder());
        }
    }
}
