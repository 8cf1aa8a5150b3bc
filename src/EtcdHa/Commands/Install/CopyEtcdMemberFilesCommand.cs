using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Copies every member's kubeadm configuration and certificates from the staging folder to its host.</summary>
/// <remarks>
/// <para>kubeadmcfg.yaml goes to the SSH user's home, the pki tree to the certificates directory, owned by root: keys 0600, certificates
/// 0644, directories 0755. Over one connection a host; every file is staged in a private directory, verified, and renamed in. Files that
/// are already right are left alone. Certificates that have ended, or are of another CA or key, are refused before anything is
/// copied: an etcd that runs would serve them at once.</para>
/// <para>The CA key goes only to the member that caKeyHost of the topology names. If the topology has no caKeyHost, a first build copies
/// the key to the first member and records that; the hosts of an existing cluster get no copy. A host that holds another CA
/// is refused without -ReplaceCa. While etcd runs with that CA it is refused with -ReplaceCa, too: the members would no longer trust each
/// other.</para>
/// </remarks>
/// <example>
/// <summary>Copy to all hosts</summary>
/// <code>$topology | Copy-EtcdMemberFiles -StagingPath ./etcd-staging</code>
/// <para>All hosts at once.</para>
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
    /// <summary>Replaces a CA certificate on a host that is another one.</summary>
    [Parameter]
    public SwitchParameter ReplaceCa { get; set; }

    private protected override string Activity => "Copying member files";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ReplaceCa ? ClusterOperation.ReplaceFiles : ClusterOperation.CopyFiles, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new MemberFilesStep(context, members) { ReplacesCa = ReplaceCa };
}
