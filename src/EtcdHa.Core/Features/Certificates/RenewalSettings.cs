namespace EtcdHa.Core.Features.Certificates;

/// <summary>How certificates are renewed.</summary>
internal sealed record RenewalSettings
{
    /// <summary>How many hosts are looked at at a time, from 1. They are changed one after the other.</summary>
    public int ThrottleLimit { get; init; } = 16;

    /// <summary>True when the topology says something else than before: then staging folder and hosts get it, too.</summary>
    public bool IsTopologyNew { get; init; }

    /// <summary>Time members have to serve again.</summary>
    public TimeSpan HealthTime { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>From when on another certificate than the file's is no handshake that came between key and certificate.</summary>
    public TimeSpan ServedTime { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Time for one answer, logging in over SSH included.</summary>
    public TimeSpan AnswerTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Between two looks.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(300);
}
