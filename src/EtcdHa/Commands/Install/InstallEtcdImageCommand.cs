using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Commands;

/// <summary>Pulls the etcd image, and the one every pod begins with, on every host before the kubelet needs them.</summary>
/// <remarks>
/// <para>The image is the one the static pod manifest names. It is pulled with a program the host has, the first that fits its container
/// runtime: crictl or ctr (namespace k8s.io) for containerd, crictl or podman for CRI-O, docker for Docker Engine. A host that has the
/// images already is left alone.</para>
/// <para>ctr gets the mirrors and certificates in containerd's config_path. It does not use containerd's registry credentials, its proxy or
/// the deprecated setting registry.mirrors. Install crictl on a host that needs one of these.</para>
/// <para>Every pod begins with a sandbox image (pause), and without it no static pod starts. Which one it is, the container runtime's
/// configuration says, not kubeadm; it is a step of its own in the result.</para>
/// <para>A registry that cannot be reached then shows here, with the program's own words, and not as a static pod that does not
/// start.</para>
/// </remarks>
/// <example>
/// <summary>Pull on all hosts</summary>
/// <code>$topology | Install-EtcdImage</code>
/// <para>All hosts at once; one row a host.</para>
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
    /// <summary>Seconds the pull may take.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(600);

    private protected override string Activity => "Pulling the etcd image";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Auxiliary, members);

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology) => EtcdImage.For(topology);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ImageStep(context, members) { Timeout = Timeout };
}
