using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>Checks the private keys that exist only on a member's host, as after Import-EtcdCluster or Remove-EtcdStaging.</summary>
internal static class HostKeys
{
    /// <summary>
    /// Returns the keys that the staging folder lacks, and that are missing on the host or do not match their staged certificates. Without
    /// openssl on the host, a key counts as matching if the host has the staged certificate.
    /// </summary>
    /// <param name="staged">The member's files in the staging folder.</param>
    /// <param name="answer">The host's answer to the query of <see cref="MemberFilesChecker"/>.</param>
    public static IEnumerable<string> Missing(MemberTarget target, IReadOnlyList<PlannedFile> staged, HostAnswer answer)
    {
        return from certificate in staged
               let key = Path.ChangeExtension(certificate.RelativePath, ".key")
               where key != KubeadmCertificates.CaKeyFile && staged.All(file => file.RelativePath != key) && !IsOnHost(key, certificate)
               select key;

        bool IsOnHost(string key, PlannedFile certificate)
        {
            if (StateOf(key).Kind != PathKind.File)
            {
                return false;
            }

            if (certificate.Content is not { } pem)
            {
                return true;
            }

            return PlacedKey.Read(answer, PathOf(key)).PublicKey is { } found
                ? CertificateChecks.IsKeyOf(Encoding.UTF8.GetString(pem.Span), found)
                : StateOf(certificate.RelativePath).Sha256 == Sha256Sum.Of(pem.Span);
        }

        PathState StateOf(string file) => answer.State.Paths[PathOf(file)];

        string PathOf(string file) => target.Member.PathOf(target.Topology, file);
    }
}
