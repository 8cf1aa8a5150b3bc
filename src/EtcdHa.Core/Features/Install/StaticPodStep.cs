using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Implements the Install-EtcdStaticPod cmdlet, which creates the members' static pod manifests.</summary>
internal sealed class StaticPodStep(ClusterContext context, IReadOnlyList<EtcdMember> members)
    : StepProcedure(context, members, "start-members", "Create the static pod manifests")
{
    public EtcdManifestGenerator Generator { get; init; }

    public EtcdStaleData StaleData { get; init; }

    /// <summary>
    /// Whether to write the etcd manifest without first checking the member's files on the host, such as its certificates.
    /// </summary>
    public bool SkipsFileCheck { get; init; }

    protected override string Disruption => "replace the manifest and restart etcd";

    protected override IEnumerable<EtcdPhaseChange> ChangesOn(EtcdMember member) =>
    [
        .. Change.On(StaleData == EtcdStaleData.MoveAside ? [member] : [], $"move aside stale data in {Topology.DataDirectory}"),
        .. InstallPhase.ManifestChanges(Topology, [member], "start etcd, if it is not running"),
    ];

    protected override async Task<object> ApplyAsync(
        HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
    {
        ExpectedFiles? expected = SkipsFileCheck ? null : StagedMember.Expect(target.StagingPath, target.Member, includesCaKey: false);
        EtcdStaticPod pod = await StaticPodInstaller.InstallAsync(
            session, target with { Settings = new() { StaleData = StaleData } }, expected, Generator, tools, cancellationToken);
        if (pod.Status == EtcdChange.Unchanged)
        {
            // The etcd manifest is unchanged, but reset the kubelet's CrashLoopBackOff delay for etcd anyway. etcd may have been crashing
            // because of a problem in some other file, and an earlier cmdlet in the pipeline may have just repaired that file. Without the
            // delay, etcd can start right away.
            await CrashBackOff.TryClearAsync(session, Topology, target.Member, tools.Log, cancellationToken);
        }

        return pod;
    }
}
