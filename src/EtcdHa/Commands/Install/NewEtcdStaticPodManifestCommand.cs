using EtcdHa.Async;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Creates the etcd static pod manifest for each member in the staging folder, without connecting to any host.</summary>
/// <remarks>
/// <para>The cmdlet writes MEMBER/etcd.yaml with the content that kubeadm init phase etcd local writes for the topology's Kubernetes
/// version. Install-EtcdStaticPod generates the same manifest itself. Use this cmdlet to review the manifest, store it in git, or deploy it
/// with another tool.</para>
/// <para>The same topology always produces the same file. A file that is up to date is not changed.</para>
/// <para>Like New-EtcdKubeadmConfig, the cmdlet also saves the topology and its initial-cluster-token as topology.yaml. The result contains
/// the topology with that token, so pipe it to the next step.</para>
/// </remarks>
/// <example>
/// <summary>Write all manifests</summary>
/// <code>$topology | New-EtcdStaticPodManifest -StagingPath ./etcd-staging</code>
/// <para>Writes staging/infra0/etcd.yaml and so on.</para>
/// </example>
/// <example>
/// <summary>Compare a manifest with the one on a host</summary>
/// <code>$topology | New-EtcdStaticPodManifest -Member infra0 | Select-Object Sha256, Path</code>
/// <para>If the host is up to date, sha256sum /etc/kubernetes/manifests/etcd.yaml prints the same hash.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdStaticPodManifest", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdStaticPodManifest))]
public sealed class NewEtcdStaticPodManifestCommand : MemberCommand
{
    private protected override string Effect => "Write etcd.yaml";
    private protected override StagingUse Staging => StagingUse.Needed;

    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (MemberWork work in StagedWork.Begin(members, cancellationToken))
        {
            var folder = new StagingFolder(work.StagingPath);
            string content = EtcdManifest.Write(work.Topology, work.Member);
            string path = folder.ManifestPath(work.Member);
            EtcdChange status = folder.Files.WriteText(path, content);
            pipeline.WriteVerbose($"{work.Member}: {path}: {status}");
            pipeline.WriteObject(new EtcdStaticPodManifest
            {
                Topology = work.Topology,
                Member = work.Member,
                StagingPath = work.StagingPath,
                Path = path,
                Image = EtcdImage.For(work.Topology),
                Sha256 = Sha256Sum.Of(content),
                Content = content,
                Status = status,
            });
        }

        return Task.CompletedTask;
    }
}
