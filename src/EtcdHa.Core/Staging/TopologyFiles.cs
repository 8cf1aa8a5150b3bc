using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Staging;

/// <summary>Reads, edits and exports one topology file. <see cref="TopologyResolver"/> decides between the copies of a topology.</summary>
internal static class TopologyFiles
{
    /// <summary>Reads a topology file. Relative paths in the file are resolved against the file's folder.</summary>
    /// <exception cref="EtcdTopologyException">The file is not a valid topology, and the error gives the line and column of the problem. If
    /// the file cannot be read at all, the error ID is <c>TopologyFileUnreadable</c>.</exception>
    public static EtcdTopology Load(string path) => Parse(WorkstationFile.Read(path), path);

    /// <summary>Checks whether a topology's file has got nothing since it was read, apart from what an export keeps.</summary>
    /// <param name="file">The file's present topology.</param>
    public static bool IsUnchangedSince(EtcdTopology topology, EtcdTopology file)
    {
        if (topology is not { Path: { } path, FileText: { } text } || path != file.Path)
        {
            return false;
        }

        EtcdTopology then = TopologyResolver.ResolveExported(TopologyRules.Validate(Parse(text, path)).Topology, file);
        return TopologyFile.Write(Exported(then)) == TopologyFile.Write(Exported(file));
    }

    private static EtcdTopology Parse(string text, string path) => At(path, TopologyFile.Read(text, path)) with { FileText = text };

    // Sets the topology's Path, and resolves its relative paths against the file's folder.
    private static EtcdTopology At(string path, EtcdTopology topology)
    {
        string folder = Path.GetDirectoryName(path) ?? "";
        return MapPaths(topology, Absolute) with { Path = path };

        string Absolute(string file)
        {
            // The last two are YAML's \L and \P.
            if (file.Any(c => char.IsControl(c) || c is '\u2028' or '\u2029'))
            {
                throw new EtcdTopologyException(EtcdError.TopologyFilePathInvalid, path, YamlText.Quoted(file));
            }

            return file.StartsWith('~') ? file : Path.GetFullPath(file, folder);
        }
    }

    // Files in the same git repository, such as SSH keys, get relative paths with forward slashes, so that the topology works in any
    // checkout on any operating system. Outside a repository, only files under the topology's folder do.
    private static string TextAt(string path, EtcdTopology topology)
    {
        string folder = Path.GetDirectoryName(path)!;
        string? repository = folder;
        while (repository is not null && !Path.Exists(Path.Combine(repository, ".git")))
        {
            repository = Path.GetDirectoryName(repository);
        }

        return TopologyFile.Write(MapPaths(topology, file => IsInside(repository ?? folder, file) ? Relative(folder, file) : file));

        static bool IsInside(string root, string file) => Path.IsPathFullyQualified(file)
            && Path.GetPathRoot(file)!.Equals(Path.GetPathRoot(root), StringComparison.OrdinalIgnoreCase)
            && Relative(root, file).StartsWith("./", StringComparison.Ordinal);

        // The prefix "./" keeps a file named "none" from being read as the keyword, and "~key" as a home directory.
        static string Relative(string from, string file)
        {
            string relative = Path.GetRelativePath(from, file).Replace(Path.DirectorySeparatorChar, '/');
            return relative.StartsWith("../", StringComparison.Ordinal) ? relative : "./" + relative;
        }
    }

    /// <summary>Returns the topology with a function applied to each path of an SSH file on the workstation.</summary>
    private static EtcdTopology MapPaths(EtcdTopology topology, Func<string, string> map)
    {
        IReadOnlyList<string>? Map(IReadOnlyList<string>? files) => files?.Select(map).ToArray();

        string? MapUnlessNone(string? file) => file switch
        {
            null => null,
            _ when file.Equals("none", StringComparison.OrdinalIgnoreCase) => "none",
            _ => map(file),
        };

        // "SSH_AUTH_SOCK" and "$NAME" are not paths.
        string? MapAgent(string? agent) => agent is "SSH_AUTH_SOCK" or ['$', ..] ? agent : MapUnlessNone(agent);
        T MapOptions<T>(T ssh)
            where T : EtcdSshOptions
        {
            EtcdSshOptions options = ssh;
            return (T)(options with
            {
                IdentityFile = Map(ssh.IdentityFile),
                CertificateFile = Map(ssh.CertificateFile),
                IdentityAgent = MapAgent(ssh.IdentityAgent),
                KnownHostsFile = Map(ssh.KnownHostsFile),
                JumpHost = ssh.JumpHost?.Select(MapTarget).ToArray(),
            });
        }

        EtcdSshTarget MapTarget(EtcdSshTarget target) => MapOptions(target) with { ConfigFile = MapUnlessNone(target.ConfigFile) };
        return topology with
        {
            Ssh = MapOptions(topology.Ssh),
            ControlPlane = topology.ControlPlane?.Select(MapTarget).ToArray(),
            Members = [.. topology.Members.Select(m => m with { Ssh = m.Ssh is null ? null : MapTarget(m.Ssh) })],
        };
    }

    /// <summary>
    /// Edits a topology file in place. Only changed values are edited. Comments, key order, quoting, relative paths, line endings, byte
    /// order mark and file mode are preserved.
    /// </summary>
    /// <param name="change">Receives the topology as <see cref="Load"/> returns it.</param>
    /// <exception cref="EtcdTopologyException">The file cannot be read as a topology.</exception>
    /// <exception cref="EtcdStagingException"><c>TopologyFileUnwritable</c>: the file could not be edited, and was left
    /// unchanged.</exception>
    public static void Edit(string path, Func<EtcdTopology, EtcdTopology> change)
    {
        string text = WorkstationFile.Read(path);
        EtcdTopology old = At(path, TopologyFile.Read(text, path));
        EtcdTopology desired = change(old);

        // First rewrite only the changed values. If that fails, also rewrite unchanged values in EtcdHa's own notation.
        string edited = TryEdit(Tree(old)) ?? TryEdit(YamlTree.Parse(text))
            ?? throw new EtcdStagingException(EtcdError.TopologyFileUnwritable, path, "the file's YAML layout cannot be edited in place");
        WorkstationFile.WriteAtomically(path, edited, keepEncoding: true);

        string? TryEdit(YamlTree before)
        {
            try
            {
                string result = YamlEditor.Apply(text, before, Tree(desired));
                EtcdTopology read = At(path, TopologyFile.Read(result, path));
                return TopologyFile.Write(read) == TopologyFile.Write(At(path, desired)) ? result : null;
            }
            catch (Exception e) when (e is YamlTreeException or EtcdTopologyException)
            {
                return null;
            }
        }

        // A default kubeadmApiVersion is normally omitted. Keep it if the file has the field, so that the edit does not delete it.
        YamlTree Tree(EtcdTopology topology)
        {
            string yaml = TextAt(path, topology);
            if (old.KubeadmApiVersion is not null && topology.KubeadmApiVersion is { } api
                && KubeadmApiVersions.NonDefault(topology) is null)
            {
                yaml += $"kubeadmApiVersion: {api}\n";
            }

            return YamlTree.Parse(yaml);
        }
    }

    /// <summary>Returns null if the file is missing or is not a valid topology.</summary>
    public static EtcdTopology? TryLoad(string path)
    {
        try
        {
            return TopologyRules.Validate(Load(path)).Topology;
        }
        catch (EtcdTopologyException)
        {
            return null;
        }
    }

    public static EtcdTopology? TryLoadFileOf(EtcdTopology topology) => topology.Path is null ? null : TryLoad(topology.Path);

    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: the file cannot be read.</exception>
    public static KubeadmConfigText LoadKubeadmConfig(string path) =>
        new(path, WorkstationFile.Read(path));

    /// <summary>
    /// Writes a topology file atomically. An equivalent file is not changed, and a different topology is edited in place.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>FileAlreadyExists</c>: the file exists with different content, and
    /// <paramref name="replace"/> is false. <c>TopologyFileUnwritable</c>: the file cannot be written.</exception>
    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: the existing file cannot be read for comparison.</exception>
    public static void Export(EtcdTopology topology, string path, bool withSchema, bool replace)
    {
        topology = Exported(topology);
        if (TryLoad(path) is not { } existing)
        {
            WorkstationFile.Write(TextAt(path, topology), path, replace);
        }
        else if (TopologyFile.Write(Exported(existing)) != TopologyFile.Write(At(path, topology)))
        {
            if (!replace)
            {
                throw new EtcdStagingException(EtcdError.FileAlreadyExists, path)
                {
                    Advice = topology.Path == path
                        ? "The file has changed since the variable was read. Read it again with Import-EtcdTopology, and repeat your "
                            + "change. -Force would undo the file's changes."
                        : "Specify another -Path, or use -Force to update the file. A file for the same cluster keeps its identity.",
                };
            }

            Edit(path, _ => topology);
        }

        if (withSchema)
        {
            WorkstationFile.WriteAtomically(Path.Combine(Path.GetDirectoryName(path)!, TopologyFile.SchemaFileName), TopologyFile.Schema);
        }
    }

    // A token that has already been generated is exported as an ordinary, fixed value.
    private static EtcdTopology Exported(EtcdTopology topology)
        => topology with { InitialClusterTokenGenerated = topology is { InitialClusterToken: null, InitialClusterTokenGenerated: true } };
}
