using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Status;

/// <summary>Makes reports: looks at every host, asks every endpoint, and compares with the topology. Changes nothing.</summary>
internal sealed class ClusterReporter(ClusterHosts hosts, IEtcdClusterClient health, int throttleLimit, TimeProvider clock)
{
    /// <summary>The API servers' certificates, one entry for each control plane host.</summary>
    public IReadOnlyList<ControlPlaneCheck> ControlPlane { get; init; } = [];

    /// <param name="askHealth">Asks the endpoints; null: they are not asked.</param>
    /// <param name="events">Told what happens; a host that cannot be looked at is told to <see cref="RunEvents.HostFailed"/>, and the
    /// report says why.</param>
    public async Task<ClusterReport> MakeAsync(
        PlanRequest request,
        EtcdRun? run,
        Func<CancellationToken, Task<IReadOnlyList<EtcdEndpointHealth>>>? askHealth,
        string? healthProblem,
        ReportOrigin origin,
        RunEvents events,
        CancellationToken cancellationToken)
    {
        Task<IReadOnlyList<EtcdEndpointHealth>>? asking = askHealth?.Invoke(cancellationToken);
        IReadOnlyList<ReportedHost> seen = await ObserveAsync(request, events, cancellationToken);
        (EtcdPlan? pending, string? problem) = await CompareAsync(request, seen, events, cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> rows = asking is null ? [] : await asking;
        return ReportBuilder.Build(
            new ReportMaterial(request.Topology, seen, rows, origin with { CreatedAt = clock.GetUtcNow() })
            {
                HealthProblem = healthProblem,
                ControlPlane = ControlPlane,
                Pending = pending,
                PendingProblem = problem,
                Run = run,
            });
    }

    private async Task<IReadOnlyList<ReportedHost>> ObserveAsync(PlanRequest request, RunEvents events, CancellationToken cancellationToken)
    {
        var seen = new ConcurrentDictionary<string, ReportedHost>(StringComparer.Ordinal);
        RunEvents noted = events with
        {
            HostFailed = (member, error) =>
            {
                seen[member.Name] = ReportedHost.NotSeen(member.SshTarget?.ToString() ?? member.Address, error.Message);
                events.HostFailed(member, error);
            },
        };
        await ParallelHosts.ForEachHostAsync(request.Topology.Members, throttleLimit, noted, async (member, token) =>
        {
            events.Progress(member, "Looking");
            HostSession session = await hosts.OpenAsync(member, token);
            MemberTarget target = request.Target(member, session);
            seen[member.Name] = await HostInspector.ObserveAsync(session, target, target.Expected(), clock.GetUtcNow(), token);
        }, cancellationToken);
        return [.. request.Topology.Members.Select(m => seen[m.Name])];
    }

    // A plan needs what the staging folder holds: without it, everything would be seen as still to be made.
    private async Task<(EtcdPlan? Plan, string? Problem)> CompareAsync(
        PlanRequest request, IReadOnlyList<ReportedHost> seen, RunEvents events, CancellationToken cancellationToken)
    {
        if (!new StagingFolder(request.StagingPath).HasCertificates)
        {
            return (null, "there is no staging folder with the cluster's certificates to compare with");
        }

        if (seen.Any(h => h.Host.Problem is not null))
        {
            return (null, "not every host could be looked at");
        }

        var failures = new ConcurrentQueue<string>();
        RunEvents silent = RunEvents.Silent with
        {
            Verbose = events.Verbose,
            HostFailed = (member, error) => failures.Enqueue($"{member}: {error.Message}"),
        };
        try
        {
            var planner = new ClusterPlanner(hosts, health, throttleLimit, clock);
            EtcdPlan? plan = (await planner.PlanAsync(request, silent, cancellationToken)).Plan;
            return (plan, plan is null ? string.Join("; ", failures.Order(StringComparer.Ordinal)) : null);
        }
        catch (EtcdHaException e)
        {
            return (null, e.Message);
        }
    }
}
