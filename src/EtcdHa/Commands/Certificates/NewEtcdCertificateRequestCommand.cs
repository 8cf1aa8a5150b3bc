using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Creates keys and certificate signing requests (CSRs) for an external CA.</summary>
/// <remarks>
/// <para>Each member needs four certificates. For each certificate, the cmdlet writes a .csr file (PKCS#10) to the member's subfolder of
/// the staging folder. Each request has the subject, SANs and key usages that kubeadm would use. The private keys stay in the staging
/// folder.</para>
/// <para>After the CA has signed the requests, import the certificates with Import-EtcdCertificate. You must also import the CA
/// certificate: run Import-EtcdCertificateAuthority without -KeyPath. You can import the CA certificate before or after you create the
/// requests.</para>
/// <para>Existing keys and requests are kept if they are valid. An existing request is invalid if its SANs differ from the topology, or if
/// its private key is missing or does not match the request. For an invalid request, the cmdlet reports an error that names the file and
/// lists what is wrong. With -Reissue, the cmdlet instead creates a new key and request, and removes the certificate that was issued for
/// the old key.</para>
/// <para>An imported cluster needs -Reissue, because its keys are only on the hosts. The hosts are not changed.</para>
/// </remarks>
/// <parameter name="Member">The members for which keys and signing requests are created.</parameter>
/// <example>
/// <summary>Create requests and sign them with openssl</summary>
/// <code>New-EtcdCertificateRequest ./etcd.yaml | ForEach-Object { openssl x509 -req -in $_.Path -CA ./ca.crt -CAkey ./ca.key -days 365
/// -copy_extensions copy -out "./signed/$($_.Member.Name)-$($_.Name -replace '/', '-').crt" }</code>
/// <para>The owner of the CA key runs the openssl command and needs only the .csr files.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdCertificateRequest", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdCertificateRequest))]
public sealed class NewEtcdCertificateRequestCommand : MemberCommand
{
    /// <summary>Re-creates private keys and certificate signing requests that are invalid or do not match the topology.</summary>
    [Parameter]
    public SwitchParameter Reissue { get; set; }

    /// <summary>
    /// Members that the topology does not list yet, or lists with another address or other SANs. The cmdlet processes only these members,
    /// and does not change the topology. The error CaKeyMissing shows the value to use.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, MadeBy(typeof(NewEtcdMemberCommand))]
    public EtcdMember[]? NewMember { get; set; }

    private protected override string Effect => "Create the member's keys and certificate requests";
    private protected override StagingUse Staging => StagingUse.Needed;
    private protected override bool IsGuideStep => true;
    private protected override bool RefusesEdits => true;

    private protected override IEnumerable<EtcdMember> Select(EtcdTopology topology)
        => NewMember?.Select(TopologyRules.ValidateMemberOnHost) ?? base.Select(topology);

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        CertificateReplacement replacement = Reissue ? CertificateReplacement.Invalid : CertificateReplacement.None;
        Task<IReadOnlyList<EtcdCertificateRequest>> CreateAsync(MemberWork work)
            => new StagingFolder(work.StagingPath).Requests(work.Topology, work.Member).EnsureAsync(replacement, cancellationToken);

        // Start all members first, so that their keys are generated in parallel.
        Task<IReadOnlyList<EtcdCertificateRequest>>[] started = [.. members.Select(CreateAsync)];
        foreach ((MemberWork work, Task<IReadOnlyList<EtcdCertificateRequest>> requests) in members.Zip(started))
        {
            await pipeline.AttemptAsync(work.Member, async () =>
            {
                foreach (EtcdCertificateRequest request in await requests)
                {
                    pipeline.WriteVerbose($"{work.Member}: {request.Path}: {request.Status}");
                    pipeline.WriteObject(request);
                }
            });
        }
    }
}
