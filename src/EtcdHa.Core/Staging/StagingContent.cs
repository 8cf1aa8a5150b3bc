using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>Describes the contents of a staging folder.</summary>
internal static class StagingContent
{
    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: the path is not a staging folder.</exception>
    public static bool HasMemberKeys(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        return StagedTopology.Read(stagingPath).Members.Any(
            member => KubeadmCertificates.LeafNames.Any(name => folder.Files.Exists(folder.KeyPath(member, name))));
    }

    /// <summary>
    /// Returns the status of the CA certificate and the members' certificates. Missing files are skipped, and no key is read.
    /// </summary>
    /// <param name="place">The template for all results, with shared properties such as the staging path.</param>
    public static IEnumerable<EtcdCertificateStatus> Certificates(
        EtcdCertificateStatus place, IEnumerable<EtcdMember> members, CertificateReview review)
    {
        var folder = new StagingFolder(place.StagingPath!);
        string? ca = folder.Files.ReadText(folder.CaCertificatePath);
        if (ca is not null)
        {
            yield return review.Of(place with { Path = folder.CaCertificatePath }, ca, null, null);
        }

        foreach (EtcdMember member in members)
        {
            foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(place.Topology, member))
            {
                string path = folder.CertificatePath(member, profile.Name);
                if (folder.Files.ReadText(path) is { } pem)
                {
                    yield return review.Of(place with { Member = member, Name = profile.Name, Path = path }, pem, ca, profile);
                }
            }
        }
    }
}
