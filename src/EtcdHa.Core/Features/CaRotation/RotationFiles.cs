using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Reads and writes the CA files on the hosts during a CA rotation.</summary>
internal sealed class RotationFiles(EtcdTopology topology, StagingFolder folder, StagedRotation rotation, OperationLog log)
{
    /// <summary>The file with the CAs that etcd trusts.</summary>
    public string MemberCaPath { get; } = UnixPath.Join(topology.CertificatesDir, KubeadmCertificates.CaCertificateFile);

    /// <summary>The path of the CA file that an API server uses to verify the members.</summary>
    public string ApiServerCaPath { get; } =
        UnixPath.Join(topology.ControlPlaneCertificatesDir, KubeadmCertificates.CaCertificateFile);

    /// <summary>Returns the text of a file on a host, or an empty string if the file does not exist.</summary>
    public static Task<string> ReadAsync(HostSession session, string path, CancellationToken cancellationToken)
        => session.QueryAsync(TextOf(path), cancellationToken);

    /// <summary>
    /// Checks that the staging folder has every CA in a host's CA file. The rotation would remove any other CA, and lock out its clients.
    /// </summary>
    public async Task<bool> TrustsOnlyKnownCasAsync(HostSession session, string path, CancellationToken cancellationToken)
    {
        string? staged = folder.Files.ReadText(folder.CaCertificatePath);
        HashSet<string> own = [.. Ids(rotation.OutgoingPem), .. Ids(rotation.TargetPem), .. Ids(staged ?? "")];
        return own.IsSupersetOf(Ids(await ReadAsync(session, path, cancellationToken)));
    }

    /// <summary>
    /// Compares the host's CA certificate and key with the staged ones. The key is compared only on the caKeyHost. A key
    /// file on another host gives that host no right to the new key.
    /// </summary>
    public async Task<(HostState State, IReadOnlyList<ItemChange> Changes)> CompareAsync(
        EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        string[] names = [KubeadmCertificates.CaCertificateFile, KubeadmCertificates.CaKeyFile];
        StagedFile[] files =
        [
            .. names.Select(name => new StagedFile(name, folder.Files.Read(folder.CaPath(name, ""))))
                .Where(file => file.Content.Length > 0),
        ];
        FileItem[] items = [.. MemberItems.RootFiles(topology.CertificatesDir, files, keepsAccess: true)];
        HostState state = await session.ObserveAsync(items, cancellationToken);
        IEnumerable<FileItem> desired = items.Where(s => !StagedFile.IsKeyPath(s.Path) || topology.HasCaKey(member));
        return (state, ItemComparer.Compare([.. desired], state));
    }

    /// <summary>Places the staged CA files that differ. etcd reads them only after a restart.</summary>
    public async Task<EtcdStepResult[]> PlaceAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        (HostState state, IReadOnlyList<ItemChange> changes) = await CompareAsync(member, session, cancellationToken);
        return await FilePlacement.PlaceAsync(session, changes, state, new ChangeTools(log), cancellationToken);
    }

    private static HostQuery<string> TextOf(string path) => new(
        $"""
        file={PosixShell.Quote(path)} text=
        is_absent "$file" || text=$(base64 -w0 -- "$file")
        printf 'trusted|%s\n' "$text"
        """.ReplaceLineEndings("\n"),
        answer => Encoding.UTF8.GetString(Convert.FromBase64String(answer.Value("trusted") ?? "")));

    private static IEnumerable<string> Ids(string pem)
        => CertificateDocument.ReadAll(pem).OfType<CertificateDocument>().Select(c => c.Sha256);
}
