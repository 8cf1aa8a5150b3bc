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

/// <summary>Takes over a running cluster that others built: makes its topology and its staging folder. Changes nothing on any
/// host.</summary>
/// <remarks>
/// <para>One of its hosts is enough. Its etcd tells who the members are; each member's host is then reached by the address in its peer
/// URL, with the first one's SSH user, port and settings, and looked at: manifest, certificates, kubelet. A host that cannot be reached is
/// an error, and nothing is written, as the topology is the whole cluster. Where the hosts are reached in ways of their own, write a
/// topology of them and give that.</para>
/// <para>The cluster may have been made by kubeadm 1.13 to 1.37 or by hand, with etcd's flags in any form. The Kubernetes version is the
/// one whose kubeadm writes the same manifests. What this module would write in another way is told in a warning and stays as it is;
/// Compare-EtcdCluster shows it again, and Install-EtcdCluster -WhatIf what would be done about it.</para>
/// <para>The staging folder gets the topology, the kubeadm configurations and the certificates. None of the members'
/// private keys is written to the workstation; to ask etcd, a host's client key is read into memory. The CA's key comes with -IncludeCaKey
/// only; without it no certificate can be made.</para>
/// <para>Refused are an etcd beside its own API server, which kubeadm renews and upgrades itself, one that runs as a service of systemd,
/// one without TLS, and a cluster with a member that never started.</para>
/// <para>With -Refresh, an existing topology file and its staging folder are updated from the hosts, for example after a colleague
/// renewed certificates, changed members, upgraded or restored. The file is edited in place: members, cluster ID, token, versions, extra
/// arguments and SANs become those of the hosts, so changes in the file that were never applied are undone. Comments, SSH settings and
/// everything else stay. A refresh works without a quorum and with unreachable or wiped hosts, and it ignores a host that now belongs to
/// another cluster. Members' keys that no longer match their certificates are deleted from the staging folder. A CA key that no longer
/// matches is renamed to pki/etcd/retired-ca-*.key.</para>
/// </remarks>
/// <example>
/// <summary>Take over a cluster</summary>
/// <code>Import-EtcdCluster ubuntu@10.0.0.6 -StagingPath ./taken-over | Test-EtcdClusterHealth</code>
/// <para>Finds all members, and asks them how they are.</para>
/// </example>
/// <example>
/// <summary>A new staging folder for a cluster of your own</summary>
/// <code>$topology | Import-EtcdCluster -StagingPath ./found-again -IncludeCaKey</code>
/// <para>The hosts are the truth: what was lost on the workstation comes back, but for the members' keys.</para>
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

    /// <summary>One host of the cluster: [user@]host[:port], or what New-EtcdSshTarget makes.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = OfHost), ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget SshTarget { get; set; } = null!;

    /// <summary>A topology whose staging folder is missing or, with -Refresh, stale. It says how the hosts are reached.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = OfTopology)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>Updates the topology's file and its existing staging folder from the hosts.</summary>
    [Parameter(ParameterSetName = OfTopology)]
    public SwitchParameter Refresh { get; set; }

    /// <summary>The staging folder to make. Default: etcd-staging beside the topology's file, else in the current location.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>The Kubernetes version, vX.Y.Z, that the topology is to have. Default: the one whose manifests the hosts have.
    /// Ignored with -Refresh.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "found on the hosts")]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    public string? KubernetesVersion { get; set; }

    /// <summary>Copies the CA's private key, too, from the host that has it.</summary>
    [Parameter]
    public SwitchParameter IncludeCaKey { get; set; }

    /// <summary>User name and password for all hosts, where a host's target has no password of its own. Tried after the keys, once a host,
    /// and given to sudo when it asks. Jump hosts do not get it.</summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>What sudo on the hosts asks for. Default: the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted identity files. Default: asked for once a key, when one is needed.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>How many hosts are looked at at the same time.</summary>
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
                ImportedStaging.RequireFree(_staging);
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
        ISshConnector connector = _connections!.Through(hops => SshParameters.Connector(pipeline, hops));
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
                topology, topology.Members, _staging, ThrottleLimit, "Comparing", pipeline, connector, targets);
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
                "Not as this module makes it, and left as it is. Compare-EtcdCluster shows it again, Install-EtcdCluster would change it:"
                    + string.Concat(differences.GroupBy(d => d.Difference)
                        .Select(same => $"\n  {string.Join(", ", same.Select(d => d.Member.Name).Distinct())}: {same.Key}")));
        }
    }

    // What the target says of its own host alone stays its own; the rest is for all.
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
