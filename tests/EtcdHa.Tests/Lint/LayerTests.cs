using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>The source follows the layout in ARCHITECTURE.md.</summary>
public sealed partial class LayerTests
{
    [Fact]
    public void Every_file_of_the_core_is_in_a_known_folder_and_in_the_namespace_of_that_folder() => Assert.All(CoreFolders.Sources, source =>
    {
        Assert.Equal(source.File[..source.File.LastIndexOf('/')].Replace('/', '.'), source.Namespace);
        Assert.NotEqual(-1, CoreFolders.IndexOf(source.Namespace));
    });

    [Fact]
    public void No_folder_uses_a_later_one() => Assert.Empty(
        from reference in CoreFolders.References()
        where CoreFolders.IndexOf(reference.Used) > CoreFolders.IndexOf(reference.Namespace)
        select $"{reference.File} uses {reference.Used}");

    [Theory]
    [InlineData("src/EtcdHa/Commands")]
    [InlineData("src/EtcdHa.Model", "Errors")]
    [InlineData("tests/EtcdHa.Core.Tests/Features")]
    [InlineData("tests/EtcdHa.Tests/Commands")]
    [InlineData("tests/Lab/EtcdHa.Lab.Tests", "Lab", "Runbooks", "Sequences")]
    public void The_other_projects_name_their_folders_after_a_feature_or_a_layer(string path, params string[] own)
    {
        IEnumerable<string> names = CoreFolders.Order.Select(folder => folder.Replace("Features/", "", StringComparison.Ordinal).Split('/')[0]);

        Assert.Empty(Directory.EnumerateDirectories(Path.Combine(BuiltModule.Root, path)).Select(Path.GetFileName).Except([.. names, "bin", "obj", .. own]));
    }

    [Fact]
    public void The_document_lists_the_folders_in_their_order() => Assert.Equal(
        CoreFolders.Order,
        from row in Row().Matches(File.ReadAllText(Path.Combine(BuiltModule.Root, "ARCHITECTURE.md")))
        from folder in row.Groups[2].Value.Split(", ")
        select $"{row.Groups[1].Value}/{folder}".TrimEnd('/'));

    // A row of the table of layers: the layer, and its ordered folders.
    [GeneratedRegex(@"^\| `(\w+)/` \| ([\w, ]*?) ?\|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
