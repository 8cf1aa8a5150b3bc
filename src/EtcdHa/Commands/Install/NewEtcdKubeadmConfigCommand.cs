using EtcdHa.Async;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Writes each member's kubeadm configuration file to the staging folder.</summary>
/// <remarks>
/// <para>For each member, the cmdlet writes MEMBER/kubeadmcfg.yaml, where MEMBER is the member's name. The file has the content that the
/// kubeadm HA etcd guide shows. The same topology always produces the same file. A file that is up to date is not changed.</para>
/// <para>The cmdlet also saves the topology as topology.yaml in the staging folder, including etcd's initial-cluster-token. If you did not
/// specify a token yourself and the staging folder already has one, the cmdlet keeps the folder's token.</para>
/// <para>Each output object contains the topology, including the saved initial-cluster-token. Pipe the output to the next installation
/// cmdlet, so that all installation steps use the same token.</para>
/// <para>The certificates and manifests are generated from the topology, not from the staged files. If you edit a staged kubeadmcfg.yaml,
/// etcd.yaml or topology.yaml, the next cmdlet that would use or overwrite the file stops and shows your edits. Use -ImportEdits to take
/// them into the topology, or -Force to discard them.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members for which kubeadmcfg.yaml is written. Each file still lists all members.</parameter>
/// <example>
/// <summary>Write all configurations</summary>
/// <code>New-EtcdKubeadmConfig ./etcd.yaml -StagingPath ./etcd-staging</code>
/// <para>Writes ./etcd-staging/infra0/kubeadmcfg.yaml, and a corresponding file for each other member.</para>
/// </example>
/// <example>
/// <summary>Read one configuration</summary>
/// <code>(New-EtcdKubeadmConfig ./etcd.yaml -Member infra0).Content</code>
/// <para>Shows the kubeadm configuration of the member infra0.</para>
/// </example>
/// <example>
/// <summary>Keep the edits that you have made in the staged files</summary>
/// <code>New-EtcdKubeadmConfig ./etcd.yaml -ImportEdits</code>
/// <para>Adds the edits, such as a SAN or an etcd flag, to ./etcd.yaml, and writes the staged files again.</para>
/// </example>
/// <example>
/// <summary>Write the format that the kubeadm HA etcd guide used until 2022</summary>
/// <code>New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -KubernetesVersion v1.20.2 | New-EtcdKubeadmConfig
/// -ClusterConfigurationOnly -StagingPath
/// ./old-page</code>
/// <para>Writes configurations with the kubeadm API version v1beta2 and without InitConfiguration. Use this format to compare the output
/// with files that someone created by following an older version of that guide.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdKubeadmConfig", SupportsShouldProcess = true, DefaultParameterSetName = Generate)]
[OutputType(typeof(EtcdKubeadmConfig))]
public sealed class NewEtcdKubeadmConfigCommand : MemberCommand
{
    private const string Generate = "Generate";
    private const string Import = "ImportEdits";

    /// <summary>
    /// Writes only ClusterConfiguration and omits InitConfiguration. The kubeadm HA etcd guide used this format for the kubeadm API
    /// versions v1beta1 and v1beta2. The format has a bug (kubernetes/website#31287): kubeadm issues every member's certificates for the
    /// name and address of the machine that runs kubeadm, instead of the member's own name and address.
    /// </summary>
    [Parameter]
    public SwitchParameter ClusterConfigurationOnly { get; set; }

    /// <summary>
    /// Takes the edits in all staged files into the topology, and saves them in its file. SANs and etcd flags apply to the members whose
    /// files were edited. Other settings, such as the image tag, apply to the whole cluster. Names, addresses and ports are not imported.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = Import)]
    public SwitchParameter ImportEdits { get; set; }

    /// <summary>Overwrites the staged files that were edited: topology.yaml, and the files of the selected members.</summary>
    [Parameter(ParameterSetName = Generate)]
    public SwitchParameter Force { get; set; }

    private protected override string Effect
        => ImportEdits ? "Take the edits in the staged files into the topology, and write kubeadmcfg.yaml" : "Write kubeadmcfg.yaml";

    private protected override bool RefusesEdits => !ImportEdits && !Force;
    private protected override StagingUse Staging => StagingUse.Needed;
    private protected override bool IsGuideStep => true;

    private protected override void Check(EtcdTopology topology) => KubeadmConfigWriter.CheckShape(topology, ClusterConfigurationOnly);

    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        MemberWork[] settled = [.. members.GroupBy(work => work.StagingPath).SelectMany(cluster => SettleEdits([.. cluster], pipeline))];
        foreach (MemberWork work in StagedWork.Begin(settled, cancellationToken))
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

    private IEnumerable<MemberWork> SettleEdits(MemberWork[] cluster, IPipeline pipeline)
    {
        (EtcdTopology topology, _, string staging) = cluster[0];
        if (ImportEdits)
        {
            EtcdTopology imported = EditImport.Run(topology, staging, pipeline.WriteWarning);
            string diff = TextDiff.Unified(StagedTopology.Text(topology), StagedTopology.Text(imported)).TrimEnd();
            pipeline.WriteHost(diff.Length == 0 ? "The topology was not changed." : $"The topology was changed:\n{diff}", ThisRun.Command);
            return imported.Members.Where(member => cluster.Any(work => work.Member.Name == member.Name))
                .Select(member => new MemberWork(imported, member, staging));
        }

        IEnumerable<StagedEdit> discarded = Force ? StagedEdit.Find(topology, staging) : [];
        foreach (StagedEdit edit in discarded.Where(edit => edit.Member is null || cluster.Any(work => work.Member == edit.Member)))
        {
            pipeline.WriteWarning($"The edits in {edit.Path} were discarded.");
            edit.Overwrite(topology, staging);
        }

        return cluster;
    }
}
