using EtcdHa.Async;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Writes each member's etcd static pod manifest to the staging folder. No host is contacted.</summary>
/// <remarks>
/// <para>For each member, the cmdlet writes MEMBER/etcd.yaml, where MEMBER is the member's name. The file matches the manifest that the
/// command "kubeadm init phase etcd local" writes in the topology's Kubernetes version.</para>
/// <para>Use this cmdlet to review the manifest, store it in git, or deploy it with another tool. You do not need this cmdlet before
/// Install-EtcdStaticPod, because Install-EtcdStaticPod generates the same manifest itself.</para>
/// <para>The same topology always produces the same file. A file that is up to date is not changed.</para>
/// <para>Like New-EtcdKubeadmConfig, the cmdlet also saves the topology as topology.yaml in the staging folder, including etcd's
/// initial-cluster-token. The output objects contain the topology with the saved token. Pipe them to the next installation cmdlet, so that
/// it uses the same token.</para>
/// </remarks>
/// <parameter name="Member">The members for which a manifest is written.</parameter>
/// <example>
/// <summary>Write all manifests</summary>
/// <code>New-EtcdStaticPodManifest ./etcd.yaml -StagingPath ./etcd-staging</code>
/// <para>Writes ./etcd-staging/infra0/etcd.yaml, and a corresponding file for each other member.</para>
/// </example>
/// <example>
/// <summary>Compare a manifest with the one on a host</summary>
/// <code>New-EtcdStaticPodManifest ./etcd.yaml -Member infra0 | Select-Object Sha256, Path</code>
/// <para>Shows the SHA-256 hash of the manifest for infra0. To compare, run "sha256sum /etc/kubernetes/manifests/etcd.yaml" on the member's
/// host. The two hashes are equal if the host is up to date.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdStaticPodManifest", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdStaticPodManifest))]
public sealed class NewEtcdStaticPodManifestCommand : MemberCommand
{
    private protected override string Effect => "Write etcd.yaml";
    private protected override StagingUse Staging => StagingUse.Needed;
    private protected override bool IsGuideStep => true;
    private protected override bool RefusesEdits => true;

    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (MemberWork work in StagedWork.Begin(members, cancellationToken))
        {
            var folder = new StagingFolder(work.StagingPath);
            string content = EtcdManifest.Write(work.Topology, work.Member);
            if (RestartRule.SettingRefusal(work.Member, content, found: null) is { } refusal)
            {
                throw refusal;
            }

            string path = folder.ManifestPath(work.Member);
            EtcdChange status = folder.WriteGenerated(path, content);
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
