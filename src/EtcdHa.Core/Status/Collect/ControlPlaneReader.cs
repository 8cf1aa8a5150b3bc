using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

internal sealed record ControlPlaneFacts(IReadOnlyList<ControlPlaneCheck> Hosts, Fact<KubernetesUse> Kubernetes);

/// <summary>Checks the listed control plane hosts, and the members' hosts with an API server. Changes nothing.</summary>
internal sealed class ControlPlaneReader(ClusterContext context, FactLimits limits) : IAsyncDisposable
{
    private readonly ControlPlaneHosts _hosts = new(context) { IsReadOnly = true };

    private EtcdTopology Topology => context.Topology;

    /// <param name="querying">Completes when the members' health is known. The listed hosts are inspected meanwhile.</param>
    public async Task<ControlPlaneFacts> ReadAsync(Task<StatusFacts> querying, CancellationToken cancellationToken)
    {
        Task<StatusFacts> reading = WithUseAsync(querying, cancellationToken);
        ControlPlaneCheck[] listed = await Task.WhenAll(Topology.ControlPlaneHosts().Select(target => CheckAsync(target, isListed: true)));
        StatusFacts facts = await reading;
        EtcdSshTarget[] unlisted = [.. Unlisted(facts, listed)];
        ControlPlaneCheck[] others = await Task.WhenAll(unlisted.Select(target => CheckAsync(target, isListed: false)));
        ControlPlaneCheck[] all = [.. listed, .. others];
        EtcdSshTarget[] targets = [.. Topology.ControlPlaneHosts(), .. unlisted];
        return new(await FactLimits.OrAsync(CompareAsync(facts, all, targets, cancellationToken), _ => all), facts.Kubernetes);

        async Task<ControlPlaneCheck> CheckAsync(EtcdSshTarget target, bool isListed)
        {
            EtcdMember? member = Topology.Members.FirstOrDefault(
                one => one.SshTargetOrDefault() == target || Topology.FindControlPlaneHost(one.SshTargetOrDefault()) == target);
            ControlPlaneCheck host = new(member?.Name ?? target.ToString(), [])
            {
                IsListed = isListed,
                Member = member,
                Addresses = [member?.Address ?? target.Host],
            };
            return await InspectAsync(host, target, reading, cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    private async Task<StatusFacts> WithUseAsync(Task<StatusFacts> querying, CancellationToken cancellationToken)
    {
        StatusFacts facts = await querying;
        return facts is { HasQuorum: true, View.Endpoint: { } member }
            ? facts with { Kubernetes = await FactLimits.TryAsync(ReadAsync(), limits.Request) }
            : facts;

        async Task<KubernetesUse> ReadAsync()
        {
            KubernetesUse use = await context.Etcd.CallAsync(Topology, member, KubernetesUse.Read, cancellationToken);
            IEnumerable<EtcdMember> others = facts.Voters.Where(other => other != member && facts.IsHealthy(other));
            return await use.ConfirmAsync(others, other => FactLimits.OrAsync(ReadOtherAsync(other), _ => null));
        }

        async Task<KubernetesUse?> ReadOtherAsync(EtcdMember other)
            => await context.Etcd.CallAsync(Topology, other, KubernetesUse.Read, cancellationToken);
    }

    // A wrong encryption key gives the same error as a damaged value, so every API server is asked about each unreadable object.
    private async Task<ControlPlaneCheck[]> CompareAsync(
        StatusFacts facts, ControlPlaneCheck[] hosts, EtcdSshTarget[] targets, CancellationToken cancellationToken)
    {
        ObjectKey[] unreadable = [.. hosts.SelectMany(host => host.Objects?.Unreadable ?? []).Distinct()];
        if (unreadable.Length == 0 || facts.View.Endpoint is not { } member)
        {
            return hosts;
        }

        var keys = new MemberKeys(context.Etcd, Topology, member);
        SuspectObject[] suspects = await FactLimits.OrAsync(
            SuspectObject.DescribeAsync(unreadable, keys.ReadAsync, keys.ValueAsync, cancellationToken),
            _ => [.. unreadable.Select(key => new SuspectObject(key))]);
        return await Task.WhenAll(hosts.Zip(targets, (host, target) => FactLimits.OrAsync(AskAsync(host, target), _ => host)));

        async Task<ControlPlaneCheck> AskAsync(ControlPlaneCheck host, EtcdSshTarget target)
        {
            if (host is not { Failure: null, ApiServer.Processes: [_, ..] })
            {
                return host;
            }

            ObjectListing listing = new((await _hosts.OpenAsync(target, cancellationToken)).ApiServer.Kubectl, keys.ReadAsync);
            return host with { Objects = await listing.CompareAsync(host.Objects ?? new(), suspects, cancellationToken) };
        }
    }

    private IEnumerable<EtcdSshTarget> Unlisted(StatusFacts facts, ControlPlaneCheck[] listed)
    {
        string[] named = Topology.HasNoControlPlane() ? [] : [.. facts.Kubernetes.OrNull?.Addresses ?? []];
        string[] known = [.. listed.SelectMany(host => host.Addresses)];
        return from host in facts.OwnHosts
               where host.HasApiServer || host.Node?.HasAdminConfig == true || named.Contains(host.Member.Address)
               where !known.Contains(host.Member.Address)
               select host.Member.SshTargetOrDefault();
    }

    private async Task<ControlPlaneCheck> InspectAsync(
        ControlPlaneCheck host, EtcdSshTarget target, Task<StatusFacts> reading, CancellationToken cancellationToken)
    {
        TimeSpan time = limits.Host;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            ControlPlaneHost opened = await _hosts.OpenAsync(target, limit.Token);
            host = await WithFilesAsync(host, opened, limit.Token);
            var probe = new ApiServerProbe(await reading, host, opened, context.Etcd, context.Clock) { Limits = limits };
            time = limits.Cutoff;
            Task<ApiServerAnswers?> probing = probe.RunAsync(cancellationToken);
            host = host with { Objects = await FactLimits.OrAsync(ListAsync(await reading, host, opened, cancellationToken), _ => null) };
            Task<IReadOnlyList<EncryptionKey>> comparing = FindKeysOnlyInMemoryAsync(await reading, opened.ApiServer, cancellationToken);
            return host with { KeysOnlyInMemory = await FactLimits.OrAsync(comparing, _ => []), Answers = await probing };
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return host with { Failure = FactLimits.Describe(e, time) };
        }
    }

    // A monitor runs this every minute, so only the Secrets are read. A command that restarts the API server reads all values.
    private async Task<IReadOnlyList<EncryptionKey>> FindKeysOnlyInMemoryAsync(
        StatusFacts facts, ApiServerHost server, CancellationToken cancellationToken)
    {
        if (server.NewerEncryptionFile is null || facts.View.Endpoint is not { } member)
        {
            return [];
        }

        string secrets = $"{server.Found.Manifest?["etcd-prefix"]?.TrimEnd('/') ?? "/registry"}/secrets/";
        IReadOnlySet<EncryptionKey> used =
            await new MemberKeys(context.Etcd, Topology, member).EncryptionKeysAsync(secrets, cancellationToken);
        return await EncryptionKeyGuard.FindMissingAsync(server, used, cancellationToken);
    }

    private async Task<ListedObjects?> ListAsync(
        StatusFacts facts, ControlPlaneCheck host, ControlPlaneHost opened, CancellationToken cancellationToken)
    {
        bool isHeld = host.Stopped.Contains(StoppedControlPlane.Held);
        bool checksAll = isHeld || host.FailingTypes is [];
        if (host.ApiServer is not { Processes: [_, ..] } || facts is not { HasQuorum: true, View.Endpoint: { } member })
        {
            return null;
        }

        ObjectListing listing = new(opened.ApiServer.Kubectl, new MemberKeys(context.Etcd, Topology, member).ReadAsync)
        {
            Forecasts = isHeld,
        };
        return await (checksAll ? listing.ReadAsync(cancellationToken) : listing.ReadAsync(host.FailingTypes ?? [], cancellationToken));
    }

    private async Task<ControlPlaneCheck> WithFilesAsync(
        ControlPlaneCheck host, ControlPlaneHost opened, CancellationToken cancellationToken)
    {
        HostSession session = opened.Session;
        HostCertificates files = new(
            new(context.Clock.GetUtcNow(), CertificateReview.ExpiryWarningPeriod),
            HostCertificates.TemplateFor(session, Topology, member: null));
        (ObservedCertificates seen, HostAnswer answer) = await files.ReadApiServerAsync(
            session,
            [.. ControlPlaneHost.Queries, OperationRecord.Query, LastIntervention.Query, ObjectListing.FailingTypesQuery,
                KubeadmSetUp.Query],
            cancellationToken);
        ControlPlaneHost found = opened.With(answer);
        ApiServerFacts server = found.ApiServer.Found;
        return host with
        {
            // Without a manifest, only the topology says which files the API server uses.
            Certificates = host.IsListed || server.Manifest is not null ? seen.Rows : [],
            Ca = new(seen.CaPem, default),
            ClientCa = server.Manifest?.ClientCaPath is { } clientCa
                ? await session.QueryAsync(PlacedCertificate.Query(clientCa), cancellationToken)
                : null,
            ApiServer = server,
            Addresses = [.. host.Addresses.Union(found.Addresses)],
            FailingTypes = answer.Of(ObjectListing.FailingTypesQuery),
            HasAdminConfig = found.HasAdminConfig,
            SetUpAt = answer.Of(KubeadmSetUp.Query),
            IntervenedAt = answer.Of(LastIntervention.Query),
            Stopped = [.. found.Stopped],
            ObjectRestore = answer.Of(OperationRecord.Query).OfType<ObjectRestoreRecord>().FirstOrDefault(),
        };
    }
}
