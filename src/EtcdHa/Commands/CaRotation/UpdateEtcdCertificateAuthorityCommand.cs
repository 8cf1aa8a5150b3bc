using System.Net;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;

namespace EtcdHa.Commands;

/// <summary>Gives a running cluster another certificate authority, without an outage.</summary>
/// <remarks>
/// <para>In three passes. Trust: a new CA is made, and every member trusts both, which takes a restart of each, one at a time, the leader
/// last. Leaves: the new CA signs, and all certificates of the members are renewed without a restart. Drop: every member trusts the new CA
/// alone, after another restart, and the old CA's key is deleted. A pass begins when every member was dialled as a client of each CA and
/// did what it should.</para>
/// <para>How far a rotation is stands in the staging folder: interrupted or failed, the same command goes on with it, from any
/// workstation that has the folder. Until the last pass has come to its end -Undo leads back to the old CA. In a cluster that is not right
/// none is begun. First a verified snapshot is saved in the staging folder; it holds every secret of the cluster. At the end all members
/// must have the same data.</para>
/// <para>Where the old CA's key is on a host and not in the staging folder, it stays there as ca.key.etcdha-old until the end. From the
/// second pass on -Undo needs it: copy it into the staging folder as pki/etcd/old-ca.key.</para>
/// <para>Once a CA has ended, the members let nobody in, and soon not each other. Then all is done at once, in a restart of all members
/// together, and then of the API servers.</para>
/// <para>API servers on the topology's control plane hosts get their files in each pass. An API server reads the CA only at start, so the
/// second pass begins by restarting them, one at a time: it sets the annotation kubectl.kubernetes.io/restartedAt in kube-apiserver.yaml
/// and waits until the new process answers /readyz. If there is only one API server, its restart is an outage of the Kubernetes API, and
/// the confirmation says so. You must restart an API server that is not a static pod yourself; the rotation stops for that. An API server
/// keeps trusting the old CA until its first restart after the third pass (Update-EtcdExternalConfig -Restart).</para>
/// <para>Other clients must trust the new CA, too, before the second pass, and have a
/// certificate by it before the third. Those connected are told of by address, an API server beside a member by its host, and a run
/// that includes one of these passes is refused until each is named with -KnownClient or listed in the topology. Use -Phase Trust to get
/// the new CA first. Once the third pass was begun, all that holds for
/// -Undo, too. If the topology lists no control plane hosts, a warning says so.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdAuthorityUpdate for each pass and member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Replace the CA</summary>
/// <code>$topology | Update-EtcdCertificateAuthority</code>
/// <para>Shows the plan, asks once, and runs all three passes.</para>
/// </example>
/// <example>
/// <summary>Pass by pass</summary>
/// <code>$topology | Update-EtcdCertificateAuthority -Phase Trust</code>
/// <para>Then give other clients the staging folder's pki/etcd/ca.crt, and run the command again without -Phase.</para>
/// </example>
/// <example>
/// <summary>Take it back</summary>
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

    /// <summary>The pass to take: the one that was begun last, or the next. Default: all that are left.</summary>
    [Parameter(ParameterSetName = Forward)]
    public EtcdAuthorityPass Phase { get; set; }

    /// <summary>Algorithm of the new CA's key, such as ECDSA-P256. That of the other certificates is the topology's.</summary>
    [Parameter(ParameterSetName = Forward), KeyAlgorithmTransformation, PSDefaultValue(Help = "the topology's")]
    public EtcdKeyAlgorithm? KeyAlgorithm { get; set; }

    /// <summary>Saves no snapshot before the rotation begins.</summary>
    [Parameter(ParameterSetName = Forward)]
    public SwitchParameter SkipSnapshot { get; set; }

    /// <summary>Starts a new rotation although the hosts record an unfinished one. Use this, with an empty staging folder, only if the
    /// staging folder of that rotation is lost: afterwards, it can be neither finished nor undone.</summary>
    [Parameter(ParameterSetName = Forward)]
    public SwitchParameter AbandonUnfinished { get; set; }

    /// <summary>Leads back to the old CA.</summary>
    [Parameter(Mandatory = true, ParameterSetName = Back)]
    public SwitchParameter Undo { get; set; }

    /// <summary>Addresses of clients on other hosts that will have a certificate by the CA that is to remain, and trust it.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public IPAddress[] KnownClient { get; set; } = [];

    /// <summary>Seconds the running cluster has to allow each restart, and to serve again after it. Each API server has the same
    /// time to restart.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Replacing the certificate authority";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RotateCa, members) { MayAbandonRotation = AbandonUnfinished };

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new CaRotationProcedure(
        context,
        new() { IsRollback = Undo, Pass = Phase, SkipSnapshot = SkipSnapshot, KeyAlgorithm = KeyAlgorithm, KnownClients = KnownClient });
}
