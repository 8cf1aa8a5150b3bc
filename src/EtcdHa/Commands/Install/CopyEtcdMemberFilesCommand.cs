using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Copies every member's kubeadm configuration and certificates from the staging folder to its host.</summary>
/// <remarks>
/// <para>The cmdlet copies kubeadmcfg.yaml to the home directory of the SSH user, and the pki tree to the certificates directory. The pki
/// files are owned by root, with mode 0600 for keys, 0644 for certificates and 0755 for directories.</para>
/// <para>Each file is uploaded to a private directory over one connection per host, verified, and then renamed into place. Files that are
/// up to date are not changed. Certificates that have expired or do not match the CA or their key are refused before anything is copied,
/// because a running etcd would use them immediately.</para>
/// <para>By default, the cmdlet prompts for confirmation only before it disrupts a running etcd.</para>
/// <para>The CA key is copied only to the member that caKeyHost in the topology names. If caKeyHost is not set and the cluster is new, the
/// key is copied to the first member, which is then recorded as caKeyHost. If caKeyHost is not set for an existing cluster, no host gets
/// the key.</para>
/// <para>A host that has a different CA is refused without -ReplaceCa. While etcd is running with that CA, the host is refused even with
/// -ReplaceCa, because the members would no longer trust each other.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Copy the files to all hosts</summary>
/// <code>$topology | Copy-EtcdMemberFiles -StagingPath ./etcd-staging</code>
/// <para>Copies to all hosts in parallel.</para>
/// </example>
/// <example>
/// <summary>Keep the key of the CA on the workstation</summary>
/// <code>New-EtcdTopology $members -ExcludeCaKey | New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet |
/// Copy-EtcdMemberFiles</code>
/// <para>The CA's key stays on the workstation.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdMemberFiles", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMemberFiles))]
public sealed class CopyEtcdMemberFilesCommand : DisruptiveStepCommand
{
    /// <summary>Overwrites a host's CA certificate if it differs from the CA certificate in the staging folder.</summary>
    [Parameter]
    public SwitchParameter ReplaceCa { get; set; }

    private protected override string Activity => "Copying member files";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ReplaceCa ? ClusterOperation.ReplaceFiles : ClusterOperation.CopyFiles, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new MemberFilesStep(context, members) { ReplacesCa = ReplaceCa };
}
