using System.Management.Automation;
using System.Management.Automation.Runspaces;

namespace EtcdHa.HelpBuilder;

/// <summary>
/// Generates the module's help: <c>en-US/</c>, <c>docs/cmdlets/</c>, and the reference pages for errors, findings and the topology. The
/// sources are the built cmdlets and their XML comments, the pages in <c>docs/</c>, Errors.resx, Runbooks.cs and the topology's JSON
/// schema. The other classes of this project read those sources, or write one kind of page.
/// </summary>
internal static class HelpFiles
{
    private static readonly string[] GeneratedFolders = ["en-US/", CmdletPages.Folder];

    /// <summary>Returns the text of each file, by its path from the root of the repository.</summary>
    /// <param name="root">The root folder of the repository. The module must already have been built.</param>
    /// <param name="comments">The folder that contains the compiler's XML documentation files, EtcdHa.xml and EtcdHa.Model.xml.</param>
    public static IReadOnlyDictionary<string, string> Generate(string root, string comments)
    {
        XmlComments texts = XmlComments.Load(Path.Combine(comments, "EtcdHa.xml"), Path.Combine(comments, "EtcdHa.Model.xml"));
        DocPage[] references =
        [
            ErrorPage.Write(Path.Combine(root, "src/EtcdHa.Model/Errors/Errors.resx")),
            FindingPage.Write(Path.Combine(root, "src/EtcdHa.Core/Status/Advice/Runbooks.cs"), texts, DocSet.Load(root)),
            TopologyPage.Write(Path.Combine(root, "src/EtcdHa.Core/Configuration/Topology/etcd-topology.schema.json")),
        ];
        var docs = DocSet.Load(root, references);
        CmdletHelp[] cmdlets = [.. Cmdlets(root).Select(cmdlet => new CmdletHelp(cmdlet, texts, docs))];
        (string Path, string Text)[] files =
        [
            ("en-US/EtcdHa.dll-Help.xml", MamlWriter.Write(cmdlets)),
            .. references.Select(page => (page.Path, page.Markdown)),
            .. docs.Topics.Select(page => ($"en-US/{page.Topic}.help.txt", AboutTopic.Write(page, docs))),
            .. new CmdletPages(cmdlets, docs).Write(),
        ];
        return files.ToDictionary();
    }

    /// <summary>Returns the generated files whose cmdlet or page no longer exists.</summary>
    public static string[] Obsolete(string root, IReadOnlyDictionary<string, string> generated) =>
    [
        .. GeneratedFolders
            .SelectMany(folder => new DirectoryInfo(Path.Combine(root, folder)).EnumerateFiles().Select(file => folder + file.Name))
            .Except(generated.Keys),
    ];

    // The syntax comes from PowerShell's own description of the built module, so it always matches the real parameters.
    private static IEnumerable<CmdletInfo> Cmdlets(string root)
    {
        using var shell = PowerShell.Create(InitialSessionState.CreateDefault2());
        shell.AddCommand("Import-Module")
            .AddParameter("Name", Path.Combine(root, "EtcdHa.psd1")).AddParameter("ErrorAction", "Stop").Invoke();
        shell.Commands.Clear();
        return [.. shell.AddCommand("Get-Command").AddParameter("Module", "EtcdHa").AddParameter("CommandType", CommandTypes.Cmdlet)
            .Invoke<CmdletInfo>().OrderBy(cmdlet => cmdlet.Name, StringComparer.Ordinal)];
    }
}
