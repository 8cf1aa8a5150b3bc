using System.Runtime.ExceptionServices;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>Runs procedures as their cmdlets do.</summary>
internal static class Procedures
{
    /// <summary>Confirms the plan, unless <paramref name="confirm"/> is given.</summary>
    /// <returns>The result, also of a run that failed.</returns>
    public static async Task<EtcdOperation> RunAsync(
        this ClusterContext context, Func<ClusterContext, Procedure> create, Func<string, Task<bool>>? confirm = null)
    {
        try
        {
            return (await Runner.RunAsync(
                WithRun(context), create, plan => confirm?.Invoke(plan.Full) ?? Task.FromResult(true),
                TestContext.Current.CancellationToken))!;
        }
        catch (ProcedureFailedException e) when (e.Cause.Error is EtcdHaException)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(e.Message);
            return e.Operation;
        }
        catch (ProcedureFailedException e)
        {
            ExceptionDispatchInfo.Throw(e.Cause.Error);
            throw;
        }
    }

    /// <summary>Runs the cluster guard, so that the runner applies the operation's refusal.</summary>
    public static async Task<ClusterContext> GuardedAsync(this ClusterContext context, ChangeRequest request)
    {
        ClusterGuard guard = new(context.Topology, context.StagingPath, request, context.Hosts, context.Etcd, 3, TimeProvider.System);
        await guard.CheckAsync(TestContext.Current.CancellationToken);
        return context;
    }

    public static ClusterContext WithRun(this ClusterContext context) => context with
    {
        Run = new HostRun(RunIdentity.ForThisProcess("Test-Procedure", DateTimeOffset.UtcNow).On(context.Topology), OperationLog.Silent),
    };

    public static string[] ErrorIds(this EtcdOperation operation) => [.. operation.Errors.Select(error => error.ErrorId)];
}
