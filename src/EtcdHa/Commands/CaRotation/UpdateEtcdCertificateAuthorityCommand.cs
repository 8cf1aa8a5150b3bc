using System.Net;
using System.Security;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Rotates the certificate authority (CA) of a running cluster without an outage.</summary>
/// <remarks>
/// <para>A rotation has three phases: TrustBoth, Reissue and RemoveOldCa. Before each phase, the cmdlet makes test connections to every
/// member, with a client certificate from each CA. The phase starts only if every member accepts or rejects these certificates as
/// expected.</para>
/// <para>The new CA is self-signed, unless you supply a CA and its private key with -CertificatePath. The cmdlet reads and checks these
/// files as Import-EtcdCertificateAuthority does, and trusts only one certificate of a chain. Every client certificate from that CA has
/// full access to etcd. The key is saved in the staging folder, and copied to the topology's caKeyHost if there is one. The plan says so.
/// The old CA's key is not needed.</para>
/// <para>The TrustBoth phase makes every member trust both the old and the new CA. The members restart one at a time, the leader
/// last.</para>
/// <para>The Reissue phase replaces all member certificates with certificates from the new CA. The members do not restart.</para>
/// <para>The RemoveOldCa phase makes every member trust only the new CA, and deletes the private key of the old CA. The members restart
/// again.</para>
/// <para>A rotation starts only if the cluster is healthy. The cmdlet first saves a verified etcd snapshot in the staging folder. The
/// snapshot contains every secret of the cluster. At the end of the rotation, the cmdlet verifies that all members have the same
/// data.</para>
/// <para>The rotation's progress is recorded in the staging folder. To resume an interrupted or failed rotation, run the same command on
/// any workstation that has the folder. Until the last phase has finished, you can roll back to the old CA with -Undo.</para>
/// <para>The old CA's private key may be only on a host, and not in the staging folder. In that case, the key stays on that host as
/// ca.key.etcdha-old until the rotation ends. To use -Undo after the Reissue phase has started, first copy that key into the staging folder
/// as pki/etcd/old-ca.key.</para>
/// <para>If the old CA has already expired, the members reject all clients and soon reject each other. The same is true if their
/// certificates have expired, and the staging folder has no CA key to renew them. In both cases, the cmdlet makes the changes of all three
/// phases at once. It restarts all members together, and then restarts the API servers.</para>
/// <para>In each phase, the API servers on the topology's control plane hosts get updated certificate files. An API server reads the CA
/// certificate only at startup. The Reissue phase therefore begins by restarting the API servers, one at a time. To restart an API server,
/// the cmdlet sets the annotation kubectl.kubernetes.io/restartedAt in kube-apiserver.yaml. The cmdlet then waits until the new process
/// answers /readyz.</para>
/// <para>If there is only one API server, its restart is an outage of the Kubernetes API, and the confirmation prompt says so. If an API
/// server is not a static pod, the rotation stops so that you can restart that API server yourself. After the RemoveOldCa phase, an API
/// server still trusts the old CA until its next restart. To restart the API servers, run Update-EtcdExternalConfig -Restart.</para>
/// <para>You must update any etcd clients other than these API servers yourself. Such clients must trust the new CA before the Reissue
/// phase. They must have a certificate from the new CA before the RemoveOldCa phase. To get the new CA certificate for these clients, first
/// run the cmdlet with -Phase TrustBoth.</para>
/// <para>The cmdlet lists the IP addresses of the clients that are connected to etcd. An API server that runs on a member's host appears in
/// the list as that host. The Reissue and RemoveOldCa phases run only if every connected client is specified with -KnownClient or is listed
/// in the topology. After the RemoveOldCa phase has started, the same requirement applies to -Undo. The cmdlet warns you if the topology
/// lists no control plane hosts.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdCaRotationResult for each phase and member. If
/// the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_RotateCa and about_EtcdHa_CompanyCa.</para>
/// </remarks>
/// <example>
/// <summary>Rotate the CA</summary>
/// <code>Update-EtcdCertificateAuthority ./etcd.yaml</code>
/// <para>Shows the plan, prompts once, and runs all three phases.</para>
/// </example>
/// <example>
/// <summary>Rotate to a CA from your company</summary>
/// <code>Update-EtcdCertificateAuthority ./etcd.yaml -CertificatePath ./etcd-ca.pfx -Passphrase (Read-Host -AsSecureString)</code>
/// <para>The file has a subordinate CA for this cluster, with its key. To resume the rotation, you need not specify the file again.</para>
/// </example>
/// <example>
/// <summary>Rotate the CA one phase at a time</summary>
/// <code>Update-EtcdCertificateAuthority ./etcd.yaml -Phase TrustBoth</code>
/// <para>Runs only the first phase. Afterwards, copy pki/etcd/ca.crt from the staging folder to the etcd clients that you update yourself.
/// Then run the command again without -Phase.</para>
/// </example>
/// <example>
/// <summary>Roll back an unfinished rotation</summary>
/// <code>Update-EtcdCertificateAuthority ./etcd.yaml -Undo</code>
/// <para>Afterwards, the members use certificates from the old CA again, and no longer trust the new CA.</para>
/// </example>
[Cmdlet(
    VerbsData.Update, "EtcdCertificateAuthority", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = Forward)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdCertificateAuthorityCommand : ProcedureCommand
{
    private const string Forward = "Forward";
    private const string Back = "Back";

    private SuppliedCa? _newCa;

    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The path of the new CA's certificate (PEM, DER, .p7b or .pfx). The file may also have the chain and the key.</summary>
    [Parameter(ParameterSetName = Forward), Alias("CaPath"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "a new self-signed CA")]
    public string? CertificatePath { get; set; }

    /// <summary>The path of the new CA's private key (PEM, DER or .pfx).</summary>
    [Parameter(ParameterSetName = Forward), ValidateNotNullOrEmpty]
    public string? KeyPath { get; set; }

    /// <summary>The text of the new CA's key file, for example from Get-Secret. See about_EtcdHa_Secrets.</summary>
    [Parameter(ParameterSetName = Forward), ValidateNotNull]
    public SecureString? Key { get; set; }

    /// <summary>The passphrase (password) of a .pfx file or of an encrypted key.</summary>
    [Parameter(ParameterSetName = Forward), Alias("Password")]
    public SecureString? Passphrase { get; set; }

    /// <summary>
    /// Runs only one phase of the CA rotation. The phases are, in order: TrustBoth, Reissue and RemoveOldCa. You can repeat the most
    /// recently started phase or run the phase that follows it. By default, all remaining phases run.
    /// </summary>
    [Parameter(ParameterSetName = Forward)]
    public EtcdCaRotationPhase Phase { get; set; }

    /// <summary>The key algorithm of a self-signed CA, such as ECDSA-P256. The other certificates use that of the topology.</summary>
    [Parameter(ParameterSetName = Forward), KeyAlgorithmTransformation, PSDefaultValue(Help = "from the topology")]
    public EtcdKeyAlgorithm? EncryptionAlgorithm { get; set; }

    /// <summary>Skips the etcd snapshot that the cmdlet normally saves as a precaution before it rotates the CA.</summary>
    [Parameter(ParameterSetName = Forward)]
    public SwitchParameter SkipSnapshot { get; set; }

    /// <summary>
    /// Starts a new CA rotation even though the hosts show that an earlier rotation is unfinished. Use this switch only if you have lost
    /// the staging folder of the earlier rotation, because that rotation cannot be finished or undone without the folder. Specify an empty
    /// staging folder for the new rotation.
    /// </summary>
    [Parameter(ParameterSetName = Forward)]
    public SwitchParameter AbandonUnfinished { get; set; }

    /// <summary>Rolls back an unfinished CA rotation, so that the cluster uses the old CA again.</summary>
    [Parameter(Mandatory = true, ParameterSetName = Back)]
    public SwitchParameter Undo { get; set; }

    /// <summary>
    /// The IP addresses of etcd clients whose certificates you update yourself. Each of these clients must trust the new CA and have a
    /// certificate that the new CA signed. With -Undo, each must instead trust the old CA and have a certificate that the old CA signed.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public IPAddress[] KnownClient { get; set; } = [];

    /// <summary>
    /// How long to wait at each of three points in the CA rotation. The cmdlet waits until a member can be restarted safely. It waits for
    /// the cluster to become healthy after that restart. It also waits for each API server to restart. Specify a duration such as 90s or
    /// 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>
    /// Restarts an API server even if its EncryptionConfiguration has lost a key that values in etcd need. Those values become unreadable.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowMissingEncryptionKey { get; set; }

    /// <summary>
    /// Restarts a member even if the cluster loses its quorum during the restart, as a cluster of one or two members does. Even with this
    /// switch, the cmdlet first waits for temporary health problems to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Rotating the CA";

    // The clusters would share one key object.
    private protected override bool IsSequential => CertificatePath is not null;

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RotateCa, members) { MayAbandonRotation = AbandonUnfinished };

    private protected override OperationSettings Limits => new()
    {
        HealthTimeout = HealthTimeout,
        MayLoseQuorum = AllowQuorumLoss,
        MayLackEncryptionKeys = AllowMissingEncryptionKey,
    };

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _newCa?.Dispose();
    }

    private protected override void Begin() => this.Require(CertificatePath, () =>
    {
        if (CertificatePath is null)
        {
            if (KeyPath is not null || Key is not null || Passphrase is not null)
            {
                throw new EtcdCertificateException(EtcdError.NewCaCertificateMissing);
            }

            return;
        }

        RefuseIfGiven("with -CertificatePath", nameof(EncryptionAlgorithm));
        if (Key is not null)
        {
            RefuseIfGiven("with -Key", nameof(KeyPath));
        }

        _newCa = SuppliedCa.Read(FilePaths.New(this, CertificatePath), FilePaths.NewOrNull(this, KeyPath), Key, Passphrase);
    });

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new CaRotationProcedure(
        context,
        new()
        {
            IsRollback = Undo,
            Phase = Phase,
            NewCa = _newCa,
            SkipSnapshot = SkipSnapshot,
            KeyAlgorithm = EncryptionAlgorithm,
            KnownClients = KnownClient,
        });

    private void RefuseIfGiven(string situation, string parameter)
    {
        if (MyInvocation.BoundParameters.ContainsKey(parameter))
        {
            throw new EtcdTopologyException(EtcdError.ParameterHasNoEffect, parameter, situation);
        }
    }
}
