using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>The base class of the cmdlets that create a cluster from a backup.</summary>
public abstract class RestoreCommand : ProcedureCommand
{
    private protected const string BackupSet = "Backup";

    private RestoreRequest? _request;
    private bool _isBackupPiped;
    private BackupTopology? _saved;
    private bool _mayConnect;
    private HostBackupDownload? _download;
    private string? _backupFile;

    /// <summary>
    /// A snapshot file, a folder, or a backup from Get-EtcdBackup. A folder stands for the verified backup with the cluster's newest data.
    /// If several backups could be that one, as after a loss of data, the error lists the command for each.
    /// If another copy may be newer, the cmdlet refuses a folder or a piped backup, and asks for the file's path. A rollback accepts one
    /// piped backup although the cluster has had newer data. A backup that is still on a host is first downloaded to ./backups, or with
    /// -WhatIf to a temporary folder.
    /// </summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = BackupSet), BackupPath, ValidateNotNullOrEmpty]
    [Alias("PSPath")]
    public string BackupPath { get; set; } = "";

    /// <summary>
    /// The name of the cluster, as a safeguard against restoring the wrong one. If the topology has no name, specify the member names,
    /// separated by commas. For a drill, specify the name of the original cluster.
    /// </summary>
    [Parameter(Mandatory = true, HelpMessage = "Type the name of the cluster, and then an empty line.")]
    [ValidateNotNullOrEmpty, ArgumentCompleter(typeof(ClusterNameCompleter))]
    public string[] ClusterName { get; set; } = [];

    /// <summary>
    /// Accepts a snapshot file that has no checksum, such as a database copied from a data directory. This switch corresponds to etcdutl's
    /// --skip-hash-check. Even with this switch, the cmdlet refuses a snapshot file that it finds to be damaged.
    /// </summary>
    [Parameter]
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

    // The staged token need not match the topology, because a restore generates a new one.
    private protected override StagingUse Staging => StagingUse.None;

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    /// <summary>The operator's topology; null if it is taken from the backup.</summary>
    private protected EtcdTopology? GivenTopology
        => MyInvocation.BoundParameters.GetValueOrDefault(nameof(Topology)) is null ? null : Topology;

    // A restore on new hosts checks that the old ones no longer have a member.
    private protected override IEnumerable<string?> NamedHosts => _request?.Original is { } original ? ListedHosts.NamesIn(original) : [];

    /// <summary>The host names and addresses on the command line.</summary>
    private protected abstract IEnumerable<string> ConfirmedHosts { get; }

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => RequestFor(members);

    private protected override void Begin() => _isBackupPiped = !MyInvocation.BoundParameters.ContainsKey(nameof(BackupPath));

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _download?.Dispose();
    }

    /// <summary>Sets the Topology property to the cluster that the restore creates, and adds the cmdlet's own options.</summary>
    private protected abstract RestoreRequest Complete(RestoreRequest request);

    private protected virtual BackupChoice Choice(string clusterName) => ChoiceFor(clusterName, GivenTopology, stagingPath: null);

    private protected sealed override void Collect()
    {
        // An unnamed cluster is identified by its member names, such as infra0,infra1,infra2, and PowerShell splits that into an array.
        string name = string.Join(',', ClusterName);
        _backupFile = BackupPath.Length == 0 ? null : LocalBackupPath();
        string? path = _backupFile;
        string? file = Directory.Exists(path) ? Choice(name).BestIn(path) : path;
        if (_request is not null && _request.SnapshotPath != file)
        {
            throw new EtcdTopologyException(EtcdError.RestoreSourceAmbiguous, _request.SnapshotPath, file);
        }

        bool isFromFolder = file != path;
        bool isPiped = file is not null && !isFromFolder && (_isBackupPiped || BackupPathAttribute.WasObject(BackupPath));
        if (isPiped)
        {
            new BackupChoice(name, CommandWith).RequireDescribed(file!);
        }

        RestoreRequest request = Complete(new([])
        {
            ClusterName = name,
            SnapshotPath = file,
            IsSnapshotUnnamed = isFromFolder || isPiped,
            IsSnapshotPiped = isPiped,
            CommandWith = CommandWith,
            SkipsHashCheck = SkipHashCheck,
            SourceCluster = SourceCluster,
            MayKeepRevision = AllowOldRevision,
        });
        _request = request with { IsNewFileFromBackup = _saved is not null && request.NewFile is not null };
    }

    private protected sealed override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RestoreProcedure(context, RequestFor(members));

    private protected sealed override async Task GuardAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.IsDrill = RequestFor(cluster.Members).IsCopy;
        _mayConnect = await ConfirmHostsAsync(cluster);
        if (_mayConnect)
        {
            await ListingConfirmationsAsync(base.GuardAsync(cluster, cancellationToken), cluster, cancellationToken);
        }
    }

    private protected sealed override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (_mayConnect)
        {
            await ListingConfirmationsAsync(base.RunAsync(cluster, cancellationToken), cluster, cancellationToken);
        }
    }

    /// <summary>Returns the topology in the backup. The cmdlet then connects only to hosts that the operator confirms or names.</summary>
    private protected EtcdTopology TopologyIn(string snapshotPath)
    {
        _saved = RestoreTopology.SavedWith(snapshotPath);
        return _saved.Unconfirmed;
    }

    /// <summary>Returns the topology file and the staging folder in a folder, and the topology if that file exists.</summary>
    /// <param name="destination">The folder that the operator has named, if any.</param>
    /// <exception cref="EtcdTopologyException"><c>RestoreFilesUnnamed</c>.</exception>
    private protected (string File, string Staging, EtcdTopology? Existing) FilesIn(string? destination, string defaultFolder)
    {
        string folder = destination ?? defaultFolder;
        string file = Path.Combine(FilePaths.New(this, folder), RestoreTopology.FileName);
        string staging = FilePaths.New(this, StagingPath ?? Path.Combine(folder, CommandText.StagingName));
        if (destination is null)
        {
            RequireUnused(folder, StagingPath is null ? [file, staging] : [file]);
        }

        if (!File.Exists(file))
        {
            return (file, staging, null);
        }

        EtcdTopology existing = TopologyRules.Validate(TopologyFiles.Load(file)).Topology;
        return (file, FilePaths.New(this, StagingPath ?? DefaultStagingOf(existing)), existing);
    }

    private protected BackupChoice ChoiceFor(string clusterName, EtcdTopology? known, string? stagingPath)
    {
        BackupChoice choice = new(clusterName, CommandWith) { Uid = SourceCluster };
        if (known is null)
        {
            return choice;
        }

        string staging = FilePaths.New(this, stagingPath ?? DefaultStagingOf(known));
        EtcdTopology resolved = TopologyResolver.ResolveLeniently(known, staging);
        return choice with
        {
            Uid = SourceCluster ?? resolved.ClusterUid,
            ClusterId = resolved.ClusterId,
            Staged = new StagingFolder(staging).Record,
        };
    }

    private string LocalBackupPath()
    {
        if (HostBackupDownload.Of(BackupPath) is not { } download)
        {
            return FilePaths.Existing(this, BackupPath, literal: true)[0];
        }

        if (_request is not null)
        {
            throw new EtcdTopologyException(EtcdError.RestoreSourceAmbiguous, _request.SnapshotPath, BackupPath);
        }

        EtcdTopology topology = GivenTopology ?? throw new EtcdTopologyException(EtcdError.TopologyMissing, "the backup is on a host");
        _download = download;
        return download.Run(this, topology, IsDryRun);
    }

    // No path shows where the backup storage ends, so any folder that the operator has not named may be part of it.
    private void RequireUnused(string folder, string[] unnamed)
    {
        DirectoryInfo directory = new(FilePaths.New(this, folder));
        bool isLink = folder != "." && directory.LinkTarget is not null;
        if ((isLink ? directory.FullName : Array.Find(unnamed, Path.Exists)) is { } found)
        {
            // Only a restore uses the current location, and its topology file stands for the staging folder too.
            string file = unnamed[0];
            CommandLine command = folder == "." && found == file
                ? new CommandLine($"{ThisRun.Command} {CommandText.Quote(file)} {ArgumentsWith(_backupFile!)}").WithPaths(file, _backupFile)
                : CommandWith(_backupFile!).Append($"-Destination {CommandText.Quote(directory.FullName)}");
            throw new EtcdTopologyException(EtcdError.RestoreFilesUnnamed, found, command);
        }
    }

    // Repeats this command with another snapshot.
    private CommandLine CommandWith(string snapshotPath)
    {
        string arguments = ArgumentsWith(snapshotPath);
        CommandLine command = GivenTopology is { } topology
            ? CommandText.For(topology, ThisRun.Command, arguments)
            : new($"{ThisRun.Command} {arguments}");
        return command.WithPaths(snapshotPath);
    }

    // Secrets are left out, and so are -Confirm and the other common parameters.
    private string ArgumentsWith(string snapshotPath)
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
        return $"-BackupPath {CommandText.Quote(snapshotPath)}{string.Concat(others)}";
    }

    private RestoreRequest RequestFor(IReadOnlyList<EtcdMember> members)
    {
        RestoreRequest request = _request ?? throw new InvalidOperationException("The cmdlet has received no input.");
        return request with { Targets = [.. members.Where(member => !request.LostMembers.Contains(member.Name))] };
    }

    // The plan comes too late for this question, because the inspection for the plan already sends the passwords.
    private async Task<bool> ConfirmHostsAsync(ClusterWork cluster)
    {
        RestoreRequest request = RequestFor(cluster.Members);
        string[] unnamed = BackupReview.UnnamedHosts(request, cluster.Topology, ConfirmedHosts);
        if (unnamed.Length == 0)
        {
            return true;
        }

        RestoreCa ca = RestoreCa.Of(cluster.Context, request);
        string hosts = BackupReview.Hosts(request.NewFile!);
        string confirmation = string.Join(", ", unnamed.Select(CommandText.Argument));
        string list = $"The restore logs in to these hosts, which the backup names, and sends them your passwords:\n{hosts}";
        if (IsDryRun)
        {
            string notes = string.Join('\n', BackupReview.Notes(request, ca));
            string preview = $"{list}\n{notes}\nNo host was contacted. "
                + $"If all hosts are yours, name them with -ConfirmHost to see the rest of the plan: {confirmation}";
            await cluster.Pipeline.ShouldProcessAsync(preview, preview, Activity);
            return false;
        }

        const string Question = "Whoever can write the backup storage can change this list. Are all of them this cluster's hosts?";
        bool? answer = await cluster.Pipeline.AskAsync("Confirm the hosts", $"{list}\n{Question}");
        if (answer is null)
        {
            throw new EtcdTopologyException(EtcdError.RestoreHostsUnconfirmed, confirmation, (Message)hosts);
        }

        return answer.Value;
    }

    private async Task ListingConfirmationsAsync(Task work, ClusterWork cluster, CancellationToken cancellationToken)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (MissingConfirmations.RefusalsIn(e) is [_, ..] refusals)
        {
            ClusterContext context = cluster.ContextFor(ThisRun.On(cluster.Topology), Limits);
            await MissingConfirmations.AddToAsync(refusals, context, RequestFor(cluster.Members), cancellationToken);
            throw;
        }
    }
}
