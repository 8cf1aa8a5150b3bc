using System.Net;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;

namespace EtcdHa.Commands;

/// <summary>Rotates the certificate authority (CA) of a running cluster without an outage.</summary>
/// <remarks>
/// <para>A rotation has three phases. Each phase starts only after test connections with a client certificate from each CA give the
/// expected result on every member.</para>
/// <para>TrustBoth creates a new CA and makes every member trust both CAs. The members restart one at a time, the leader last.</para>
/// <para>Reissue reissues all member certificates from the new CA, without a restart.</para>
/// <para>RemoveOldCa makes every member trust only the new CA, with another restart, and deletes the key of the old CA.</para>
/// <para>A rotation starts only if the cluster is healthy. The cmdlet first saves a verified snapshot in the staging folder. The snapshot
/// contains every secret of the cluster. At the end, the cmdlet verifies that all members have the same data.</para>
/// <para>Progress is recorded in the staging folder. To resume an interrupted or failed rotation, run the same command on any workstation
/// that has the folder. Until the last phase has finished, -Undo rolls back to the old CA.</para>
/// <para>If the old CA's key is only on a host and not in the staging folder, the key stays on that host as ca.key.etcdha-old until the
/// rotation ends. Once Reissue has started, -Undo needs that key: copy it into the staging folder as pki/etcd/old-ca.key.</para>
/// <para>If the CA has already expired, the members reject all clients and soon reject each other. The cmdlet then makes all changes in one
/// step. It restarts all members together, and then the API servers.</para>
/// <para>The API servers on the topology's control plane hosts get new files in each phase. An API server reads the CA only at startup, so
/// the second phase first restarts them, one at a time. The cmdlet sets the annotation kubectl.kubernetes.io/restartedAt in
/// kube-apiserver.yaml and waits until the new process answers /readyz.</para>
/// <para>If there is only one API server, its restart is an outage of the Kubernetes API, and the confirmation says so. If an API server is
/// not a static pod, the rotation stops so that you can restart it yourself. An API server trusts the old CA until its first restart after
/// the third phase (Update-EtcdExternalConfig -Restart).</para>
/// <para>Other clients must trust the new CA before the second phase, and must have a certificate from it before the third phase. Use
/// -Phase TrustBoth to get the new CA first.</para>
/// <para>The cmdlet lists the clients that are connected to etcd by their address. An API server that runs on a member's host is listed by
/// that host. Reissue and RemoveOldCa are refused until every client is named with -KnownClient or listed in the topology. Once RemoveOldCa
/// has started, -Undo is refused in the same way. If the topology lists no control plane hosts, a warning says so.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdCaRotationResult for each phase and member. If
/// the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_RotateCa.</para>
/// </remarks>
/// <example>
/// <summary>Rotate the CA</summary>
/// <code>$topology | Update-EtcdCertificateAuthority</code>
/// <para>Shows the plan, prompts once, and runs all three phases.</para>
/// </example>
/// <example>
/// <summary>Rotate the CA one phase at a time</summary>
/// <code>$topology | Update-EtcdCertificateAuthority -Phase TrustBoth</code>
/// <para>Then give other clients the staging folder's pki/etcd/ca.crt, and run the command again without -Phase.</para>
/// </example>
/// <example>
/// <summary>Roll back an unfinished rotation</summary>
/// <code>$topology | Update-EtcdCertificateAuthority -Undo</code>
/// <para>The old CA signs again, and the new one is no longer trusted.</para>
/// </example>
[Cmdlet(
    VerbsData.Update, "EtcdCertificateAuthority", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = Forward)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdCertificateAuthorityCommand : WholeClusterCommand
{
    private const string Forward = "Forward";
    private const string Back = "Back";

    /// <summary>
    /// Runs only one phase of the CA rotation. The phases are, in order: TrustBoth, Reissue and RemoveOldCa. You can repeat the most
    /// recently started phase or run the phase that follows it. By default, all remaining phases run.
    /// </summary>
    [Parameter(ParameterSetName = Forward)]
    public EtcdCaRotationPhase Phase { get; set; }

    /// <summary>The key algorithm of the new CA, such as ECDSA-P256. The other certificates use the algorithm in the topology.</summary>
    [Parameter(ParameterSetName = Forward), KeyAlgorithmTransformation, PSDefaultValue(Help = "from the topology")]
    public EtcdKeyAlgorithm? KeyAlgorithm { get; set; }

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
    /// The timeout for each of these waits: until a member can be restarted safely, until the cluster is healthy after that restart, and
    /// until an API server has restarted. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Rotating the CA";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RotateCa, members) { MayAbandonRotation = AbandonUnfinished };

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new CaRotationProcedure(
        context,
        new() { IsRollback = Undo, Phase = Phase, SkipSnapshot = SkipSnapshot, KeyAlgorithm = KeyAlgorithm, KnownClients = KnownClient });
}
