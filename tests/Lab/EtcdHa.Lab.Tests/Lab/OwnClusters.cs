namespace EtcdHa.Lab.Tests.Lab;

/// <summary>The tests that build their own cluster. They run one at a time on the same hosts.</summary>
[CollectionDefinition]
public sealed class OwnCluster : ICollectionFixture<OwnClusters>;

/// <summary>Holds the staging folders of these tests, and resets the hosts at the end.</summary>
public sealed class OwnClusters : IDisposable
{
    private readonly DirectoryInfo? _folder = LabEnvironment.IsUp ? Directory.CreateTempSubdirectory("etcdha-lab-") : null;

    /// <summary>Resets the hosts, and returns the path of a staging folder that does not exist yet.</summary>
    internal string Reset()
    {
        LabEnvironment.Reset();
        return Path.Combine(_folder!.FullName, Path.GetRandomFileName());
    }

    public void Dispose()
    {
        if (_folder is not null)
        {
            _folder.Delete(recursive: true);
            LabEnvironment.Reset();
        }
    }
}

/// <summary>Hosts without a cluster, reset once for a class whose tests undo what they change.</summary>
public sealed class EmptyHosts(OwnClusters clusters)
{
    /// <summary>A staging folder that does not exist.</summary>
    internal string Staging { get; } = LabEnvironment.IsUp ? clusters.Reset() : "";
}
