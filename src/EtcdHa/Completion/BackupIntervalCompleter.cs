using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Completion;

/// <summary>Provides tab completion for the allowed intervals between scheduled backups.</summary>
public sealed class BackupIntervalCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => BackupScheduleRules.IntervalMinutes.Select(
            minutes => (minutes < 60 ? $"{minutes}m" : $"{minutes / 60}h", $"{24 * 60 / minutes} per day"));
}
