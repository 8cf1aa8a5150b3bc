using System.Reflection;

namespace EtcdHa.Testing;

/// <summary>A temporary copy of one example in <c>tests/Stored</c>, which a released version has written.</summary>
internal sealed class StoredExample : IDisposable
{
    public const string Topologies = "topologies";
    public const string Staging = "staging";
    public const string Backups = "backups";
    public const string Hosts = "hosts";
    public const string Objects = "objects";

    public static readonly string Root = Path.Combine(
        typeof(StoredExample).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "RepositoryRoot").Value!,
        "tests",
        "Stored");

    // A salvage writes these files for the operator. EtcdHa never reads them.
    private static readonly string[] NeverRead = ["findings.csv", "doubts.csv"];

    private StoredExample(string name, IEnumerable<string> files)
    {
        foreach (string file in files)
        {
            string copy = Path.Combine(Folder, file);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(Path.Combine(Root, name, file), copy);

            // Git does not keep the modes that protect private keys.
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(copy, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("etcdha-").FullName;

    /// <summary>Returns the examples of one kind from all releases, such as <c>0.1.0/backups/gzip</c>.</summary>
    public static IEnumerable<string> Names(string kind) =>
        from release in Directory.GetDirectories(Root)
        from example in Directory.GetDirectories(Path.Combine(release, kind))
        select Path.GetRelativePath(Root, example).Replace('\\', '/');

    public static StoredExample Copy(string name) => new(name, FilesOf(name));

    /// <summary>Requires that the reader returns every value in the example's text file, and that it needs every file for that.</summary>
    /// <remarks>The reader gets the folder of a temporary copy.</remarks>
    public static async Task RequireCompleteAsync(string name, Func<string, Task<object>> read)
    {
        string[] files = FilesOf(name);
        string[] actual = await ReadAsync(name, files, read);
        string path = Path.Combine(Root, name + ".txt");

        // An approval only adds the values of a new example. Otherwise, it would accept the loss of a value.
        if (Approval.IsUpdating && !File.Exists(path))
        {
            File.WriteAllText(path, string.Join('\n', actual) + "\n");
        }

        string[] expected = File.ReadAllLines(path);
        string[] lost = [.. expected.Except(actual)];
        Assert.True(lost.Length == 0, $"These values of tests/Stored/{name} are no longer read:\n{string.Join('\n', lost)}");

        foreach (string file in files.Where(file => !NeverRead.Contains(Path.GetFileName(file))))
        {
            string[] withoutFile = [];
            Exception? error = await Record.ExceptionAsync(async () => withoutFile = await ReadAsync(name, files.Except([file]), read));
            bool isNeeded = error is not null || expected.Except(withoutFile).Any();
            Assert.True(isNeeded, $"No value in tests/Stored/{name}.txt depends on the file {file}.");
        }
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    private static async Task<string[]> ReadAsync(string name, IEnumerable<string> files, Func<string, Task<object>> read)
    {
        using var copy = new StoredExample(name, files);
        return [.. ValueLines.Of(await read(copy.Folder), copy.Folder)];
    }

    private static string[] FilesOf(string name)
    {
        string folder = Path.Combine(Root, name);
        return [.. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(folder, file))];
    }
}
