using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Reissues certificates in the staging folder for members that are about to be reinstalled. A member needs new certificates if its
/// existing certificates contain an old IP address, or if their private keys are lost. The keys are lost if the member's host is lost and
/// the staging folder has no copy. The staging folder has no copy after Import-EtcdCluster or Remove-EtcdStaging.
/// </summary>
internal static class CertificateReissue
{
    /// <summary>
    /// Returns the members that need new certificates, because their certificates in the staging folder are invalid or their private keys
    /// are lost. This method changes nothing.
    /// </summary>
    /// <param name="context">The cluster to check. Its topology must describe the desired state of the members.</param>
    public static async Task<IReadOnlyList<EtcdMember>> FindAsync(
        ClusterContext context, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        bool[] needsNew = await Task.WhenAll(
            members.Select(async member => !Of(context, member).AreValid || await AreKeysLostAsync(context, member, cancellationToken)));
        return [.. members.Where((_, i) => needsNew[i])];
    }

    /// <summary>Creates an operation phase that, when it runs, reissues the given members' certificates in the staging folder.</summary>
    /// <param name="members">The members that need new certificates, as returned by <see cref="FindAsync"/>.</param>
    /// <param name="isCaStaged">False if an earlier phase adds the CA and its key to the staging folder.</param>
    public static Phase For(ClusterContext context, IReadOnlyList<EtcdMember> members, bool isCaStaged = true)
        => new("issue-certificates", "Reissue the certificates in the staging folder that are invalid or whose private keys are missing")
        {
            Preconditions =
            [
                .. members.Select(member => (PhaseAction)(token => Task.Run(
                    isCaStaged ? Of(context, member).RequireSigner : () => member.RequireIssuable(context.Topology), token))),
            ],
            Pending = [.. members.SelectMany(member => Change.OnWorkstation($"issue certificates for {member} at {member.Address}"))],
            Apply = async token =>
            {
                await Task.WhenAll(members.Select(member => Of(context, member).EnsureAsync(CertificateReplacement.Invalid, token)));

                // Reload the client certificate that EtcdHa uses to query etcd, because it may have just been reissued.
                context.Etcd.ReloadCredentials();
            },
        };

    private static StagedCertificates Of(ClusterContext context, EtcdMember member)
        => context.Staging.Certificates(context.Topology, member, context.Clock.GetUtcNow());

    private static async Task<bool> AreKeysLostAsync(ClusterContext context, EtcdMember member, CancellationToken cancellationToken)
    {
        if (!context.Staging.KeysWereRemoved(member))
        {
            return false;
        }

        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        var target = new MemberTarget(context.Topology, member, session.HostName, context.StagingPath);
        ExpectedFiles expected = StagedMember.Expect(context.StagingPath, member, includesCaKey: false);
        HostAnswer answer = await session.QueryAsync([MemberFilesChecker.Query(target, expected, default)], cancellationToken);
        IReadOnlyList<StagedFile> staged =
            StagedMember.ReadFiles(context.Staging, member, StagedMember.PlannedFiles(context.Staging, member, includeCaKey: false));
        return HostKeys.Missing(target, PlannedFile.Of(staged), answer).Any();
    }
}
