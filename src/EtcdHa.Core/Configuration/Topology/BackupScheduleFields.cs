using System.Globalization;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The fields of <c>backupSchedule</c> in a topology file.</summary>
internal static class BackupScheduleFields
{
    private const string TimeFormat = @"hh\:mm";

    public static readonly FieldTable<EtcdBackupCopySettings> Copy = new FieldTable<EtcdBackupCopySettings>(() => new())
        .RequiredText("command", c => c.Command, (c, v) => c with { Command = v })
        .Text("credentialsFile", c => c.CredentialsFile, (c, v) => c with { CredentialsFile = v })
        .Duration("timeout", c => c.Timeout, (c, v) => c with { Timeout = v })
        .Text("encryptionCertificate", c => c.EncryptionCertificate, (c, v) => c with { EncryptionCertificate = v })
        .Flag("allowUnencrypted", c => c.AllowUnencrypted, (c, v) => c with { AllowUnencrypted = v });

    public static readonly FieldTable<EtcdBackupScheduleSettings> Schedule = new FieldTable<EtcdBackupScheduleSettings>(() => new())
        .Duration("interval", s => s.Interval, (s, v) => s with { Interval = v }).AlwaysWritten()
        .Custom("timeOfDay", s => s.TimeOfDay, (s, map) => s with { TimeOfDay = ReadTimeOfDay(map) }, WriteTimeOfDay)
        .Number("keepLast", s => s.KeepLast, (s, v) => s with { KeepLast = v }).AlwaysWritten()
        .Number("keepDaily", s => s.KeepDaily, (s, v) => s with { KeepDaily = v })
        .Flag("pruneDailyOnLowDisk", s => s.PruneDailyOnLowDisk, (s, v) => s with { PruneDailyOnLowDisk = v })
        .Number("keepWeekly", s => s.KeepWeekly, (s, v) => s with { KeepWeekly = v })
        .Mapping("copy", Copy, s => s.Copy, (s, v) => s with { Copy = v }, what: "backupSchedule.copy");

    public static string Format(TimeSpan timeOfDay) => timeOfDay.ToString(TimeFormat, CultureInfo.InvariantCulture);

    // Without quotes, a YAML 1.1 parser reads 12:30 as a base-60 number.
    private static void WriteTimeOfDay(YamlLines yaml, int column, TimeSpan? time)
        => yaml.Line(column, $"timeOfDay: {YamlText.Quoted(Format(time!.Value))}");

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
