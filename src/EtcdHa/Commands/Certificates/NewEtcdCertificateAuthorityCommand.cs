using EtcdHa.Async;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Makes the etcd certificate authority in the staging folder, as kubeadm makes it.</summary>
/// <remarks>
/// <para>staging/pki/etcd/ca.crt and ca.key, with the topology's key algorithm and validity. An authority that is there and right is kept;
/// one that is not is an error: a running cluster trusts only its own. Keep the key as safe as the cluster.</para>
/// </remarks>
/// <example>
/// <summary>Make the CA</summary>
/// <code>$topology | New-EtcdCertificateAuthority -StagingPath ./etcd-staging</code>
/// <para>Makes the CA, or says Unchanged.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdCertificateAuthority", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdCertificateAuthority))]
public sealed class NewEtcdCertificateAuthorityCommand : MemberCommand
{
    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Effect => "Make the etcd certificate authority";
    private protected override StagingUse Staging => StagingUse.Needed;
    private protected override bool IsPerTopology => true;

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (MemberWork work in members)
        {
            EtcdCertificateAuthority ca = await new StagingFolder(work.StagingPath).Ca.EnsureAsync(
                work.Topology, DateTimeOffset.UtcNow, cancellationToken);
            pipeline.WriteVerbose($"{ca.Path}: {ca.Status}");
            pipeline.WriteObject(ca);
        }
    }
}
