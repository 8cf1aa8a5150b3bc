using System.Security;
using System.Security.Cryptography;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Takes over an existing cluster by creating its topology and staging folder. No host is changed.</summary>
/// <remarks>
/// <para>Specify one host of the cluster. The cmdlet reads the member list from the etcd on that host. The cmdlet then connects over SSH to
/// the address in each member's peer URL, and inspects the member's etcd manifest, certificates and kubelet. These connections use the same
/// SSH user, port and settings as the host that you specified. This is the only cmdlet that logs in to hosts that you have not listed or
/// named. It asks before it sends them a password.</para>
/// <para>If etcd does not answer, or knows only itself, the cmdlet looks for its peers: in the host's flags and data files, among the hosts
/// that connect to the peer port, and through the control plane endpoint. It asks them for the member list. If it finds no proof of the
/// list, it warns, and the topology has memberListGuessed. Get-EtcdCluster then shows the next steps.</para>
/// <para>You can also specify a control plane host of an external cluster. The cmdlet then follows the API server's --etcd-servers.</para>
/// <para>The cluster may be broken. If a manifest is invalid, is missing or cannot be represented, the cmdlet assumes the member's
/// settings. Unless another member's settings can replace them, the member gets unknownSettings in the topology. That blocks only the
/// commands that would write its manifest from the topology.</para>
/// <para>If a member's host is down, the cmdlet assumes that it is configured like the others and warns. If the hosts need different SSH
/// settings, write a topology that contains each host's settings, and pass the topology instead of a single host.</para>
/// <para>The cmdlet supports clusters that were built manually or by kubeadm 1.13 to 1.38. The manifests can write etcd flags in any form,
/// such as --name=value or --name value. The cmdlet detects the Kubernetes version from the manifests.</para>
/// <para>The topology describes the manifests as they are. Other URLs and certificate paths become extra arguments. Volumes, resources
/// and the security context become patches. If someone else has configured the kubelet, the topology lists its files as unmanaged. The
/// cmdlet lists any remaining differences in a warning. To see them again later, run Compare-EtcdCluster.</para>
/// <para>The cmdlet writes the topology, the kubeadm configurations and the certificates to the staging folder. The members' private keys
/// are not saved on the workstation. To query etcd, the cmdlet reads one client key from a host and keeps that key only in memory. The CA
/// key is copied only if you specify -IncludeCaKey. Without the CA key, you cannot issue certificates.</para>
/// <para>Stacked etcd (etcd that kubeadm runs on the control plane nodes) and etcd that runs as a systemd service stay with their tool.
/// It keeps the flags, the certificates and the version, and a cmdlet that would change them prints that tool's commands instead. See
/// about_EtcdHa_RescueStackedCluster. The cmdlet refuses a cluster that does not use TLS.</para>
/// <para>For stacked etcd, the topology's controlPlane field lists the members' hosts that have the manifest of an API server, even if the
/// API server is down. A refresh adds the nodes that have joined, and removes the nodes that have left.</para>
/// <para>With -Refresh, the cmdlet updates an existing topology file and its staging folder from the hosts. Use -Refresh, for example,
/// after a colleague has renewed certificates, changed the membership, upgraded the cluster or restored a snapshot.</para>
/// <para>A refresh edits the topology file in place. It replaces the members, cluster ID, initial-cluster-token, versions, extra arguments
/// and SANs with the values found on the hosts. If you edited these values in the file but never applied them to the hosts, your edits are
/// lost. The rest of the file, including comments and SSH settings, is kept.</para>
/// <para>A refresh shows its changes as a diff. It takes what most of the topology's hosts have, and names a host that differs. It asks
/// before it takes a new copy command, encryption certificate, image repository or patch, and before any change that only one host, or only
/// etcd, reports. If you decline a setting, the rest is still refreshed. A refresh never names a new caKeyHost, and keeps the version
/// during an unfinished upgrade and the certificates during an unfinished CA rotation.</para>
/// <para>A first import has only the word of the hosts. Start it at a host that you trust. It lists the settings that run code or grant a
/// name. See about_EtcdHa_BreakIn.</para>
/// <para>A refresh works even if the cluster has no quorum, or if some hosts are unreachable or wiped. A refresh ignores any host that now
/// belongs to another cluster, even if that cluster has the same member names. It keeps a member that the member list lacks,
/// unless the cluster has removed it.</para>
/// <para>A refresh deletes a member's private key from the staging folder if the key no longer matches its certificate. If the CA key no
/// longer matches the CA certificate, the key file is renamed to pki/etcd/retired-ca-*.key.</para>
/// <para>With -AddControlPlane, the cmdlet only adds hosts to controlPlane in the topology. It contacts no host, and issues no
/// certificate.</para>
/// <para>See about_EtcdHa_TakeOverCluster.</para>
/// </remarks>
/// <example>
/// <summary>Take over a cluster</summary>
/// <code>Import-EtcdCluster ubuntu@10.0.0.6 -StagingPath ./taken-over | Test-EtcdClusterHealth</code>
/// <para>Finds all members and checks their health.</para>
/// </example>
/// <example>
/// <summary>Re-create a lost staging folder</summary>
/// <code>Import-EtcdCluster ./etcd.yaml -StagingPath ./found-again</code>
/// <para>Rebuilds the staging folder from the hosts, except for the private keys.</para>
/// </example>
/// <example>
/// <summary>Refresh a stale topology file and staging folder</summary>
/// <code>Import-EtcdCluster ./etcd.yaml -Refresh</code>
/// <para>Updates etcd.yaml and the etcd-staging folder in the same directory.</para>
/// </example>
/// <example>
/// <summary>List the control plane hosts</summary>
/// <code>Import-EtcdCluster ./etcd.yaml -AddControlPlane 10.0.0.10, 10.0.0.11</code>
/// <para>Adds two hosts to controlPlane in etcd.yaml. Get-EtcdCluster then logs in to them, and checks their API servers.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdCluster", SupportsShouldProcess = true, DefaultParameterSetName = ByTopology)]
[OutputType(typeof(EtcdTopology))]
public sealed class ImportEtcdClusterCommand : AsyncCmdlet
{
    private const string Activity = "Importing the cluster";
    private const string ByHost = "Host";
    private const string ByTopology = "Topology";
    private const string RefreshSet = "Refresh";
    private const string ControlPlaneSet = "ControlPlane";

    private readonly List<FleetCluster> _clusters = [];
    // The operator's topology file, by staging folder.
    private readonly Dictionary<string, string> _files = [];
    private readonly HashSet<string> _builtFolders = [];
    private SshConnectionLease? _connections;
    private FleetOptions? _options;
    private bool _isWhatIf;

    /// <summary>
    /// The SSH target of any one host of the cluster to import. Specify [user@]host[:port] or an object from New-EtcdSshTarget.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ByHost), ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget? SshTarget { get; set; }

    /// <summary>
    /// The cluster's topology, or the path of its topology file. The cmdlet uses the topology's SSH settings to reach the hosts. Use this
    /// parameter to re-create a missing staging folder, or together with -Refresh to update an outdated staging folder.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ByTopology)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = RefreshSet)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ControlPlaneSet)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public EtcdTopology? Topology { get; set; }

    /// <summary>
    /// Reads the cluster's current state from the hosts, and updates the topology file and the existing staging folder to match.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = RefreshSet)]
    public SwitchParameter Refresh { get; set; }

    /// <summary>
    /// With -Refresh, the UID or ID of the cluster to read from, if it has another UID than the topology or cannot be identified. The
    /// topology then describes that cluster, and every later command works on it. The error that refuses the refresh shows the value.
    /// </summary>
    [Parameter(ParameterSetName = RefreshSet), ValidateNotNullOrEmpty]
    public string? SourceCluster { get; set; }

    /// <summary>
    /// With -Refresh, confirms that the cluster has no other members. It ends a guess, and drops unreachable or wiped members that etcd
    /// does not list.
    /// </summary>
    [Parameter(ParameterSetName = RefreshSet)]
    public SwitchParameter ConfirmMemberList { get; set; }

    /// <summary>
    /// With -Refresh, takes the changes that would need a confirmation, such as a new copy command or the settings of a single host.
    /// Check them with -WhatIf first. Do not use it in a scheduled job, because a compromised host could then change the topology.
    /// </summary>
    [Parameter(ParameterSetName = RefreshSet)]
    public SwitchParameter AcceptChanges { get; set; }

    /// <summary>
    /// The hosts to add to controlPlane in the topology, as [user@]host[:port] or objects from New-EtcdSshTarget. Later commands log in to
    /// them with your passwords, and a renewal gives them a client certificate. So add only hosts that you know to run your API servers.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = ControlPlaneSet), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? AddControlPlane { get; set; }

    /// <summary>
    /// The staging folder to create. The default is the folder etcd-staging next to the topology file. If there is no topology file, the
    /// default is ./etcd-staging.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>
    /// The Kubernetes version (vX.Y.Z) to record in the topology. By default, it is detected from the manifests on the hosts.
    /// </summary>
    [Parameter(ParameterSetName = ByHost), Parameter(ParameterSetName = ByTopology)]
    [ValidateNotNullOrEmpty, PSDefaultValue(Help = "detected on the hosts")]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>The name of the cluster in tables and reports. The default is the list of member names.</summary>
    [Parameter(ParameterSetName = ByHost), ValidateNotNullOrEmpty]
    public string? Name { get; set; }

    /// <summary>
    /// Also copies the CA's private key from the host that has it. If you specify a topology without -Refresh, and its staging folder
    /// exists, the cmdlet refreshes only that folder. Your edits in the topology file are kept.
    /// </summary>
    [Parameter(ParameterSetName = ByHost), Parameter(ParameterSetName = ByTopology), Parameter(ParameterSetName = RefreshSet)]
    public SwitchParameter IncludeCaKey { get; set; }

    /// <summary>
    /// The SSH user name and password for all hosts that have no password in their own SSH settings. On each host, the cmdlet tries the SSH
    /// keys first, and then tries this password once. The password is also used for sudo. The password is not sent to jump hosts.
    /// By default, an interactive session prompts for a password when a host needs one.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>
    /// Sends the SSH password and the sudo password to the hosts that the cmdlet discovers, without asking. A compromised host can name any
    /// address, so prefer a topology that lists all hosts in a scheduled job.
    /// </summary>
    [Parameter]
    public SwitchParameter SharePassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>The maximum number of hosts of each cluster to inspect in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <summary>
    /// The maximum number of clusters to process in parallel if you pipe in several clusters. Results keep the order of the pipeline.
    /// </summary>
    [Parameter, ValidateRange(1, 256)]
    public int ClusterThrottleLimit { get; set; } = FleetOptions.DefaultThrottleLimit;

    private SshConnectionLease Connections => _connections ?? throw new InvalidOperationException("The cmdlet has not begun.");

    private FleetOptions Options => _options ?? throw new InvalidOperationException("The cmdlet's input has not ended.");

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        _connections = RunspaceConnections.Take();
        _isWhatIf = this.IsWhatIf();
    }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        this.Require(SshTarget ?? (object?)Topology, () =>
        {
            string staging = FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(Topology));
            TopologyRules.RequireValidName(Name);
            EtcdTopology given = Topology ?? KnownOf(SshTarget!, Credential?.UserName);
            if (AddControlPlane is not null)
            {
                AddToControlPlane(TopologyResolver.Resolve(given, staging), staging, AddControlPlane);
                return;
            }

            if (Refresh)
            {
                TopologyRules.Validate(given);
                given = TopologyResolver.ResolveFromFile(given, staging);
            }
            else if (SshTarget is { } host && KubernetesVersion is null && ImportedStaging.FindBuiltOn(host.Host, staging) is { } built)
            {
                // A first import would trust the host, whereas a refresh checks what it says against the folder's CA and identity.
                this.Warn($"The cluster {built} was built from {staging}, so that folder is refreshed, with its own SSH settings.");
                _builtFolders.Add(staging);
                given = built;
            }
            else if (Topology is not null && IncludeCaKey && KubernetesVersion is null
                && ImportedStaging.FindStagedCopy(Topology, staging) is { } copy)
            {
                // Only the folder is refreshed, because the topology file may have edits that need the key.
                _builtFolders.Add(staging);
                given = copy;
            }
            else
            {
                ImportedStaging.RequireEmptyOrImported(staging);
            }

            if (Topology is { Path: { } file } && !StagedTopology.IsFileOf(Topology))
            {
                _files[staging] = file;
            }

            _clusters.Add(new(given, given.Members, staging));
        });
    }

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        // No host is changed, so a failure skips no other cluster. Clusters that share a staging folder must still wait for each other.
        _options = FleetOptions.Of(this, ClusterThrottleLimit, failureLimit: int.MaxValue, changesClusters: true);
        base.EndProcessing();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        if (_clusters.Count > 0)
        {
            SshTargetResolver targets = SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken);
            await new Fleet(pipeline, Activity, Options, Connections, targets).RunAsync(
                _clusters, (cluster, own, connector, token) => ImportAsync(cluster, own, connector, targets, token), cancellationToken);
        }
    }

    private void AddToControlPlane(EtcdTopology topology, string staging, EtcdSshTarget[] hosts)
    {
        TopologyRules.Validate(topology.WithControlPlaneHosts(hosts));
        if (this.ConfirmChange($"{topology}", $"Add {string.Join(", ", hosts.AsEnumerable())} to controlPlane"))
        {
            WriteObject(TopologyRecorder.Update(topology, staging, WithHosts, this.Warn));
        }

        // A copy without the field would otherwise hide the hosts that only the other copy lists.
        EtcdTopology WithHosts(EtcdTopology copy)
            => (copy with { ControlPlane = copy.ControlPlane ?? topology.ControlPlane }).WithControlPlaneHosts(hosts);
    }

    private async Task ImportAsync(
        FleetCluster cluster, IPipeline pipeline, ListedHosts connector, SshTargetResolver targets, CancellationToken cancellationToken)
    {
        string staging = cluster.StagingPath;
        await using var work = new ClusterWork(
            cluster.Topology, cluster.Members, staging, ThrottleLimit, Activity, pipeline, connector, targets);
        var etcd = new EtcdHealthClient();
        bool isUnattended = false;
        bool refreshes = Refresh || _builtFolders.Contains(staging);
        var discovered = new DiscoveredHosts(connector, Connections.Passwords, GetsPassword, ConfirmPasswordAsync);
        ClusterImporter importer = refreshes
            ? new ClusterRefresh(work.Context, etcd)
            {
                SourceCluster = SourceCluster,
                ConfirmsMemberList = ConfirmMemberList,
                Confirm = ConfirmAsync,
                Discovered = discovered,
            }
            : new FirstImport(work.Context, etcd) { KubernetesVersion = KubernetesVersion, Discovered = discovered };
        if (await importer.ObserveAsync(cancellationToken) is not { } found)
        {
            return;
        }

        EtcdTopology topology = refreshes ? found.Topology : TopologyResolver.ResolveImported(found.Topology, staging);
        topology = topology with { Name = Name ?? topology.Name };
        StagedEdit.Refuse(refreshes ? cluster.Topology : topology, staging);
        foreach (Message warning in found.Warnings)
        {
            pipeline.WriteWarning(warning.HasCommands ? warning : TerminalText.Line($"{warning}", TerminalText.MaxSentence));
        }

        pipeline.WriteHost(
            refreshes ? ImportReport.Changes(cluster.Topology, found, new(staging)) : ImportReport.Summary(topology, found),
            Activity);
        string members = string.Join(", ", topology.Members.Select(m => $"{m} ({m.Address})"));
        if (!await pipeline.ShouldProcessAsync(staging, $"{(refreshes ? "Refresh from" : "Import")} the cluster of {members}"))
        {
            return;
        }

        byte[]? key = IncludeCaKey ? await importer.ReadCaKeyAsync(found, cancellationToken) : null;
        try
        {
            new ImportedStaging(new(staging), topology, found.Certificates with { CaKey = key }, pipeline.WriteWarning)
                .Write(DateTimeOffset.UtcNow, found.Record, found.Lost);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(key);
        }

        EtcdMember[] inspected = [.. topology.Members.Where(m => found.Certificates.MemberCertificates.ContainsKey(m.Name))];
        await using var imported = new ClusterWork(
            topology, inspected, staging, ThrottleLimit, "Comparing the hosts with the topology", pipeline, connector, targets);
        await ImportedRecords.StageRevisionAsync(imported.Context, found, cancellationToken);
        bool leavesFile = !Refresh && (refreshes || _files.ContainsKey(staging));
        if (!leavesFile)
        {
            await ImportedRecords.StageSettingsAsync(imported.Context, inspected, cancellationToken);
        }

        if (refreshes)
        {
            TopologyRecorder.UpdateFile(topology, staging, file => file.WithHostStateOf(topology), pipeline.WriteWarning);
            pipeline.WriteObject(WithOperatorsFile(topology, staging));
            ReportDeclined(pipeline, found, isUnattended);
            return;
        }

        if (topology.ManagedBy == EtcdManager.EtcdHa)
        {
            WarnOfDifferences(pipeline, await new ClusterComparer(imported.Context) { SkipsMembers = true }
                .CompareAsync(imported.Request(new()), cancellationToken));
        }

        pipeline.WriteObject(WithOperatorsFile(topology with { Path = new StagingFolder(staging).TopologyPath }, staging));

        // -SharePassword also covers a password that is typed later.
        bool GetsPassword(EtcdMember member) => SharePassword
            || (Credential?.Password ?? SudoPassword ?? member.Ssh?.Password ?? member.Ssh?.SudoPassword) is not null;

        async Task<bool> ConfirmPasswordAsync(IReadOnlyList<string> hosts)
        {
            string question = $"According to the hosts inspected so far, the cluster also has: {TerminalText.List(hosts, hosts.Count)}. "
                + "A host that gets your SSH or sudo password can use it elsewhere.\nAre these your hosts, and may they get the password?";
            return SharePassword || await pipeline.AskAsync("Send the password to more hosts", question) == true;
        }

        async Task<bool> ConfirmAsync(IReadOnlyList<RefreshQuestion> questions)
        {
            string changes = ImportReport.Describe(questions);
            if (AcceptChanges || _isWhatIf)
            {
                pipeline.WriteHost($"These changes {(AcceptChanges ? "are accepted" : "need a confirmation")}. {changes}", Activity);
                return true;
            }

            bool? answer = await pipeline.AskAsync(
                "Confirm the refresh", $"{changes}\nLater commands act on these changes as root. Did you or a colleague make them?");
            isUnattended = answer is null;
            return answer == true;
        }
    }

    // Later commands save their changes in the result's file, and the team shares the file that the operator has named.
    private EtcdTopology WithOperatorsFile(EtcdTopology topology, string staging)
    {
        if (!_files.TryGetValue(staging, out string? file))
        {
            return topology;
        }

        EtcdTopology named = topology with { Path = file, KeptStagingPath = null };
        return MemberCommand.DefaultStagingOf(named) == staging ? named : named with { KeptStagingPath = staging };
    }

    private static void ReportDeclined(IPipeline pipeline, ImportedCluster found, bool isUnattended)
    {
        if (found.Declined.Count > 0 && isUnattended)
        {
            EtcdClusterException error = ImportReport.Unconfirmed(found.Topology, found.Declined, "The rest was refreshed");
            pipeline.WriteError(ErrorRecords.From(error, null));
        }
        else if (found.Declined.Count > 0)
        {
            pipeline.WriteWarning("These changes were left out. Install-EtcdCluster removes them from the hosts. If nobody in your team "
                + $"has made them, see about_EtcdHa_BreakIn first. {ImportReport.Describe(found.Declined)}");
        }
    }

    private static void WarnOfDifferences(IPipeline pipeline, IReadOnlyList<EtcdDifference> differences)
    {
        if (differences.Count > 0)
        {
            pipeline.WriteWarning(
                "These differences were left unchanged. Compare-EtcdCluster shows them again:"
                    + string.Concat(differences.GroupBy(d => TerminalText.Line(d.Difference, TerminalText.MaxSentence))
                        .Select(same => $"\n  {string.Join(", ", same.Select(d => d.Member.Name).Distinct())}: {same.Key}")));
        }
    }

    // The fingerprint and the secrets apply only to this host. The other settings become the topology's defaults, so that they also apply
    // to the hosts that the import discovers.
    private static EtcdTopology KnownOf(EtcdSshTarget target, string? userName) => new()
    {
        KubernetesVersion = "",
        Members =
        [
            new(target.Host, target.Host)
            {
                Ssh = new EtcdSshTarget(target.Host, null, null)
                {
                    ConfigFile = target.ConfigFile,
                    HostKeyFingerprint = target.HostKeyFingerprint,
                    Password = target.Password,
                    SudoPassword = target.SudoPassword,
                    KeyPassphrase = target.KeyPassphrase,
                },
            },
        ],
        Ssh = new EtcdSshSettings(target) with
        {
            User = target.User ?? userName,
            HostKeyPolicy = target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? null : target.HostKeyPolicy,
        },
    };
}
