using EtcdHa.Async;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Creates the four certificates of each member, as kubeadm does. The certificates are saved in the staging folder.</summary>
/// <remarks>
/// <para>The certificates are etcd/server, etcd/peer, etcd/healthcheck-client and apiserver-etcd-client. The CA in the staging folder signs
/// them. If the folder has no CA and no certificates, the cmdlet creates a CA first. Keys are generated in parallel.</para>
/// <para>The cmdlet keeps existing certificates that are valid. A certificate is invalid if it has expired, was signed by another CA, or
/// does not have exactly the SANs that the topology requires. A certificate is also invalid if its private key is missing or does not
/// match.</para>
/// <para>For an invalid certificate, the cmdlet reports an error that names the file and lists every problem. Use -Reissue to replace
/// invalid certificates. In contrast, kubeadm can reuse an invalid certificate without a warning.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members for which certificates are created.</parameter>
/// <example>
/// <summary>Create a CA and all certificates</summary>
/// <code>New-EtcdCertificateAuthority ./etcd.yaml -StagingPath ./etcd-staging | New-EtcdCertificateSet</code>
/// <para>Creates the CA, and then the certificates of all members.</para>
/// </example>
/// <example>
/// <summary>List the certificates</summary>
/// <code>(New-EtcdCertificateSet ./etcd.yaml).Certificates</code>
/// <para>Shows each certificate with its names and its validity period.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdCertificateSet", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdCertificateSet))]
public sealed class NewEtcdCertificateSetCommand : MemberCommand
{
    /// <summary>Reissues certificates that are invalid or do not match the topology.</summary>
    [Parameter]
    public SwitchParameter Reissue { get; set; }

    private protected override string Effect => "Create the member's certificates";
    private protected override StagingUse Staging => StagingUse.Needed;
    private protected override bool IsGuideStep => true;
    private protected override bool RefusesEdits => true;

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var errors = new HostErrors(pipeline);
        foreach (IGrouping<string, MemberWork> folder in members.GroupBy(w => w.StagingPath))
        {
            var staging = new StagingFolder(folder.Key);
            EtcdTopology topology = folder.First().Topology;
            staging.Ca.RequireCaOfExistingCluster(topology);
            staging.Ca.RequireSingleForNewCluster(topology);
            EtcdCertificateAuthority ca = staging.HasCertificates
                ? staging.Ca.Read(now)
                : await staging.Ca.EnsureAsync(topology, now, cancellationToken);
            pipeline.WriteVerbose($"{ca.Path}: {ca.Status}");
            if (ca.Status == EtcdChange.Created)
            {
                pipeline.WriteHost(staging.Ca.CreatedNotice, ThisRun.Command);
            }

            foreach (string warning in CertificateChecks.CaWarnings(ca, topology.CertificateValidityPeriod, now))
            {
                pipeline.WriteWarning(warning);
            }

            CertificateReplacement replacement = Reissue ? CertificateReplacement.Invalid : CertificateReplacement.None;

            // Start all members first, so that their keys are generated in parallel.
            Task<EtcdCertificateSet>[] started =
                [.. folder.Select(w => staging.Certificates(w.Topology, w.Member, now).EnsureAsync(replacement, cancellationToken))];
            foreach ((MemberWork work, Task<EtcdCertificateSet> set) in folder.Zip(started))
            {
                try
                {
                    EtcdCertificateSet made = await set;
                    foreach (EtcdCertificate certificate in made.Certificates)
                    {
                        pipeline.WriteVerbose($"{work.Member}: {certificate.Path}: {certificate.Status}");
                    }

                    pipeline.WriteObject(made);
                }
                catch (EtcdHaException e)
                {
                    errors.Write(e, work.Member, work.Member.Name);
                }
            }
        }
    }
}
