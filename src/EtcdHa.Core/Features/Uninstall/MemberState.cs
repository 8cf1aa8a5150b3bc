using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;

namespace EtcdHa.Core.Features.Uninstall;

/// <summary>The files and processes of a member that exist on its host.</summary>
/// <param name="Etcd">The etcd processes on the host that belong to this member.</param>
internal sealed record MemberState(
    EtcdMember Member, RemovalPaths Paths, IReadOnlyList<string> Found, IReadOnlyList<EtcdProcess> Etcd, UnitState Kubelet)
{
    public bool IsRunning => Etcd.Count > 0;
    public bool HasBackupTimer => Found.Intersect(BackupUnits.Paths).Any();
    public bool IsPresent => IsRunning || Found.Count > 0 || Kubelet.Arguments.Contains(Paths.KubeletArgument);

    public static HostQuery<MemberState> Query(EtcdTopology topology, EtcdMember member, KubeletOptions options)
    {
        var paths = new RemovalPaths(topology, member, options);
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(topology);
        return new("", answer => new(
            member,
            paths,
            [.. paths.All.Where(path => answer.State.Paths[path].Kind != PathKind.Absent)],
            [.. answer.Of(processes).Where(p => p.IsOf(topology, member))],
            answer.State.Units[MemberSteps.KubeletUnit]))
        {
            Steps =
            [
                .. paths.All.Select(path => new DirectoryStep(path, 0, Enforce: false)), new UnitStep(MemberSteps.KubeletUnit, [], ""),
            ],
            Needs = [processes],
        };
    }
}
