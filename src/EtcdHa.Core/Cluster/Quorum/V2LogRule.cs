using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Keeps a member from getting a release of <see cref="EtcdUpgrade.CrashesOnV2Log"/> while it would crash.</summary>
internal static class V2LogRule
{
    /// <summary>Whether the member's log decides. A member that runs such a release has already replayed its log.</summary>
    public static bool Applies(Version? current, Version desired)
        => EtcdUpgrade.CrashesOnV2Log.Includes(desired) && current is not null && !EtcdUpgrade.CrashesOnV2Log.Includes(current);

    /// <summary>Finds out whether the member may replay a v2 request at its next start. This can read the whole log.</summary>
    public static async Task<bool> ReplaysAsync(
        ClusterHosts hosts, EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
    {
        string script = $"data={PosixShell.Quote(topology.DataDir)} wal={PosixShell.Quote(MemberItems.WalDirectory(topology, member))}\n"
            + ShellScript.Load("v2-log.sh");
        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        return await session.QueryAsync(new HostQuery<bool>(script, answer => answer.Value("v2-log") is not null), cancellationToken);
    }

    /// <param name="topology">It has the desired Kubernetes version.</param>
    public static EtcdClusterException Refusal(EtcdTopology topology, Version desired, params IEnumerable<EtcdMember> members)
    {
        string advised = $"{EtcdAdvisories.RecommendedFor(desired)}";
        string? kubernetes = VersionGate.NearestKubernetes(topology with { ImageTag = advised });
        return new(EtcdError.UpgradeCrashesOnLog, desired, string.Join(", ", members), advised, kubernetes);
    }
}
