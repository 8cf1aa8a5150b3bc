using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>An etcd process that counts by the rule of <see cref="ProcessScan"/>.</summary>
/// <param name="StartedAt">Clock ticks since boot. Together with the ID, it identifies the process.</param>
/// <param name="Container">The container's ID; empty if unknown.</param>
/// <param name="UsesOwnData">Whether the process has opened the database in the topology's data directory, wherever the container mounts
/// it.</param>
/// <param name="Ports">The TCP ports that the process listens on.</param>
internal sealed record EtcdProcess(
    int Id, long StartedAt, string Container, bool UsesOwnData, IReadOnlyList<int> Ports, IReadOnlyList<string> Arguments,
    EtcdCommandLine Settings)
{
    private const char ArgumentSeparator = '\x1f';
    private const char PartSeparator = '\x1e';

    /// <summary>Defines <c>config_of</c> and <c>same_file</c>.</summary>
    public static string FileFunctions => ShellScript.Load("etcd-files.sh");

    // Avoids pgrep and ss, which a minimal host may lack, and starts as few programs as possible. A process that exits during the scan is
    // skipped. If a process has a configuration file, a few of its settings are printed too.
    private static string Function
        => PosixShell.Newline + ProcessScan.Functions + FileFunctions + ShellScript.Load("etcd-processes.sh");

    /// <summary>Whether this etcd process has opened a database outside the topology's data directory.</summary>
    public bool UsesOtherData { get; init; }

    /// <summary>Whether its database was deleted while it was open. Another file may have taken its place.</summary>
    public bool UsesDeletedData { get; init; }

    /// <summary>The host's path of that other data directory; null if there is none, or if only a container has that path.</summary>
    public string? OtherDataDirectory { get; init; }

    /// <summary>Whether the process counts only because its container has mounted the data directory, under any path.</summary>
    public bool HasMountedData { get; init; }

    /// <summary>Whether the data directory's path leads to another directory in the process's container.</summary>
    public bool SeesOtherDirectoryAtDataPath { get; init; }

    /// <summary>The system service that the process runs in; null if there is none.</summary>
    public string? Unit { get; init; }

    /// <summary>The namespace and name of its Pod, or else the UID; null outside a Pod and in a static pod.</summary>
    public string? Pod { get; init; }

    public bool IsInStaticPod { get; init; }

    /// <summary>Waits up to two seconds for any etcd process to appear, and does not report whether one did.</summary>
    public static HostQuery WaitForAny(EtcdTopology topology) => new(PosixShell.Uptime + ProcessScan.Functions + $"""
        uptime
        deadline=$((up + 2))
        while uptime; [ "$up" -lt "$deadline" ]; do
            [ -z "$(processes_of {PosixShell.Quote(topology.DataDir)} etcd)" ] || exit 0
            sleep 0.05
        done
        """);

    public static HostQuery<IReadOnlyList<EtcdProcess>> Query(EtcdTopology topology)
        => new($"{Function}etcds {PosixShell.Quote(topology.DataDir)}", Read);

    /// <summary>A query for the user and the group of this process. The result is null if the process has exited.</summary>
    public HostQuery<UnixUser?> UserQuery => new(
        $"sed -n 's/^[UG]id:[[:space:]]*\\([0-9]*\\).*/id|\\1/p' /proc/{Id}/status 2>/dev/null || :\n",
        answer => answer.Values("id").Select(id => long.Parse(id, CultureInfo.InvariantCulture)).ToArray() is [var user, var group]
            ? new UnixUser(user, group) : null);

    public static IReadOnlyList<EtcdProcess> Read(RemoteAnswer answer)
        => [.. answer.Rows("etcd", 6).Select(fields => ReadFields(fields, answer)).OfType<EtcdProcess>()];

    /// <summary>
    /// Whether the process uses the member's data directory or ports, whatever its --name. Changing the member's manifest would stop it.
    /// </summary>
    public bool IsOf(EtcdTopology topology, EtcdMember member)
    {
        bool willOpenData = !UsesOtherData && !SeesOtherDirectoryAtDataPath && Settings["data-dir"] == topology.DataDir;
        bool usesData = UsesOwnData || HasMountedData || willOpenData;
        return usesData || Ports.Contains(member.EffectiveClientPort(topology)) || Ports.Contains(member.EffectivePeerPort(topology));
    }

    /// <summary>Also compares the start time and the container, because process IDs are reused.</summary>
    public bool IsSame(EtcdProcess other)
    {
        // The container is unknown if the process exits while it is being read.
        bool isInOtherContainer = Container.Length > 0 && other.Container.Length > 0 && Container != other.Container;
        return Id == other.Id && StartedAt == other.StartedAt && !isInOtherContainer;
    }

    /// <summary>Returns a description such as <c>infra0 (process 4711, container 0123456789ab, data in /var/lib/etcd)</c>.</summary>
    public override string ToString()
    {
        string container = Container.Length < 12 ? "" : ", container " + Container[..12];
        string pod = Pod is null ? "" : ", Pod " + Pod;
        return $"{Settings["name"] ?? "default"} (process {Id}{pod}{container}, data in {Settings["data-dir"] ?? "the default directory"})";
    }

    private static EtcdProcess? ReadFields(string[] fields, RemoteAnswer answer)
    {
        if (fields is not [var idText, var startText, var container, var dataUse, var hexPorts, var settingsText]
            || settingsText.Split(PartSeparator) is not [var arguments, var environment, var config]
            || !int.TryParse(idText, NumberStyles.None, CultureInfo.InvariantCulture, out int id)
            || !long.TryParse(startText, NumberStyles.None, CultureInfo.InvariantCulture, out long startedAt))
        {
            return null;
        }

        string[] words = Words(arguments);
        IEnumerable<int> ports = hexPorts.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(p => int.Parse(p, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        EtcdCommandLine settings = EtcdCommandLine.Read(words, Words(environment), Words(config));
        string[] place = answer.Rows("etcd-place", 3).FirstOrDefault(row => row[0] == idText) ?? ["", "", ""];
        string unit = place[1];
        string pod = place[2];
        var process = new EtcdProcess(id, startedAt, container, UsesOwnData: false, [.. ports.Distinct()], words, settings)
        {
            Unit = unit.Length > 0 ? unit : null,
            Pod = pod.Length > 0 ? pod : null,
            IsInStaticPod = answer.Values("etcd-static-pod").Contains(idText),
        };
        return dataUse switch
        {
            "yes" => process with { UsesOwnData = true },
            "deleted" => process with { UsesDeletedData = true },
            "other" => process with { UsesOtherData = true },
            ['/', ..] => process with { UsesOtherData = true, OtherDataDirectory = dataUse },
            "mounted" => process with { HasMountedData = true },
            "hidden" => process with { SeesOtherDirectoryAtDataPath = true },
            _ => process,
        };
    }

    internal static string[] Words(string text) => text.Split(ArgumentSeparator, StringSplitOptions.RemoveEmptyEntries);
}
