using EtcdHa.Completion;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Takes a certificate authority of your own into the staging folder, after checking it.</summary>
/// <remarks>
/// <para>The certificate must be a CA that may sign certificates, in date, with an RSA or ECDSA key, and the key must belong to it. kubeadm
/// checks none of this. Without -KeyPath the authority is an external one: certificates then come signed from elsewhere.</para>
/// </remarks>
/// <example>
/// <summary>Bring your own CA</summary>
/// <code>Import-EtcdCertificateAuthority -CertificatePath ./ca.crt -KeyPath ./ca.key -StagingPath ./etcd-staging</code>
/// <para>The files are copied; the originals stay.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdCertificateAuthority", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdCertificateAuthority))]
public sealed class ImportEtcdCertificateAuthorityCommand : PSCmdlet
{
    private readonly HashSet<string> _seen = [];

    /// <summary>The CA's certificate, PEM.</summary>
    [Parameter(Mandatory = true, Position = 0), Alias("Path", "CaPath"), ValidateNotNullOrEmpty]
    public string CertificatePath { get; set; } = "";

    /// <summary>The CA's private key, PEM: PKCS#1, SEC1 or PKCS#8, not encrypted.</summary>
    [Parameter(Position = 1), ValidateNotNullOrEmpty]
    public string? KeyPath { get; set; }

    /// <summary>The staging folder. Default: etcd-staging beside the topology's file, else in the current location.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>The topology, to be carried on to the next cmdlet.</summary>
    [Parameter(ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [TopologyTransformation]
    public EtcdTopology? Topology { get; set; }

    /// <summary>Replaces another authority that the staging folder holds.</summary>
    [Parameter]
    public SwitchParameter ReplaceCa { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.Require(CertificatePath, () =>
        {
            string staging = FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(Topology));
            string certificate = FilePaths.New(this, CertificatePath);

            // Results of an earlier step arrive one a member; the authority is the folder's.
            if (_seen.Add(staging) && ShouldProcess(staging, $"Import the certificate authority {certificate}"))
            {
                EtcdCertificateAuthority ca = new StagingFolder(staging).Ca.Import(
                    certificate, FilePaths.NewOrNull(this, KeyPath), DateTimeOffset.UtcNow, ReplaceCa);
                WriteVerbose($"{ca.Path}: {ca.Status}");
                WriteObject(ca with { Topology = Topology });
            }
        });
    }
}
