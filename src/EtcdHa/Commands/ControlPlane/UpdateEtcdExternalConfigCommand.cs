using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Commands;

/// <summary>Lets the API servers of a control plane use the members that the topology has now, after one was added, removed or
/// moved.</summary>
/// <remarks>
/// <para>One host after the other, those first whose API server is not ready. First every member is asked from there, as the API server's
/// client; only when all answer, its client files are placed where they are missing or not right, and --etcd-servers in
/// /etc/kubernetes/manifests/kube-apiserver.yaml names the members. Nothing else in the manifest changes, and the old one stays in
/// /etc/kubernetes. The kubelet restarts the API server, which must answer at /readyz before the next host follows. Where it does not, the
/// old manifest is put back and no other host is touched.</para>
/// <para>The last ready API server is not restarted while the others are down. If there is only one API server, its restart is an outage of
/// the Kubernetes API, and the confirmation says so. -Restart restarts an API server whose endpoints do not change by setting the
/// annotation kubectl.kubernetes.io/restartedAt in its manifest.</para>
/// <para>kubeadm's own record, the ConfigMap kubeadm-config, gets the endpoints last, through kubectl on one of the hosts. Where that
/// cannot be done it stays as it was, and a warning says what to write there.</para>
/// <para>An API server that uses none of the members is refused: it has another etcd, and with it another Kubernetes cluster.</para>
/// <para>The hosts are the topology's control plane hosts, which Copy-EtcdClientFiles records.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdExternalConfigUpdate for each host and for the ConfigMap.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Once a member was added</summary>
/// <code>$topology = ($topology | Add-EtcdMember infra3=10.0.0.9).Topology;
/// $topology | Update-EtcdExternalConfig</code>
/// <para>Updates each API server, and then kubeadm's configuration.</para>
/// </example>
/// <example>
/// <summary>See first what would change</summary>
/// <code>$topology | Update-EtcdExternalConfig -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdExternalConfig", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UpdateEtcdExternalConfigCommand : ProcedureCommand
{
    /// <summary>Whose client certificate the API servers get. Every member's is as good; a member's own host keeps its own.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the first member's")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public override string[]? Member { get; set; }

    /// <summary>Seconds an API server has to come back.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(240);

    /// <summary>Also changes an API server that uses none of the members so far.</summary>
    [Parameter]
    public SwitchParameter AllowOtherCluster { get; set; }

    /// <summary>Also restarts API servers that use the members already, for example after a restore.</summary>
    [Parameter]
    public SwitchParameter Restart { get; set; }

    private protected override string Activity => "Updating the control plane";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ConfigureClients, members);

    private protected override void Check(EtcdTopology topology) => ControlPlaneRules.RequireHosts(topology);

    private protected override OperationSettings Limits => new() { HealthTimeout = Timeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ExternalConfigProcedure(context, members[0]) { MayReplaceOtherEtcd = AllowOtherCluster, AlwaysRestarts = Restart };
}
