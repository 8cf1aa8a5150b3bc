using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>
/// The first manifests have initial-cluster-state=new. If a majority of these members lose their data and reach no surviving member,
/// etcd bootstraps an empty cluster without any command (docs/concepts.md, "Disable bootstrapping"). A single such member starts empty
/// too, and can later form a quorum with a member that has missed writes. The test skips a fault that would cause either, so that lost
/// data is always the fault of a command.
/// </summary>
internal sealed class BootstrapHazard(int initialSize, InjectedFaults faults)
{
    private readonly HashSet<LabHost> _wiped = [];

    /// <summary>Returns false if the fault must be skipped. Otherwise records the fault.</summary>
    public bool TryAccept(string fault, LabHost[] targets, Observation now)
    {
        _wiped.RemoveWhere(host => !MayBootstrap(now[host]) || now[host].Data is not null);
        LabHost[] wiped = [.. _wiped.Union(fault == "wipe" ? targets.Where(host => MayBootstrap(now[host])) : [])];
        bool hasWitness = now.Serving.Select(facts => facts.Host).Except(targets).Any(IsWitness);
        bool hasStaleMember = now.Voters.Except(targets).Any(faults.IsAffected)
            || faults.UsableHosts.Except(now.Voters).Any(host => now[host] is { HasData: true, Manifest.Length: > 0 });
        bool mayElectStaleMember = wiped.Length > _wiped.Count && !hasWitness && hasStaleMember;
        bool isSafe = (wiped.Length <= initialSize / 2 && !mayElectStaleMember)
            || (fault == "wipe" && wiped.All(IsUndisturbed) && !_wiped.Any(host => now[host].HasData) && hasWitness);
        _wiped.UnionWith(isSafe ? wiped : []);
        return isSafe;

        bool IsUndisturbed(LabHost host) => !faults.IsAffected(host) && !now[host].HasExpiredCertificate;

        bool IsWitness(LabHost host)
            => IsUndisturbed(host) && wiped.All(other => now[other].Manifest.Contains($"//{host.Address}:", StringComparison.Ordinal));
    }

    private static bool MayBootstrap(HostFacts host) => host.Manifest.Contains("state=new", StringComparison.Ordinal);
}
