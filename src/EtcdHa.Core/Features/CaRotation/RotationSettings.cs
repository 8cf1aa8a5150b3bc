using System.Net;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>What is asked of a CA's rotation beside its passes.</summary>
internal sealed record RotationSettings
{
    /// <summary>True: the old CA takes its place again.</summary>
    public bool IsRollback { get; init; }

    /// <summary>Algorithm of the new CA's key; null: the topology's.</summary>
    public EtcdKeyAlgorithm? KeyAlgorithm { get; init; }

    /// <summary>Clients that have, or get, what they need of the new CA; the members are known anyway.</summary>
    public IReadOnlyCollection<IPAddress> KnownClients { get; init; } = [];

    /// <summary>How many hosts are looked at at a time, from 1. They are changed one after the other.</summary>
    public int ThrottleLimit { get; init; } = 16;

    /// <summary>Time the cluster has to be right before anything begins.</summary>
    public TimeSpan HealthyTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Time a member that serves again has to treat clients as it should.</summary>
    public TimeSpan VerificationTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Between two tries.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(300);
}
