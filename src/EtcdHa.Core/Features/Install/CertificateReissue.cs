using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Reissues the staged certificates of members that are about to be reinstalled, if they contain an old address or their keys are lost.
/// After Import-EtcdCluster or Remove-EtcdStaging, the keys exist only on the host, and are lost with it.
/// </summary>
internal static class CertificateReissue
{
    /// <summary>Returns the members whose staged certificates are invalid, or whose keys are lost.</summary>
    /// <param name="context">Its topology must describe the desired state of the members.</param>
    public static async Task<IReadOnlyList<EtcdMember>> FindAsync(
        ClusterContext context, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        bool[] needsNew = await Task.WhenAll(
            members.Select(async member => !StagedFor(context, member).AreValid
                || await AreKeysLostAsync(context, member, cancellationToken)));
        return [.. members.Where((_, i) => needsNew[i])];
    }

    /// <param name="members">The result of <see cref="FindAsync"/>.</param>
    /// <param name="isCaStaged">False if an earlier phase adds the CA and its key to the staging folder.</param>
    public static Phase For(ClusterContext context, IReadOnlyList<EtcdMember> members, bool isCaStaged = true)
        => new("issue-certificates", "Reissue the certificates in the staging folder that are invalid or whose private keys are missing")
        {
            Preconditions = [token => Task.Run(() => RequireSigner(context, members, isCaStaged), token)],
            Pending = [.. members.SelectMany(member => Change.OnWorkstation($"issue certificates for {member} at {member.Address}"))],
            Apply = async token =>
            {
                await Task.WhenAll(members.Select(member => StagedFor(context, member).EnsureAsync(CertificateReplacement.Invalid, token)));

                // EtcdHa's own client certificate may have just been reissued.
                context.Etcd.ReloadCredentials();
            },
        };

    private static void RequireSigner(ClusterContext context, IReadOnlyList<EtcdMember> members, bool isCaStaged)
    {
        try
        {
            foreach (EtcdMember member in members)
            {
                if (isCaStaged)
                {
                    StagedFor(context, member).RequireSigner();
                }
                else
                {
                    member.RequireIssuable(context.Topology);
                }
            }
        }
        catch (EtcdCertificateException e) when (e.Id == EtcdError.CaKeyMissing)
        {
            // Only this class knows the members whose keys were lost with their hosts.
            throw context.Staging.Ca.KeyMissing(context.Topology, string.Join(", ", members), KubeadmCertificates.LeafNames, members);
        }
    }

    private static StagedCertificates StagedFor(ClusterContext context, EtcdMember member)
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
