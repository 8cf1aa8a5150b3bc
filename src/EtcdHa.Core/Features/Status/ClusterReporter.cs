using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Diagnosis;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Status;

/// <summary>
/// Creates a cluster report by inspecting the hosts, querying the etcd endpoints, and comparing the results with the topology. Changes
/// nothing.
/// </summary>
/// <param name="facts">The facts for the diagnosis, including the backups and the control plane.</param>
internal sealed class ClusterReporter(ClusterContext context, ClusterFacts facts)
{
    /// <summary>Inspects the hosts and creates the cluster report.</summary>
    /// <param name="queryHealth">Checks the health of the etcd endpoints. Null to skip the health check.</param>
    public async Task<ClusterReport> MakeAsync(
        PlanRequest request,
        Func<CancellationToken, Task<IReadOnlyList<EtcdEndpointHealth>>>? queryHealth,
        string? healthProblem,
        ReportOrigin origin,
        CancellationToken cancellationToken)
    {
        Task<IReadOnlyList<EtcdEndpointHealth>>? healthQuery = queryHealth?.Invoke(cancellationToken);
        IReadOnlyList<ReportedHost> seen = await ObserveAsync(request, cancellationToken);
        (EtcdPlan? pending, string? problem) = await CompareAsync(request, seen, cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> rows = healthQuery is null ? [] : await healthQuery;
        return ReportBuilder.Build(
            new ReportMaterial(request.Topology, seen, rows, origin with { CreatedAt = context.Clock.GetUtcNow() })
            {
                HealthProblem = healthProblem,
                Findings = ClusterDiagnosis.Of(facts),
                ControlPlane = facts.ControlPlane,
                Backups = facts.Backups ?? [],
                BackupSchedule = facts.Schedule,
                Pending = pending,
                PendingProblem = problem,
            });
    }

    private async Task<IReadOnlyList<ReportedHost>> ObserveAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        var seen = new ConcurrentDictionary<string, ReportedHost>(StringComparer.Ordinal);
        RunEvents noted = context.Events with
        {
            HostFailed = (member, error) =>
            {
                seen[member.Name] = ReportedHost.NotSeen(member.SshTarget?.ToString() ?? member.Address, error.Message);
                context.Events.HostFailed(member, error);
            },
        };
        await context.With(noted).ForEachHostAsync(request.Topology.Members, async (member, token) =>
        {
            context.Events.Progress(member, "Inspecting the host");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            MemberTarget target = request.Target(member, session);
            seen[member.Name] = await HostInspector.ObserveAsync(session, target, target.Expected(), context.Clock.GetUtcNow(), token);
        }, cancellationToken);
        return [.. request.Topology.Members.Select(m => seen[m.Name])];
    }

    // Creates a plan, so that the cluster report can list the changes that the hosts still need. If no plan can be created, returns the
    // reason instead. No plan is created if the staging folder has no certificates, because the plan would wrongly list every file on the
    // hosts as changed.
    private async Task<(EtcdPlan? Plan, string? Problem)> CompareAsync(
        PlanRequest request, IReadOnlyList<ReportedHost> seen, CancellationToken cancellationToken)
    {
        if (!new StagingFolder(request.StagingPath).HasCertificates)
        {
            return (null, "the staging folder has no certificates to compare with");
        }

        if (seen.Any(h => h.Host.Problem is not null))
        {
            return (null, "not all hosts could be inspected");
        }

        var failures = new ConcurrentQueue<string>();
        RunEvents silent = RunEvents.Silent with
        {
            Verbose = context.Events.Verbose,
            HostFailed = (member, error) => failures.Enqueue($"{member}: {error.Message}"),
        };
        try
        {
            var planner = new ClusterPlanner(context.With(silent));
            EtcdPlan? plan = (await planner.PlanAsync(request, cancellationToken)).CompletePlan;
            return (plan, plan is null ? string.Join("; ", failures.Order(StringComparer.Ordinal)) : null);
        }
        catch (EtcdHaException e)
        {
            return (null, e.Message);
        }
    }
}
