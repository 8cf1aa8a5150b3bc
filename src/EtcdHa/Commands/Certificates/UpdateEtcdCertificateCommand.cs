using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;

namespace EtcdHa.Commands;

/// <summary>Renews expiring or expired certificates without a restart. The cmdlet processes one member at a time.</summary>
/// <remarks>
/// <para>For each member, the cmdlet creates new keys and certificates in the staging folder. It then copies all of these files to the
/// member's host in one step. etcd needs no restart, because it reloads the files for each new connection.</para>
/// <para>After renewing a member, the cmdlet verifies that the member presents its new certificate and accepts the new client certificate.
/// The cmdlet also verifies that all previously healthy members are still healthy. If the verification fails, the member gets its old
/// certificates and keys back, unless they had expired or were not served. The remaining members are not changed.</para>
/// <para>Renewal also works if all certificates have expired or certificate files are missing. To resume an interrupted renewal, run the
/// command again.</para>
/// <para>The cmdlet inspects every host before it changes anything. It refuses a host whose etcd does not trust the CA in the staging
/// folder. It also refuses a host that connects to other members from an IP address that the host's new peer certificate would not
/// list.</para>
/// <para>If an external CA signs your certificates (see New-EtcdCertificateRequest), run the cmdlet twice. The first run creates new keys
/// and certificate signing requests, and does not change the hosts. Have the requests signed, and import the certificates with
/// Import-EtcdCertificate. The second run copies the certificates to the hosts. With -Within, the first run ends with an error, so that
/// a scheduled job fails until the certificates are renewed.</para>
/// <para>After renewing the members' certificates, the cmdlet copies the API servers' client certificate to the topology's control plane
/// hosts. It then tests that certificate by querying every member from each of those hosts. If a control plane host is unreachable, the
/// cmdlet reports an error but still updates the other hosts. If API servers use the cluster and the topology has no controlPlane, the
/// cmdlet renews the members' certificates, and then reports an error.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdCertificateRenewal or EtcdCertificateRequest for
/// each certificate, and an EtcdEndpointHealth for each query from a control plane host. If the operation fails, the cmdlet reports a
/// terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_RenewExpiredCertificates.</para>
/// </remarks>
/// <parameter name="Member">The members whose certificates are renewed.</parameter>
/// <example>
/// <summary>Renew all certificates</summary>
/// <code>Update-EtcdCertificate ./etcd.yaml</code>
/// <para>Renews the server, peer, healthcheck-client and apiserver-etcd-client certificates of every member.</para>
/// </example>
/// <example>
/// <summary>Renew certificates in a nightly job</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Update-EtcdCertificate -Within 30d</code>
/// <para>Renews only certificates that are invalid or expire within 30 days. Most runs change nothing.</para>
/// </example>
/// <example>
/// <summary>Add a subject alternative name (SAN)</summary>
/// <code>Update-EtcdCertificate ./etcd.yaml -AddSan etcd.example.com</code>
/// <para>Clients can connect with the name etcd.example.com as soon as the cmdlet finishes.</para>
/// </example>
/// <example>
/// <summary>Renew only the API servers' client certificate</summary>
/// <code>Update-EtcdCertificate ./etcd.yaml -Name apiserver-etcd-client</code>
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
    /// IP addresses and DNS names to add as SANs to the members' server and peer certificates. The SANs that the topology specifies are
    /// kept.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[] AddSan { get; set; } = [];

    /// <summary>The key algorithm for the renewed certificates, such as ECDSA-P256. The CA's key is not changed.</summary>
    [Parameter, KeyAlgorithmTransformation, PSDefaultValue(Help = "from the topology")]
    public EtcdKeyAlgorithm? EncryptionAlgorithm { get; set; }

    /// <summary>
    /// How long to wait for the members to be healthy after the cmdlet has renewed one member's certificates. Specify a duration such as
    /// 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Renewing certificates";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RenewCertificates, members);

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new RenewalProcedure(
        context,
        new(members, Name ?? KubeadmCertificates.LeafNames) { Within = Within, AddedSans = AddSan, KeyAlgorithm = EncryptionAlgorithm });
}
