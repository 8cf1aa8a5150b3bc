using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>
/// Predicts whether faults alone can make etcd bootstrap an empty cluster: a majority of the members with initial-cluster-state=new lose
/// their data, and reach no surviving member. In any other case, an empty cluster is the fault of a command.
/// </summary>
internal sealed class BootstrapHazard(int initialSize, InjectedFaults faults)
{
    private readonly HashSet<LabHost> _wiped = [];

    /// <summary>Records a fault that is about to be injected. Returns whether an empty bootstrap is now possible.</summary>
    public bool Record(string fault, LabHost[] targets, Observation now)
    {
        if (fault == "wipe" && now.Voters is [var only] && targets.Contains(only) && now[only].StartsAlone)
        {
            return true;
        }

        _wiped.RemoveWhere(host => !now[host].MayBootstrap || now[host].Data is not null);
        bool hasLog = _wiped.Any(host => now[host].HasData);
        if (fault == "wipe")
        {
            _wiped.UnionWith(targets.Where(host => now[host].MayBootstrap));
        }

        bool hasWitness = now.Serving.Select(facts => facts.Host).Except(targets).Any(IsWitness);
        if (_wiped.Count <= initialSize / 2)
        {
            return false;
        }

        bool startsWithoutLog = fault == "wipe" && _wiped.All(IsUnaffected) && !hasLog;
        return !(startsWithoutLog && hasWitness);

        bool IsUnaffected(LabHost host) => !faults.IsAffected(host) && !now[host].HasExpiredCertificate;

        bool IsWitness(LabHost host)
            => IsUnaffected(host) && _wiped.All(other => now[other].Manifest.Contains($"//{host.Address}:", StringComparison.Ordinal));
    }
}
