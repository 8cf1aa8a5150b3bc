using System.Management.Automation;
using EtcdHa.Errors;
using EtcdHa.Paths;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Paths;

/// <summary>Writes what FilePaths resolves a path to.</summary>
[Cmdlet(VerbsDiagnostic.Resolve, "TestPath")]
public sealed class ResolveTestPathCommand : PSCmdlet
{
    [Parameter(Position = 0, Mandatory = true)]
    public string Path { get; set; } = "";

    [Parameter]
    public SwitchParameter Literal { get; set; }

    [Parameter]
    public SwitchParameter New { get; set; }

    protected override void ProcessRecord()
    {
        try
        {
            WriteObject(New ? FilePaths.New(this, Path) : FilePaths.Existing(this, Path, Literal), enumerateCollection: true);
        }
        catch (EtcdHaException e)
        {
            WriteError(ErrorRecords.From(e, Path));
        }
    }
}

public sealed class FilePathsTests : IDisposable
{
    private readonly PowerShellSession _session = new(import: false, typeof(ResolveTestPathCommand));
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-paths-");

    public FilePathsTests()
    {
        foreach (string file in new[] { "a.yaml", "b.yaml", "odd[1].yaml", "odd1.yaml", "dir[1]/a.db", "dir1/b.db" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder.FullName, file))!);
            File.WriteAllText(Path.Combine(_folder.FullName, file), "");
        }

        _session.Runspace.SessionStateProxy.Path.SetLocation(_folder.FullName);
    }

    public void Dispose()
    {
        _session.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("a.yaml", "a.yaml")]
    [InlineData("./?.yaml", "a.yaml b.yaml")]
    [InlineData("odd[1].yaml -Literal", "odd[1].yaml")]
    [InlineData("odd[1].yaml", "odd[1].yaml")]
    [InlineData("odd[0-9].yaml", "odd1.yaml")]
    [InlineData("'odd`[1`].yaml'", "odd[1].yaml")]
    [InlineData("dir[1]", "dir[1]")]
    [InlineData("dir[1]/*.db", "dir[1]/a.db")]
    [InlineData("dir[0-9]/*.db", "dir1/b.db")]
    [InlineData("new/staging/ -New", "new/staging")]
    [InlineData("odd[2] -New", "odd[2]")]
    public void A_relative_path_is_resolved_against_the_PowerShell_location(string arguments, string expected) => Assert.Equal(
        expected.Split(' ').Select(name => Path.GetFullPath(name, _folder.FullName)),
        _session.Invoke("Resolve-TestPath " + arguments).RequireNoErrors().As<string>());

    [Theory]
    [InlineData("c.yaml", "PathNotFound")]
    [InlineData("c*.yaml", "PathNotFound")]
    [InlineData("c[", "PathNotFound")]
    [InlineData("dir[1]/b.db", "PathNotFound")]
    [InlineData("c.yaml -Literal", "PathNotFound")]
    [InlineData("variable:x -New", "PathNotFileSystem")]
    [InlineData("env:PATH", "PathNotFileSystem")]
    [InlineData("nodrive:/x", "PathNotFileSystem")]
    [InlineData("nodrive:/x -New", "PathNotFileSystem")]
    public void A_missing_path_or_a_path_outside_the_file_system_is_refused(string arguments, string id) =>
        Assert.StartsWith(id + ",", Assert.Single(_session.Invoke("Resolve-TestPath " + arguments).Errors).FullyQualifiedErrorId);
}
