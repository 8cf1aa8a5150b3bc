using EtcdHa.Core.Host.Locks;

namespace EtcdHa.Commands;

internal static class InvocationExtensions
{
    /// <summary>A run of this command. Journals, locks and reports name it, and that the quorum might be lost where that was asked
    /// for.</summary>
    public static RunIdentity ToRun(this InvocationInfo invocation)
    {
        const string Switch = nameof(DisruptiveStepCommand.AllowQuorumLoss);
        bool mayLoseQuorum =
            invocation.BoundParameters.TryGetValue(Switch, out object? given) && given is SwitchParameter { IsPresent: true };
        return RunIdentity.OfThisProcess(invocation.MyCommand.Name + (mayLoseQuorum ? $" -{Switch}" : ""), DateTimeOffset.UtcNow);
    }
}
