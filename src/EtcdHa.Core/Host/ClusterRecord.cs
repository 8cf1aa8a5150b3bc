using System.Globalization;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Host;

/// <summary>
/// Says which cluster an etcd cluster ID belongs to, and which revision it has reached. A host has one record for each ID that its cluster
/// has had. The records are outside the data directory, so they survive the loss of the data.
/// </summary>
/// <param name="Revision">A revision at which etcd had <see cref="ClusterUid.Key"/>; 0 until that key has been written.</param>
internal sealed record ClusterRecord(string ClusterId, string Uid, long Revision)
{
    /// <summary>The folder of the records. Each file is named by its cluster ID, and has the line "UID REVISION [reset]".</summary>
    public const string Folder = "/var/lib/etcdha/clusters";

    /// <summary>
    /// A revision that exceeds a known revision by at least this much was raised by a restore. etcd's documentation suggests a bump of
    /// 1,000,000,000.
    /// </summary>
    public const long MinimumBump = 100_000_000;

    private const string Reset = "reset";
    private const string NodeKubeconfig = "/etc/kubernetes/kubelet.conf";
    private const string NodeCa = "/etc/kubernetes/pki/etcd/ca.crt";
    private const string RecordedCa = Folder + "/.ca.crt";

    /// <summary>
    /// On a Kubernetes node, a record is ignored if the CA has been replaced since. kubeadm reset leaves the records, and the next kubeadm
    /// init on the same address has the same cluster ID.
    /// </summary>
    public static HostQuery<IReadOnlyList<ClusterRecord>> Query { get; } = new(
        $$"""
        has_recorded_ca() {
            [ -s {{RecordedCa}} ] || return 1
            case $(tr -d '\r\n' < {{NodeCa}}) in *"$(tr -d '\r\n' < {{RecordedCa}})"*) ;; *) return 1 ;; esac
        }
        for file in {{Folder}}/*; do
            # shellcheck disable=SC3013
            if [ -e {{NodeKubeconfig}} ] && [ {{NodeCa}} -nt "$file" ] && ! has_recorded_ca; then continue; fi
            if [ -f "$file" ] && read -r line < "$file"; then printf 'cluster-record|%s %s\n' "${file##*/}" "$line"; fi
        done

        """.ReplaceLineEndings("\n"),
        answer => [.. answer.Values("cluster-record").Select(Parse).OfType<ClusterRecord>()]);

    /// <summary>Whether a restore could not raise the revision, so that the revisions under other cluster IDs are not comparable.</summary>
    public bool IsRevisionReset { get; init; }

    /// <summary>The script that saves the record. It never lowers a revision, and deletes the records of other clusters.</summary>
    public string WriteScript => string.Create(CultureInfo.InvariantCulture, $$"""
        mkdir -p {{Folder}}
        known=-1
        for file in {{Folder}}/*; do
            if [ ! -f "$file" ] || ! read -r uid revision reset < "$file"; then continue; fi
            if [ "$uid" != {{Uid}} ]; then rm -f -- "$file"; elif [ "${file##*/}" = {{ClusterId}} ]; then known=$revision; fi
        done
        if [ -e {{NodeKubeconfig}} ] && [ -f {{NodeCa}} ] && ! cmp -s {{NodeCa}} {{RecordedCa}}; then
            cp {{NodeCa}} {{Folder}}/.new
            sync {{Folder}}/.new
            mv -f {{Folder}}/.new {{RecordedCa}}
        fi
        if ! [ "$known" -ge {{Revision}} ] 2>/dev/null; then
            echo {{Line}} > {{Folder}}/.new
            sync {{Folder}}/.new
            mv -f {{Folder}}/.new {{Folder}}/{{ClusterId}}
        fi

        """).ReplaceLineEndings("\n");

    private string Line => string.Create(CultureInfo.InvariantCulture, $"{Uid} {Revision}{(IsRevisionReset ? " " + Reset : "")}");

    /// <summary>Parses the text of <see cref="ToString"/>. Returns null if the text is invalid.</summary>
    public static ClusterRecord? Parse(string? text)
    {
        if (text?.Trim().Split(' ') is not [var id, var uid, var number, .. var flags])
        {
            return null;
        }

        bool hasValidIds = EtcdIds.IsHex(id) && ClusterUid.Parse(uid) is not null;
        return hasValidIds && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            ? new(id, uid, revision) { IsRevisionReset = flags is [Reset] }
            : null;
    }

    public override string ToString() => $"{ClusterId} {Line}";
}
