using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Copies the CA certificate and an API server client certificate to control plane hosts. Reports each host's result as a detail event.
/// </summary>
/// <param name="member">The member whose client certificate is copied.</param>
/// <param name="given">The control plane hosts, or null to use the topology's hosts.</param>
/// <param name="directory">The absolute path of the certificates directory on the hosts.</param>
internal sealed class ClientFilesProcedure(ClusterContext context, EtcdMember member, IReadOnlyList<EtcdSshTarget>? given, string directory)
    : Procedure(context)
{
    private readonly object _recording = new();

    /// <summary>Whether to replace a different etcd CA certificate on a host.</summary>
    public bool ReplacesCa { get; init; }

    private IReadOnlyList<EtcdSshTarget> Hosts => given ?? Topology.ControlPlaneHosts();

    public override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        (EtcdSshTarget Host, ResolvedSshTarget Target)[] hosts =
            [.. Hosts.Select(host => (host, Target: Context.Ssh.Targets.Resolve(host, Topology))).DistinctBy(h => h.Target.ToString())];
        return Task.FromResult(new ProcedurePlan($"Copy ca.crt and the API server's client certificate of {member}",
        [
            new("copy-client-files", "Copy the files that differ to the control plane hosts")
            {
                Preconditions = Context.Settings.IsDryRun ? [] : [token => Task.Run(Read, token)],
                Pending =
                [
                    .. Change.OnHosts(
                        hosts.Select(h => h.Target.ToString()), $"write etcd/ca.crt and apiserver-etcd-client.crt and .key in {directory}"),
                    .. Change.OnWorkstation("record the hosts in the topology"),
                ],
                Apply = token => CopyAsync(hosts, token),
            },
        ])
        {
            LocksOnDemand = true,
        });
    }

    private async Task CopyAsync((EtcdSshTarget Host, ResolvedSshTarget Target)[] hosts, CancellationToken cancellationToken)
    {
        var results = new EtcdClientFiles?[hosts.Length];
        ParallelOptions options = new() { MaxDegreeOfParallelism = Context.Settings.ThrottleLimit, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, hosts.Length, options, async (i, token) =>
        {
            (EtcdSshTarget host, ResolvedSshTarget target) = hosts[i];
            await HostWork.TryAsync(
                new(target.ToString(), target.HostName), Context.Events.HostFailed,
                async (_, _) => results[i] = await CopyAsync(host, target, token), token);
        });

        // All results carry the same topology, so that the next cmdlet in the pipeline sees one cluster.
        Topology = With(Topology, Hosts);
        results.OfType<EtcdClientFiles>().ToList().ForEach(files => Context.Events.Detail(files with { Topology = Topology }));
    }

    private async Task<EtcdClientFiles> CopyAsync(EtcdSshTarget host, ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        Context.Events.Verbose($"connecting to {target.ToPath()}");

        // The session closes before the runner knows the overall outcome, so this host's journal records its own outcome.
        var run = new HostRun(Context.Run.Identity, Context.Log) { HasFailed = true };
        await using HostSession session = await HostSession.OpenAsync(Context.Ssh.Connector, target, run, cancellationToken);
        EtcdClientFiles files = await ClientFilesCopier.CopyAsync(
            session, Topology, Read(), directory, ReplacesCa, new StepTools(Context.Log), cancellationToken);

        // Each host is recorded as soon as it has the files, so that an interrupted run does not lose it.
        lock (_recording)
        {
            TopologyRecorder.Record(Topology, Context.StagingPath, copy => With(copy, [host]), Context.Events.Warning);
        }

        await session.CleanUpInterruptedRunAsync(cancellationToken);
        run.HasFailed = false;
        return files;
    }

    private EtcdTopology With(EtcdTopology copy, IReadOnlyList<EtcdSshTarget> hosts)
    {
        copy = copy with { ControlPlane = copy.ControlPlane ?? Topology.ControlPlane, ControlPlaneCertificatesDirectory = directory };

        // Keep the existing entry of a host that is already listed, because the operator's topology file may use relative paths.
        return copy.WithControlPlaneHosts(hosts.Where(h => given is not null || copy.FindControlPlaneHost(h) is null));
    }

    // The key is read for each host, so that it is not kept in memory.
    private StagedClient Read() => StagedMember.ReadClient(Context.StagingPath, Topology, member, Context.Clock.GetUtcNow());
}
