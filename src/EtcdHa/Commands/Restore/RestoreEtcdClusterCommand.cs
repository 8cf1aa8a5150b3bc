using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Restores a cluster from a backup or a surviving member. Also rolls back a running cluster, or creates a copy for a drill.
/// </summary>
/// <remarks>
/// <para>A restore is the last resort, because it loses everything that was written after the snapshot was taken. Run
/// Get-EtcdRecoveryOption first to compare the ways to recover the cluster. The plan states what will be lost.</para>
/// <para>The cmdlet has five jobs, and the syntax shows the parameters of each. By default, it restores a cluster that has lost its quorum.
/// With -Rollback, it replaces the data of a running cluster. With -SingleMember, it brings back the only survivor. With -Destination
/// instead of a topology, it rebuilds a cluster from a backup alone. With -CopyName, it creates a copy for a drill.</para>
/// <para>Without -Rollback, the cmdlet refuses to restore a cluster that still has a quorum, or that could regain a quorum because enough
/// members still have their data. The cmdlet also refuses if a member's host is unreachable, unless you name that member with -LostMember.
/// The reason is that an old member on that host must never contact the restored cluster.</para>
/// <para>Before its first change, the cmdlet contacts every other peer that the snapshot, the topology or a host's data names. If one still
/// serves this cluster, the cmdlet refuses. If one does not answer, name its address with -LostMember, unless the cluster has removed it.
/// A copy for a drill needs neither.</para>
/// <para>If you omit -Topology, the cmdlet uses the file etcd.yaml in the -Destination folder. If that file does not exist, the cmdlet
/// creates it from the topology in the backup. If the staging folder has no CA, the cmdlet uses the old CA with the key from -CaKeyPath.
/// Without that key, the cmdlet creates a new CA, and copies the new client certificate to the control plane hosts.</para>
/// <para>Before its first change, the cmdlet checks the snapshot, the etcd version, the quota, the certificates, the restore tool and the
/// disk space. It also compares the encryption keys that the snapshot needs with those of the API servers. Snapshots may be compressed
/// with gzip, zstd or zip.</para>
/// <para>The plan of a rollback counts the keys that it deletes, brings back and changes, by Kubernetes resource type. The cmdlet compares
/// the revisions of the keys, and reads no values from the cluster. If the count fails or takes more than 30 seconds, the plan says so, and
/// the rollback can still run. With -FromMember, that member must be running, and it is compared with one other member.</para>
/// <para>All members get the topology's etcd version, and the plan names each change of version. Stacked members keep their own. Stacked
/// members, and members whose peers have a separate CA, also keep the certificates and the kubelet settings on their hosts.</para>
/// <para>On every host, the cmdlet restores the snapshot into a new directory next to the old data, using the restore tool in the member's
/// etcd image. When all hosts have the restored data, the cmdlet
/// stops the old members and renames their data directories. It then starts all members with a new initial-cluster-token.</para>
/// <para>Finally, the cmdlet verifies that the member list is correct, all members have the same data, no alarm is active, and each member
/// accepts a write.</para>
/// <para>With -FromMember, the cmdlet stops the surviving member and verifies a copy of that member's data on the workstation. The copy
/// temporarily needs disk space in the staging folder.</para>
/// <para>The cmdlet raises the etcd revision of the restored data to a 14-digit number that is based on the workstation's clock. Clients
/// that watch etcd keys therefore never see the revision decrease, even if you restore the same snapshot twice.</para>
/// <para>Kubernetes components must be restarted, because their caches hold data from before the restore. The cmdlet restarts the API
/// servers on the topology's control plane hosts, one at a time, as Update-EtcdExternalConfig -Restart does. If an API server fails to
/// restart, the etcd restore stays in effect, and an error names the API servers that still need a restart. The cmdlet also restarts the
/// controller managers and schedulers on those hosts. You must restart the kubelets and operators yourself, as a warning shows.</para>
/// <para>To resume an interrupted restore, run the same command again. Get-EtcdCluster shows that command, and how to abandon the restore
/// instead. On another workstation, first import the cluster with Import-EtcdCluster.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdClusterRestore. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DisasterRecovery, about_EtcdHa_LastMember, about_EtcdHa_Rebuild, about_EtcdHa_Rollback and
/// about_EtcdHa_RestoreDrill.</para>
/// </remarks>
/// <example>
/// <summary>Restore from a snapshot after all hosts were reinstalled</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -BackupPath ./prod-2026-12-23.db -ClusterName prod</code>
/// <para>Prompts for confirmation and finishes when all members are healthy with the data of the snapshot.</para>
/// </example>
/// <example>
/// <summary>Restore the newest backup in a folder</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -BackupPath ./backups -ClusterName prod</code>
/// <para>Chooses the backup with the newest data of the cluster's timeline. The restore records the new cluster ID in etcd.yaml.</para>
/// </example>
/// <example>
/// <summary>Restore from the only member that still has its data</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -FromMember infra0 -ClusterName prod -LostMember infra2</code>
/// <para>Restores the cluster from the data of infra0. The host of infra2 is lost. When you have a replacement host, add infra2 again with
/// Repair-EtcdMember.</para>
/// </example>
/// <example>
/// <summary>Roll back a running cluster</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -BackupPath ./backups -ClusterName prod -Rollback</code>
/// <para>Saves a snapshot of the current data, and then replaces the data with the newest backup in the folder.</para>
/// </example>
/// <example>
/// <summary>Rebuild a cluster from a backup folder alone</summary>
/// <code>Restore-EtcdCluster -BackupPath ./backups -ClusterName prod -Address infra0=10.0.1.6, infra1=10.0.1.7, infra2=10.0.1.8</code>
/// <para>Creates etcd.yaml and a staging folder with a new CA, and points the API servers at the new hosts.</para>
/// </example>
/// <example>
/// <summary>Bring back the only survivor</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -FromMember infra0 -SingleMember -LostMember infra1, infra2 -ClusterName prod</code>
/// <para>Restores infra0 as a cluster of one member. Add members afterwards with Add-EtcdMember.</para>
/// </example>
/// <example>
/// <summary>Create a copy for a drill</summary>
/// <code>Restore-EtcdCluster -BackupPath ./backups -ClusterName prod -CopyName drill -Address infra0=10.0.2.6</code>
/// <para>Creates the cluster drill with one member, and its topology in ./drill/etcd.yaml.</para>
/// </example>
[Cmdlet(
    VerbsData.Restore, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = RestoreSnapshot)]
[OutputType(typeof(EtcdOperation))]
public sealed class RestoreEtcdClusterCommand : ProcedureCommand
{
    // One parameter set for each job and each source of data that the job accepts: -BackupPath, -Backup or -FromMember.
    private const string RestoreSnapshot = nameof(RestoreSnapshot);
    private const string RestoreBackup = nameof(RestoreBackup);
    private const string RestoreMember = nameof(RestoreMember);
    private const string RollbackSnapshot = nameof(RollbackSnapshot);
    private const string RollbackBackup = nameof(RollbackBackup);
    private const string RollbackMember = nameof(RollbackMember);
    private const string SurvivorMember = nameof(SurvivorMember);
    private const string RebuildSnapshot = nameof(RebuildSnapshot);
    private const string RebuildBackup = nameof(RebuildBackup);
    private const string CopySnapshot = nameof(CopySnapshot);
    private const string CopyBackup = nameof(CopyBackup);

    private RestoreRequest? _request;

    /// <summary>
    /// The topology of the cluster, or the path of its file. You can omit the topology if you restore a backup that contains one.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = RestoreSnapshot)]
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = RollbackSnapshot)]
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = CopySnapshot)]
    [Parameter(Position = 0, ParameterSetName = RestoreBackup)]
    [Parameter(Position = 0, ParameterSetName = RollbackBackup)]
    [Parameter(Position = 0, ParameterSetName = CopyBackup)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = RestoreMember)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = RollbackMember)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = SurvivorMember)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The path of the snapshot file on the workstation. A folder stands for the verified backup with the highest revision in the cluster's
    /// timeline. If the folder has several timelines that could be the cluster's, the error lists the command for each.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = RestoreSnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = RollbackSnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = RebuildSnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = CopySnapshot)]
    [ValidateNotNullOrEmpty]
    public string BackupPath { get; set; } = "";

    /// <summary>The backup to restore, from Get-EtcdBackup or Backup-EtcdCluster.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = RestoreBackup)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = RollbackBackup)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = RebuildBackup)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = CopyBackup)]
    [ValidateNotNull]
    public EtcdBackup? Backup { get; set; }

    /// <summary>The surviving member whose data is restored on all members.</summary>
    [Parameter(Mandatory = true, ParameterSetName = RestoreMember)]
    [Parameter(Mandatory = true, ParameterSetName = RollbackMember)]
    [Parameter(Mandatory = true, ParameterSetName = SurvivorMember)]
    [ValidateNotNullOrEmpty, ArgumentCompleter(typeof(MemberCompleter))]
    public string FromMember { get; set; } = "";

    /// <summary>
    /// The name of the cluster, as a safeguard against restoring the wrong one. If the topology has no name, specify the member names,
    /// separated by commas. With -CopyName, specify the name of the original cluster.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(ClusterNameCompleter))]
    public string[] ClusterName { get; set; } = [];

    /// <summary>
    /// Replaces the data of a running cluster. The cmdlet prepares the new data while the cluster still runs, and saves a snapshot in the
    /// staging folder just before it stops the members. To undo the rollback, restore that snapshot with -Rollback.
    /// The switch also allows a restore if a majority of the members have their data but cannot regain the quorum. No snapshot can then be
    /// saved, and the old data is renamed as in every restore.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = RollbackSnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = RollbackBackup)]
    [Parameter(Mandatory = true, ParameterSetName = RollbackMember)]
    public SwitchParameter Rollback { get; set; }

    /// <summary>
    /// Restores a cluster of one member, and removes the other members from the topology. That member is the one in -FromMember. With a
    /// snapshot, it is the only member that is not in -LostMember. Name the members whose hosts are unreachable with -LostMember.
    /// </summary>
    [Parameter(ParameterSetName = RestoreSnapshot), Parameter(ParameterSetName = RestoreBackup)]
    [Parameter(Mandatory = true, ParameterSetName = SurvivorMember)]
    public SwitchParameter SingleMember { get; set; }

    /// <summary>
    /// New hosts for members, as NAME=ADDRESS. The cmdlet updates the topology and the API servers. It refuses to restore while a member
    /// still runs at its old address. On an old host that has lost its data, the cmdlet moves the manifest aside.
    /// </summary>
    [Parameter(ParameterSetName = RestoreSnapshot), Parameter(ParameterSetName = RestoreBackup)]
    [Parameter(ParameterSetName = RestoreMember)]
    [Parameter(ParameterSetName = RebuildSnapshot), Parameter(ParameterSetName = RebuildBackup)]
    [Parameter(Mandatory = true, ParameterSetName = CopySnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = CopyBackup)]
    [ValidateNotNullOrEmpty]
    public string[] Address { get; set; } = [];

    /// <summary>
    /// Creates a separate cluster with this name, for a drill. The copy consists of the members in -Address. It has its own CA, no control
    /// plane and no backup schedule. The cmdlet does not connect to the original cluster.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = CopySnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = CopyBackup)]
    [ValidateNotNullOrEmpty]
    public string? CopyName { get; set; }

    /// <summary>The folder for etcd.yaml and the staging folder, if you omit -Topology or specify -CopyName.</summary>
    [Parameter(Mandatory = true, ParameterSetName = RebuildSnapshot)]
    [Parameter(Mandatory = true, ParameterSetName = RebuildBackup)]
    [Parameter(ParameterSetName = RollbackSnapshot), Parameter(ParameterSetName = RollbackBackup)]
    [Parameter(ParameterSetName = CopySnapshot), Parameter(ParameterSetName = CopyBackup)]
    [ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current location; with -CopyName, a folder of that name")]
    public string? Destination { get; set; }

    /// <summary>
    /// The path of the old CA's private key, in PEM format, if the staging folder lacks it. The CA certificate is read from the backup.
    /// </summary>
    [Parameter(ParameterSetName = RestoreSnapshot), Parameter(ParameterSetName = RestoreBackup)]
    [Parameter(ParameterSetName = RestoreMember)]
    [Parameter(ParameterSetName = RollbackSnapshot), Parameter(ParameterSetName = RollbackBackup)]
    [Parameter(ParameterSetName = RollbackMember)]
    [Parameter(ParameterSetName = SurvivorMember)]
    [Parameter(ParameterSetName = RebuildSnapshot), Parameter(ParameterSetName = RebuildBackup)]
    [ValidateNotNullOrEmpty]
    public string? CaKeyPath { get; set; }

    /// <summary>
    /// The members whose hosts are permanently lost. Without -SingleMember, they must be fewer than half of the members. For a lost peer
    /// outside the restored cluster, such as a host that -Address replaces, specify its address.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string[] LostMember { get; set; } = [];

    /// <summary>
    /// Confirms that the cluster has no members besides those in the topology. It is required if the import could only guess the member
    /// list. Neither -SourceCluster nor -Confirm:$false replaces it.
    /// </summary>
    [Parameter]
    public SwitchParameter ConfirmMemberList { get; set; }

    /// <summary>
    /// Accepts a snapshot file that has no checksum, such as a database copied from a data directory. This switch corresponds to etcdutl's
    /// --skip-hash-check. Even with this switch, the cmdlet refuses a snapshot file that it finds to be damaged.
    /// </summary>
    [Parameter(ParameterSetName = RestoreSnapshot), Parameter(ParameterSetName = RestoreBackup)]
    [Parameter(ParameterSetName = RollbackSnapshot), Parameter(ParameterSetName = RollbackBackup)]
    [Parameter(ParameterSetName = RebuildSnapshot), Parameter(ParameterSetName = RebuildBackup)]
    [Parameter(ParameterSetName = CopySnapshot), Parameter(ParameterSetName = CopyBackup)]
    public SwitchParameter SkipHashCheck { get; set; }

    /// <summary>
    /// The UID or ID of the cluster that the data comes from, if that is another cluster or if EtcdHa cannot identify it. The error that
    /// refuses such data shows the value. The restored cluster keeps its own UID.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? SourceCluster { get; set; }

    /// <summary>
    /// Continues even if the restore tool in the etcd image is too old to raise the etcd revision of the restored data. That applies before
    /// etcd 3.4.27 and 3.5.10. Clients may then see the revision decrease, and keep outdated objects. If Kubernetes uses the cluster,
    /// restart all API servers, controllers and kubelets after the restore.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowOldRevision { get; set; }

    /// <summary>
    /// Allows a restore during an unfinished upgrade. All members get the topology's etcd version, so the upgrade can no longer be rolled
    /// back. To keep the old version, first run Update-EtcdCluster -Undo.
    /// </summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    /// <summary>
    /// Continues even if the snapshot has values that are encrypted with a key that an API server's EncryptionConfiguration lacks.
    /// Kubernetes cannot list a resource, such as Secrets, until you add the key or delete those values from etcd.
    /// </summary>
    [Parameter(ParameterSetName = RestoreSnapshot), Parameter(ParameterSetName = RestoreBackup)]
    [Parameter(ParameterSetName = RollbackSnapshot), Parameter(ParameterSetName = RollbackBackup)]
    [Parameter(ParameterSetName = RebuildSnapshot), Parameter(ParameterSetName = RebuildBackup)]
    public SwitchParameter AllowMissingEncryptionKey { get; set; }

    /// <summary>
    /// How long to wait for the restored cluster to become healthy, and for each API server to restart. Specify a duration such as 90s or
    /// 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>Hides -ClusterThrottleLimit, because the parameters name one cluster.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    private protected override string Activity => "Restoring the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => RequestFor(members);

    // The staged token need not match the topology, because a restore generates a new one.
    private protected override StagingUse Staging => StagingUse.None;

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override void Begin() => this.Require(ClusterName, () =>
    {
        if (Address.Any(pair => pair.StartsWith(FromMember + "=", StringComparison.Ordinal)))
        {
            throw new EtcdTopologyException(EtcdError.RestoreParametersInvalid, "-Address cannot move the survivor");
        }

        if (LostMember.Contains(FromMember))
        {
            throw new EtcdTopologyException(EtcdError.RestoreParametersInvalid, "the member in -FromMember cannot be in -LostMember");
        }
    });

    private protected override void Collect()
    {
        // An unnamed cluster is identified by its member names, such as infra0,infra1,infra2, and PowerShell splits that into an array.
        string name = string.Join(',', ClusterName);
        string? file = FindSnapshot(name);
        if (_request is not null && _request.SnapshotPath != file)
        {
            throw new EtcdTopologyException(EtcdError.RestoreSourceAmbiguous, _request.SnapshotPath, file);
        }

        _request = ResolveTopology(new([])
        {
            ClusterName = name,
            SnapshotPath = file,
            IsSnapshotUnnamed = Backup is not null || (file is not null && file != FilePaths.New(this, BackupPath)),
            Survivor = FromMember.Length > 0 ? FromMember : null,
            LostMembers = LostMember,
            ConfirmsMemberList = ConfirmMemberList,
            SkipsHashCheck = SkipHashCheck,
            SourceCluster = SourceCluster,
            MayKeepRevision = AllowOldRevision,
            MayLackEncryptionKeys = AllowMissingEncryptionKey,
            MayFinishUpgrade = FinishUpgrade,
            RollsBack = Rollback,
            IsCopy = CopyName is not null,
            CaKeyPath = CaKeyPath is null ? null : FilePaths.Existing(this, CaKeyPath, literal: true)[0],
        });
        _request = _request with { OnlyMember = SingleMember ? LastMember() : null };
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RestoreProcedure(context, RequestFor(members));

    private EtcdTopology? GivenTopology => MyInvocation.BoundParameters.GetValueOrDefault(nameof(Topology)) is null ? null : Topology;

    private string DestinationFile => Path.Combine(FilePaths.New(this, Destination ?? CopyName ?? "."), RestoreTopology.FileName);

    private RestoreRequest RequestFor(IReadOnlyList<EtcdMember> members)
    {
        RestoreRequest request = _request ?? throw new InvalidOperationException("The cmdlet has received no input.");
        return request with { Targets = [.. members.Where(member => !LostMember.Contains(member.Name))] };
    }

    // Returns null with -FromMember.
    private string? FindSnapshot(string clusterName)
    {
        string given = Backup?.Path ?? BackupPath;
        if (given.Length == 0)
        {
            return null;
        }

        string path = FilePaths.Existing(this, given, literal: true)[0];
        return Directory.Exists(path) ? Choice(clusterName).BestIn(path) : path;
    }

    private string LastMember()
    {
        if (FromMember.Length > 0)
        {
            return FromMember;
        }

        if (Topology.Members.Select(member => member.Name).Except(LostMember).ToArray() is not [var last])
        {
            throw new EtcdTopologyException(EtcdError.RestoreParametersInvalid, "-SingleMember needs all other members in -LostMember");
        }

        return last;
    }

    private BackupChoice Choice(string clusterName)
    {
        BackupChoice choice = new(clusterName, CommandWith) { Uid = SourceCluster, RollsBack = Rollback };
        if ((GivenTopology ?? (CopyName is null ? TopologyFiles.TryLoad(DestinationFile) : null)) is not { } known)
        {
            return choice;
        }

        string staging = FilePaths.New(this, StagingPath ?? DefaultStagingOf(known));
        EtcdTopology? staged = TopologyStore.FindStaged(staging);
        return choice with
        {
            Uid = SourceCluster ?? known.ClusterUid ?? staged?.ClusterUid,
            ClusterId = known.ClusterId ?? staged?.ClusterId,
            Staged = new StagingFolder(staging).Record,
        };
    }

    // Repeats this command with another snapshot. Secrets are left out, and so are -Confirm and the other common parameters.
    private string CommandWith(string snapshotPath)
    {
        IEnumerable<string?> others = MyInvocation.BoundParameters
            .Where(given => given.Key != nameof(BackupPath) && GetType().GetProperty(given.Key) is not null)
            .Select(given => given.Value switch
            {
                SwitchParameter { IsPresent: true } => $" -{given.Key}",
                string text => $" -{given.Key} {CommandText.Argument(text)}",
                string[] texts => $" -{given.Key} {string.Join(", ", texts.Select(CommandText.Argument))}",
                _ => null,
            });
        string arguments = $"-BackupPath {CommandText.Quote(snapshotPath)}{string.Concat(others)}";
        return GivenTopology is { } topology
            ? CommandText.For(topology, "Restore-EtcdCluster", arguments)
            : $"Restore-EtcdCluster {arguments}";
    }

    // Sets the Topology property to the cluster that the restore creates, and adds what the restore must know about its origin.
    private RestoreRequest ResolveTopology(RestoreRequest request)
    {
        EtcdNameValue[] addresses = [.. Address.Select(pair => new EtcdNameValue(pair))];
        string path = DestinationFile;
        string staging = FilePaths.New(this, StagingPath ?? Path.Combine(Path.GetDirectoryName(path)!, CommandText.StagingName));
        EtcdTopology? given = GivenTopology;
        bool usesDestination = given is null || CopyName is not null;
        if (!usesDestination && Destination is not null)
        {
            throw new EtcdTopologyException(EtcdError.RestoreParametersInvalid, "-Destination is only for a restore without a topology");
        }

        EtcdTopology? existing = usesDestination && File.Exists(path) ? TopologyRules.Validate(TopologyFiles.Load(path)).Topology : null;
        if (CopyName is not null)
        {
            EtcdTopology source = given ?? RestoreTopology.SavedWith(request.SnapshotPath!, this.Warn);
            EtcdTopology copy = existing ?? RestoreTopology.CopyOf(source, CopyName, addresses) with { Path = path };
            RestoreTopology.RequireSeparate(source, copy, CopyName, staging);
            Topology = RestoreTopology.WithAddresses(copy, addresses);
            RestoreTopology.RequireSeparate(source, Topology, CopyName, staging);
            return request with { Original = source, NewFile = existing is null ? copy : null };
        }

        // The topology in a backup may be older than the one that a staging folder was made for.
        bool isNew = given is null && existing is null;
        if (isNew && TopologyStore.FindStaged(staging) is not null)
        {
            throw new EtcdTopologyException(
                EtcdError.RestoreTopologyRequired, request.SnapshotPath, $"the staging folder {staging} belongs to another topology file");
        }

        EtcdTopology original = given ?? existing ?? RestoreTopology.SavedWith(request.SnapshotPath!, this.Warn) with { Path = path };
        Topology = addresses.Length == 0 ? original : RestoreTopology.WithAddresses(original, addresses);
        return request with { Original = addresses.Length == 0 ? null : original, NewFile = isNew ? original : null };
    }
}
