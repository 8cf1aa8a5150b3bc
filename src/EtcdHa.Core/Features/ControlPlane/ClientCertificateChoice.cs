using System.Text;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>What a command requires of a control plane host's client certificate, in addition to being valid.</summary>
internal sealed record ClientRequirement
{
    /// <summary>Whether the host's certificate is replaced even if it is valid.</summary>
    public bool ReplacesOwn { get; init; }

    /// <summary>The CAs of which one must have signed the certificate; null for any CA that the cluster trusts.</summary>
    public string? SignersPem { get; init; }

    /// <summary>The CA that issues a new certificate; null for the cluster's CA.</summary>
    public StagedCa? Issuer { get; init; }
}

/// <summary>Decides which client certificate a control plane host gets. Changes nothing, and saves no key.</summary>
/// <param name="session">A session to the control plane host.</param>
internal sealed class ClientCertificateChoice(ClusterContext context, HostSession session, ClientRequirement requirement)
{
    private const string Name = KubeadmCertificates.ApiServerClientName;

    private readonly StagingFolder _folder = context.Staging;

    private EtcdTopology Topology => context.Topology;

    private StagedCa Issuer => requirement.Issuer ?? _folder.Ca;

    private string CaPem => _folder.Files.ReadText(_folder.CaCertificatePath) ?? "";

    private DateTimeOffset Now => context.Clock.GetUtcNow();

    /// <summary>
    /// Returns the first certificate that meets the requirement: the host's own, the member's staged one, a new one, or that of any
    /// member with the key from its host. An import stages no keys, and the CA key may be lost, so no single source is enough.
    /// </summary>
    /// <param name="member">Each member has an apiserver-etcd-client certificate, and an API server can use any of them.</param>
    /// <param name="onHost">The paths of the host's own certificate and key.</param>
    /// <exception cref="EtcdHaException"><c>CaKeyMissing</c>, <c>LocalStateStale</c>.</exception>
    public async Task<StagedClient> ChooseAsync(EtcdMember member, CertificateFile onHost, CancellationToken cancellationToken)
    {
        if (!requirement.ReplacesOwn && await ReadOwnAsync(member, onHost, cancellationToken) is { } own)
        {
            return own;
        }

        StagedClient client = ReadStaged(member, keyFromHost: null)
            ?? Issue(member)
            ?? await ReadFromMembersAsync(member, cancellationToken)
            ?? throw Issuer.KeyMissing(Topology, session.HostName, [Name], [member]);

        // A rotation has just reissued the staged certificate, which only looks older because it is backdated.
        if (requirement is { ReplacesOwn: true, Issuer: null } && client.Member is not null)
        {
            await RefuseOlderAsync(client, onHost, cancellationToken);
        }

        return client;
    }

    /// <summary>Returns the host's own certificate; null unless it is valid.</summary>
    public async Task<StagedClient?> ReadOwnAsync(EtcdMember member, CertificateFile onHost, CancellationToken cancellationToken)
    {
        PlacedCertificate? placed = await session.QueryAsync(PlacedCertificate.Query(onHost.Path), cancellationToken);
        if (placed is null || await ReadKeyAsync(session, onHost.KeyPath!, cancellationToken) is not { } key)
        {
            return null;
        }

        IReadOnlyList<string> problems = CertificateChecks.CheckLeaf(
            placed.Pem, CertificateKey.FromPem(key), requirement.SignersPem ?? CaPem, ProfileOf(member), expected: null, Now);
        return problems.Count == 0 ? ClientOf(placed.Pem, key) with { IsOnHost = true } : null;
    }

    private StagedClient? ReadStaged(EtcdMember member, byte[]? keyFromHost)
    {
        try
        {
            StagedClient staged = StagedMember.ReadClient(context.StagingPath, Topology, member, Now, keyFromHost);
            IReadOnlyList<CertificateDocument?> signers = CertificateDocument.ReadAll(requirement.SignersPem ?? staged.CaPem);
            return CertificateChain.Verify(CertificateDocument.ReadAll(staged.Pem), signers, Now).Problem is null ? staged : null;
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.StagingFileMissing or EtcdError.ClientFilesInvalid)
        {
            context.Events.Verbose($"{session.HostName} does not get the client certificate of {member}. {e.Message}");
            return null;
        }
    }

    private StagedClient? Issue(EtcdMember member)
    {
        using IssuingCa? issuer = Issuer.Issuer();
        if (issuer is null)
        {
            return null;
        }

        // etcd takes the user from the common name, so an imported certificate's names must be kept.
        CertificateDocument? old = StagedMember.ReadCertificate(_folder, _folder.CertificatePath(member, Name))?.Document;
        CertificateProfile profile = old is null ? ProfileOf(member) : ProfileOf(member).Renewing(old);
        using PemWithKey issued =
            CertificateFactory.CreateLeaf(profile, issuer, Topology.EncryptionAlgorithm, Now, Topology.CertificateValidityPeriod);
        return ClientOf(issued.Pem, issued.KeyPem.ToArray());
    }

    private async Task<StagedClient?> ReadFromMembersAsync(EtcdMember first, CancellationToken cancellationToken)
    {
        foreach (EtcdMember member in Topology.Members.OrderBy(m => m != first).Where(HasStagedCertificate))
        {
            try
            {
                HostSession host = await context.Hosts.OpenUnlessSilentAsync(member, cancellationToken);
                byte[]? key = await ReadKeyAsync(host, member.PathOf(Topology, Name + ".key"), cancellationToken);
                if (ReadStaged(member, key) is { } client)
                {
                    return client;
                }
            }
            catch (EtcdHaException e)
            {
                context.Events.Warning($"The API server's client key was not read from {member}. {e.Message}");
            }
        }

        return null;

        bool HasStagedCertificate(EtcdMember member) => _folder.Files.Exists(_folder.CertificatePath(member, Name));
    }

    // A newer client certificate on the host means that the staging folder is outdated, unless it is the staged certificate of another
    // member. The general check for an outdated staging folder inspects only the etcd hosts.
    private async Task RefuseOlderAsync(StagedClient staged, CertificateFile onHost, CancellationToken cancellationToken)
    {
        PlacedCertificate? placed = await session.QueryAsync(PlacedCertificate.Query(onHost.Path), cancellationToken);
        if (placed is not null && !staged.Known.Contains(placed.Document?.Sha256)
            && placed.Supersedes(new(staged.Pem, staged.WrittenAt), new(staged.CaPem, staged.WrittenAt), Topology, Now))
        {
            CommandLine refresh = CommandText.Refresh(Topology, context.StagingPath);
            throw new EtcdClusterException(EtcdError.LocalStateStale, $"{session.HostName} has a newer {Name} certificate", refresh)
            {
                Subject = session.HostName,
            };
        }
    }

    private CertificateProfile ProfileOf(EtcdMember member) => KubeadmCertificates.LeafOf(Topology, member, Name);

    private StagedClient ClientOf(string pem, byte[] key) => new(
        context.StagingPath,
        Member: null,
        [
            new(KubeadmCertificates.CaCertificateFile, _folder.Files.Read(_folder.CaCertificatePath)),
            new(Name + ".crt", Encoding.ASCII.GetBytes(pem)),
            new(Name + ".key", key),
        ],
        CertificateChecks.NotAfterOf(pem)!.Value);

    private static async Task<byte[]?> ReadKeyAsync(HostSession host, string path, CancellationToken cancellationToken)
    {
        RemoteOutput output = await host.RunAsync(
            "read the API server's client key", $"cat {PosixShell.Quote(path)}\n", RemoteScript.DefaultTimeout, cancellationToken,
            repeatable: true);
        return output.ExitCode == 0 ? output.Output.ToArray() : null;
    }
}
