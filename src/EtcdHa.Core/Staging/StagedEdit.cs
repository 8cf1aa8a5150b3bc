using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Staging;

/// <summary>The files in the staging folder that are generated from the topology.</summary>
internal enum GeneratedFile
{
    Topology,
    KubeadmConfig,
    Manifest,
}

/// <summary>
/// A generated file that the operator has edited. Certificates and manifests are made from the topology alone, so such an edit must be
/// imported or discarded before a command uses or overwrites the file.
/// </summary>
/// <param name="Member">Null for the copy of the topology.</param>
/// <param name="Original">The text before the edit.</param>
internal sealed record StagedEdit(GeneratedFile Kind, EtcdMember? Member, string Path, string Original, string Text)
{
    private string Diff => TextDiff.Unified(Original, Text).TrimEnd('\n');

    /// <summary>Finds the edited files. A file that is only older than the topology is not edited.</summary>
    public static IReadOnlyList<StagedEdit> Find(EtcdTopology topology, string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        List<StagedEdit?> edits = [FindInTopology(folder, topology)];
        foreach (EtcdMember member in topology.Members)
        {
            edits.Add(FindInMember(folder, topology, member, GeneratedFile.KubeadmConfig, folder.KubeadmConfigPath(member)));
            edits.Add(FindInMember(folder, topology, member, GeneratedFile.Manifest, folder.ManifestPath(member)));
        }

        return [.. edits.OfType<StagedEdit>()];
    }

    /// <exception cref="EtcdStagingException"><c>StagedFileEdited</c>.</exception>
    public static void Refuse(EtcdTopology topology, string stagingPath)
    {
        if (Find(topology, stagingPath) is not [var first, ..] edits)
        {
            return;
        }

        // The same edit in the files of all members is shown once.
        IEnumerable<string> diffs = edits.GroupBy(edit => (edit.Kind, Lines: string.Join('\n', TextDiff.ChangedLines(edit.Diff))))
            .Select(same => $"{string.Join('\n', same.Select(edit => edit.Path))}\n{same.First().Diff}");
        CommandLine import = CommandText.WithStaging(topology, stagingPath, "New-EtcdKubeadmConfig", "-ImportEdits");

        // A topology in a variable would generate the files without the edits again.
        throw new EtcdStagingException(
            EtcdError.StagedFileEdited, (Message)string.Join('\n', diffs), CommandText.Assigned(topology, import, "Topology"))
        {
            Subject = first.Path,
        };
    }

    /// <summary>Returns the text of a generated file.</summary>
    public static string Generate(GeneratedFile kind, EtcdTopology topology, EtcdMember? member) => kind switch
    {
        GeneratedFile.KubeadmConfig => KubeadmConfigWriter.Write(topology, member!),
        GeneratedFile.Manifest => EtcdManifest.Write(topology, member!),
        _ => StagedTopology.Text(topology),
    };

    /// <summary>Replaces the edited file with the one that the topology generates.</summary>
    public void Overwrite(EtcdTopology topology, string stagingPath)
    {
        EtcdMember? member = topology.Members.FirstOrDefault(m => m.Name == Member?.Name);
        new StagingFolder(stagingPath).WriteGenerated(Path, Generate(Kind, topology, member));
    }

    private static StagedEdit? FindInTopology(StagingFolder folder, EtcdTopology topology)
    {
        string path = folder.TopologyPath;
        if (folder.Files.ReadEditable(path) is not { } text || folder.ReadOriginal(path) is not { } original || AreEqual(text, original))
        {
            return null;
        }

        // An operator may use this file as the topology. Its edits are then honored already.
        bool isHonored = TopologyFiles.TryLoad(path) is { } edited && TopologyComparison.AreEqual(edited, topology);
        return isHonored ? null : new(GeneratedFile.Topology, null, path, original, text);
    }

    private static StagedEdit? FindInMember(StagingFolder folder, EtcdTopology topology, EtcdMember member, GeneratedFile kind, string path)
    {
        string? original = folder.ReadOriginal(path);
        if (folder.Files.ReadEditable(path) is not { } text || AreEqual(text, original))
        {
            return null;
        }

        // An archive may have dropped the hidden copy. Until the cluster has started, the file is then what the staged topology generates.
        // Later commands leave older files in place, so a difference no longer shows an edit.
        EtcdTopology staged = original is null ? StagedTopology.Find(folder.Path) ?? topology : topology;
        if (original is null && staged.ClusterId is not null)
        {
            return null;
        }

        EtcdMember stagedMember = staged.Members.FirstOrDefault(m => m.Name == member.Name) ?? member;
        return IsGenerated(kind, topology, member, text) || IsGenerated(kind, staged, stagedMember, text)
            ? null
            : new(kind, member, path, original ?? Generate(kind, staged, stagedMember), text);
    }

    private static bool IsGenerated(GeneratedFile kind, EtcdTopology topology, EtcdMember member, string text)
    {
        bool hasShortForm = kind == GeneratedFile.KubeadmConfig && KubeadmConfigWriter.CanOmitInitConfiguration(topology);
        return AreEqual(text, Generate(kind, topology, member))
            || (hasShortForm && AreEqual(text, KubeadmConfigWriter.Write(topology, member, clusterConfigurationOnly: true)));
    }

    // An editor may add a byte order mark, or change the line endings.
    private static bool AreEqual(string text, string? other)
        => text.TrimStart('\uFEFF').ReplaceLineEndings("\n").TrimEnd() == other?.TrimEnd();
}
