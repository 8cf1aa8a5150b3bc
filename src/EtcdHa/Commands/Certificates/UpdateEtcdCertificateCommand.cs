using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;

namespace EtcdHa.Commands;

/// <summary>Renews expiring or expired certificates of a cluster, one member at a time, without a restart.</summary>
/// <remarks>
/// <para>The cmdlet creates new keys and certificates in the staging folder and copies them to the host together. etcd reloads them for
/// each new connection.</para>
/// <para>After each member, the cmdlet verifies that the member presents the new certificate and accepts the new client certificate, and
/// that all previously healthy members are still healthy. If a member fails, the remaining members are not changed.</para>
/// <para>Renewal also works if all certificates have expired or files are missing. To resume an interrupted run, run the command
/// again.</para>
/// <para>The cmdlet inspects every host before it changes anything. It refuses a host whose etcd does not trust the CA in the staging
/// folder. It also refuses a host if the peer certificate would not include an address that the host uses to reach the other
/// members.</para>
/// <para>With an external CA (New-EtcdCertificateRequest), the first run creates new keys and requests and does not change the hosts. Have
/// the requests signed, import the certificates with Import-EtcdCertificate, and run the command again to copy them to the hosts.</para>
/// <para>After the members are renewed, the cmdlet copies the API servers' client certificate to the topology's control plane hosts. It
/// then tests that certificate by querying every member from each of those hosts. An unreachable control plane host causes an error, but
/// the other hosts are still renewed. If the topology lists no control plane hosts, a warning says that their certificate was not
/// checked.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdCertificateRenewal or EtcdCertificateRequest for
/// each certificate, and an EtcdEndpointHealth for each query from a control plane host. If the operation fails, the cmdlet reports a
/// terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_RenewExpiredCertificates.</para>
/// </remarks>
/// <example>
/// <summary>Renew all certificates</summary>
/// <code>$topology | Update-EtcdCertificate</code>
/// <para>Renews all four certificates of every member.</para>
/// </example>
/// <example>
/// <summary>Renew certificates in a nightly job</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Update-EtcdCertificate -Within 30d</code>
/// <para>Renews only certificates that are invalid or expire within 30 days. Most runs change nothing.</para>
/// </example>
/// <example>
/// <summary>Add a subject alternative name (SAN)</summary>
/// <code>$topology | Update-EtcdCertificate -AddSan etcd.example.com</code>
/// <para>Clients can use the name immediately.</para>
/// </example>
/// <example>
/// <summary>Renew only the API servers' client certificate</summary>
/// <code>$topology | Update-EtcdCertificate -Name apiserver-etcd-client</code>
/// <para>The API servers use their new certificate without a restart.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdCertificate", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdCertificateCommand : ProcedureCommand
{
    /// <summary>
    /// The names of the certificates to renew. By default, the server, peer, healthcheck client and API server client certificates are all
    /// renewed.
    /// </summary>
    [Parameter, PSDefaultValue(Help = "all four")]
    [ValidateSet(
        KubeadmCertificates.ServerName, KubeadmCertificates.PeerName, KubeadmCertificates.HealthcheckClientName,
        KubeadmCertificates.ApiServerClientName)]
    public string[]? Name { get; set; }

    /// <summary>Renews only certificates that are invalid or expire within this time, such as 30d.</summary>
    [Parameter, DurationTransformation, PSDefaultValue(Help = "all")]
    public TimeSpan? Within { get; set; }

    /// <summary>
    /// IP addresses and DNS names to add to the members' server and peer certificates, in addition to those in the topology.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[] AddSan { get; set; } = [];

    /// <summary>A new key algorithm for all certificates except the CA, such as ECDSA-P256.</summary>
    [Parameter, KeyAlgorithmTransformation, PSDefaultValue(Help = "from the topology")]
    public EtcdKeyAlgorithm? KeyAlgorithm { get; set; }

    /// <summary>
    /// How long to wait for the members to be healthy after each renewal. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Renewing certificates";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RenewCertificates, members);

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new RenewalProcedure(
        context, new(members, Name ?? KubeadmCertificates.LeafNames) { Within = Within, AddedSans = AddSan, KeyAlgorithm = KeyAlgorithm });
}
