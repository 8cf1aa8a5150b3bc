using EtcdHa.Core.Host.Locks;

namespace EtcdHa.Commands;

internal static class InvocationExtensions
{
    /// <summary>
    /// Creates the <see cref="RunIdentity"/> that identifies this execution of a cmdlet in journals, host locks and reports. It includes
    /// the cmdlet's name, followed by "-AllowQuorumLoss" if the user specified that switch.
    /// </summary>
    public static RunIdentity ToRun(this InvocationInfo invocation)
    {
        const string Switch = nameof(DisruptiveGuideCommand.AllowQuorumLoss);
        bool mayLoseQuorum =
            invocation.BoundParameters.TryGetValue(Switch, out object? given) && given is SwitchParameter { IsPresent: true };
        return RunIdentity.OfThisProcess(invocation.MyCommand.Name + (mayLoseQuorum ? $" -{Switch}" : ""), DateTimeOffset.UtcNow);
    }
}
