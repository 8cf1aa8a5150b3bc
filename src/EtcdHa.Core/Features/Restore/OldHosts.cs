using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What was found at the address of an old peer.</summary>
internal enum OldHostState
{
    /// <summary>The host has no member of this cluster, or is silent and known to have left the cluster.</summary>
    Gone,

    /// <summary>Nothing shows whether a member of this cluster is there.</summary>
    Silent,

    /// <summary>The host has the cluster's manifest, but no data. Only the members with data keep it from bootstrapping.</summary>
    Empty,

    Running,
}

internal sealed record OldHost(OldPeer Peer, OldHostState State)
{
    /// <summary>The member list of a running peer that has a quorum; otherwise null.</summary>
    public IReadOnlyList<EtcdClusterMember>? Quorum { get; init; }

    public bool HasAnswered { get; init; }

    /// <summary>Set only for a lost member of the topology.</summary>
    public UnreachableState Lost { get; init; }

    public string Address => Peer.Address;
}

/// <summary>The hosts that the cluster had before a restore, and that the restored cluster does not use.</summary>
internal sealed record OldHosts(IReadOnlyList<OldHost> All)
{
    /// <summary>What an operator who restores on new hosts may want instead.</summary>
    public const string Alternatives =
        "For a drill, use New-EtcdDrillCluster. To replace the host of one member, run Repair-EtcdMember -Address.";

    public static OldHosts None { get; } = new([]);

    /// <summary>The shell command that stops etcd on an old host, also after a reboot.</summary>
    public string StopCommand { get; init; } = "";

    /// <summary>The members that the restore must disable. They are named by their addresses, because their names have new hosts.</summary>
    public IReadOnlyList<EtcdMember> Empty
        => [.. All.Where(host => host.State == OldHostState.Empty).Select(host => host.Peer.Member! with { Name = host.Address })];

    /// <summary>Checks that no old member runs, or may run. Two clusters would otherwise serve clients.</summary>
    /// <param name="topology">The topology before the restore.</param>
    /// <exception cref="EtcdClusterException"><c>RestoreLostMemberRunning</c>, <c>RestoreOriginalRunning</c>,
    /// <c>RestorePeerSilent</c>.</exception>
    public void RequireGone(EtcdTopology topology, string stagingPath)
    {
        OldHost[] running = [.. All.Where(host => host.State == OldHostState.Running).OrderBy(host => host.Quorum is null)];
        (EtcdMember, UnreachableState)[] lost = [.. running.Where(host => host.Peer.IsLost).Select(host => (host.Peer.Member!, host.Lost))];
        if (RestoreRule.AnsweringRefusal(topology, lost) is { } refusal)
        {
            throw refusal;
        }

        if (running is [var first, ..])
        {
            string state = $"etcd at {AddressesOf(running)} has {(first.Quorum is null ? "its data" : "a quorum")}";
            throw new EtcdClusterException(
                EtcdError.RestoreOriginalRunning, topology, state, Remedy(topology, stagingPath, running))
            {
                Subject = topology,
            };
        }

        if (All.Where(host => host.State == OldHostState.Silent).ToArray() is [_, ..] silent)
        {
            throw new EtcdClusterException(
                EtcdError.RestorePeerSilent, topology, AddressesOf(silent),
                string.Join(" and ", silent.Select(h => h.Peer.Source).Distinct()),
                string.Join(", ", silent.Select(host => CommandText.Argument(host.Address))))
            {
                Subject = topology,
                ToConfirm = [.. silent.Select(host => host.Address)],
            };
        }
    }

    private static string AddressesOf(IEnumerable<OldHost> hosts) => string.Join(", ", hosts.Select(host => host.Address));

    private Message Remedy(EtcdTopology topology, string stagingPath, OldHost[] running)
    {
        Message replace = ShellSteps.Step(Effect.StopsEtcd, $"To give up that data, run on {AddressesOf(running)}:", StopCommand)
            + "Then run the restore again with these addresses in -LostMember.";
        if (running[0].Peer.Member is not null)
        {
            return $"{Alternatives} " + replace;
        }

        string address = CommandText.Argument(running[0].Address);
        CommandLine import = topology.MemberListGuessed
            ? CommandText.Import(topology, stagingPath, address)
            : new($"Import-EtcdCluster {address} -StagingPath ./survivors | Get-EtcdCluster");
        return running[0].Quorum is null
            ? "That data may be newer than the source. To use it, run:" + import + replace
            : "The cluster needs no restore: Repair-EtcdMember copies its data to a broken member. Import the cluster from there, "
                + "and follow the steps of Get-EtcdCluster:" + import;
    }
}
