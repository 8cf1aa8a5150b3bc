using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>After an import, a refresh or Remove-EtcdStaging, a member's keys exist only on its host. A wiped host loses them.</summary>
internal static class LostMemberKeys
{
    /// <summary>Issues new certificates in the staging folder if neither the folder nor the host has the member's keys.</summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateAuthorityKeyMissing</c>: nothing was changed.</exception>
    public static async Task ReissueAsync(
        EtcdTopology topology, EtcdMember member, string stagingPath, ClusterHosts hosts, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        var folder = new StagingFolder(stagingPath);
        if (!folder.KeysWereRemoved(member))
        {
            return;
        }

        IEnumerable<string> keys =
            KubeadmCertificates.LeafNames.Select(name => UnixPath.Join(topology.CertificatesDirectory, name + ".key"));
        var isLost = new HostQuery<bool>(
            $"for key in {PosixShell.Join([.. keys])}; do [ -f \"$key\" ] || echo 'lost|key'; done",
            answer => answer.Values("lost").Length > 0);
        if (await (await hosts.OpenAsync(member, cancellationToken)).QueryAsync(isLost, cancellationToken))
        {
            using StagingLock held = StagingLock.Take(stagingPath);
            await folder.Certificates(topology, member, now).EnsureAsync(CertificateReplacement.Wrong, cancellationToken);
        }
    }
}
