using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.DesiredState;

/// <summary>
/// Where a member keeps its data. A procedure or a printed command that replaces the data must replace all <see cref="Folders"/>, because
/// etcd applies an old write-ahead log to whatever database it finds.
/// </summary>
internal sealed class DataPaths
{
    /// <param name="log">The value of <c>wal-dir</c>; null or empty for etcd's default.</param>
    public DataPaths(string directory, string? log)
    {
        Directory = directory;
        Log = string.IsNullOrEmpty(log) ? UnixPath.Join(Member, "wal") : log.TrimEnd('/');
    }

    public string Directory { get; }

    public string Member => UnixPath.Join(Directory, "member");

    public string Log { get; }

    /// <summary>Whether the log is anywhere but at the place where a restored data directory has it.</summary>
    public bool HasOwnLog => Log != UnixPath.Join(Member, "wal");

    /// <summary>The log comes first, so that an interrupted rename never leaves it without its database.</summary>
    public IReadOnlyList<string> Folders => SettingsRules.IsWithin(Log, Member) ? [Member] : [Log, Member];

    public static DataPaths Of(EtcdTopology topology, EtcdMember member)
        => new(topology.DataDir, member.ExtraValue(topology, WalVolume.Flag));
}
