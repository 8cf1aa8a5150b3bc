namespace EtcdHa.Core.Tests.Stored;

public sealed class StoredLayoutTests
{
    [Fact]
    public void Every_stored_file_belongs_to_an_example_that_a_test_opens()
    {
        string[] kinds = [StoredExample.Topologies, StoredExample.Staging, StoredExample.Backups, StoredExample.Hosts, StoredExample.Objects];
        string[] examples = [.. kinds.SelectMany(StoredExample.Names)];

        IEnumerable<string> others = Directory.GetFiles(StoredExample.Root, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(StoredExample.Root, file).Replace('\\', '/'))
            .Where(file => Path.GetFileName(file) != "README.md")
            .Where(file => !examples.Any(example => file == example + ".txt" || file.StartsWith(example + "/", StringComparison.Ordinal)));

        Assert.Empty(others);
    }
}
