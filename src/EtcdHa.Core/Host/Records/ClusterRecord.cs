using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Records;

/// <summary>
/// Says which cluster an etcd cluster ID belongs to, and which timeline and revision it has reached. A host has one record for each ID that
/// its cluster has had. The records are outside the data directory, so they survive the loss of the data.
/// </summary>
/// <param name="Revision">0 until the cluster has run with this ID and has got <see cref="ClusterUid.Key"/>.</param>
internal sealed record ClusterRecord(Timeline Timeline, string Uid, long Revision)
{
    /// <summary>
    /// The folder of the records. Each file is named by its cluster ID, and has the line "UID REVISION TIMELINE HAS-KEY".
    /// </summary>
    public const string Folder = "/var/lib/etcdha/clusters";

    /// <summary>
    /// A revision that exceeds a known revision by at least this much was raised by a restore. etcd's documentation suggests a bump of
    /// 1,000,000,000.
    /// </summary>
    public const long MinimumBump = 100_000_000;

    /// <summary>The shell functions <c>print_records</c> and <c>save_record</c>.</summary>
    public static string Functions { get; }
        = $"records={Folder} node_kubeconfig=/etc/kubernetes/kubelet.conf node_ca=/etc/kubernetes/pki/etcd/ca.crt\n"
            + ShellScript.Load("cluster-records.sh");

    public static HostQuery<IReadOnlyList<ClusterRecord>> Query { get; } = new(
        Functions + "print_records 'cluster-record|' report_unreadable",
        answer => [.. answer.Values("cluster-record").Select(Parse).OfType<ClusterRecord>()]);

    public string ClusterId => Timeline.ClusterId;

    /// <summary>Whether etcd had <see cref="ClusterUid.Key"/> at the revision. It can lack the key after a break.</summary>
    public bool HasUidKey { get; init; } = Revision > 0;

    public static string WriteScript(params IEnumerable<ClusterRecord> records)
        => Functions + string.Concat(records.Select(record => $"save_record {record}\n"));

    /// <summary>Returns the script that deletes a host's records of every other cluster ID.</summary>
    public static string KeepOnlyScript(string clusterId)
        => $"for record in {Folder}/*; do [ \"$record\" = {Folder}/{PosixShell.Quote(clusterId)} ] || rm -f -- \"$record\"; done\n";

    /// <summary>Parses the text of <see cref="ToString"/>. Returns null if the text is invalid.</summary>
    public static ClusterRecord? Parse(string? text)
    {
        if (text?.Trim().Split(' ') is not [var id, var uid, var number, .. var rest])
        {
            return null;
        }

        bool hasValidIds = EtcdIds.IsHex(id) && ClusterUid.Parse(uid) is not null;
        return hasValidIds && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            ? new(Timeline.Parse(rest.FirstOrDefault(), id), uid, revision) { HasUidKey = revision > 0 && rest is not [_, "false"] }
            : null;
    }

    public override string ToString()
        => string.Create(CultureInfo.InvariantCulture, $"{ClusterId} {Uid} {Revision} {Timeline} {(HasUidKey ? "true" : "false")}");
}
