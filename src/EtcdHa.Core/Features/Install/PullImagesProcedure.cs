using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>Pulls the etcd image on the members' hosts. Implements Install-EtcdImage.</summary>
/// <param name="timeout">The timeout for one pull.</param>
internal sealed class PullImagesProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members, TimeSpan timeout) : Procedure(context)
{
    private string ImageText => EtcdManifest.KeepsImages(Topology) ? "the image in etcd's manifest" : EtcdImage.For(Topology);

    public override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken) => Task.FromResult(
        new ProcedurePlan("Pull the etcd image. Hosts that are already up to date are not changed",
        [
            new("pull-images", "Pull the etcd image")
            {
                Pending = Change.On(members, $"pull {ImageText} and the sandbox image"),
                Apply = PullAsync,
                ContinuesWithoutFailedHosts = true,
            },
        ])
        {
            LocksOnDemand = true,
        });

    private async Task PullAsync(CancellationToken cancellationToken)
    {
        PlanRequest request = new(Topology, members, Context.StagingPath, new());
        foreach (EtcdHostImage image in await Context.ObserveHostsAsync(request, PullAsync, cancellationToken))
        {
            Context.Events.Detail(image);
        }
    }

    private async Task<EtcdHostImage> PullAsync(HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        if (await session.QueryAsync(HostEtcd.AnyManifestQuery, cancellationToken) is { } manifest)
        {
            target = target with { Kept = new(manifest, ManifestChange.Identity) };
        }

        Context.Events.Progress(target.Member, $"Pulling {target.Image}");
        EtcdHostImage image = await ImagePuller.PullAsync(session, target, timeout, Context.Log, cancellationToken);
        await session.CleanUpInterruptedRunAsync(cancellationToken);
        return image;
    }
}
