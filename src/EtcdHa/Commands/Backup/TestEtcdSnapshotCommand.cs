using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Tells what a snapshot file is worth and what is in it, without etcd's tools.</summary>
/// <remarks>
/// <para>Every byte is checked against the SHA-256 at the file's end, which etcdctl snapshot status does not look at, and every page of the
/// database. Verified: it is what etcd wrote. Unsealed: the database is whole, but has no SHA-256, as one that was copied out of a data
/// directory. Invalid: Findings says what is wrong, and where.</para>
/// <para>With -Topology the members of the running cluster are asked for their own hash of the same revision. LiveProof is then Proven,
/// Different, or NoLongerPossible where they have compacted that revision since, which says nothing against the file.</para>
/// <para>With -Boot an etcd is started with the data on a member's host, beside the member, by that host's own program. It is asked for
/// hash and keys, takes a write, and is ended; nothing of it stays there. Nobody reaches it but root on that host, and the member does
/// not notice. /var/lib there needs twice the snapshot's size and 1 GiB.</para>
/// <para>Format-List shows all there is: the hashes as snapshot status and endpoint hashkv tell them, members, alarms, versions.</para>
/// </remarks>
/// <example>
/// <summary>Check all snapshots of a folder</summary>
/// <code>Get-ChildItem ./backups/*.db | Test-EtcdSnapshot</code>
/// <para>One row a file.</para>
/// </example>
/// <example>
/// <summary>Ask the running cluster whether the data is its own</summary>
/// <code>Test-EtcdSnapshot ./backups/*.db -Topology ./etcd.yaml</code>
/// <para>LiveProof is Proven where it is.</para>
/// </example>
/// <example>
/// <summary>Have a real etcd start with the newest backup</summary>
/// <code>(Get-EtcdBackup ./backups)[0] | Test-EtcdSnapshot -Topology ./etcd.yaml -Boot | Select-Object -ExpandProperty Boot</code>
/// <para>IsSameData is true when it served what the file has.</para>
/// </example>
/// <example>
/// <summary>Decide in a script</summary>
/// <code>if (-not (Test-EtcdSnapshot ./backups/*.db -Quiet)) { exit 1 }</code>
/// <para>True when each file is verified.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdSnapshot", SupportsShouldProcess = true, DefaultParameterSetName = ByPath)]
[OutputType(typeof(EtcdSnapshot), typeof(bool))]
public sealed class TestEtcdSnapshotCommand : AsyncCmdlet
{
    private const string ByPath = "Path";
    private const string ByLiteralPath = "LiteralPath";
    private const int HostsAtOnce = 32;

    private readonly List<string> _files = [];
    private string _staging = "";
    private bool _isVerified = true;

    /// <summary>Snapshot files; wildcards are allowed.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByPath)]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>Snapshot files, taken literally.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByLiteralPath)]
    [Alias("PSPath")]
    [ValidateNotNullOrEmpty]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>The topology of the running cluster whose members are asked for their hash.</summary>
    [Parameter, ValidateNotNull, TopologyTransformation]
    public EtcdTopology? Topology { get; set; }

    /// <summary>Also starts an etcd with the data on the host of a member of -Topology, and ends it again.</summary>
    [Parameter]
    public SwitchParameter Boot { get; set; }

    /// <summary>The member on whose host -Boot does so. Default: one that serves and does not lead.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "one that serves and does not lead")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string? Member { get; set; }

    /// <summary>The staging folder with the certificates to ask with. Default: etcd-staging beside the topology's file.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>User name and password for the hosts, for -Boot and where the members can be asked through SSH only.</summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>Gives one Boolean instead of rows: true when every file is verified, with -Topology LiveProof is not Different,
    /// and with -Boot etcd served its data.</summary>
    [Parameter]
    public SwitchParameter Quiet { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        bool literal = ParameterSetName == ByLiteralPath;
        foreach (string path in literal ? LiteralPath : Path)
        {
            int before = _files.Count;
            this.Attempt(path, () => _files.AddRange(FilePaths.Existing(this, path, literal)));
            _isVerified &= _files.Count > before;
        }
    }

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        this.Require(Topology ?? (object)_files, () =>
        {
            if (Boot && Topology is null)
            {
                throw new EtcdTopologyException(EtcdError.BootWithoutLive);
            }

            if (Topology is not null && Member is not null && !Topology.Members.Any(m => m.Name.Equals(Member, StringComparison.OrdinalIgnoreCase)))
            {
                throw new EtcdTopologyException(EtcdError.MemberNotFound, Member, string.Join(", ", Topology.Members));
            }

            _staging = FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(Topology));
        });
        base.EndProcessing();
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        if (Topology is null)
        {
            await TestAsync(pipeline, Task.FromResult, null, cancellationToken);
        }
        else if (_files.Count > 0)
        {
            var targets = new SshTargetResolver(SshEnvironment.Current(), SshParameters.Secrets(Credential, null, null));
            EtcdTopology topology = RecordedFields.Resolve(Topology, _staging);
            await using var cluster = new ClusterWork(
                topology, topology.Members, _staging, HostsAtOnce, "Asking the members", pipeline, SshParameters.Connector(pipeline, null),
                targets);
            ClusterView view = await cluster.Context.ObserveAsync([], cancellationToken);
            Task<EtcdSnapshot> Compare(EtcdSnapshot snapshot) => SnapshotVerifier.CompareAsync(
                cluster.Etcd, view, snapshot, warning => pipeline.WriteWarning($"{snapshot.Path}: {warning}"), cancellationToken);
            async Task<EtcdSnapshotBoot?> StartAsync(EtcdSnapshot snapshot)
            {
                EtcdMember member = HostOf(view);
                await cluster.GuardAsync(new(ClusterOperation.Auxiliary, [member]), null, cancellationToken);
                return await pipeline.ShouldProcessAsync(
                        $"{member} ({cluster.Hosts.NameOf(member)})", $"Start an etcd with {snapshot.Path}")
                    ? await SnapshotVerifier.BootAsync(cluster.Hosts, topology, member, snapshot, cluster.Events, cancellationToken)
                    : null;
            }

            await TestAsync(pipeline, Compare, Boot ? StartAsync : null, cancellationToken);
        }

        if (Quiet)
        {
            pipeline.WriteObject(_isVerified);
        }
    }

    private async Task TestAsync(
        IPipeline pipeline, Func<EtcdSnapshot, Task<EtcdSnapshot>> compare, Func<EtcdSnapshot, Task<EtcdSnapshotBoot?>>? boot,
        CancellationToken cancellationToken)
    {
        foreach (string path in _files)
        {
            bool isVerified = false;
            await pipeline.AttemptAsync(path, async () =>
            {
                EtcdSnapshot snapshot = await compare(SnapshotVerifier.Read(path, cancellationToken));
                if (boot is not null && snapshot.Integrity != EtcdSnapshotIntegrity.Invalid)
                {
                    // What else is known of the file is told also where etcd did not start.
                    await pipeline.AttemptAsync(path, async () => snapshot = snapshot with { Boot = await boot(snapshot) });
                }

                isVerified = snapshot is { Integrity: EtcdSnapshotIntegrity.Verified, LiveProof: not EtcdSnapshotProof.Different }
                    && (boot is null || snapshot.Boot is { IsSameData: true });
                pipeline.WriteObjects(Quiet ? [] : [snapshot]);
                if (Explain(snapshot.LiveProof) is { } explained)
                {
                    pipeline.WriteWarning($"{path}: {explained}");
                }
            });
            _isVerified &= isVerified;
        }
    }

    // The leader has most to do.
    private EtcdMember HostOf(ClusterView view)
    {
        IReadOnlyList<EtcdMember> members = view.Quorum.Topology.Members;
        string? calm = view.Quorum.Members.Where(m => m is { Service: EtcdMemberService.Serving, Member: not null })
            .MinBy(m => m.IsLeader)?.Member?.Name;
        return members.FirstOrDefault(m => m.Name.Equals(Member ?? calm, StringComparison.OrdinalIgnoreCase)) ?? members[0];
    }

    private static string? Explain(EtcdSnapshotProof verification) => verification switch
    {
        EtcdSnapshotProof.Different => "The members have other data at its revision. It is another cluster's, or a member is corrupt: "
            + "Compare-EtcdData tells which.",
        EtcdSnapshotProof.NoLongerPossible => "The members have compacted its revision and have nothing to compare it with any more. "
            + "Backup-EtcdCluster asks them while they have.",
        EtcdSnapshotProof.Unknown => "No member told the hash of its revision. Test-EtcdClusterHealth says how they are.",
        _ => null,
    };
}
