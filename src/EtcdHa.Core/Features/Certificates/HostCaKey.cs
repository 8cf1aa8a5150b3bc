using System.Security.Cryptography;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Certificates;

/// <summary>Verifies that a host has the staged CA key. The topology's caKeyHost only says where the key should be.</summary>
internal static class HostCaKey
{
    /// <summary>Returns the public half of the staged CA key if the member's host has that key; otherwise null.</summary>
    /// <exception cref="EtcdHaException">The host cannot be queried.</exception>
    public static async Task<CertificateKey?> FindAsync(
        ClusterHosts hosts, EtcdTopology topology, EtcdMember member, StagingFolder folder, CancellationToken cancellationToken)
    {
        if (folder.Files.Read(folder.CaKeyPath) is not { } pem)
        {
            return null;
        }

        string checksum = Sha256Sum.Of(pem);
        var key = CertificateKey.FromPem(pem);
        CryptographicOperations.ZeroMemory(pem);
        IEnumerable<string> certificates = Pem.Certificates(folder.Files.ReadText(folder.CaCertificatePath) ?? "")
            .Select(der => Pem.Write(Pem.Certificate, der)).Where(certificate => CertificateChecks.IsKeyOf(certificate, key));

        // A host without openssl cannot sign, and must have the very same file.
        string path = member.PathOf(topology, KubeadmCertificates.CaKeyFile);
        HostQuery<bool?> signs = PlacedKey.IsKeyOfQuery(path, string.Concat(certificates));
        HostQuery<bool> hasKey = new("", answer => answer.Of(signs) ?? answer.State.Paths[path].Sha256 == checksum)
        {
            Items = [new PendingFileItem(path, "", 0)],
            Needs = [signs],
        };
        HostSession session = await hosts.OpenUnlessSilentAsync(member, cancellationToken);
        return await session.QueryAsync(hasKey, cancellationToken) ? key : null;
    }
}
