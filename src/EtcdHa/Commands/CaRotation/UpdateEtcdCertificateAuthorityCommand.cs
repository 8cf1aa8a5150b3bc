using System.Net;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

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
/// certificate by it before the third. Those connected are told of by address, an API server beside a member by its host, and both
/// passes are refused until each is named with -KnownClient or listed in the topology. Once the third pass was begun, all that holds for
/// -Undo, too. If the topology lists no control plane hosts, a warning says so.</para>
/// </remarks>
/// <example>
/// <summary>Replace the CA</summary>
/// <code>$topology | Update-EtcdCertificateAuthority</code>
/// <para>All three passes, one row a pass and member.</para>
/// </example>
/// <example>
/// <summary>Pass by pass</summary>
/// <code>$topology | Update-EtcdCertificateAuthority -Pass Trust</code>
/// <para>Then give other clients the staging folder's pki/etcd/ca.crt, and run the command again without -Pass.</para>
/// </example>
/// <example>
/// <summary>Take it back</summary>
/// <code>$topology | Update-EtcdCertificateAuthority -Undo</code>
/// <para>The old CA signs again, and the new one is no longer trusted.</para>
/// </example>
[Cmdlet(
    VerbsData.Update, "EtcdCertificateAuthority", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = Forward)]
[OutputType(typeof(EtcdAuthorityUpdate))]
public sealed class UpdateEtcdCertificateAuthorityCommand : ClusterCommand
{
    private const string Forward = "Forward";
    private const string Back = "Back";

    /// <summary>The pass to take: the one that was begun last, or the next. Default: all that are left.</summary>
    [Parameter(ParameterSetName = Forward)]
    public EtcdAuthorityPass Pass { get; set; }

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
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override string Activity => "Replacing the certificate authority";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RotateCa, members) { MayAbandonRotation = AbandonUnfinished };

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.RequireAllMembers(MyInvocation.MyCommand.Name);
        var staged = new StagedRotation(new(cluster.StagingPath), Undo);
        if (staged.HasEnded)
        {
            if (await cluster.Pipeline.ShouldProcessAsync(cluster.StagingPath, "Delete the files of the old certificate authority"))
            {
                using StagingLock held = StagingLock.Take(cluster.StagingPath);
                staged.Forget();
                cluster.Pipeline.WriteWarning("The certificate authority had been replaced already; the old one's files are deleted now.");
            }

            return;
        }

        EtcdAuthorityPass? begun = staged.Begun;
        IReadOnlyList<EtcdAuthorityPass> passes = RotationOrder.Of(begun, Pass, Undo);
        if (cluster.Topology.ControlPlaneHosts().Count == 0)
        {
            cluster.Pipeline.WriteWarning(ControlPlaneRules.NotListed);
        }

        List<ClientRenewal> clients = [];
        List<ApiServerHost> servers = [];
        try
        {
            foreach (EtcdSshTarget host in cluster.Topology.ControlPlaneHosts())
            {
                clients.Add(await cluster.ClientRenewalAsync(cluster.Topology, host, ThisRun, cancellationToken));
                await clients[^1].ObserveAsync(cancellationToken, mustBeOurs: true);
                servers.Add(cluster.ApiServerOn(host, clients[^1].Session, TimeSpan.FromSeconds(HealthTimeoutSec)));
                await servers[^1].InspectAsync(cancellationToken);
            }

            await RotateAsync(cluster, passes, clients, servers, begun, cancellationToken);
        }
        finally
        {
            foreach (ClientRenewal client in clients)
            {
                await client.DisposeAsync();
            }
        }
    }

    private async Task RotateAsync(
        ClusterWork cluster, IReadOnlyList<EtcdAuthorityPass> passes, List<ClientRenewal> clients, List<ApiServerHost> servers,
        EtcdAuthorityPass? begun, CancellationToken cancellationToken)
    {
        EtcdTopology topology = cluster.Topology;
        var request = new RotationRequest { IsRollback = Undo, KeyAlgorithm = KeyAlgorithm, KnownClients = KnownClient };
        TimeSpan time = TimeSpan.FromSeconds(HealthTimeoutSec);
        ClusterContext context = cluster.Begin(ThisRun, new() { HealthTimeout = time });
        using CertificateRenewal renewal = cluster.Renewal(topology, time);
        bool isRecorded = false;
        var rotation = new CaRotator(context, request, renewal, clients, cluster.Pipeline.WriteObject)
        {
            Save = SkipSnapshot ? null : token => cluster.SaveFirstAsync(topology, [], token),
            Record = RecordAsync,
            ApiServers = new(servers, time, cluster.Events, TimeProvider.System),
        };
        bool isOver = await rotation.IsCaExpiredAsync(cancellationToken);
        if (isOver)
        {
            cluster.Pipeline.WriteWarning($"The certificate authority of {topology} has ended, and the members let nobody in. They get a "
                + "new one and restart together. Afterwards, clients that the topology does not list need the new CA and a restart.");
        }
        else if (await rotation.UnknownClientsAsync(cancellationToken) is [_, ..] unknown)
        {
            cluster.Pipeline.WriteWarning($"Clients that are not known are connected to {topology}: {string.Join(", ", unknown)}. "
                + "They must trust the CA that stays before it signs, and have a certificate by it before the other one is dropped.");
        }

        string effect = $"Replace the certificate authority ({(isOver ? "all members restart together" : string.Join(", ", passes))})";
        if (rotation.RestartsApiServers(passes))
        {
            effect += rotation.ApiServers.Effect;
            await rotation.ApiServers.WarnAsync(isEtcdHealthy: !isOver, cancellationToken);
        }

        if (!await cluster.Pipeline.ShouldProcessAsync(topology.ToString(), effect))
        {
            return;
        }

        using StagingLock held = StagingLock.Take(cluster.StagingPath);
        if (new StagedRotation(new(cluster.StagingPath), Undo).Begun != begun)
        {
            throw new EtcdClusterException(EtcdError.AuthorityPassRefused, passes[0], "another run went on with it meanwhile");
        }

        await context.NewQuorumGuard().LockAsync(topology.Members, cancellationToken);
        if (begun is not null)
        {
            await RecordAsync(cancellationToken);
        }

        try
        {
            if (await rotation.RunAsync(passes, cancellationToken))
            {
                await cluster.Hosts.EndEarlierRunsAsync(cancellationToken);
            }
        }
        finally
        {
            if (isRecorded && !cancellationToken.IsCancellationRequested && new StagedRotation(new(cluster.StagingPath)).Begun is null)
            {
                await OperationRecord.EndAsync(cluster.Hosts, OperationKind.CaRotation, cancellationToken);
            }
        }

        Task RecordAsync(CancellationToken token)
        {
            isRecorded = true;
            string finish = $"Update-EtcdCertificateAuthority, with the staging folder {cluster.StagingPath} of {ThisRun.Owner}";
            return OperationRecord.BeginAsync(cluster.Hosts, OperationKind.CaRotation, finish, token);
        }
    }
}
