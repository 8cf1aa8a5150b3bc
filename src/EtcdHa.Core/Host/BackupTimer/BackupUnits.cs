using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>The systemd units that run <see cref="BackupScript"/>, as files and as shell text that starts and removes them.</summary>
internal static class BackupUnits
{
    public const string Service = "etcdha-backup.service";
    public const string Timer = "etcdha-backup.timer";

    /// <summary>The setting of the timer's file that tells how many seconds lie between two runs; systemd passes over it.</summary>
    public const string IntervalSetting = "IntervalSec";

    public const string TimerPath = UnitDirectory + "/" + Timer;
    public const string ScriptPath = ScriptDirectory + "/backup.sh";
    private const string UnitDirectory = "/etc/systemd/system";
    private const string ScriptDirectory = "/var/lib/etcdha";

    /// <summary>All that is placed on a host; its backups are not among it.</summary>
    public static IReadOnlyList<string> Paths { get; } = [TimerPath, $"{UnitDirectory}/{Service}", ScriptPath];

    /// <summary>Reads the units anew and starts the timer, also after a restart of the host.</summary>
    public const string Enable = $"""
        systemctl daemon-reload
        systemctl enable --quiet -- {Timer}
        systemctl restart -- {Timer}

        """;

    /// <summary>Ends a backup that is being taken; prints <c>ended|yes</c> when there was one.</summary>
    public const string End = $"""
        if systemctl show -p ActiveState -- {Service} | grep -q =activating; then systemctl stop -- {Service}; echo 'ended|yes'; fi

        """;

    /// <summary>Takes a backup and waits for it. What came of it the host's status tells.</summary>
    public const string Run = $"systemctl start -- {Service} || :\n";

    /// <summary>As <see cref="Run"/>, but only on the leader's host; prints <c>ran|yes</c> there.</summary>
    public const string RunOnLeader = $"if /bin/sh {ScriptPath} {BackupScript.LeaderTest}; then\n{Run}echo 'ran|yes'\nfi\n";

    /// <summary>Begins a backup, and does not wait for it.</summary>
    public const string Start = $"systemctl start --no-block -- {Service}\n";

    /// <summary>Stops the timer and removes what was placed; prints a line <c>removed|path</c> each. The backups stay.</summary>
    public static string Remove { get; } = $$"""
        if [ -e {{TimerPath}} ]; then systemctl disable --quiet --now -- {{Timer}}; fi
        for file in {{PosixShell.Join(Paths)}}; do
            if [ -e "$file" ]; then rm -f -- "$file"; printf 'removed|%s\n' "$file"; fi
        done
        rm -f -- /var/lib/systemd/timers/stamp-{{Timer}} {{BackupScript.StatusPath}}
        systemctl daemon-reload
        systemctl reset-failed -- {{Service}} 2>/dev/null || :

        """.ReplaceLineEndings("\n");

    /// <summary>The script and the unit files of a member's host. The members' turns are spread evenly over the interval.</summary>
    public static IReadOnlyList<HostStep> Steps(EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule)
    {
        TimeSpan interval = schedule.Interval;
        TimeSpan turn = interval * topology.Members.ToList().FindIndex(m => m.Name == member.Name) / topology.Members.Count;
        return
        [
            new DirectoryStep(ScriptDirectory, MemberSteps.PrivateDirectoryMode, Enforce: false),
            File(ScriptPath, BackupScript.For(topology, member, schedule)),
            File($"{UnitDirectory}/{Service}", $"""
                [Unit]
                Description=Backup of etcd
                StartLimitIntervalSec=0

                [Service]
                Type=oneshot
                ExecStart=/bin/sh {ScriptPath}
                TimeoutStartSec=30min
                Nice=10
                IOSchedulingClass=idle

                """),
            File(TimerPath, string.Create(CultureInfo.InvariantCulture, $"""
                [Unit]
                Description=Backup of etcd

                [Timer]
                OnCalendar={Calendar(interval, turn)}
                RandomizedDelaySec={(int)interval.TotalSeconds / 12}
                Persistent=true

                [Install]
                WantedBy=timers.target

                [X-EtcdHa]
                {IntervalSetting}={(int)interval.TotalSeconds}

                """)),
        ];
    }

    /// <summary>The times of a day as systemd's <c>OnCalendar</c> has them.</summary>
    /// <param name="turn">The first of them, less than the interval.</param>
    internal static string Calendar(TimeSpan interval, TimeSpan turn)
    {
        return interval < TimeSpan.FromHours(1)
            ? string.Create(CultureInfo.InvariantCulture, $"*:{Every(interval.Minutes, turn.Minutes, 60)}:{turn.Seconds:00} UTC")
            : string.Create(
                CultureInfo.InvariantCulture, $"{Every((int)interval.TotalHours, turn.Hours, 24)}:{turn.Minutes:00}:{turn.Seconds:00} UTC");

        static string Every(int step, int first, int end)
            => string.Join(
                ',', Enumerable.Range(0, end / step).Select(i => (first + (i * step)).ToString("00", CultureInfo.InvariantCulture)));
    }

    private static FileStep File(string path, string text) => new(
        path, Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n")), HostStep.RootOwner, MemberSteps.FileMode, UnixPath.Parent(path));
}
