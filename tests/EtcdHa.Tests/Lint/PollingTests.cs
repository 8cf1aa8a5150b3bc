namespace EtcdHa.Tests.Lint;

/// <summary>Code that waits for a state uses <c>Poll</c>.</summary>
public sealed class PollingTests
{
    // The transport retries faults with its own back-off. These files pause once, or for the duration of one request.
    private static readonly string[] Allowed =
    [
        "Cluster/Etcd/EtcdHealthClient.cs", "Cluster/Quorum/ClusterObserver.cs", "Features/Maintenance/ClusterMeasurement.cs",
        "Features/Maintenance/Defragmentation.cs", "Host/Poll.cs",
    ];

    [Fact]
    public void Only_the_listed_files_call_Task_Delay() => Assert.Equal(
        Allowed,
        CoreFolders.Sources.Where(source => !source.File.StartsWith("Transport/", StringComparison.Ordinal))
            .Where(source => source.Code.Contains("Task.Delay", StringComparison.Ordinal)).Select(source => source.File).Order(StringComparer.Ordinal));
}
