using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Staging;

internal static partial class TopologyStore
{
    /// <summary>Reads a topology file. Relative paths in the file are resolved against the file's folder.</summary>
    /// <exception cref="EtcdTopologyException">The file is not a valid topology, and the error gives the line and column of the problem. If
    /// the file cannot be read at all, the error ID is <c>TopologyFileUnreadable</c>.</exception>
    public static EtcdTopology Load(string path) => At(path, TopologyFile.Read(WorkstationFile.Read(path), path));

    // Returns a copy of the topology that has its Path property set to the topology file's path. Relative paths in the topology are made
    // absolute, using the topology file's folder as the base.
    private static EtcdTopology At(string path, EtcdTopology topology)
    {
        string folder = Path.GetDirectoryName(path) ?? "";
        return MapPaths(topology, file => file.StartsWith('~') ? file : Path.GetFullPath(file, folder)) with { Path = path };
    }

    // Returns the YAML for a topology file that will be saved at the given path. The topology can refer to other files, such as SSH keys.
    // Files in the same git repository as the topology file get relative paths with forward slashes, so that the topology file works in any
    // checkout on any operating system. If the topology file is not in a git repository, only files under its folder get relative paths.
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

        // Returns a file's relative path for use in a topology file. The path always starts with "./" or "../". This prefix prevents two
        // misreadings: a file named "none" as the keyword none, and a file named "~key" as a user's home directory.
        static string Relative(string from, string file)
        {
            string relative = Path.GetRelativePath(from, file).Replace(Path.DirectorySeparatorChar, '/');
            return relative.StartsWith("../", StringComparison.Ordinal) ? relative : "./" + relative;
        }
    }

    /// <summary>Returns the topology with a function applied to each path of an SSH file on the workstation.</summary>
    /// <param name="map">Returns the new path, or null to remove the path. A setting whose last path is removed becomes unset.</param>
    public static EtcdTopology MapPaths(EtcdTopology topology, Func<string, string?> map)
    {
        IReadOnlyList<string>? Map(IReadOnlyList<string>? files) => files is null or [] ? files
            : files.Select(map).OfType<string>().ToArray() is { Length: > 0 } mapped ? mapped : null;

        // Converts the path of the SSH agent's socket in the same way as the topology's other paths. The agent setting can also be "none",
        // "SSH_AUTH_SOCK" or an environment variable ("$NAME"). These values are not paths, so they stay unchanged.
        string? MapAgent(string? agent)
            => agent is null or "none" or "SSH_AUTH_SOCK" || agent.StartsWith('$') ? agent : map(agent);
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

        EtcdSshTarget MapTarget(EtcdSshTarget target) => MapOptions(target) with
        {
            ConfigFile = target.ConfigFile is null or "none" ? target.ConfigFile : map(target.ConfigFile),
        };
        return topology with
        {
            Ssh = MapOptions(topology.Ssh),
            ControlPlane = topology.ControlPlane?.Select(MapTarget).ToArray(),
            Members = [.. topology.Members.Select(m => m with { SshTarget = m.SshTarget is null ? null : MapTarget(m.SshTarget) })],
        };
    }

    /// <summary>
    /// Edits a topology file in place. Only changed values are edited. Comments, key order, quoting, relative paths, line endings, byte
    /// order mark and file mode are preserved.
    /// </summary>
    /// <param name="change">A function that receives the topology from the file (see <see cref="Load"/>), and returns the changed
    /// topology.</param>
    /// <exception cref="EtcdTopologyException">The file cannot be read as a topology.</exception>
    /// <exception cref="EtcdStagingException"><c>TopologyFileUnwritable</c>: the file could not be edited, and was left
    /// unchanged.</exception>
    public static void Edit(string path, Func<EtcdTopology, EtcdTopology> change)
    {
        string text = WorkstationFile.Read(path);
        EtcdTopology old = At(path, TopologyFile.Read(text, path));
        EtcdTopology desired = change(old);

        // First try to edit the topology file by rewriting only the values that changed. If that fails, try a broader edit, which also
        // rewrites unchanged values in EtcdHa's own YAML notation.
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

        // Converts a topology to a YAML tree for editing the existing topology file. The tree normally omits kubeadmApiVersion if its value
        // is the default. If the existing file has a kubeadmApiVersion field, the tree keeps the field, so that the edit does not delete it
        // from the file.
        YamlTree Tree(EtcdTopology topology) => YamlTree.Parse(TextAt(path, topology)
            + (old.KubeadmApiVersion is not null && topology.KubeadmApiVersion is { } api && KubeadmApiVersions.NonDefault(topology) is null
                ? $"kubeadmApiVersion: {api}\n" : ""));
    }

    /// <summary>Reads a topology file. Returns null if the file is missing or is not a valid topology.</summary>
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

    /// <summary>Reads the text of a kubeadm configuration file on the workstation.</summary>
    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: the file cannot be read.</exception>
    public static KubeadmConfigText LoadKubeadmConfig(string path) =>
        new(path, WorkstationFile.Read(path));

    /// <summary>
    /// Writes a topology to a file atomically. If the file already holds an equivalent topology, the file is not changed. If the file holds
    /// a different topology, the file is edited in place.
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
            Edit(path, _ => replace ? topology : throw new EtcdStagingException(EtcdError.FileAlreadyExists, path));
        }

        if (withSchema)
        {
            WorkstationFile.WriteAtomically(Path.Combine(Path.GetDirectoryName(path)!, TopologyFile.SchemaFileName), TopologyFile.Schema);
        }
    }

    // Prepares a topology for export to a file. If the initial-cluster-token has already been generated, this method clears
    // IsTokenGenerated, so that the file stores the token as an ordinary, fixed value.
    private static EtcdTopology Exported(EtcdTopology topology)
        => topology with { IsTokenGenerated = topology is { InitialClusterToken: null, IsTokenGenerated: true } };
}
