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
            // Reset the kubelet's CrashLoopBackOff delay for etcd, even though the manifest is unchanged. etcd may have been crashing
            // because of another file, and an earlier cmdlet in the pipeline may have just repaired that file. The reset lets etcd start
            // right away.
            await CrashBackOff.TryClearAsync(session, Topology, target.Member, tools.Log, cancellationToken);
        }

        return pod;
    }
}
