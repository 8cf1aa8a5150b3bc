using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>Describes the contents of a staging folder.</summary>
internal static class StagingContent
{
    /// <summary>Returns a summary of a staging folder's contents.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: the path is not a staging folder.</exception>
    public static EtcdStaging Of(string stagingPath)
    {
        EtcdTopology topology = TopologyStore.ReadStaged(stagingPath);
        var folder = new StagingFolder(stagingPath);
        (EtcdMember Member, string Name)[] leaves =
            [.. topology.Members.SelectMany(member => KubeadmCertificates.LeafNames.Select(name => (member, name)))];
        return new EtcdStaging
        {
            Topology = topology,
            StagingPath = folder.Path,
            HasCaKey = folder.Files.Exists(folder.CaKeyPath),
            HasMemberKeys = leaves.Any(leaf => folder.Files.Exists(folder.KeyPath(leaf.Member, leaf.Name))),
            Snapshots = folder.Snapshots.List(),
            NotAfter = leaves.Select(leaf => EndOf(folder.CertificatePath(leaf.Member, leaf.Name))).Min(),
            CaNotAfter = EndOf(folder.CaCertificatePath),
        };

        DateTimeOffset? EndOf(string path) => folder.Files.ReadText(path) is { } pem ? CertificateChecks.NotAfterOf(pem) : null;
    }

    /// <summary>
    /// Returns the status of the CA certificate and of the given members' certificates in the staging folder. Missing files are skipped. No
    /// private key is read.
    /// </summary>
    /// <param name="place">A template with the properties that all results share, such as the path of the staging folder. Each result
    /// starts as a copy of this template.</param>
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
