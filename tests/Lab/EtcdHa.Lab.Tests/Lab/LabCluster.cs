using System.Runtime.Versioning;
using Xunit.Sdk;
using Xunit.v3;

[assembly: Parallelization(Mode = ParallelMode.None)]
[assembly: SupportedOSPlatform("linux")]

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>The tests that share one cluster.</summary>
[CollectionDefinition]
public sealed class SharedCluster : ICollectionFixture<LabCluster>;

/// <summary>The cluster that most tests share. It is built once with the guide's steps on clean hosts, and removed afterwards.</summary>
public sealed class LabCluster : IDisposable
{
    private readonly DirectoryInfo? _folder;
    private readonly GuideRun? _built;

    public LabCluster()
    {
        if (!LabEnvironment.IsUp)
        {
            return;
        }

        LabEnvironment.Reset();
        Hosts = LabEnvironment.Hosts();
        _folder = Directory.CreateTempSubdirectory("etcdha-lab-");
        try
        {
            _built = GuideRun.Run(Hosts, Staging);
        }
        catch
        {
            _folder.Delete(recursive: true);
            throw;
        }
    }

    /// <summary>infra0, infra1, infra2.</summary>
    internal IReadOnlyList<LabHost> Hosts { get; } = [];

    /// <summary>The results of the first build.</summary>
    internal GuideRun Built => _built ?? throw new InvalidOperationException("There is no lab.");

    internal EtcdTopology Topology => Built.Topology;

    /// <summary>A temporary folder for the tests' own files.</summary>
    internal string Folder => _folder!.FullName;

    internal string Staging => Path.Combine(Folder, "staging");

    /// <summary>Resets the hosts, so that the lab is ready for another cluster.</summary>
    public void Dispose()
    {
        if (_folder is not null)
        {
            _folder.Delete(recursive: true);
            LabEnvironment.Reset();
        }
    }
}
