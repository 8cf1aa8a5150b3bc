using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>The certificates found on the hosts of a running cluster.</summary>
/// <param name="CaPem">The text of the CA file.</param>
/// <param name="MemberCertificates">The members' certificates in PEM format. The outer dictionary is keyed by member name. The inner
/// dictionary is keyed by the certificate's file name without extension, such as <c>etcd/server</c>.</param>
internal sealed record ImportedCertificates(
    string CaPem, IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> MemberCertificates)
{
    /// <summary>The CA key as read from its host, or null if it was not copied. The caller must zero the bytes.</summary>
    public byte[]? CaKey { get; init; }
}

/// <summary>
/// Creates the staging folder for a cluster that Import-EtcdCluster takes over. The members' private keys are not copied from their hosts.
/// </summary>
internal static class ImportedStaging
{
    /// <summary>Throws unless the staging folder is empty or was created by an earlier Import-EtcdCluster.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFolderNotEmpty</c>.</exception>
    public static void RequireEmptyOrImported(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        bool isImported = folder.Files.Exists(folder.TopologyPath) && !StagingContent.Of(stagingPath).HasMemberKeys;
        if (!isImported && folder.Files.Entries(folder.Path).Any())
        {
            throw new EtcdStagingException(EtcdError.StagingFolderNotEmpty, folder.Path);
        }
    }

    /// <summary>Writes the staging folder. Files whose content is unchanged are not rewritten.</summary>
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
                if (certificates.MemberCertificates.GetValueOrDefault(member.Name)?.GetValueOrDefault(name) is { } pem)
                {
                    folder.Files.WriteText(folder.CertificatePath(member, name), pem);
                }
            }
        }
    }
}
