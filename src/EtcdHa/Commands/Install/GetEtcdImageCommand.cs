using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Gets the etcd image of a topology or a Kubernetes version, as kubeadm config images list prints it.</summary>
/// <remarks>
/// <para>Nothing is contacted: repository and tag come from the table of Kubernetes versions 1.13 to 1.37, by minor and patch. Use it to
/// pull or mirror the image before the hosts need it.</para>
/// <para>With -From kubeadm on a host is asked instead, which also knows versions that are newer than this module: its tag is what
/// New-EtcdTopology wants as -ImageTag for them.</para>
/// <para>-All gives the whole list of the version, in kubeadm's order: the control plane's images, CoreDNS, pause and etcd.</para>
/// </remarks>
/// <example>
/// <summary>The image of a topology</summary>
/// <code>($topology | Get-EtcdImage).Image</code>
/// <para>Gives, for example, registry.k8s.io/etcd:3.6.8-0.</para>
/// </example>
/// <example>
/// <summary>All images of a version, from a mirror</summary>
/// <code>Get-EtcdImage -KubernetesVersion v1.33.13 -ImageRepository registry.example.com/k8s -All | ForEach-Object Image</code>
/// <para>Prints what kubeadm config images list --kubernetes-version v1.33.13 --image-repository registry.example.com/k8s prints.</para>
/// </example>
/// <example>
/// <summary>A Kubernetes version newer than this module</summary>
/// <code>$tag = (Get-EtcdImage -From ubuntu@10.0.0.6 -KubernetesVersion v1.99.0).Tag</code>
/// <para>Runs kubeadm config images list on the host. Give the tag to New-EtcdTopology as -ImageTag.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdImage", DefaultParameterSetName = ByTopology)]
[OutputType(typeof(EtcdContainerImage))]
public sealed class GetEtcdImageCommand : AsyncCmdlet
{
    private const string ByTopology = "Topology";
    private const string ByVersion = "KubernetesVersion";
    private const string ByHost = "Host";

    // The results of a step carry one topology, one a member.
    private readonly HashSet<EtcdTopology> _seen = new(ReferenceEqualityComparer.Instance);

    /// <summary>The topology, or the result of any step, which carries it.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByTopology)]
    [ValidateNotNull]
    [TopologyTransformation(SharesPosition = true)]
    public EtcdTopology? Topology { get; set; }

    /// <summary>Kubernetes versions, vX.Y.Z. Default: the newest that was compared with a real kubeadm; with -From that kubeadm's
    /// own.</summary>
    [Parameter(Position = 0, ParameterSetName = ByVersion)]
    [Parameter(ParameterSetName = ByHost)]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "the newest compared with kubeadm")]
    public string[]? KubernetesVersion { get; set; }

    /// <summary>The host whose kubeadm is asked: [user@]host[:port], or what New-EtcdSshTarget makes.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByHost), ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget From { get; set; } = null!;

    /// <summary>The cluster's image repository, kubeadm's --image-repository; a topology's own repository of etcd wins over it. Default:
    /// kubeadm's for the version.</summary>
    [Parameter(ParameterSetName = ByTopology), Parameter(ParameterSetName = ByVersion)]
    [ValidateNotNullOrEmpty, PSDefaultValue(Help = "registry.k8s.io; k8s.gcr.io before 1.25")]
    public string? ImageRepository { get; set; }

    /// <summary>Gives all images of the version, not only etcd's.</summary>
    [Parameter]
    public SwitchParameter All { get; set; }

    /// <summary>With -All: leaves etcd out, as kubeadm does for a control plane whose etcd is external.</summary>
    [Parameter]
    public SwitchParameter ExternalEtcd { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (Topology is not null)
        {
            if (_seen.Add(Topology))
            {
                Write(Topology, Topology);
            }

            return;
        }

        if (ParameterSetName == ByHost)
        {
            base.ProcessRecord();
            return;
        }

        foreach (string version in KubernetesVersion ?? [KubernetesReleases.NewestVersion])
        {
            Write(new EtcdTopology { Members = [], KubernetesVersion = version }, version);
        }
    }

    private protected override async Task ProcessRecordAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        using var connections = new SshConnectionPool();
        ISshConnector connector = connections.Through(hops => SshParameters.Connector(pipeline, hops));
        ResolvedSshTarget target = new SshTargetResolver(SshEnvironment.Current()).Resolve(From);
        foreach (string? version in (string?[]?)KubernetesVersion ?? [null])
        {
            IReadOnlyList<EtcdContainerImage> images = await HostKubeadm.ImagesAsync(
                connector, target, version is null ? null : Core.Spec.Releases.KubernetesVersion.Parse(version), cancellationToken);
            pipeline.WriteObjects(images.Where(IsDesired));
        }
    }

    private bool IsDesired(EtcdContainerImage image) => KubeadmImages.IsEtcd(image) ? !(All && ExternalEtcd) : All;

    private void Write(EtcdTopology topology, object target)
    {
        // The other versions can still be looked up.
        this.Attempt(target, () =>
        {
            if (All)
            {
                WriteObject(KubeadmImages.All(topology, ImageRepository).Where(IsDesired), enumerateCollection: true);
            }
            else
            {
                WriteObject(KubeadmImages.Etcd(topology, ImageRepository));
            }
        });
    }
}
