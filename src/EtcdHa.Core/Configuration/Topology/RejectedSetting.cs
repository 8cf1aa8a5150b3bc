using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>A flag, or an ETCD_* variable under its flag's name, with which etcd certainly exits when it starts.</summary>
/// <param name="Reason">A clause that names the setting.</param>
internal sealed record RejectedSetting(string Flag, string Reason)
{
    public const string Heartbeat = "heartbeat-interval";
    public const string Election = "election-timeout";

    private const string MinimumTls = "tls-min-version";
    private const string MaximumTls = "tls-max-version";

    /// <param name="etcd">Null if the version is unknown.</param>
    public static IEnumerable<RejectedSetting> In(
        IReadOnlyList<EtcdNameValue> flags, IEnumerable<EtcdEnvironmentVariable> variables, Version? etcd)
    {
        // etcd ignores a variable for which it has no flag.
        EtcdNameValue[] fromVariables = [.. ArgumentRules.SettingsIn(variables).Where(v => !EtcdFlags.IsRejected(v.Name, etcd))];
        EtcdNameValue[] unknown = [.. flags.Where(flag => EtcdFlags.IsRejected(flag.Name, etcd))];
        IEnumerable<RejectedSetting> shadowed =
            from variable in fromVariables
            where flags.Any(flag => flag.Name == variable.Name)
            select new RejectedSetting(variable.Name, $"{variable.Name} is set both as a flag and as a variable");
        return [.. unknown.Select(flag => Unknown(flag.Name, etcd)), .. shadowed, .. InValues([.. fromVariables, .. flags], etcd)];
    }

    /// <param name="settings">Of a repeated setting, only the last value is checked, because etcd may never look at the others.</param>
    public static IEnumerable<RejectedSetting> InValues(IEnumerable<EtcdNameValue> settings, Version? etcd)
    {
        Dictionary<string, string> values =
            settings.GroupBy(setting => setting.Name).ToDictionary(same => same.Key, same => same.Last().Value);

        // The kubelet replaces $(NAME) with the value of that variable.
        RejectedSetting[] invalid =
        [
            .. from setting in values
               where !setting.Value.Contains("$(", StringComparison.Ordinal)
               let expected = EtcdFlagTypes.Expectation(setting.Key, setting.Value, etcd)
               where expected is not null
               select new RejectedSetting(setting.Key, $"{Redaction.Setting(new(setting.Key, setting.Value))} must be {expected}"),
        ];
        return invalid.Length > 0 ? invalid : new[] { InTimers(values), InTls(values) }.OfType<RejectedSetting>();
    }

    private static RejectedSetting Unknown(string flag, Version? etcd)
    {
        string? nearest = FieldNames.Nearest(flag, EtcdFlags.Current.Select(known => known.Name).Where(name => name != flag));
        bool isTypo = nearest is not null && EtcdFlags.Find(flag) is null;
        return new(flag, $"this etcd {etcd?.ToString(2)} has no flag --{flag}" + (isTypo ? $" (did you mean --{nearest}?)" : ""));
    }

    // 100 ms and 1000 ms are etcd's defaults.
    private static RejectedSetting? InTimers(Dictionary<string, string> values)
    {
        if (EtcdFlagTypes.ParseInteger(values.GetValueOrDefault(Heartbeat, "100")) is not { } heartbeat
            || EtcdFlagTypes.ParseInteger(values.GetValueOrDefault(Election, "1000")) is not { } election)
        {
            return null;
        }

        if (election > 50_000)
        {
            return new(Election, $"{Election}={election} must be at most 50000, and at least five times {Heartbeat}");
        }

        return heartbeat == 0 || 5 * heartbeat > election
            ? new(Heartbeat, $"{Heartbeat}={heartbeat} must be positive, and at most a fifth of {Election}={election}")
            : null;
    }

    private static RejectedSetting? InTls(Dictionary<string, string> values)
    {
        if (values.GetValueOrDefault(MinimumTls) != "TLS1.3")
        {
            return null;
        }

        if (values.GetValueOrDefault(MaximumTls) == "TLS1.2")
        {
            return new(MinimumTls, $"{MinimumTls}=TLS1.3 must not be above {MaximumTls}");
        }

        return values.ContainsKey(EtcdFlagTypes.CipherSuites)
            ? new(MinimumTls, $"{MinimumTls}=TLS1.3 does not allow {EtcdFlagTypes.CipherSuites}")
            : null;
    }
}
