using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>The certificates of a cluster that runs, as they are on its hosts.</summary>
/// <param name="CaPem">The CA's file.</param>
/// <param name="OfMembers">By member and kubeadm's base name.</param>
internal sealed record ImportedCertificates(
    string CaPem, IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> OfMembers)
{
    /// <summary>The CA's key, as its host has it; null: it stays there. The caller clears it.</summary>
    public byte[]? CaKey { get; init; }
}

/// <summary>The staging folder of a cluster that others built. Its members' keys stay on their hosts.</summary>
internal static class ImportedStaging
{
    /// <summary>Refuses a folder that holds something else than what was imported before.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFolderUsed</c>.</exception>
    public static void RequireFree(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        bool isImported = folder.Files.Exists(folder.TopologyPath) && !StagingContent.Of(stagingPath).HasMemberKeys;
        if (!isImported && folder.Files.Entries(folder.Path).Any())
        {
            throw new EtcdStagingException(EtcdError.StagingFolderUsed, folder.Path);
        }
    }

    /// <summary>Writes it; the same bytes stay untouched.</summary>
    public static void Write(EtcdTopology topology, string stagingPath, ImportedCertificates certificates)
    {
        var folder = new StagingFolder(stagingPath);
        StagedTopology.Write(topology, stagingPath);
        if (certificates.CaKey is { } key)
        {
            folder.Files.Write(folder.CaKeyPath, key, secret: true, replace: true);
        }

        folder.Files.WriteText(folder.CaCertificatePath, certificates.CaPem);
        foreach (EtcdMember member in topology.Members)
        {
            folder.WriteKubeadmConfig(member, KubeadmConfigWriter.Write(topology, member));
            folder.Files.WriteText(folder.CertificatePath(member, KubeadmCertificates.CaName), certificates.CaPem);
            foreach (string name in KubeadmCertificates.LeafNames)
            {
                if (certificates.OfMembers[member.Name].TryGetValue(name, out string? pem))
                {
                    folder.Files.WriteText(folder.CertificatePath(member, name), pem);
                }
            }
        }
    }
}
