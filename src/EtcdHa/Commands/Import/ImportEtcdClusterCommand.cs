using System.Security;
using System.Security.Cryptography;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Takes over an existing cluster by creating its topology and staging folder, without changing any host.</summary>
/// <remarks>
/// <para>Specify one host of the cluster. The cmdlet gets the member list from its etcd. It then connects to each member at the address in
/// its peer URL, with the SSH user, port and settings of the first host, and inspects the manifest, certificates and kubelet.</para>
/// <para>If any host is unreachable, the cmdlet reports an error and writes nothing. If the hosts need different SSH settings, write a
/// topology for them and pass that instead.</para>
/// <para>The cluster can have been built by kubeadm 1.13 to 1.37 or manually, with etcd flags in any form. The Kubernetes version is
/// detected from the manifests.</para>
/// <para>A warning lists any settings that this module would write differently. They are not changed. Compare-EtcdCluster shows them again,
/// and Install-EtcdCluster -WhatIf shows how it would change them.</para>
/// <para>The staging folder gets the topology, the kubeadm configurations and the certificates. The members' private keys are not written
/// to the workstation; a client key is read from a host into memory to query etcd. The CA key is copied only with -IncludeCaKey. Without
/// the CA key, you cannot issue certificates.</para>
/// <para>The cmdlet refuses stacked etcd (which kubeadm renews and upgrades itself), etcd that runs as a systemd service, etcd without TLS,
/// and a cluster with a member that has never started.</para>
/// <para>With -Refresh, an existing topology file and its staging folder are updated from the hosts, for example after a colleague
/// renewed certificates, changed members, upgraded or restored. The file is edited in place: members, cluster ID, token, versions, extra
/// arguments and SANs become those of the hosts, so changes in the file that were never applied are undone. Comments, SSH settings and
/// everything else stay. A refresh works without a quorum and with unreachable or wiped hosts, and it ignores a host that now belongs to
/// another cluster. Members' keys that no longer match their certificates are deleted from the staging folder. A CA key that no longer
/// matches is renamed to pki/etcd/retired-ca-*.key.</para>
/// <para>See about_EtcdHa_TakeOverCluster.</para>
/// </remarks>
/// <example>
/// <summary>Take over a cluster</summary>
/// <code>Import-EtcdCluster ubuntu@10.0.0.6 -StagingPath ./taken-over | Test-EtcdClusterHealth</code>
/// <para>Finds all members and checks their health.</para>
/// </example>
/// <example>
/// <summary>Re-create a lost staging folder</summary>
/// <code>$topology | Import-EtcdCluster -StagingPath ./found-again -IncludeCaKey</code>
/// <para>Rebuilds the staging folder from the hosts, except for the members' private keys.</para>
/// </example>
/// <example>
/// <summary>Refresh a stale topology file and staging folder</summary>
/// <code>$topology = Import-EtcdTopology ./etcd.yaml | Import-EtcdCluster -Refresh</code>
/// <para>Updates etcd.yaml and the etcd-staging folder beside it. Add -IncludeCaKey after a CA rotation.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdCluster", SupportsShouldProcess = true, DefaultParameterSetName = OfTopology)]
[OutputType(typeof(EtcdTopology))]
public sealed class ImportEtcdClusterCommand : AsyncCmdlet
{
    private const string OfHost = "Host";
    private const string OfTopology = "Topology";

    private SshConnectionLease? _connections;
    private string _staging = "";

    /// <summary>One host of the cluster, as [user@]host[:port] or an object from New-EtcdSshTarget.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = OfHost), ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget SshTarget { get; set; } = null!;

    /// <summary>
    /// The topology, or the path of its file, for a cluster whose staging folder is missing or (with -Refresh) outdated. The cmdlet uses
    /// its SSH settings to reach the hosts.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = OfTopology)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// Reads the cluster's current state from the hosts, and updates the topology file and the existing staging folder to match.
    /// </summary>
    [Parameter(ParameterSetName = OfTopology)]
    public SwitchParameter Refresh { get; set; }

    /// <summary>
    /// The staging folder to create. The default is etcd-staging next to the topology file, or in the current location if there is no file.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>
    /// The Kubernetes version (vX.Y.Z) to record in the topology. By default, it is detected from the manifests on the hosts. Ignored with
    /// -Refresh.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "detected on the hosts")]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>Also copies the CA's private key from the host that has it.</summary>
    [Parameter]
    public SwitchParameter IncludeCaKey { get; set; }

    /// <summary>
    /// The SSH user name and password for all hosts whose SSH target has no password. The password is tried once per host, after the keys,
    /// and is also used for sudo. It is not sent to jump hosts.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>The maximum number of hosts to inspect in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override void BeginProcessing() => _connections = RunspaceConnections.Take();

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.Require(SshTarget ?? (object)Topology, () =>
        {
            _staging = FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(Topology));
            if (Refresh)
            {
                TopologyRules.Validate(Topology!);
            }
            else
            {
                ImportedStaging.RequireEmptyOrImported(_staging);
            }
        });
        base.ProcessRecord();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    private protected override async Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        EtcdTopology known = Refresh ? RecordedFields.FromFile(Topology, _staging) : Topology ?? KnownOf(SshTarget, Credential?.UserName);
        var targets = new SshTargetResolver(SshEnvironment.Current(), SshParameters.Secrets(Credential, SudoPassword, KeyPassphrase));
        ISshConnector connector = _connections!.CreateConnector(hops => SshParameters.Connector(pipeline, hops));
        var importer = new ClusterImporter(known, connector, targets, new EtcdHealthClient(), ThrottleLimit);
        ImportedCluster? found;
        await using (var work = new ClusterWork(
            known, known.Members, _staging, ThrottleLimit, "Importing the cluster", pipeline, connector, targets))
        {
            var refresher = new ClusterRefresher(known, _staging, importer, connector, targets, ThrottleLimit, work.Events);
            found = Refresh
                ? await refresher.ObserveAsync(cancellationToken)
                : await importer.ObserveAsync(KubernetesVersion, work.Events, cancellationToken);
        }

        if (found is null)
        {
            return;
        }

        byte[]? key = null;
        try
        {
            EtcdTopology topology = Refresh ? found.Topology : StagedTopology.Resolve(found.Topology, _staging);
            string members = string.Join(", ", topology.Members.Select(m => $"{m} ({m.Address})"));
            if (!await pipeline.ShouldProcessAsync(_staging, $"{(Refresh ? "Refresh from" : "Import")} the cluster of {members}"))
            {
                return;
            }

            key = IncludeCaKey ? await importer.ReadCaKeyAsync(found, cancellationToken) : null;
            ImportedCertificates certificates = found.Certificates with { CaKey = key };
            found.Warnings.ToList().ForEach(pipeline.WriteWarning);
            if (Refresh)
            {
                new RefreshedStaging(new(_staging), topology, certificates, pipeline.WriteWarning).Write(DateTimeOffset.UtcNow);
                TopologyRecorder.RecordInFile(topology, _staging, file => file.WithHostStateOf(topology), pipeline.WriteWarning);
                pipeline.WriteObject(topology);
                return;
            }

            ImportedStaging.Write(topology, _staging, certificates);
            topology = topology with { Path = new StagingFolder(_staging).TopologyPath };
            await using var work = new ClusterWork(
                topology, topology.Members, _staging, ThrottleLimit, "Comparing the hosts with the topology", pipeline, connector, targets);
            WarnOfDifferences(pipeline, await new ClusterComparer(work.Context) { SkipsMembers = true }
                .CompareAsync(work.Request(new()), cancellationToken));
            pipeline.WriteObject(topology);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(key);
        }
    }

    private static void WarnOfDifferences(IPipeline pipeline, IReadOnlyList<EtcdDifference> differences)
    {
        if (differences.Count > 0)
        {
            pipeline.WriteWarning(
                "These differences were left unchanged. Compare-EtcdCluster shows them again, and Install-EtcdCluster would change them:"
                    + string.Concat(differences.GroupBy(d => d.Difference)
                        .Select(same => $"\n  {string.Join(", ", same.Select(d => d.Member.Name).Distinct())}: {same.Key}")));
        }
    }

    // Creates a topology whose only member is the host that the user specified with -SshTarget. The host key fingerprint and the secrets in
    // -SshTarget apply only to that host. All other settings in -SshTarget become the default SSH settings for all hosts.
    private static EtcdTopology KnownOf(EtcdSshTarget target, string? userName) => new()
    {
        KubernetesVersion = "",
        Members =
        [
            new(target.HostName, target.HostName)
            {
                SshTarget = new EtcdSshTarget(target.HostName, null, null)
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
            UserName = target.UserName ?? userName,
            HostKeyPolicy = target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? null : target.HostKeyPolicy,
        },
    };
}
