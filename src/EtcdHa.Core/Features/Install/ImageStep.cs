using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Install;

/// <summary>Pulls the etcd image on the members' hosts. Implements Install-EtcdImage.</summary>
internal sealed class ImageStep(ClusterContext context, IReadOnlyList<EtcdMember> members)
    : StepProcedure(context, members, "pull-images", "Pull the etcd image")
{
    /// <summary>The timeout for an image pull.</summary>
    public required TimeSpan Timeout { get; init; }

    protected override string? Disruption => null;

    protected override IEnumerable<EtcdPhaseChange> ChangesOn(EtcdMember member)
        => Change.On(member, $"pull {EtcdImage.For(Topology)} and the sandbox image");

    protected override async Task<object> ApplyAsync(
        HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
        => await ImagePuller.PullAsync(session, target, Timeout, tools.Log, cancellationToken);
}
