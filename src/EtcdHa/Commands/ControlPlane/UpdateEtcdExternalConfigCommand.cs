using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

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
/// </remarks>
/// <example>
/// <summary>Once a member was added</summary>
/// <code>$topology = ($topology | Add-EtcdMember infra3=10.0.0.9).Topology;
/// $topology | Update-EtcdExternalConfig</code>
/// <para>One row a host, and one for kubeadm's configuration.</para>
/// </example>
/// <example>
/// <summary>See first what would change</summary>
/// <code>$topology | Update-EtcdExternalConfig -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdExternalConfig", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdExternalConfigUpdate))]
public sealed class UpdateEtcdExternalConfigCommand : ClusterCommand
{
    /// <summary>Whose client certificate the API servers get. Every member's is as good; a member's own host keeps its own.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the first member's")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public override string[]? Member { get; set; }

    /// <summary>Seconds an API server has to come back.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int TimeoutSec { get; set; } = 240;

    /// <summary>Also changes an API server that uses none of the members so far.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Also restarts API servers that use the members already, for example after a restore.</summary>
    [Parameter]
    public SwitchParameter Restart { get; set; }

    private protected override string Activity => "Updating the control plane";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ConfigureClients, members);

    private protected override void Check(EtcdTopology topology) => ControlPlaneRules.RequireHosts(topology);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        TimeSpan timeout = TimeSpan.FromSeconds(TimeoutSec);
        List<ApiServerUpdate> servers = [];
        try
        {
            foreach (EtcdSshTarget host in cluster.Topology.ControlPlaneHosts())
            {
                servers.Add(await cluster.ApiServerUpdateAsync(host, ThisRun, timeout, cancellationToken));
                servers[^1].AlwaysRestarts = Restart;
                await servers[^1].ObserveAsync(Force, cancellationToken);
            }

            string endpoints = string.Join(", ", cluster.Topology.ClientUrls());
            var rollout = new ApiServerRollout(servers, timeout, TimeProvider.System);
            List<ApiServerUpdate> chosen = [];
            foreach (ApiServerUpdate server in servers)
            {
                string effect = server.IsDue ? $"Let its API server use {endpoints}, and restart it{rollout.OutageNotice}"
                    : Restart ? $"Restart its API server{rollout.OutageNotice}"
                    : "See that its API server reaches etcd; it names the members";
                if (await cluster.Pipeline.ShouldProcessAsync(server.Session.HostName, effect))
                {
                    chosen.Add(server);
                }
            }

            KubeadmConfigUpdate? kubeadm = await FindKubeadmAsync(cluster, servers, cancellationToken);
            bool withKubeadm = kubeadm?.IsDue == true
                && await cluster.Pipeline.ShouldProcessAsync(KubeadmConfigMap.Name, $"Let etcd.external name {endpoints}");
            if (chosen.Count == 0 && !withKubeadm)
            {
                return;
            }

            using StagingLock held = StagingLock.Take(cluster.StagingPath);
            foreach (ApiServerUpdate server in chosen.OrderBy(s => s.Session.HostName, StringComparer.Ordinal))
            {
                await server.Session.AcquireLockAsync(cancellationToken);
            }

            await rollout.RunAsync(chosen, s => s.Restarts, s => UpdateAsync(cluster, s, cancellationToken), cancellationToken);
            if (withKubeadm || kubeadm?.IsDue != true)
            {
                await UpdateAsync(cluster, kubeadm, cancellationToken);
            }
        }
        finally
        {
            foreach (ApiServerUpdate server in servers)
            {
                await server.DisposeAsync();
            }
        }
    }

    // Looked at anew behind the lock: it may have been changed since.
    private async Task UpdateAsync(ClusterWork cluster, ApiServerUpdate server, CancellationToken cancellationToken)
    {
        HostSession session = server.Session;
        cluster.Events.Progress(null, $"Updating the API server on {session.HostName}");
        await server.ObserveAsync(Force, cancellationToken);
        cluster.Pipeline.WriteObject(await server.RunAsync(cluster.ClientMemberFor(session), cancellationToken));
        await session.EndEarlierRunAsync(cancellationToken);
    }

    private static async Task UpdateAsync(ClusterWork cluster, KubeadmConfigUpdate? kubeadm, CancellationToken cancellationToken)
    {
        if (kubeadm is not null && await kubeadm.RunAsync(cancellationToken) is { } updated)
        {
            cluster.Pipeline.WriteObject(updated);
            return;
        }

        cluster.Pipeline.WriteWarning(
            "kubeadm's own configuration was left as it is, as none of the hosts could read and write it. If kubeadm made this control "
            + $"plane, run 'kubectl edit {KubeadmConfigMap.Name}' and let etcd.external.endpoints have: "
            + string.Join(", ", cluster.Topology.ClientUrls()));
    }

    // One ConfigMap for all hosts: the first that can read it tells.
    private static async Task<KubeadmConfigUpdate?> FindKubeadmAsync(
        ClusterWork cluster, IReadOnlyList<ApiServerUpdate> servers, CancellationToken cancellationToken)
    {
        foreach (HostSession session in servers.Select(s => s.Session))
        {
            if (await session.QueryAsync(KubeadmConfigMap.Query, cancellationToken) is { } found)
            {
                var kubeadm = new KubeadmConfigUpdate(cluster.Topology, cluster.StagingPath, session, found);
                await kubeadm.ObserveAsync(cancellationToken);
                return kubeadm;
            }
        }

        return null;
    }
}
