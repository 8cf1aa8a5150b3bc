namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// The volume for a write-ahead log outside the data directory. etcd creates the log under a temporary name and renames it (wal.Create), so
/// the volume is the parent of the log's directory.
/// </summary>
internal static class WalVolume
{
    public const string Flag = "wal-dir";

    /// <summary>Returns the host directory to mount for a member; null if the member needs no such volume.</summary>
    public static string? Of(EtcdTopology topology, EtcdMember member)
        => member.ExtraValue(topology, Flag) is { } log ? DirectoryOf(log, topology.DataDir) : null;

    /// <summary>
    /// Returns the directory to mount for a value of <c>wal-dir</c>. Returns null if the log is in the data directory, or if its parent is
    /// a system directory such as /mnt or /var/lib.
    /// </summary>
    public static string? DirectoryOf(string log, string dataDirectory)
    {
        string path = log.TrimEnd('/');
        if (!path.StartsWith('/'))
        {
            return null;
        }

        string parent = path[..path.LastIndexOf('/')];
        bool isSystemDirectory = parent.LastIndexOf('/') <= 0 || parent == "/var/lib";
        bool overlapsData = SettingsRules.IsWithin(path, dataDirectory) || SettingsRules.IsWithin(dataDirectory, parent);
        return isSystemDirectory || overlapsData ? null : parent;
    }
}
