using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine.Collect;

/// <summary>The part of <see cref="FactCollector"/> that reads the staging folder.</summary>
internal static class StagingReader
{
    /// <param name="renamed">A member whose rename may have been interrupted; otherwise null.</param>
    public static StagedFacts Read(EtcdTopology topology, string stagingPath, EtcdMember? renamed)
    {
        EtcdTopology? staged = StagedTopology.Find(stagingPath);
        var folder = new StagingFolder(stagingPath);
        return new(stagingPath)
        {
            Topology = staged,
            TopologyPath = folder.TopologyPath,
            Record = folder.Record,
            SeenSettings = SeenSettings.Read(folder),
            LostHosts = LostHost.ParseLines(folder.Files.ReadText(folder.LostHostsPath)),
            RestoreSource = folder.RestoreSource is { } source && File.Exists(source.Path) ? source : null,
            CaPath = folder.CaCertificatePath,
            CaKeyPath = folder.CaKeyPath,
            HasCaKey = File.Exists(folder.CaKeyPath),
            IsRotatingCa = new StagedRotation(folder).CurrentPhase is not null,
            WasLockedOut = new StagedRotation(folder).WasLockedOut,
            Ca = StagedMember.ReadCa(folder),
            Leaves = (from member in topology.Members
                      from name in KubeadmCertificates.LeafNames
                      let certificate = StagedMember.ReadCertificate(folder, folder.CertificatePath(StagedAs(member), name))
                      where certificate is not null
                      select KeyValuePair.Create((member.Name, name), certificate)).ToDictionary(),
        };

        // After an interrupted rename, the newest certificates may already be staged under the new name.
        EtcdMember StagedAs(EtcdMember member)
        {
            if (member.Name != renamed?.Name)
            {
                return member;
            }

            EtcdMember? newName = staged?.Members.FirstOrDefault(m => m.Address == member.Address);
            return newName is not null && folder.MissingCertificates(newName).Count == 0 ? newName : member;
        }
    }
}
