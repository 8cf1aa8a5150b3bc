using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

internal sealed partial class SequenceRun
{
    // Every observation is checked against the rules that must hold at all times.
    private Observation Observe()
    {
        Observation now = _observer.Observe();
        _usedHosts.UnionWith(now.Hosts.Values.Where(host => host.HasData || host.HasKubeletDropIn).Select(host => host.Host));
        _faults.SecondCluster?.RequireUntouched();
        _data.Check(now);
        _backups.Check(now);
        _caKey.Check(now, _workstation.Topology);
        return now;
    }

    private bool ObserveUntil(int seconds, Func<Observation, bool> holds) => holds(LabClock.Poll(seconds, Observe, holds));

    // Hosts that were never used come first.
    private LabHost[] FreeHosts() =>
    [
        .. _faults.UsableHosts.Except(_workstation.Topology.Members.Select(member => member.Host))
            .Where(host => Now.Listed(host) is null && !_faults.IsAffected(host)).OrderBy(_usedHosts.Contains),
    ];
}
