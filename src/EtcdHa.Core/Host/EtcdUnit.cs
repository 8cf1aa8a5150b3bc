using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>A systemd unit that starts etcd.</summary>
/// <param name="State">The answer of <c>systemctl is-active</c>, such as inactive or failed.</param>
internal sealed record EtcdUnit(string Name, string State)
{
    // A stopped unit has no process that would show its name, so the unit files are searched for etcd's program.
    private const string Script = """
        {
            grep -lsE '^ExecStart=([^ ]*/|.*bin/)etcd( |$)' \
                /etc/systemd/system/*.service /usr/lib/systemd/system/*.service /lib/systemd/system/*.service || :
        } | while IFS= read -r file; do
            name=${file##*/}
            case $name in *@.service) continue ;; esac
            printf 'etcd-service|%s|%s|%s\n' "$name" \
                "$(systemctl is-active -- "$name" 2>/dev/null)" "$(systemctl is-enabled -- "$name" 2>/dev/null)"
        done
        """;

    /// <summary>Finds the unit of an etcd that is not running. The result is null if there is none, or if the choice is unclear.</summary>
    public static HostQuery<EtcdUnit?> StoppedQuery { get; } = new(Script.ReplaceLineEndings("\n"), ReadStopped);

    public static EtcdUnit? ReadStopped(RemoteAnswer answer)
    {
        string[][] stopped = [.. answer.Rows("etcd-service", 3).Where(row => row[1] is not ("active" or "")).DistinctBy(row => row[0])];

        // A distribution's package can leave a disabled unit, and kubespray has a second etcd for events.
        string[][] enabled = [.. stopped.Where(row => row[2] == "enabled")];
        string[][] candidates = enabled.Length > 0 ? enabled : stopped;
        string[]? unit = candidates.Length == 1 ? candidates[0] : Array.Find(candidates, row => row[0] == "etcd.service");
        return unit is null ? null : new EtcdUnit(unit[0], unit[1]);
    }
}
