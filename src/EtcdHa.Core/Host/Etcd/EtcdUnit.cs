using System.Globalization;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>A systemd unit that starts etcd.</summary>
/// <param name="State">The answer of <c>systemctl is-active</c>, such as inactive or failed.</param>
internal sealed record EtcdUnit(string Name, string State)
{
    // A stopped unit has no process that would show its name, so the unit files are searched for etcd's program.
    public const string FilesFunction = """
        etcd_unit_files() {
            grep -lsE '^ExecStart=([^ ]*/|.*bin/)etcd( |$)' \
                /etc/systemd/system/*.service /usr/lib/systemd/system/*.service /lib/systemd/system/*.service || :
        }

        """;

    /// <c>etcd_journal OPTION…</c> prints what etcd has logged in a system service. Any user can log under the name etcd.
    public const string JournalFunction = FilesFunction + """
        etcd_journal() {
            for file in $(etcd_unit_files); do set -- "$@" -u "${file##*/}"; done
            journalctl -t etcd -u '*etcd*.service' --no-pager -q "$@" 2>/dev/null
        }

        """;

    private const string Script = FilesFunction + """
        etcd_unit_files | while IFS= read -r file; do
            name=${file##*/}
            case $name in *@.service) continue ;; esac
            printf 'etcd-service|%s|%s|%s\n' "$name" \
                "$(systemctl is-active -- "$name" 2>/dev/null)" "$(systemctl is-enabled -- "$name" 2>/dev/null)"
        done
        """;

    /// <summary>The user ID of the unit that <see cref="StoppedQuery"/> finds; null if there is none, or if its user is unknown.</summary>
    public static HostQuery<long?> StoppedUserQuery { get; } = new(
        $$"""
        { {{Script}}
        } | while IFS='|' read -r row name state enabled; do
            user=$(systemctl show -p User -- "$name"); user=${user#User=}
            case $user in *[!0-9]*) user=$(id -u -- "$user") || user=unknown ;; esac
            printf '%s|%s|%s|%s\netcd-service-user|%s|%s\n' "$row" "$name" "$state" "$enabled" "$name" "${user:-0}"
        done
        """.ReplaceLineEndings("\n"),
        answer => long.TryParse(
            answer.Rows("etcd-service-user", 2).FirstOrDefault(row => row[0] == ReadStopped(answer)?.Name)?[1],
            CultureInfo.InvariantCulture, out long id) ? id : null);

    /// <summary>Finds the unit of an etcd that is not running. The result is null if there is none, or if the choice is unclear.</summary>
    public static HostQuery<EtcdUnit?> StoppedQuery { get; } = new(Script.ReplaceLineEndings("\n"), ReadStopped);

    /// <summary>Finds the unit of a member. The result is null if there is none, or if the choice is unclear.</summary>
    public static HostQuery<EtcdUnit?> Query(HostQuery<HostEtcd> etcd) => new(
        Script.ReplaceLineEndings("\n"),
        answer => answer.Of(etcd).Own is [{ } running, ..] ? FromProcess(running) : ReadStopped(answer));

    public static EtcdUnit? ReadStopped(RemoteAnswer answer)
    {
        string[][] stopped = [.. answer.Rows("etcd-service", 3).Where(row => row[1] is not ("active" or "")).DistinctBy(row => row[0])];

        // A distribution's package can leave a disabled unit, and kubespray has a second etcd for events.
        string[][] enabled = [.. stopped.Where(row => row[2] == "enabled")];
        string[][] candidates = enabled.Length > 0 ? enabled : stopped;
        string[]? unit = candidates.Length == 1 ? candidates[0] : Array.Find(candidates, row => row[0] == "etcd.service");
        return unit is null ? null : new EtcdUnit(unit[0], unit[1]);
    }

    private static EtcdUnit? FromProcess(EtcdProcess running) => running.Unit is null ? null : new(running.Unit, "active");
}
