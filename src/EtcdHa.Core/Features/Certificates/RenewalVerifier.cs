using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Verifies that the other members accept a member's new certificates, and that the member presents them.</summary>
internal sealed class RenewalVerifier(ClusterContext context, RenewalInspector inspector)
{
    // Within this time, the member must present its new certificate, and the other members must accept its new peer certificate.
    private static readonly TimeSpan ServedTimeout = TimeSpan.FromSeconds(3);

    private readonly StagingFolder _folder = new(context.StagingPath);

    private HealthProbe Probe => field ??= new(new EtcdHealthClient(), context.Ssh.Route);

    public Task<IReadOnlyList<EtcdEndpointHealth>> CheckHealthAsync(EtcdAccess access, CancellationToken cancellationToken)
        => Probe.CheckAllAsync(context.Topology, access, cancellationToken);

    /// <summary>
    /// Open peer connections survive a certificate change, so a rejected certificate would go unnoticed until etcd restarts. The test
    /// connections start on the member's host, because etcd also checks a peer's source address.
    /// </summary>
    public async Task RequirePeersAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        const string Name = KubeadmCertificates.PeerName;
        EtcdClientCredentials peer = ClientCertificateFiles.Read(
            _folder.CaCertificatePath, _folder.CertificatePath(member, Name), _folder.KeyPath(member, Name));
        await using ISshTransport host = await context.Hosts.ConnectAsync(member, cancellationToken);
        Poll poll = context.StartPoll(ServedTimeout);
        Dictionary<EtcdMember, bool?> answers = context.Topology.Members.Where(m => m.Name != member.Name)
            .ToDictionary(m => m, _ => (bool?)null);
        do
        {
            EtcdMember[] open = [.. answers.Keys.Where(m => answers[m] != true)];
            foreach ((EtcdMember other, bool? isAccepted) in open.Zip(await Task.WhenAll(open.Select(IsAcceptedAsync))))
            {
                answers[other] = isAccepted ?? answers[other];
            }
        }
        while (answers.Values.Any(isAccepted => isAccepted != true) && await poll.NextAsync(cancellationToken));

        if (NamesOf(false) is { Length: > 0 } refusing)
        {
            throw new EtcdCertificateException(EtcdError.PeerCertificateRejected, member, refusing) { Subject = member };
        }

        if (NamesOf(null) is { Length: > 0 } silent)
        {
            context.Events.Warning(
                $"{member}: it is unknown whether {silent} will accept the new peer certificate, because a test connection through SSH "
                + "got no answer.");
        }

        string NamesOf(bool? answer) => string.Join(", ", answers.Where(pair => pair.Value == answer).Select(pair => pair.Key.Name));

        Task<bool?> IsAcceptedAsync(EtcdMember other) => AcceptsAsync(host, other, peer, cancellationToken);
    }

    // Null if the other member does not answer.
    private async Task<bool?> AcceptsAsync(
        ISshTransport host, EtcdMember other, EtcdClientCredentials peer, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RenewalInspector.AnswerTimeout);
        try
        {
            var endpoint = new EtcdEndpoint(new Uri(other.PeerUrl(context.Topology)), host.ConnectAsync);
            return await EtcdConnection.IsAcceptedAsync(endpoint, peer, limit.Token);
        }
        catch (EtcdConnectionException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Waits briefly until the member presents the certificates with these serial numbers, by certificate name.</summary>
    public Task<bool> PresentsAsync(EtcdMember member, IReadOnlyDictionary<string, string> serials, CancellationToken cancellationToken)
    {
        return context.StartPoll(ServedTimeout).UntilAsync(PresentsNowAsync, presents => presents, cancellationToken);

        async Task<bool> PresentsNowAsync() => (await inspector.ReadPresentedAsync(member, cancellationToken))
            .All(shown => CertificateDocument.TryRead(shown.Pem ?? "", out _)?.SerialNumber == serials[shown.Name]);
    }

    /// <param name="before">The members' health before the certificates were replaced.</param>
    /// <param name="rollBack">Called before the verification fails. Returns a sentence for the error.</param>
    /// <returns>The serial numbers that the member presents, by certificate name.</returns>
    public async Task<IReadOnlyDictionary<string, string>> VerifyAsync(
        EtcdMember member, Dictionary<string, CertificateDocument> issued, EtcdAccess access, IReadOnlyList<EtcdEndpointHealth> before,
        Func<Task<string>> rollBack, CancellationToken cancellationToken)
    {
        HashSet<string> healthyBefore = [.. before.Where(r => r.Healthy).Select(r => r.Member!.Name)];

        // A member whose server certificate has expired cannot answer. Expect an answer only if that certificate was renewed, or if the
        // member answered before.
        bool canAnswer = issued.ContainsKey(KubeadmCertificates.ServerName)
            || before.Any(r => r.Member!.Name == member.Name && r.MemberId is not null);
        Poll poll = context.StartPoll(context.Settings.HealthTimeout);
        while (true)
        {
            IReadOnlyList<PresentedCertificate> shown = await inspector.ReadPresentedAsync(member, cancellationToken);
            IReadOnlyList<EtcdEndpointHealth> rows = await CheckHealthAsync(access, cancellationToken);
            var serials = shown.Where(s => s.Pem is not null)
                .ToDictionary(s => s.Name, s => CertificateDocument.TryRead(s.Pem!, out _)?.SerialNumber ?? "");
            PresentedCertificate? other = shown.FirstOrDefault(s => s.Pem is not null
                && issued.TryGetValue(s.Name, out CertificateDocument? file) && file.SerialNumber != serials[s.Name]);
            string? why = shown.Where(s => s.Pem is null).Select(s => $"{s.Url} presents no certificate: {s.Problem}")
                .Concat(rows.Where(r => canAnswer && r.Member!.Name == member.Name && r.MemberId is null)
                    .Select(r => $"etcd does not answer: {r.Error}"))
                .Concat(rows.Where(r => !r.Healthy && healthyBefore.Contains(r.Member!.Name))
                    .Select(r => $"{r.Member} was healthy before the renewal and is now unhealthy: {r.Error}"))
                .FirstOrDefault();
            if (other is null && why is null)
            {
                return serials;
            }

            if (other is not null && poll.Elapsed >= ServedTimeout)
            {
                throw new EtcdCertificateException(
                    EtcdError.CertificateNotReloaded, member, other.Url, serials[other.Name], issued[other.Name].SerialNumber,
                    await rollBack())
                {
                    Subject = member,
                };
            }

            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdTimeoutException(
                    EtcdError.RenewalVerificationFailed, member, context.Settings.HealthTimeout.TotalSeconds, why, await rollBack())
                {
                    Subject = member,
                };
            }
        }
    }
}
