using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Commands;

/// <summary>Updates the etcd endpoints of the API servers. Run this cmdlet after a member was added, removed or moved.</summary>
/// <remarks>
/// <para>The cmdlet works on the control plane hosts that the topology lists. Copy-EtcdClientFiles adds hosts to that list. The hosts are
/// updated one at a time, starting with the hosts whose API server is not ready.</para>
/// <para>From each host, the cmdlet first queries every etcd member with the API server's client certificate. If all members respond, the
/// cmdlet replaces any of the API server's etcd certificate and key files that are missing or invalid. It then sets --etcd-servers in
/// /etc/kubernetes/manifests/kube-apiserver.yaml. Nothing else in the manifest changes. A copy of the old manifest is saved in
/// /etc/kubernetes.</para>
/// <para>The kubelet then restarts the API server. The cmdlet waits until the API server answers /readyz before it updates the next host.
/// If the API server does not become ready, the old manifest is restored and the remaining hosts are not changed.</para>
/// <para>The cmdlet does not restart the last ready API server while the other API servers are down. If there is only one API server, its
/// restart is an outage of the Kubernetes API, and the confirmation prompt says so. With -Restart, an API server is restarted even if its
/// etcd endpoints do not change. To cause that restart, the cmdlet sets the annotation kubectl.kubernetes.io/restartedAt in the API
/// server's manifest.</para>
/// <para>Finally, the cmdlet updates the kubeadm-config ConfigMap by running kubectl on one of the control plane hosts. If the ConfigMap
/// cannot be updated, a warning shows what you must change in it.</para>
/// <para>An endpoint that leads to this cluster although it is not a member, such as a load balancer, is kept. If none of an API server's
/// endpoints leads to this cluster, the API server may belong to another Kubernetes cluster. The cmdlet changes such an API server only if
/// you specify -AllowOtherCluster.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdExternalConfigUpdate for each host and for the
/// ConfigMap. If the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_AddRemoveMember.</para>
/// </remarks>
/// <example>
/// <summary>Update the API servers after you add a member</summary>
/// <code>Add-EtcdMember ./etcd.yaml infra3=10.0.0.9;
/// Update-EtcdExternalConfig ./etcd.yaml</code>
/// <para>Updates each API server, and then updates the kubeadm-config ConfigMap.</para>
/// </example>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>Update-EtcdExternalConfig ./etcd.yaml -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdExternalConfig", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdExternalConfigCommand : ProcedureCommand
{
    /// <summary>
    /// The etcd member whose apiserver-etcd-client certificate is copied to the control plane hosts. Each member has such a certificate,
    /// and any of them works. If a control plane host also runs an etcd member, the host keeps the certificate of its own member.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the first member")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string? CertificateMember { get; set; }

    /// <summary>
    /// How long to wait for an API server to become ready after its restart. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(240);

    /// <summary>
    /// Restarts an API server even if its EncryptionConfiguration has lost a key that values in etcd need. Those values become unreadable.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowMissingEncryptionKey { get; set; }

    /// <summary>
    /// Also updates an API server none of whose etcd endpoints leads to this cluster. By default, such an API server is refused, because
    /// it may use another etcd cluster.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowOtherCluster { get; set; }

    /// <summary>Also restarts API servers whose etcd endpoints are already correct, for example after a restore.</summary>
    [Parameter]
    public SwitchParameter Restart { get; set; }

    /// <summary>Hides the inherited -Member parameter, because the API servers always get the endpoints of all members.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Updating the control plane";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ConfigureClients, members);

    private protected override void Check(EtcdTopology topology)
    {
        ControlPlaneRules.RequireHosts(topology);
        CertificateMemberOf(topology);
    }

    private protected override OperationSettings Limits => new()
    {
        HealthTimeout = HealthTimeout,
        MayLackEncryptionKeys = AllowMissingEncryptionKey,
    };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ExternalConfigProcedure(context, CertificateMemberOf(context.Topology))
        {
            MayReplaceOtherEtcd = AllowOtherCluster,
            AlwaysRestarts = Restart,
        };

    private EtcdMember CertificateMemberOf(EtcdTopology topology)
    {
        if (CertificateMember is null)
        {
            return topology.Members[0];
        }

        return topology.Members.FirstOrDefault(member => member.Name.Equals(CertificateMember, StringComparison.OrdinalIgnoreCase))
            ?? throw new EtcdTopologyException(EtcdError.MemberNotFound, CertificateMember, string.Join(", ", topology.Members));
    }
}
