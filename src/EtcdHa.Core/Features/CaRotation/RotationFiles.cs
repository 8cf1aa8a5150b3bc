using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>The CA's files on hosts while another CA takes its place.</summary>
internal sealed class RotationFiles(EtcdTopology topology, StagingFolder folder, StagedRotation rotation, OperationLog log)
{
    /// <summary>The CAs that a member trusts.</summary>
    public string OfMember { get; } = UnixPath.Join(topology.CertificatesDirectory, KubeadmCertificates.CaCertificateFile);

    /// <summary>The CAs by which an API server trusts members.</summary>
    public string OfApiServer { get; } =
        UnixPath.Join(topology.ControlPlaneCertificatesDirectory, KubeadmCertificates.CaCertificateFile);

    /// <summary>A file's text; empty when it is not there.</summary>
    public static Task<string> ReadAsync(HostSession session, string path, CancellationToken cancellationToken)
        => session.QueryAsync(TextOf(path), cancellationToken);

    /// <summary>Whether the CA that goes has ended, by the host's own clock. Before a rotation that is all a member trusts.</summary>
    public async Task<bool> HasExpiredAsync(HostSession session, CancellationToken cancellationToken)
    {
        HostQuery<string> trusted = TextOf(OfMember);
        var clock = new HostQuery<long>(
            "date '+now|%s'", answer => long.TryParse(answer.Value("now"), out long now) ? now : throw answer.Unreadable());
        HostAnswer answer = await session.QueryAsync([trusted, clock], cancellationToken);
        CertificateDocument?[] going =
            [.. CertificateDocument.ReadAll(rotation.OutgoingPem is { Length: > 0 } leaving ? leaving : answer.Of(trusted))];
        return going.Length > 0 && going.All(ca => ca?.NotAfter.ToUnixTimeSeconds() < answer.Of(clock));
    }

    /// <summary>Whether a host trusts none but the two CAs: one that the staging folder does not know would be dropped with whom it
    /// signed for.</summary>
    public async Task<bool> AreOwnAsync(HostSession session, string path, CancellationToken cancellationToken)
    {
        string? staged = folder.Files.ReadText(folder.CaCertificatePath);
        HashSet<string> own = [.. Ids(rotation.OutgoingPem), .. Ids(rotation.TargetPem), .. Ids(staged ?? "")];
        return own.IsSupersetOf(Ids(await ReadAsync(session, path, cancellationToken)));
    }

    /// <summary>Compares a member's host with the staging folder. The CA key goes to the member that the topology names. If the
    /// topology does not say, the key is replaced only on hosts that have one.</summary>
    public async Task<(HostState State, IReadOnlyList<StepChange> Changes)> CompareAsync(
        EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        string[] names = [KubeadmCertificates.CaCertificateFile, KubeadmCertificates.CaKeyFile];
        StagedFile[] files =
        [
            .. names.Select(name => new StagedFile(name, folder.Files.Read(folder.CaPath(name, ""))))
                .Where(file => file.Content.Length > 0),
        ];
        FileStep[] steps = [.. MemberSteps.RootFiles(topology.CertificatesDirectory, files)];
        HostState state = await session.ObserveAsync(steps, cancellationToken);
        IEnumerable<FileStep> desired = steps.Where(s => !StagedFile.IsKeyPath(s.Path)
            || (topology.CaKeyHost is null ? state.Paths[s.Path].Kind == PathKind.File : topology.HoldsCaKey(member)));
        return (state, StepComparer.Compare([.. desired], state));
    }

    /// <summary>Places what differs. An etcd that runs reads it when it starts.</summary>
    public async Task<EtcdStepResult[]> PlaceAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        (HostState state, IReadOnlyList<StepChange> changes) = await CompareAsync(member, session, cancellationToken);
        return await FilePlacement.PlaceAsync(session, changes, state, new StepTools(log), cancellationToken);
    }

    private static HostQuery<string> TextOf(string path) => new(
        $"printf 'trusted|%s\\n' \"$(base64 -w0 < {PosixShell.Quote(path)} 2>/dev/null)\"",
        answer => Encoding.UTF8.GetString(Convert.FromBase64String(answer.Value("trusted") ?? "")));

    private static IEnumerable<string> Ids(string pem)
        => CertificateDocument.ReadAll(pem).OfType<CertificateDocument>().Select(c => c.Sha256);
}
