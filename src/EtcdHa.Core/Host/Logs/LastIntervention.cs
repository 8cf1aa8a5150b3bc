using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Logs;

/// <summary>
/// When the kubelet last started, or EtcdHa last changed the host, by the host's clock. Either explains restarts and elections, and may
/// have removed the cause of earlier errors.
/// </summary>
internal static class LastIntervention
{
    // A command writes its journal, and moves it to this folder when it ends.
    private const string Records = "/var/lib/etcdha/runs";
    private const string Journal = "/var/lib/etcdha/run";

    public static HostQuery<DateTimeOffset> Query { get; } = new("", Read)
    {
        Items = [new PendingFileItem(Records, "", 0), new PendingFileItem(Journal, "", 0), new UnitItem(MemberItems.KubeletUnit, [], "")],
    };

    private static DateTimeOffset Read(HostAnswer answer)
    {
        HostState state = answer.State;
        long[] times = [state.Paths[Records].ModifiedAt, state.Paths[Journal].ModifiedAt, state.Units[MemberItems.KubeletUnit].StartedAt];
        return DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(times.Max(), 0, uint.MaxValue));
    }
}
