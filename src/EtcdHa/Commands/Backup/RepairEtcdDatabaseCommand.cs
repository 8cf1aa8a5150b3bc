using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Salvage;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Salvages the keys of a damaged etcd database into a new backup.</summary>
/// <remarks>
/// <para>Use this cmdlet as the last resort: etcd cannot open its database or has started almost empty, no other member has the data, and
/// no backup is recent enough. The cmdlet needs neither a running etcd nor an API server, and never changes the database or its
/// host.</para>
/// <para>If the database's tree is complete and current, the cmdlet uses it. Otherwise, it reads every page, and takes the last version
/// of each key. It then applies each write and deletion in the write-ahead log that was committed and is known to have succeeded, if the
/// log is unbroken from there to its end. A value that is known to be damaged is left out, and so is a key whose lease is lost. Members,
/// leases, users and roles are carried over, or their loss is reported.</para>
/// <para>If etcd has started almost empty, the file also holds the older cluster. The cmdlet then lists the objects of each cluster, and
/// writes nothing until you choose one with -ClusterNumber.</para>
/// <para>The result counts the keys by resource type. Its Findings list the keys that are lost or in doubt, and are also saved beside the
/// backup. Other keys can be lost without a trace. No value is shown.</para>
/// <para>A salvaged backup never counts as verified, and Restore-EtcdCluster uses it only if you name its file. That restore leaves the
/// controller managers and the schedulers stopped, because they would delete objects whose owner or claim is lost.</para>
/// <para>See about_EtcdHa_DamagedDatabase.</para>
/// </remarks>
/// <example>
/// <summary>Salvage the database of a member</summary>
/// <code>Repair-EtcdDatabase ./etcd.yaml ./backups -Member infra0</code>
/// <para>Downloads the database and the write-ahead log, writes a backup, and lists the keys that are lost or in doubt.</para>
/// </example>
/// <example>
/// <summary>Salvage a copy of a data directory, without one namespace object</summary>
/// <code>Repair-EtcdDatabase -Source ./etcd-data -Path ./backups -ExcludeKey /registry/namespaces/shop</code>
/// <para>The objects in the namespace are kept. If you create the namespace again, Kubernetes does not finish its deletion.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Repair, "EtcdDatabase", SupportsShouldProcess = true, DefaultParameterSetName = FromFile)]
[OutputType(typeof(EtcdDatabaseRepair))]
public sealed class RepairEtcdDatabaseCommand : AsyncCmdlet
{
    private const string FromMember = "Member";
    private const string FromFile = "File";
    private const string Activity = "Salvaging the database";

    private string _path = "";
    private string _staging = "";
    private string _source = "";

    /// <summary>The topology, or the path of a topology file. Without -Member, it only gives the backup its name.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = FromMember)]
    [Parameter(Position = 0, ValueFromPipeline = true, ParameterSetName = FromFile)]
    [ValidateNotNull, TopologyTransformation, PSDefaultValue(Help = "none")]
    public EtcdTopology? Topology { get; set; }

    /// <summary>The folder for the salvaged backup, or the path of its snapshot file, which ends with .db. No file is replaced.</summary>
    [Parameter(Mandatory = true, Position = 1), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>The member whose host has the database. The download needs its size in the workstation's temporary folder.</summary>
    [Parameter(Mandatory = true, ParameterSetName = FromMember), ValidateNotNullOrEmpty, ArgumentCompleter(typeof(MemberCompleter))]
    public string? Member { get; set; }

    /// <summary>
    /// A data directory, a database file or a damaged snapshot. With -Member, this is a path on that member's host, such as data that was
    /// moved aside. Otherwise, it is a path on this computer. Prefer the directory, because it has the write-ahead log.
    /// </summary>
    [Parameter(ParameterSetName = FromMember), Parameter(Mandatory = true, ParameterSetName = FromFile)]
    [ValidateNotNullOrEmpty, PSDefaultValue(Help = "the member's data directory")]
    public string? Source { get; set; }

    /// <summary>The keys to leave out, such as /registry/namespaces/shop. * and ? are wildcards. Each must match a key.</summary>
    [Parameter, SupportsWildcards]
    public string[]? ExcludeKey { get; set; }

    /// <summary>
    /// The cluster to salvage if the file holds several, from 1 for the oldest. Without it, the cmdlet lists them and writes nothing.
    /// </summary>
    [Parameter, ValidateRange(1, int.MaxValue), PSDefaultValue(Help = "the only one")]
    public int? ClusterNumber { get; set; }

    /// <summary>The staging folder. The default is etcd-staging next to the topology file.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>The SSH user name and password.</summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        this.Require(Path, () =>
        {
            _path = FilePaths.New(this, Path);
            _staging = FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(Topology));
            _source = Member is null
                ? FilePaths.Existing(this, Source!, literal: true)[0]
                : $"{Source ?? "the data"} on {MemberOf(Topology!)}";
        });
        base.ProcessRecord();
    }

    private protected override async Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        if (!await pipeline.ShouldProcessAsync(_path, $"Write a backup with the keys that can be salvaged from {_source}"))
        {
            return;
        }

        DatabaseRepair repair = new(_path, text => pipeline.WriteProgress(new(0, Activity, text)), TimeProvider.System)
        {
            ExcludedKeys = [.. ExcludeKey?.OfType<string>() ?? []],
            ClusterNumber = ClusterNumber,
        };
        EtcdDatabaseRepair result = Member is null
            ? await repair.SalvageFileAsync(_source, Topology?.ToString(), cancellationToken)
            : await FromMemberAsync(repair, pipeline, cancellationToken);
        pipeline.WriteProgress(new(0, Activity, "Finished") { RecordType = ProgressRecordType.Completed });
        pipeline.WriteObject(result);
    }

    private EtcdMember MemberOf(EtcdTopology topology)
        => topology.Members.FirstOrDefault(member => member.Name.Equals(Member, StringComparison.OrdinalIgnoreCase))
            ?? throw new EtcdTopologyException(EtcdError.MemberNotFound, Member, string.Join(", ", topology.Members));

    private async Task<EtcdDatabaseRepair> FromMemberAsync(DatabaseRepair repair, IPipeline pipeline, CancellationToken cancellationToken)
    {
        EtcdTopology topology = TopologyResolver.Resolve(Topology!, _staging);
        using SshConnectionLease connections = SshConnectionLease.Unshared();
        ListedHosts connector = connections.Connector(pipeline, ListedHosts.NamesIn(topology));
        await using ClusterWork cluster = new(
            topology, topology.Members, _staging, HostFanOut.DefaultThrottleLimit, Activity, pipeline, connector,
            SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken));
        return await repair.SalvageMemberAsync(cluster.Context, MemberOf(topology), Source, cancellationToken);
    }
}
