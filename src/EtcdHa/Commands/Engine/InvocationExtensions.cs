using EtcdHa.Core.Host.Locks;

namespace EtcdHa.Commands;

internal static class InvocationExtensions
{
    /// <summary>
    /// Creates the run identity that journals, locks and reports show. It has the command name and, if specified, -AllowQuorumLoss.
    /// </summary>
    public static RunIdentity ToRun(this InvocationInfo invocation)
    {
        const string Switch = nameof(DisruptiveStepCommand.AllowQuorumLoss);
        bool mayLoseQuorum =
            invocation.BoundParameters.TryGetValue(Switch, out object? given) && given is SwitchParameter { IsPresent: true };
        return RunIdentity.OfThisProcess(invocation.MyCommand.Name + (mayLoseQuorum ? $" -{Switch}" : ""), DateTimeOffset.UtcNow);
    }
}
