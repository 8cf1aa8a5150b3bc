using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>Copies each member's staged kubeadm configuration and certificates to its host.</summary>
/// <remarks>
/// <para>The cmdlet copies kubeadmcfg.yaml to the home directory of the SSH user. It copies the member's certificates and private keys to
/// the host's certificates directory, where they are owned by root. Keys get mode 0600, certificates 0644, and directories 0755.</para>
/// <para>The cmdlet uses one SSH connection per host. Each file is first uploaded to a private directory on the host and verified, and is
/// then moved to its final path. Files that are up to date are not changed.</para>
/// <para>The cmdlet checks the certificates before it copies anything, because a running etcd starts to use copied certificates
/// immediately. The cmdlet refuses a certificate that has expired, was not signed by the CA, or does not match its private key.</para>
/// <para>By default, the cmdlet prompts for confirmation only before it stops or restarts a running etcd.</para>
/// <para>The CA key is copied to at most one member. The topology's caKeyHost setting names that member. If caKeyHost is not set and the
/// cluster is new, the key is copied to the first member, and caKeyHost is set to that member. If caKeyHost is not set and the cluster
/// already exists, no host gets the key.</para>
/// <para>If the CA on a host differs from the CA in the staging folder, the cmdlet refuses to change that host unless you specify
/// -ReplaceCa. If a running etcd still uses the host's CA, the cmdlet refuses even with -ReplaceCa, because the members would no longer
/// trust each other.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members whose files are copied to their hosts.</parameter>
/// <example>
/// <summary>Copy the files to all hosts</summary>
/// <code>Copy-EtcdMemberFiles ./etcd.yaml -StagingPath ./etcd-staging</code>
/// <para>Copies to all hosts in parallel.</para>
/// </example>
/// <example>
/// <summary>Keep the key of the CA on the workstation</summary>
/// <code>New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -ExcludeCaKey | New-EtcdKubeadmConfig |
/// New-EtcdCertificateAuthority | New-EtcdCertificateSet |
/// Copy-EtcdMemberFiles</code>
/// <para>Because the topology is created with -ExcludeCaKey, the CA's private key is not copied to any host.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdMemberFiles", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMemberFiles))]
public sealed class CopyEtcdMemberFilesCommand : GuideCommand
{
    /// <summary>Overwrites a host's CA certificate if it differs from the CA certificate in the staging folder.</summary>
    [Parameter]
    public SwitchParameter ReplaceCa { get; set; }

    /// <summary>
    /// Allows the cmdlet to stop or restart a member even if the running cluster loses its quorum as a result. Without this switch, the
    /// cmdlet refuses to do so. Even with this switch, the cmdlet first waits for any temporary problem in the cluster to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to restart each member, and for the cluster to become healthy afterwards. Specify a duration such
    /// as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Copying member files";

    private protected override bool MayDisruptMembers => true;

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ReplaceCa ? ClusterOperation.ReplaceFiles : ClusterOperation.CopyFiles, members);

    private protected override void Check(ClusterWork cluster, EtcdMember member)
    {
        if (!IsDryRun)
        {
            FilesComponent.RequireStaged(cluster.Topology, member, cluster.StagingPath, DateTimeOffset.UtcNow);
        }

        base.Check(cluster, member);
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new ComponentProcedure(
            context, new(context.Topology, members, context.StagingPath, new()), new FilesComponent { ReplacesCa = ReplaceCa });
}
