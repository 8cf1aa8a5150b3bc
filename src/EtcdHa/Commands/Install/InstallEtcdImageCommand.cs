using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Pulls the etcd image and the sandbox (pause) image on every host. The kubelet then does not have to pull them.</summary>
/// <remarks>
/// <para>The cmdlet pulls the etcd image that the static pod manifest specifies. The tool that pulls the image depends on the container
/// runtime. For containerd, the cmdlet uses crictl, or ctr with the namespace k8s.io if crictl is missing. For CRI-O, it uses crictl, or
/// podman if crictl is missing. For Docker Engine, it uses docker. A host that already has both images is not changed.</para>
/// <para>ctr uses the registry mirrors and certificates from containerd's config_path. However, ctr does not use containerd's registry
/// credentials, containerd's proxy, or the deprecated setting registry.mirrors. If a host needs any of these three settings, install crictl
/// on that host.</para>
/// <para>No static pod can start without the sandbox image. The container runtime's configuration determines which sandbox image is used;
/// kubeadm does not. The cmdlet's output lists the pull of the sandbox image as a separate step.</para>
/// <para>If the registry is unreachable, this cmdlet reports a clear error immediately. If you leave the first pull to the kubelet, you
/// only notice later that the etcd pod does not start.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts get the image.</parameter>
/// <example>
/// <summary>Pull the images on all hosts</summary>
/// <code>Install-EtcdImage ./etcd.yaml</code>
/// <para>Pulls on all hosts in parallel and returns one row for each host.</para>
/// </example>
/// <example>
/// <summary>Pull over a slow connection</summary>
/// <code>Install-EtcdImage ./etcd.yaml -Member infra1 -PullTimeout 1200</code>
/// <para>Allows 20 minutes for the pull on one host.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Install, "EtcdImage", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdHostImage))]
public sealed class InstallEtcdImageCommand : GuideCommand
{
    /// <summary>How long to wait for a host to pull the image. Specify a duration such as 90s or 5m, or a number of seconds.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan PullTimeout { get; set; } = TimeSpan.FromSeconds(600);

    private protected override string Activity => "Pulling the etcd image";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => EtcdImage.For(topology);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new PullImagesProcedure(context, members, PullTimeout);
}
