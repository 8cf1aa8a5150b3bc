using EtcdHa.Core.Spec.Yaml;
using static EtcdHa.Core.Documents.StaticPods.ManifestDifference;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>Translates paths inside the etcd container to paths on the host, through the pod's volumes.</summary>
internal sealed class PodVolumes
{
    private const string NotOnHost = " (inside the container only)";

    private readonly string _workingDirectory;

    // The etcd container's volume mounts, sorted from the longest mount path to the shortest. HostPath is null if the volume is not a
    // hostPath volume.
    private readonly (string MountPath, string? HostPath)[] _mounts;

    /// <summary>Reads the volume mounts of the etcd container from a static pod manifest.</summary>
    /// <param name="spec">The pod's spec.</param>
    /// <param name="container">The etcd container in that spec.</param>
    public PodVolumes(YamlTree? spec, YamlTree? container)
    {
        _workingDirectory = Text(container, "workingDir") ?? "/";
        _mounts =
        [
            .. Items(container, "volumeMounts")
                .Select(mount => (MountPath: Normalize(Text(mount, "mountPath") ?? ""), HostPath: SourceOf(mount)))
                .OrderByDescending(mount => mount.MountPath.Length),
        ];

        string? SourceOf(YamlTree mount)
        {
            YamlTree? volume = Items(spec, "volumes").FirstOrDefault(v => Text(v, "name") == Text(mount, "name"));
            return Text(Field(volume, "hostPath"), "path") is { } path
                ? $"{path}/{Text(mount, "subPath") ?? Text(mount, "subPathExpr")}" : null;
        }
    }

    /// <summary>Removes repeated and trailing slashes, <c>.</c> and <c>..</c> from an absolute path.</summary>
    public static string Normalize(string path)
    {
        List<string> parts = [];
        foreach (string part in path.Split('/').Where(p => p is not ("" or ".")))
        {
            if (part != "..")
            {
                parts.Add(part);
            }
            else if (parts.Count > 0)
            {
                parts.RemoveAt(parts.Count - 1);
            }
        }

        return "/" + string.Join('/', parts);
    }

    /// <summary>Returns the host path for a container path, or null if no hostPath volume contains the path.</summary>
    public string? HostPath(string containerPath)
    {
        string path = Normalize(containerPath.StartsWith('/') ? containerPath : $"{_workingDirectory}/{containerPath}");
        (string mount, string? source) = Array.Find(
            _mounts, m => (path + "/").StartsWith(m.MountPath.TrimEnd('/') + "/", StringComparison.Ordinal));
        return source is null ? null : Normalize($"{source}/{path[mount.Length..]}");
    }

    /// <summary>
    /// Returns the value of an etcd flag. If the value is a path inside the container, returns the corresponding path on the host. If a
    /// data directory is not in a hostPath volume, the text "(inside the container only)" is appended to its path, so that it cannot be
    /// mistaken for a path on the host.
    /// </summary>
    public string Resolve(string flag, string value)
    {
        bool isPath = flag.EndsWith("-file", StringComparison.Ordinal) || flag.EndsWith("-dir", StringComparison.Ordinal);
        return !isPath || value.Length == 0 ? value : HostPath(value) ?? (flag == "data-dir" ? value + NotOnHost : value);
    }

    /// <summary>
    /// Checks whether etcd's data directory is in a hostPath volume, rather than only inside the container. Pass the directory's path as
    /// <see cref="Resolve"/> returned it.
    /// </summary>
    public static bool IsOnHost(string resolved) => !resolved.EndsWith(NotOnHost, StringComparison.Ordinal);
}
