using EtcdHa.Async;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Creates a kubeadm configuration file for each member in the staging folder.</summary>
/// <remarks>
/// <para>The cmdlet writes MEMBER/kubeadmcfg.yaml with the content that the kubeadm HA etcd guide shows. The same topology always produces
/// the same file. A file that is up to date is not changed.</para>
/// <para>The cmdlet also saves the topology, including its initial-cluster-token, as topology.yaml. If the token was generated and the
/// folder already has one, the folder's token is used. The result contains the topology with that token, so pipe it to the next
/// step.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Write all configurations</summary>
/// <code>$topology | New-EtcdKubeadmConfig -StagingPath ./etcd-staging</code>
/// <para>Writes ./etcd-staging/infra0/kubeadmcfg.yaml, and a corresponding file for each other member.</para>
/// </example>
/// <example>
/// <summary>Read one configuration</summary>
/// <code>($topology | New-EtcdKubeadmConfig -Member infra0).Content</code>
/// <para>Shows the document of one member.</para>
/// </example>
/// <example>
/// <summary>Write the format of the old kubeadm guide</summary>
/// <code>$members | New-EtcdTopology -KubernetesVersion v1.20.2 | New-EtcdKubeadmConfig -ClusterConfigurationOnly -StagingPath
/// ./old-page</code>
/// <para>Writes v1beta2 without InitConfiguration, as the guide did until 2022, so that you can compare it with existing files.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdKubeadmConfig", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdKubeadmConfig))]
public sealed class NewEtcdKubeadmConfigCommand : MemberCommand
{
    /// <summary>
    /// Writes only ClusterConfiguration and omits InitConfiguration, as the kubeadm HA etcd guide did for v1beta1 and v1beta2. That format
    /// has a bug (kubernetes/website#31287): without InitConfiguration, kubeadm issues every member's certificates for the name and address
    /// of the machine on which kubeadm runs (HOST0 in the guide).
    /// </summary>
    [Parameter]
    public SwitchParameter ClusterConfigurationOnly { get; set; }

    private protected override string Effect => "Write kubeadmcfg.yaml";
    private protected override StagingUse Staging => StagingUse.Needed;

    private protected override void Check(EtcdTopology topology) => KubeadmConfigWriter.CheckShape(topology, ClusterConfigurationOnly);

    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (MemberWork work in StagedWork.Begin(members, cancellationToken))
        {
            var folder = new StagingFolder(work.StagingPath);
            string content = KubeadmConfigWriter.Write(work.Topology, work.Member, ClusterConfigurationOnly);
            EtcdChange status = folder.WriteKubeadmConfig(work.Member, content);
            string path = folder.KubeadmConfigPath(work.Member);
            pipeline.WriteVerbose($"{work.Member}: {path}: {status}");
            pipeline.WriteObject(new EtcdKubeadmConfig
            {
                Topology = work.Topology,
                Member = work.Member,
                StagingPath = work.StagingPath,
                Path = path,
                ApiVersion = KubeadmApiVersions.Of(work.Topology),
                Content = folder.ReadKubeadmConfig(work.Member)!,
                Status = status,
            });
        }

        return Task.CompletedTask;
    }
}
