using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Checks every observation against the rules that must hold at all times, and remembers which hosts have been used.</summary>
internal sealed class CheckedObserver(
    Observer observer, Workstation workstation, InjectedFaults faults, DataRules data, BackupRules backups, Action<Observation> checkFiles)
{
    /// <summary>How long to wait for a state that a rule requires. A longer time only delays the report of a violation.</summary>
    public const int TimeoutSeconds = 20;

    private readonly HashSet<LabHost> _usedHosts = [];

    /// <summary>The last observation.</summary>
    public Observation Now => observer.Last;

    public bool WasUsed(LabHost host) => _usedHosts.Contains(host);

    public Observation Observe()
    {
        Observation now = observer.Observe();
        _usedHosts.UnionWith(now.Hosts.Values.Where(host => host.HasData || host.HasKubeletDropIn).Select(host => host.Host));
        faults.SecondCluster?.RequireUntouched();
        data.Check(now);
        backups.Check(now);
        checkFiles(now);
        return now;
    }

    public bool ObserveUntil(int seconds, Func<Observation, bool> holds) => holds(LabClock.Poll(seconds, Observe, holds));

    /// <summary>Hosts that were never used come first.</summary>
    public LabHost[] FreeHosts() =>
    [
        .. faults.UsableHosts.Except(workstation.Topology.Members.Select(member => member.Host))
            .Where(host => Now.Listed(host) is null && !faults.IsAffected(host)).OrderBy(WasUsed),
    ];
}
