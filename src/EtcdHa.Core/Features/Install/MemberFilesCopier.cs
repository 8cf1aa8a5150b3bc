using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Copies a member's kubeadm configuration and pki directory to its host.</summary>
internal static class MemberFilesCopier
{
    /// <summary>Files that already have the desired content, owner and mode are not touched.</summary>
    /// <param name="replaceCa">Whether to replace a different CA certificate on the host.</param>
    /// <exception cref="EtcdHostException"><c>HostCaMismatch</c>: the host has a different CA certificate. Replacing that certificate is
    /// unsafe, because a running member may trust only that CA.</exception>
    public static async Task<EtcdMemberFiles> CopyAsync(
        HostSession session, MemberTarget target, IReadOnlyList<HostItem> items, bool replaceCa, ChangeTools tools,
        CancellationToken cancellationToken)
    {
        HostState state = (await session.QueryAsync([new("") { Items = items }], cancellationToken, known: tools.CachedAnswer)).State;
        IReadOnlyList<ItemChange> changes = FilePlacement.Decide(
            items, state, CaPath(target), replaceCa ? null : Refusal(target, state));
        EtcdStepResult[] results = await FilePlacement.PlaceAsync(session, changes, state, tools, cancellationToken);
        return new EtcdMemberFiles
        {
            Topology = target.Topology,
            Member = target.Member,
            StagingPath = target.StagingPath,
            HostName = target.HostName,
            IncludesCaKey = items.Any(s => s.Target == target.Member.PathOf(target.Topology, KubeadmCertificates.CaKeyFile)),
            Steps = results,
            Status = ChangeSummary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <summary>Returns the file changes that <see cref="CopyAsync"/> would make on the host, without making them.</summary>
    /// <exception cref="EtcdHostException"><c>HostCaMismatch</c>: the host and the staging folder have different CA certificates.
    /// <c>HostCaNotStaged</c>: the host has a CA certificate, but the staging folder has none yet.</exception>
    public static IReadOnlyList<ItemChange> Decide(
        MemberTarget target, IReadOnlyList<HostItem> items, HostState state, bool replaceCa = false)
    {
        string ca = CaPath(target);
        IReadOnlyList<ItemChange> changes = FilePlacement.Decide(items, state, ca, replaceCa ? null : Refusal(target, state));
        if (changes.Any(c => c.Path == ca && c is { Item: PendingFileItem, Change: EtcdChange.Updated }))
        {
            throw new EtcdHostException(EtcdError.HostCaNotStaged, target.HostName, ca, target.StagingPath) { Subject = target.Member };
        }

        return changes;
    }

    private static string CaPath(MemberTarget target)
        => target.Member.PathOf(target.Topology, KubeadmCertificates.CaCertificateFile);

    // During a CA rotation, a host that was down can still have the CA file of an earlier phase.
    private static EtcdHostException? Refusal(MemberTarget target, HostState state)
    {
        string? found = state.Paths.GetValueOrDefault(CaPath(target))?.Sha256;
        return target.DropsFurtherCas || new StagedRotation(new(target.StagingPath)).CaFileHashes.Contains(found) ? null
            : new(EtcdError.HostCaMismatch, target.HostName, CaPath(target)) { Subject = target.Member };
    }
}
