using System.Globalization;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Reads and writes the <c>backupSchedule</c> field of a topology file.</summary>
internal static class BackupScheduleFields
{
    private const string TimeFormat = @"hh\:mm";

    public static string Format(TimeSpan timeOfDay) => timeOfDay.ToString(TimeFormat, CultureInfo.InvariantCulture);

    public static EtcdBackupScheduleSettings? Read(YamlMapReader topology)
    {
        if (topology.Map("backupSchedule", "backupSchedule", TopologyFileFields.BackupSchedule) is not { } map)
        {
            return null;
        }

        var defaults = new EtcdBackupScheduleSettings();
        return new()
        {
            Interval = map.Duration("interval") ?? defaults.Interval,
            TimeOfDay = ReadTimeOfDay(map),
            KeepLast = map.Number("keepLast") ?? defaults.KeepLast,
            KeepDaily = map.Number("keepDaily") ?? 0,
            PruneDailyOnLowDisk = map.Boolean("pruneDailyOnLowDisk") ?? false,
            KeepWeekly = map.Number("keepWeekly") ?? 0,
            Copy = map.Map("copy", "backupSchedule.copy", TopologyFileFields.BackupCopy) is { } copy ? ReadCopy(copy) : null,
        };
    }

    public static void Write(YamlLines yaml, EtcdBackupScheduleSettings? schedule)
    {
        if (schedule is null)
        {
            return;
        }

        yaml.Line(0, "backupSchedule:");
        yaml.Duration(2, "interval", schedule.Interval);
        if (schedule.TimeOfDay is { } time)
        {
            // Without quotes, a YAML 1.1 parser reads 12:30 as a base-60 number.
            yaml.Line(2, $"timeOfDay: {YamlText.Quoted(Format(time))}");
        }

        yaml.Number(2, "keepLast", schedule.KeepLast);
        yaml.Number(2, "keepDaily", schedule.KeepDaily.Unless(0));
        yaml.Flag(2, "pruneDailyOnLowDisk", schedule.PruneDailyOnLowDisk ? true : null);
        yaml.Number(2, "keepWeekly", schedule.KeepWeekly.Unless(0));
        if (schedule.Copy is { } copy)
        {
            yaml.Line(2, "copy:");
            yaml.Text(4, "command", copy.Command);
            yaml.Text(4, "credentialsFile", copy.CredentialsFile);
            yaml.Duration(4, "timeout", copy.Timeout.Unless(new EtcdBackupCopySettings().Timeout));
            yaml.Text(4, "encryptionCertificate", copy.EncryptionCertificate);
            yaml.Flag(4, "allowUnencrypted", copy.AllowUnencrypted ? true : null);
        }
    }

    private static EtcdBackupCopySettings ReadCopy(YamlMapReader copy) => new()
    {
        Command = copy.RequiredText("command"),
        CredentialsFile = copy.Text("credentialsFile"),
        Timeout = copy.Duration("timeout") ?? new EtcdBackupCopySettings().Timeout,
        EncryptionCertificate = copy.Text("encryptionCertificate"),
        AllowUnencrypted = copy.Boolean("allowUnencrypted") ?? false,
    };

    private static TimeSpan? ReadTimeOfDay(YamlMapReader map)
    {
        if (map.Find("timeOfDay") is not { } node)
        {
            return null;
        }

        string text = map.Literal(node, "timeOfDay");
        return TimeSpan.TryParseExact(text, [TimeFormat, @"h\:mm"], CultureInfo.InvariantCulture, out TimeSpan time) ? time
            : throw map.Error(node, EtcdError.TopologyFileValueInvalid, "timeOfDay", text, "hours and minutes in UTC, such as \"02:30\"");
    }
}
