using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;

namespace EtcdHa.Commands;

/// <summary>Renews the certificates of a running cluster, member by member, without a restart.</summary>
/// <remarks>
/// <para>New keys and certificates are made in the staging folder and brought to the host together. etcd reads them anew for each
/// connection. Each result was seen: the member serves the new certificate, takes the new client, and every member that served before
/// still does. Only then the next one follows; after one that fails no other is touched.</para>
/// <para>It works when everything has expired, when files are missing, and after an earlier run was interrupted: run it again. Before
/// anything is touched every host is looked at, and refused where the staging folder's CA is not the one its etcd trusts, or where the
/// peer certificate would not name an address from which the host reaches the others.</para>
/// <para>Where a CA elsewhere signed the requests of New-EtcdCertificateRequest, it makes new keys and requests, and the hosts keep what
/// they have. Have the requests signed, take the answers with Import-EtcdCertificate, and run it again: then they are brought to the
/// hosts.</para>
/// <para>After the members, the topology's control plane hosts get the API servers' client certificate, and every member is queried from
/// each of them with it. A control plane host that cannot be reached is an error and does not stop the renewal on the other hosts. If the
/// topology lists no control plane hosts, a warning says that their certificate was not checked.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdCertificateRenewal or EtcdCertificateRequest for each
/// certificate, and an EtcdEndpointHealth for each query from a control plane host.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Renew all certificates</summary>
/// <code>$topology | Update-EtcdCertificate</code>
/// <para>Renews all four certificates of every member.</para>
/// </example>
/// <example>
/// <summary>Renew in time, every night</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Update-EtcdCertificate -Within 30d</code>
/// <para>Only what ends within 30 days or is not right; on most nights nothing.</para>
/// </example>
/// <example>
/// <summary>Add a name</summary>
/// <code>$topology | Update-EtcdCertificate -AddSan etcd.example.com</code>
/// <para>Clients can use the name at once.</para>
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
    /// <summary>Which certificates, as kubeadm names them. Default: all four.</summary>
    [Parameter, PSDefaultValue(Help = "all four")]
    [ValidateSet(
        KubeadmCertificates.ServerName, KubeadmCertificates.PeerName, KubeadmCertificates.HealthcheckClientName,
        KubeadmCertificates.ApiServerClientName)]
    public string[]? Name { get; set; }

    /// <summary>Renews only those that end within this time, such as 30d, and those that are not right.</summary>
    [Parameter, DurationTransformation, PSDefaultValue(Help = "all")]
    public TimeSpan? Within { get; set; }

    /// <summary>Addresses and DNS names that the members' server and peer certificates shall have beside those of the topology.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[] AddSan { get; set; } = [];

    /// <summary>Another key algorithm for all leaf certificates, such as ECDSA-P256. The CA keeps its own.</summary>
    [Parameter, KeyAlgorithmTransformation, PSDefaultValue(Help = "the topology's")]
    public EtcdKeyAlgorithm? KeyAlgorithm { get; set; }

    /// <summary>Seconds that members have to serve again after each renewal.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Renewing certificates";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RenewCertificates, members);

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new RenewalProcedure(
        context, new(members, Name ?? KubeadmCertificates.LeafNames) { Within = Within, AddedSans = AddSan, KeyAlgorithm = KeyAlgorithm });
}
