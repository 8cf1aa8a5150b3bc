using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Commands;

/// <summary>Pulls the etcd image and the sandbox (pause) image on every host before the kubelet needs them.</summary>
/// <remarks>
/// <para>The cmdlet pulls the image that the static pod manifest names. It uses the first available tool for the container runtime: crictl
/// or ctr (namespace k8s.io) for containerd, crictl or podman for CRI-O, and docker for Docker Engine. A host that already has the images
/// is not changed.</para>
/// <para>ctr gets the mirrors and certificates in containerd's config_path. It does not use containerd's registry credentials, its proxy or
/// the deprecated setting registry.mirrors. Install crictl on a host that needs one of these.</para>
/// <para>No static pod can start without the sandbox image. The configuration of the container runtime selects that image, not kubeadm. It
/// appears as a separate step in the result.</para>
/// <para>If a registry is unreachable, you get the error message of the pull tool now, instead of a static pod that does not start
/// later.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Pull the images on all hosts</summary>
/// <code>$topology | Install-EtcdImage</code>
/// <para>Pulls on all hosts in parallel and returns one row for each host.</para>
/// </example>
/// <example>
/// <summary>Pull over a slow connection</summary>
/// <code>$topology | Install-EtcdImage -Member infra1 -Timeout 1200</code>
/// <para>Allows 20 minutes for the pull on one host.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdImage", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdHostImage))]
public sealed class InstallEtcdImageCommand : StepCommand
{
    /// <summary>How long to wait for a host to pull the image. Specify a duration such as 90s or 5m, or a number of seconds.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(600);

    private protected override string Activity => "Pulling the etcd image";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => EtcdImage.For(topology);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ImageStep(context, members) { Timeout = Timeout };
}
