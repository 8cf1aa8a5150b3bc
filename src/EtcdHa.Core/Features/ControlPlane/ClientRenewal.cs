using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Renews the API server's etcd client certificate on one control plane host. Then tests the new certificate by connecting from that host
/// to every member. The API server is not restarted, because it rereads the certificate for each connection.
/// </summary>
/// <param name="session">A session to the control plane host that allows changes.</param>
/// <param name="fromThere">Checks the members' health over connections that start on the control plane host.</param>
internal sealed class ClientRenewal(
    EtcdTopology topology, string stagingPath, HostSession session, HealthProbe fromThere, OperationLog log, TimeProvider clock)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly StagingFolder _folder = new(stagingPath);
    private EtcdCertificateStatus? _old;
    private bool _areFilesValid;

    public HostSession Session => session;

    /// <summary>Finds the API server's endpoints, if all of them are load balancers. The host may then be unable to reach a member.</summary>
    public required Func<CancellationToken, Task<IReadOnlyList<MemberUrl>>> FindLoadBalancersAsync { get; init; }

    private string Directory => topology.ControlPlaneCertificatesDirectory;

    /// <summary>
    /// Checks whether the certificate is invalid or expires within the given time. Call <see cref="ObserveAsync"/> first.
    /// </summary>
    public bool IsDue(TimeSpan within) => _old is not { State: EtcdCertificateState.Ok } || _old.NotAfter <= clock.GetUtcNow() + within;

    /// <param name="mustBeOurs">Whether the API server must read its etcd certificates from the files that EtcdHa renews.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerCertificatePathMismatch</c>.</exception>
    public async Task ObserveAsync(CancellationToken cancellationToken, bool mustBeOurs = false)
    {
        var files = new HostCertificates(new(clock.GetUtcNow(), TimeSpan.Zero), HostCertificates.TemplateFor(session, topology, null));
        IReadOnlyList<EtcdCertificateStatus> found = await files.OfApiServerAsync(session, cancellationToken);
        string[] others = [.. found.Where(f => f.Path != UnixPath.Join(Directory, f.Name + ".crt")).Select(f => f.Path)];
        if (mustBeOurs && others.Length > 0)
        {
            throw new EtcdHostException(EtcdError.ApiServerCertificatePathMismatch, session.HostName, string.Join(", ", others), Directory)
            {
                Subject = session.HostName,
            };
        }

        _old = found.First(f => f.Name == KubeadmCertificates.ApiServerClientName);
        _areFilesValid = found.All(f => f.State == EtcdCertificateState.Ok);
    }

    /// <summary>Copies the certificate of <see cref="ClientOf"/> to the host, and checks every member's health with it.</summary>
    /// <param name="member">Each member has an apiserver-etcd-client certificate, and an API server can use any of them.</param>
    /// <param name="replaceCa">Whether to replace a different etcd CA on the host.</param>
    /// <exception cref="EtcdHostException"><c>ClientCaMismatch</c>: the host has a different etcd CA, so its API server may use another
    /// etcd cluster.</exception>
    public async Task<(EtcdCertificateRenewal Renewed, IReadOnlyList<EtcdEndpointHealth> Answers)> RenewAsync(
        EtcdMember member, CancellationToken cancellationToken, bool replaceCa = false)
    {
        StagedClient client = ClientOf(member);
        EtcdClientFiles files = await ClientFilesCopier.CopyAsync(
            session, topology, client, Directory, replaceCa, new StepTools(log), cancellationToken);
        if (_old is { } old && old.Path != files.CertFile)
        {
            log.Warning(
                $"{session.HostName}: the API server uses the certificate {old.Path}, not the renewed certificate {files.CertFile}.");
        }

        IReadOnlyList<EtcdEndpointHealth> answers = await QueryAsync(client, cancellationToken);
        CertificateDocument issued = CertificateDocument.TryRead(Text(client.Files[1]), out _)!;
        var renewed = new EtcdCertificateRenewal
        {
            Topology = topology,
            Member = member,
            StagingPath = stagingPath,
            HostName = session.HostName,
            Name = KubeadmCertificates.ApiServerClientName,
            Path = files.CertFile,
            SerialNumber = issued.SerialNumber,
            NotAfter = issued.NotAfter,
            OldSerialNumber = _old?.SerialNumber,
            OldNotAfter = _old?.NotAfter,
        };
        return (renewed, answers);
    }

    /// <summary>
    /// Copies the CA file, the client certificate and its key, unless they are up to date. If the host's certificate is valid, only
    /// the CA file is copied. The staged certificate may be a different one, as after a migration.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ClientCaMismatch</c>: the host has a different etcd CA.</exception>
    public async Task<IReadOnlyList<EtcdStepResult>> PlaceAsync(StagedClient client, CancellationToken cancellationToken)
    {
        bool staysAsItIs = _areFilesValid || (!IsStaged(client.Member) && _old?.State == EtcdCertificateState.Ok);
        return await ClientFilesCopier.PlaceAsync(
            session, staysAsItIs ? [client.Files[0]] : client.Files, Directory, replaceCa: false, new StepTools(log),
            cancellationToken);
    }

    /// <summary>Returns the member's staged apiserver-etcd-client certificate, or issues a new one if its key is not staged.</summary>
    public StagedClient ClientOf(EtcdMember member)
        => IsStaged(member) ? StagedMember.ReadClient(stagingPath, topology, member, clock.GetUtcNow()) : Issue(member);

    /// <summary>
    /// Returns the certificate that the host has after <see cref="PlaceAsync"/>. After an import, that is the host's own if it is valid, so
    /// the CA key is not needed. Its key is only kept in memory.
    /// </summary>
    public async Task<StagedClient> ForUpdateAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        if (IsStaged(member) || _folder.Files.Exists(_folder.CaKeyPath)
            || _old is not { State: EtcdCertificateState.Ok, NotAfter: { } end })
        {
            return ClientOf(member);
        }

        StagedFile ca = new(KubeadmCertificates.CaCertificateFile, _folder.Files.Read(_folder.CaCertificatePath));
        return new(stagingPath, member, [ca, await ReadAsync(".crt"), await ReadAsync(".key")], end);

        async Task<StagedFile> ReadAsync(string extension)
        {
            string name = KubeadmCertificates.ApiServerClientName + extension;
            RemoteOutput output = await session.RunAsync(
                $"read {name}", $"cat {PosixShell.Quote(UnixPath.Join(Directory, name))}\n", RemoteScript.DefaultTimeout, cancellationToken,
                repeatable: true);
            output.ThrowIfFailed();
            return new(name, output.Output.ToArray());
        }
    }

    /// <summary>Checks each member or load balancer from the control plane host. The certificate need not be installed there.</summary>
    public async Task<IReadOnlyList<EtcdEndpointHealth>> QueryAsync(StagedClient client, CancellationToken cancellationToken)
    {
        EtcdTopology endpoints = topology;
        if (await FindLoadBalancersAsync(cancellationToken) is [_, ..] balancers)
        {
            endpoints = topology with { ExtraArgs = [], Members =
                [.. balancers.Select(url => new EtcdMember(url.Host, url.Host) { ClientPort = url.Port })] };
        }

        IReadOnlyList<EtcdEndpointHealth> answers =
            await fromThere.CheckAllAsync(endpoints, new EtcdAccess(CredentialsOf(client), AnswerTimeout), cancellationToken);
        return [.. answers.Select(row => row with { Topology = topology, StagingPath = stagingPath })];
    }

    /// <exception cref="EtcdClusterException"><c>ClientVerificationFailed</c>.</exception>
    public void RequireServed(IReadOnlyList<EtcdEndpointHealth> answers)
    {
        string why = string.Join("; ", answers.Where(row => !row.Healthy).Select(row => $"{row.Member}: {row.Error}"));
        if (why.Length > 0)
        {
            throw new EtcdClusterException(EtcdError.ClientVerificationFailed, session.HostName, why) { Subject = session.HostName };
        }
    }

    private bool IsStaged(EtcdMember member)
        => _folder.Files.Exists(_folder.KeyPath(member, KubeadmCertificates.ApiServerClientName));

    private StagedClient Issue(EtcdMember member)
    {
        CertificateProfile profile = KubeadmCertificates.LeafOf(topology, member, KubeadmCertificates.ApiServerClientName);
        using IssuingCa issuer = _folder.Ca.Issuer()
            ?? throw _folder.Ca.KeyMissing(topology, session.HostName, [KubeadmCertificates.ApiServerClientName]);
        DateTimeOffset now = clock.GetUtcNow();
        using PemWithKey issued = CertificateFactory.CreateLeaf(profile, issuer, topology.KeyAlgorithm, now, topology.CertificateValidity);
        return new(
            stagingPath, member,
            [
                new(KubeadmCertificates.CaCertificateFile, _folder.Files.Read(_folder.CaCertificatePath)),
                new(profile.CertificateFile, Encoding.ASCII.GetBytes(issued.Pem)),
                new(profile.KeyFile, issued.KeyPem.ToArray()),
            ],
            CertificateChecks.NotAfterOf(issued.Pem)!.Value);
    }

    private static EtcdClientCredentials CredentialsOf(StagedClient client)
        => EtcdClientCredentials.Of(Text(client.Files[0]), Text(client.Files[1]), client.Files[2].Content.Span);

    private static string Text(StagedFile file) => Encoding.UTF8.GetString(file.Content.Span);
}
