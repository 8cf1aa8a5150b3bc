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
        HostSession session, MemberTarget target, IReadOnlyList<HostStep> steps, bool replaceAuthority, StepTools tools,
        CancellationToken cancellationToken)
    {
        HostState state = await session.ObserveAsync(steps, cancellationToken);
        IReadOnlyList<StepChange> changes = FilePlacement.Decide(
            steps, state, CaPath(target), replaceAuthority ? null : Refusal(target));
        EtcdStepResult[] results = await FilePlacement.PlaceAsync(session, changes, state, tools, cancellationToken);
        return new EtcdMemberFiles
        {
            Topology = target.Topology,
            Member = target.Member,
            StagingPath = target.StagingPath,
            HostName = target.HostName,
            IncludesCaKey = steps.Any(s => s.Target.EndsWith("/" + KubeadmCertificates.CaKeyFile, StringComparison.Ordinal)),
            Steps = results,
            Status = ChangeSummary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <summary>Compares as <see cref="CopyAsync"/> does before it places anything. Pure.</summary>
    /// <exception cref="EtcdHostException"><c>HostAuthorityDiffers</c>; <c>HostAuthorityUnknown</c>: it is still to be made.</exception>
    public static IReadOnlyList<StepChange> Decide(MemberTarget target, IReadOnlyList<HostStep> steps, HostState state)
    {
        string ca = CaPath(target);
        IReadOnlyList<StepChange> changes = FilePlacement.Decide(steps, state, ca, Refusal(target));
        return changes.Any(c => c.Path == ca && c is { Step: PendingFileStep, Change: EtcdChange.Updated })
            ? throw new EtcdHostException(
                EtcdError.HostAuthorityUnknown, target.HostName, ca, target.StagingPath)
            { Subject = target.Member }
            : changes;
    }

    private static string CaPath(MemberTarget target)
        => UnixPath.Join(target.Topology.CertificatesDirectory, KubeadmCertificates.CaCertificateFile);

    private static EtcdHostException Refusal(MemberTarget target)
        => new(EtcdError.HostAuthorityDiffers, target.HostName, CaPath(target)) { Subject = target.Member };
}
