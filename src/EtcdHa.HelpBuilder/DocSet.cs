namespace EtcdHa.HelpBuilder;

/// <summary>The Markdown pages in the <c>docs/</c> folder, except for the cmdlet reference pages.</summary>
internal sealed class DocSet(IReadOnlyList<DocPage> pages)
{
    public IEnumerable<DocPage> Topics => pages.Where(page => page.Topic is not null);

    /// <summary>The pages in <paramref name="generated"/> replace their files on disk, which may be outdated.</summary>
    public static DocSet Load(string root, params DocPage[] generated)
    {
        IEnumerable<DocPage> files = Directory.EnumerateFiles(Path.Combine(root, "docs"), "*.md", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(root, file).Replace('\\', '/'))
            .Where(path => !path.StartsWith(CmdletPages.Folder, StringComparison.Ordinal))
            .Select(path => new DocPage(path, File.ReadAllText(Path.Combine(root, path)).ReplaceLineEndings("\n")));
        return new([.. generated.UnionBy(files, page => page.Path)]);
    }

    public DocPage? Find(string path) => pages.FirstOrDefault(page => page.Path == path);

    /// <summary>Returns a page's about topic or cmdlet name, or its path if the page is not part of the PowerShell help.</summary>
    public string HelpName(string path) => path switch
    {
        CmdletPages.Index => "Get-Command -Module EtcdHa",
        _ when path.StartsWith(CmdletPages.Folder, StringComparison.Ordinal) => Path.GetFileNameWithoutExtension(path),
        _ => Find(path)?.Topic ?? path,
    };
}
