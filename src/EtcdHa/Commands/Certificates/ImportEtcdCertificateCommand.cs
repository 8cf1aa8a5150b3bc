using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Validates and imports certificates that an external CA has signed.</summary>
/// <remarks>
/// <para>Before you run this cmdlet, create certificate signing requests with New-EtcdCertificateRequest and have your CA sign them. Also
/// import the CA certificate with Import-EtcdCertificateAuthority. The signed certificates can be PEM, DER, PKCS#7 (.p7b) or PKCS#12
/// (.pfx) files. A file can have any name and can contain several certificates. The cmdlet uses each certificate's public key to find the
/// matching request. It leaves out CA certificates and private keys.</para>
/// <para>A certificate must be signed by the CA in the staging folder and be currently valid. It must also have the names and extended key
/// usages that the topology requires. If a certificate does not meet these requirements, an error lists every problem, and no file is
/// imported.</para>
/// <para>If a member has all four of its certificates after the import, the cmdlet returns an EtcdCertificateSet for that member, as
/// New-EtcdCertificateSet does. If a member still lacks certificates, the cmdlet returns the imported certificates and warns about the
/// missing ones.</para>
/// </remarks>
/// <parameter name="Member">The members that the certificates may belong to.</parameter>
/// <example>
/// <summary>Import signed certificates and copy them to the hosts</summary>
/// <code>Import-EtcdCertificate ./etcd.yaml -Path ./signed/*.crt | Copy-EtcdMemberFiles</code>
/// <para>The CA key is not needed on the workstation or on the hosts.</para>
/// </example>
/// <example>
/// <summary>Import files from the pipeline</summary>
/// <code>Get-ChildItem ./signed -Filter *.crt | Import-EtcdCertificate -Topology ./etcd.yaml</code>
/// <para>Imports the files that Get-ChildItem finds.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdCertificate", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdCertificateSet), typeof(EtcdMemberCertificate))]
public sealed class ImportEtcdCertificateCommand : MemberCommand
{
    private const string ByLiteralPath = "LiteralPath";

    private readonly List<string> _files = [];
    private int _unresolvedPaths;

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = ByLiteralPath)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The paths of the signed certificates. Wildcards are allowed.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [SupportsWildcards, ValidateNotNullOrEmpty]
    public string[] Path { get; set => field = this.BindOnce(value); } = [];

    /// <summary>The paths of the signed certificates. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByLiteralPath)]
    [Alias("PSPath")]
    [ValidateNotNullOrEmpty]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>Overwrites a valid certificate that is already in the staging folder.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>The passphrase (password) of a .pfx file or of an encrypted key.</summary>
    [Parameter, Alias("Password")]
    public SecureString? Passphrase { get; set; }

    /// <summary>
    /// Members that the topology does not list yet, or lists with another address or other SANs. The cmdlet processes only these members,
    /// and does not change the topology. The error CaKeyMissing shows the value to use.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, MadeBy(typeof(NewEtcdMemberCommand))]
    public EtcdMember[]? NewMember { get; set; }

    private protected override string Effect => "Import the member's certificates";
    private protected override StagingUse Staging => StagingUse.Needed;
    private protected override bool IsGuideStep => true;

    private protected override IEnumerable<EtcdMember> Select(EtcdTopology topology)
        => NewMember?.Select(TopologyRules.ValidateMemberOnHost) ?? base.Select(topology);

    private protected override void Collect()
    {
        bool literal = ParameterSetName == ByLiteralPath;
        foreach (string path in literal ? LiteralPath : Path)
        {
            _unresolvedPaths++;
            this.Attempt(path, () =>
            {
                _files.AddRange(FilePaths.Existing(this, path, literal));
                _unresolvedPaths--;
            });
        }
    }

    private protected override Task ProcessAsync(IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        foreach (IGrouping<string, MemberWork> folder in members.GroupBy(w => w.StagingPath))
        {
            Import(new StagingFolder(folder.Key), [.. folder], now, pipeline, cancellationToken);
        }

        return Task.CompletedTask;
    }

    private void Import(
        StagingFolder staging, IReadOnlyList<MemberWork> works, DateTimeOffset now, IPipeline pipeline, CancellationToken cancellationToken)
    {
        EtcdTopology topology = works[0].Topology;
        EtcdCertificateAuthority ca = staging.Ca.Read(now);
        EtcdMember[] members = [.. works.Select(w => w.Member)];
        string[] files = [.. _files.Distinct(StringComparer.Ordinal)];
        Dictionary<string, string> planned = [];
        List<SignedCertificates> accepted = [];
        foreach (string file in files)
        {
            cancellationToken.ThrowIfCancellationRequested();
            pipeline.Attempt(file, () =>
            {
                var signed = new SignedCertificates(staging, topology, file, now) { Files = new(Passphrase) };
                signed.RequireImportable(members, Force, planned);
                accepted.Add(signed);
            });
        }

        if (_unresolvedPaths > 0 || accepted.Count < files.Length)
        {
            return;
        }

        EtcdMemberCertificate[] imported = [.. accepted.SelectMany(signed => signed.Import(members, Force))];
        foreach (string warning in accepted.SelectMany(signed => signed.Warnings))
        {
            pipeline.WriteWarning(warning);
        }

        CertificateDocument[] leftOut = [.. accepted.SelectMany(signed => signed.LeftOut).DistinctBy(other => other.Sha256)];
        if (leftOut.Length > 0)
        {
            pipeline.WriteWarning($"These CAs were left out, because etcd would accept their clients too: {TrustedCas.List(leftOut)}.");
        }

        foreach (EtcdMemberCertificate certificate in imported)
        {
            pipeline.WriteVerbose($"{certificate.Member}: {certificate.Path}: {certificate.Status}");
        }

        if (imported.Length > 0)
        {
            foreach (string warning in CertificateChecks.CaWarnings(ca, imported.Max(c => c.NotAfter) - now, now))
            {
                pipeline.WriteWarning(warning);
            }
        }

        // The output is in topology order, whatever the names of the files.
        ILookup<EtcdMember, EtcdMemberCertificate> certificates = imported.ToLookup(c => c.Member);
        foreach (EtcdMember member in topology.Members.Union(members).Where(certificates.Contains))
        {
            pipeline.Attempt(member, () =>
            {
                if (staging.Certificates(topology, member, now).Find(certificates[member]) is { } set)
                {
                    pipeline.WriteObject(set);
                    return;
                }

                pipeline.WriteWarning($"{member} still lacks certificates: {string.Join(", ", staging.MissingCertificates(member))}.");
                pipeline.WriteObjects(certificates[member]);
            });
        }
    }
}
