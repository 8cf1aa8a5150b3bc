using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>
/// Gets the etcd image for a topology or a Kubernetes version. The image is the same one that the command "kubeadm config images list"
/// prints.
/// </summary>
/// <remarks>
/// <para>By default, the cmdlet works offline. It looks up the image repository and tag in a built-in table. The table covers Kubernetes
/// 1.13 to 1.38, including differences between patch versions. Use the returned image name to pull or mirror the image before the hosts
/// need it.</para>
/// <para>With -From, the cmdlet runs kubeadm on the specified host instead of using the table. Use -From for a Kubernetes version that was
/// released after this module. Then pass the returned image tag to New-EtcdTopology as -ImageTag.</para>
/// <para>With -All, the cmdlet returns every image of the Kubernetes version, in the same order as kubeadm: the control plane images,
/// CoreDNS, pause and etcd.</para>
/// </remarks>
/// <example>
/// <summary>Get the etcd image of a topology</summary>
/// <code>(Get-EtcdImage ./etcd.yaml).Image</code>
/// <para>Returns, for example, registry.k8s.io/etcd:3.6.8-0.</para>
/// </example>
/// <example>
/// <summary>List all images of a Kubernetes version, using a mirror registry</summary>
/// <code>Get-EtcdImage -KubernetesVersion v1.33.13 -ImageRepository registry.example.com/k8s -All | ForEach-Object Image</code>
/// <para>Prints the same images as the command "kubeadm config images list" with this Kubernetes version and image repository.</para>
/// </example>
/// <example>
/// <summary>Get the tag for a Kubernetes version that is newer than this module</summary>
/// <code>$tag = (Get-EtcdImage -From ubuntu@10.0.0.6 -KubernetesVersion v1.99.0).Tag</code>
/// <para>Runs "kubeadm config images list" on the host 10.0.0.6. Pass $tag to New-EtcdTopology as -ImageTag.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdImage", DefaultParameterSetName = ByTopology)]
[OutputType(typeof(EtcdImageReference))]
public sealed class GetEtcdImageCommand : AsyncCmdlet
{
    private const string ByTopology = "Topology";
    private const string ByVersion = "KubernetesVersion";
    private const string ByHost = "Host";

    // The previous cmdlet may send the same topology once per member.
    private readonly HashSet<EtcdTopology> _seen = [];

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByTopology)]
    [ValidateNotNull]
    [TopologyTransformation(SharesPosition = true)]
    public EtcdTopology? Topology { get; set; }

    /// <summary>
    /// The Kubernetes versions (vX.Y.Z) to get the images for. The default is the newest Kubernetes version for which EtcdHa's output has
    /// been compared with kubeadm's output. With -From, the default is the version of kubeadm on the specified host.
    /// </summary>
    [Parameter(Position = 0, ParameterSetName = ByVersion)]
    [Parameter(ParameterSetName = ByHost)]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "the newest Kubernetes version that EtcdHa knows")]
    public string[]? KubernetesVersion { get; set; }

    /// <summary>The host on which to run kubeadm, as [user@]host[:port] or an object from New-EtcdSshTarget.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByHost), ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget From { get; set; } = null!;

    /// <summary>
    /// The registry path to take the images from, like kubeadm's --image-repository. If the topology specifies an image repository, the
    /// etcd image uses the topology's repository instead. The default is kubeadm's default repository for the Kubernetes version.
    /// </summary>
    [Parameter(ParameterSetName = ByTopology), Parameter(ParameterSetName = ByVersion)]
    [ValidateNotNullOrEmpty, PSDefaultValue(Help = "registry.k8s.io, or k8s.gcr.io for Kubernetes versions before 1.25")]
    public string? ImageRepository { get; set; }

    /// <summary>Returns all images of the Kubernetes version, not only the etcd image.</summary>
    [Parameter]
    public SwitchParameter All { get; set; }

    /// <summary>
    /// Returns all images except the etcd image, as kubeadm does for a control plane with external etcd. This parameter implies -All.
    /// </summary>
    [Parameter]
    public SwitchParameter ExternalEtcd { get; set; }

    private bool ListsAll => All || ExternalEtcd;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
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
        using SshConnectionLease connections = SshConnectionLease.Unshared();
        ISshConnector connector = connections.Connector(pipeline, [From.Host]);
        ResolvedSshTarget target = new SshTargetResolver(SshEnvironment.Current(), stopping: WorkToken).Resolve(From);
        foreach (string? version in (string?[]?)KubernetesVersion ?? [null])
        {
            IReadOnlyList<EtcdImageReference> images = await HostKubeadm.ImagesAsync(
                connector, target, version is null ? null : Core.Configuration.Releases.KubernetesVersion.Parse(version),
                cancellationToken);
            pipeline.WriteObjects(images.Where(IsDesired));
        }
    }

    private bool IsDesired(EtcdImageReference image) => KubeadmImages.IsEtcd(image) ? !ExternalEtcd : ListsAll;

    private void Write(EtcdTopology topology, object target)
    {
        // A failure is non-terminating, so that the remaining versions are still returned.
        this.Attempt(target, () =>
        {
            if (ListsAll)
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
