using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>Checks before an upgrade that a newer etcd accepts the certificates of the members and of the API servers.</summary>
internal sealed class UpgradeCertificates(ClusterContext context)
{
    private static readonly TimeSpan HostTimeout = TimeSpan.FromSeconds(20);

    /// <param name="installsNewerEtcd">If false, a problem is only a warning. A rollback or the rest of an unfinished upgrade must remain
    /// possible, because the CA cannot be replaced before it.</param>
    public async Task<UpgradeCheck> CheckAsync(bool installsNewerEtcd, CancellationToken cancellationToken)
    {
        EtcdTopology topology = context.Topology;
        HostResult[] hosts = await Task.WhenAll(topology.Members.Select(member => CheckMemberAsync(member, cancellationToken))
            .Concat(topology.ControlPlaneHosts().Select(host => CheckApiServerAsync(host, cancellationToken))));
        string[] problems =
        [
            .. hosts.SelectMany(host => host.Problems ?? [], (host, text) => (host.Name, Text: text)).GroupBy(p => p.Text, p => p.Name)
                .Select(same => $"{same.Key} ({string.Join(", ", same.Distinct())})"),
        ];
        if (problems.Length > 0)
        {
            return new(
                UpgradeCheckKind.Certificates, installsNewerEtcd ? EtcdCheckSeverity.Error : EtcdCheckSeverity.Warning,
                string.Join("; ", problems), "Replace these certificates. Get-EtcdCluster -Detailed shows the commands.");
        }

        string unknown = string.Join(", ", hosts.Where(host => host.Problems is null).Select(host => host.Name));
        return unknown.Length == 0
            ? new(UpgradeCheckKind.Certificates, EtcdCheckSeverity.Passed, "current etcd versions support all certificates", "")
            : new(
                UpgradeCheckKind.Certificates, EtcdCheckSeverity.Warning, $"the certificates on {unknown} could not be read",
                "Check them with Get-EtcdCertificate.");
    }

    private async Task<HostResult> CheckMemberAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        IEnumerable<string> names = KubeadmCertificates.LeafNames.Prepend(KubeadmCertificates.CaName);
        IReadOnlyDictionary<string, PlacedCertificate>? files = await context.Hosts.TryQueryAsync(
            member, PlacedCertificate.Query(names, file => member.PathOf(context.Topology, file)), HostTimeout, cancellationToken);
        return new(member.Name, files?.SelectMany(file => GoCertificateRules.NamedProblems(file.Key, file.Value.Pem)).ToArray());
    }

    private async Task<HostResult> CheckApiServerAsync(EtcdSshTarget host, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(HostTimeout);
        await using ControlPlaneHosts controlPlane = new(context) { IsReadOnly = true };
        IReadOnlyList<EtcdCertificateStatus> files;
        try
        {
            HostSession session = (await controlPlane.OpenAsync(host, limit.Token)).Session;
            CertificateReview review = new(context.Clock.GetUtcNow(), TimeSpan.Zero);
            files = await new HostCertificates(review, HostCertificates.TemplateFor(session, context.Topology, member: null))
                .ReadApiServerAsync(session, limit.Token);
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new($"{host}", null);
        }

        IEnumerable<string> problems =
            from file in files
            from finding in file.Findings
            where finding.State == EtcdCertificateState.Unsupported
            select $"{file.Name}: {finding.Text}";
        return new($"{host}", [.. problems]);
    }

    /// <param name="Problems">Null if the host could not be inspected.</param>
    private sealed record HostResult(string Name, string[]? Problems);
}
