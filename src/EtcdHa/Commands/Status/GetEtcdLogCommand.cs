using System.Collections.Concurrent;
using EtcdHa.Completion;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Gets the logs of etcd and the kubelet from the members' hosts, merged by time.</summary>
/// <remarks>
/// <para>The cmdlet reads the logs over SSH, and changes nothing. It works when etcd is down, and needs no certificate. If a host is
/// unreachable, the cmdlet writes a non-terminating error, and returns the entries of the other hosts.</para>
/// <para>For a static pod, etcd's log consists of all files that the kubelet has kept in /var/log/pods, including rotated files and those
/// of earlier containers. The kubelet deletes these files when the manifest is changed or removed. If systemd manages etcd, the log is the
/// journal of etcd's unit. The kubelet's log is the journal of kubelet.service.</para>
/// <para>The entries are sorted by the clocks of their hosts, oldest first. Times are in UTC. The cmdlet reads at most the newest 8 MiB of
/// each log, and warns if you asked for older entries. A message is truncated after 8192 characters.</para>
/// <para>The values in etcd requests, passwords, tokens, the values of environment variables and the credentials in URLs are replaced with
/// (redacted). The names of etcd keys are kept.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <parameter name="Member">The members whose logs are read.</parameter>
/// <example>
/// <summary>Show the recent warnings and errors of all members</summary>
/// <code>Get-EtcdLog ./etcd.yaml -Since 15m -Level Warning</code>
/// <para>Returns the entries of the last 15 minutes that have the level Warning, Error or Fatal.</para>
/// </example>
/// <example>
/// <summary>Find out why etcd has exited</summary>
/// <code>Get-EtcdLog ./etcd.yaml -Member infra0 -Previous -Tail 20</code>
/// <para>Returns the last 20 lines that etcd logged before it exited.</para>
/// </example>
/// <example>
/// <summary>Show only the kubelet's log</summary>
/// <code>Get-EtcdLog ./etcd.yaml -Member infra0 -Source Kubelet</code>
/// <para>Returns the kubelet's last 100 entries.</para>
/// </example>
/// <example>
/// <summary>Follow the logs</summary>
/// <code>Get-EtcdLog ./etcd.yaml -Tail 0 -Wait</code>
/// <para>Shows new entries until you press Ctrl+C.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdLog", DefaultParameterSetName = CurrentSet)]
[OutputType(typeof(EtcdLogEntry))]
public sealed class GetEtcdLogCommand : ClusterCommand
{
    private const string CurrentSet = "Current";
    private const int DefaultTail = 100;

    private EtcdTopology? _followed;

    /// <summary>
    /// Returns only the entries from this time on. Specify an age such as 90s, 15m or 2d, or a date and time, either as yyyy-MM-dd HH:mm or
    /// in the format of your culture. A time without a time zone is in the time zone of this computer.
    /// </summary>
    [Parameter, TimeOrAge, PSDefaultValue(Help = "no limit")]
    public DateTimeOffset? Since { get; set; }

    /// <summary>
    /// The number of entries to return from the end of each log, after -Since and -Level are applied. Each member has two logs: etcd's and
    /// the kubelet's. Use -Source to get only one of them.
    /// </summary>
    [Parameter, ValidateRange(0, int.MaxValue), PSDefaultValue(Help = "100, or all with -Since")]
    public int? Tail { get; set; }

    /// <summary>The lowest level to return: Debug, Info, Warning, Error or Fatal.</summary>
    [Parameter]
    public EtcdLogLevel Level { get; set; }

    /// <summary>The log to return: Etcd or Kubelet.</summary>
    [Parameter(ParameterSetName = CurrentSet), PSDefaultValue(Help = "both logs")]
    public EtcdLogSource? Source { get; set; }

    /// <summary>
    /// Returns only the log of the last etcd container or service process that has exited, and not the kubelet's log.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Previous))]
    public SwitchParameter Previous { get; set; }

    /// <summary>
    /// Keeps returning new entries until you press Ctrl+C, also when etcd restarts or its log is rotated. Entries appear after about three
    /// seconds. If a connection is lost, the cmdlet writes an error, reconnects, and continues where it stopped. A host that is unreachable
    /// at the start is not followed. This parameter takes only one cluster.
    /// </summary>
    [Parameter(ParameterSetName = CurrentSet)]
    public SwitchParameter Wait { get; set; }

    private protected override string Activity => "Reading the logs";
    private protected override StagingUse Staging => StagingUse.None;

    // The output of a cluster is held back until the earlier clusters have finished, which they never do with -Wait.
    private protected override void Check(EtcdTopology topology)
    {
        _followed ??= topology;
        if (Wait && !ReferenceEquals(_followed, topology))
        {
            throw new EtcdTopologyException(EtcdError.WaitNeedsOneCluster, _followed, topology);
        }
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        LogRequest request = new(Tail ?? (Since is null ? DefaultTail : int.MaxValue))
        {
            Since = Since ?? DateTimeOffset.MinValue,
            Level = Level,
            Source = Source,
            IsPrevious = Previous,
            Follows = Wait,
        };
        ConcurrentQueue<(MemberLogs Logs, IReadOnlyList<EtcdLogEntry> Entries)> read = [];
        await ForEachHostAsync(
            cluster,
            async (member, session, output, token) =>
            {
                var logs = new MemberLogs(cluster.Topology, member, request, output.Log.Warning);
                read.Enqueue((logs, await logs.ReadAsync(session, token)));
            },
            cancellationToken);
        cluster.Pipeline.WriteObjects(
            read.SelectMany(host => host.Entries).OrderBy(entry => entry.Time).ThenBy(entry => entry.Member, StringComparer.Ordinal));
        if (Wait)
        {
            var follower = new LogFollower(
                cluster.Hosts,
                cluster.Pipeline.WriteObject,
                cluster.Pipeline.DrainAsync,
                (member, error) => cluster.Pipeline.WriteError(ErrorRecords.From(error, member.Name, member.Name)));
            await follower.RunAsync(read.Select(host => host.Logs), cancellationToken);
        }
    }
}
