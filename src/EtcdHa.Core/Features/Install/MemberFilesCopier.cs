using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Install;

/// <summary>Brings a member's kubeadm configuration and pki tree to its host.</summary>
internal static class MemberFilesCopier
{
    /// <summary>Places what differs; the same bytes, owner and mode stay untouched.</summary>
    /// <param name="replaceAuthority">True: a CA certificate that is another one is replaced.</param>
    /// <exception cref="EtcdHostException"><c>HostAuthorityDiffers</c>: a running member may trust only the host's CA.</exception>
    public static async Task<EtcdMemberFiles> CopyAsync(
        HostSession session, MemberSite site, IReadOnlyList<HostStep> steps, bool replaceAuthority, StepTools tools,
        CancellationToken cancellationToken)
    {
        HostState state = await session.ObserveAsync(steps, cancellationToken);
        IReadOnlyList<StepChange> changes = FilePlacement.Decide(
            steps, state, AuthorityPath(site), replaceAuthority ? null : Refusal(site));
        EtcdStepResult[] results = await FilePlacement.PlaceAsync(session, changes, state, tools, cancellationToken);
        return new EtcdMemberFiles
        {
            Topology = site.Topology,
            Member = site.Member,
            StagingPath = site.StagingPath,
            HostName = site.HostName,
            IncludesCaKey = steps.Any(s => s.Target.EndsWith("/" + KubeadmCertificates.AuthorityKeyFile, StringComparison.Ordinal)),
            Steps = results,
            Status = Summary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <summary>Compares as <see cref="CopyAsync"/> does before it places anything. Pure.</summary>
    /// <exception cref="EtcdHostException"><c>HostAuthorityDiffers</c>; <c>HostAuthorityUnknown</c>: it is still to be made.</exception>
    public static IReadOnlyList<StepChange> Decide(MemberSite site, IReadOnlyList<HostStep> steps, HostState state)
    {
        string authority = AuthorityPath(site);
        IReadOnlyList<StepChange> changes = FilePlacement.Decide(steps, state, authority, Refusal(site));
        return changes.Any(c => c.Path == authority && c is { Step: PendingFileStep, Change: EtcdChange.Updated })
            ? throw new EtcdHostException("HostAuthorityUnknown", site.HostName, authority, site.StagingPath) { Subject = site.Member }
            : changes;
    }

    private static string AuthorityPath(MemberSite site)
        => UnixPath.Join(site.Topology.CertificatesDirectory, KubeadmCertificates.AuthorityCertificateFile);

    private static EtcdHostException Refusal(MemberSite site)
        => new("HostAuthorityDiffers", site.HostName, AuthorityPath(site)) { Subject = site.Member };
}
