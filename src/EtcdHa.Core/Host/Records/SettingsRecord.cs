using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Records;

/// <summary>
/// The settings of the topology that was applied last, as a hash of each. The hosts have that record, and a staging folder has the last
/// one that it has seen. Together with the operator's topology, they tell a colleague's setting from an own edit, and from drift.
/// </summary>
/// <param name="Line">The cluster's UID, NAME=HASH for each setting that is set, and !NAME=HASH for each earlier value, separated by
/// spaces.</param>
internal sealed record SettingsRecord(string Line)
{
    public const string Path = "/var/lib/etcdha/settings";

    private const int MaxEarlierValues = 200;

    public static string Script => $"[ ! -r {Path} ] || {{ read -r settings < {Path} || :; printf 'settings|%s\\n' \"$settings\"; }}\n";

    public static HostQuery<SettingsRecord?> Query { get; } = new(Script, Read);

    public string Uid => Line.Split(' ')[0];

    public string WriteScript
        => $"printf '%s\\n' {PosixShell.Quote(Line)} > {Path}.new\nsync -- {Path}.new\nmv -f -- {Path}.new {Path}\n";

    private IEnumerable<string> Entries => Line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1);

    private IEnumerable<string> Current => Entries.Where(entry => entry[0] != '!');

    private IEnumerable<string> Earlier => Entries.Except(Current).Select(entry => entry[1..]);

    public static SettingsRecord? Read(HostAnswer answer) => Parse(answer.Value("settings"));

    public static SettingsRecord? Parse(string? text) => string.IsNullOrWhiteSpace(text) ? null : new(text.Trim());

    /// <summary>Members, versions, the CA key's host and the backup schedule are left out, because they are compared directly.</summary>
    public static SettingsRecord Of(EtcdTopology topology)
    {
        List<(string Name, object? Value)> settings =
        [
            ("cisHardening", topology.CisHardening ? "true" : null),
            ("imageRepository", topology.ImageRepository),
            ("metricsPort", topology.MetricsPort),
            .. SettingsOf("", topology.ExtraArgs, topology.ExtraEnvs, topology.OmitArgs, topology.Patches, topology.Kubelet),
            .. topology.ServerCertSans.Select(san => ($"serverCertSANs.{san}", (object?)san)),
            .. topology.PeerCertSans.Select(san => ($"peerCertSANs.{san}", (object?)san)),
        ];
        foreach (EtcdMember member in topology.Members)
        {
            string prefix = $"{member.Name}/";
            settings.AddRange(SettingsOf(prefix, member.ExtraArgs, member.ExtraEnvs, member.OmitArgs, member.Patches, member.Kubelet));
            settings.AddRange(member.ServerCertSans.Select(san => ($"{prefix}serverCertSANs.{san}", (object?)san)));
            settings.AddRange(member.PeerCertSans.Select(san => ($"{prefix}peerCertSANs.{san}", (object?)san)));
        }

        IEnumerable<string> entries = settings.Where(setting => setting.Value is not null)
            .Select(setting => $"{Uri.EscapeDataString(setting.Name)}={HashOf(setting.Value!)}").Order(StringComparer.Ordinal);
        return new(string.Join(' ', entries.Prepend(topology.ClusterUid ?? "-")));
    }

    /// <summary>Returns this record with the values that it replaces.</summary>
    public SettingsRecord After(SettingsRecord previous)
    {
        IEnumerable<string> replaced = previous.Earlier.Concat(previous.Current).Except(Current).TakeLast(MaxEarlierValues);
        return new(string.Join(' ', [Uid, .. Current, .. replaced.Select(entry => $"!{entry}")]));
    }

    /// <summary>Returns the names of the settings that have changed since an earlier record, and that a topology would overwrite.</summary>
    /// <param name="seen">Null for a new folder. Its topology counts as older if it lacks a setting, or has an earlier value.</param>
    public IReadOnlyList<string> OverwrittenBy(EtcdTopology topology, SettingsRecord? seen)
    {
        ILookup<string, string> applied = HashesOf(Current);
        ILookup<string, string> earlier = HashesOf(Earlier);
        ILookup<string, string> known = HashesOf(seen?.Current ?? []);
        ILookup<string, string> desired = HashesOf(Of(topology).Current);
        return
        [
            .. from key in applied.Concat(known).Concat(earlier).Select(setting => setting.Key).Distinct()
               where !applied[key].SequenceEqual(desired[key]) && IsUnseen(key)
               let name = TerminalText.Line(Uri.UnescapeDataString(key))
               where IsOfTopology(name)
               orderby name
               select name,
        ];

        bool IsUnseen(string key) => seen is null ? desired[key].All(earlier[key].Contains) : !applied[key].SequenceEqual(known[key]);

        // A member that has left has no setting to overwrite.
        bool IsOfTopology(string name) => name.Split('/') is not [var member, _, ..] || topology.Members.Any(m => m.Name == member);
    }

    private static ILookup<string, string> HashesOf(IEnumerable<string> entries)
        => entries.Select(entry => entry.Split('=')).ToLookup(entry => entry[0], entry => entry[^1]);

    private static IEnumerable<(string Name, object? Value)> SettingsOf(
        string prefix, IEnumerable<EtcdNameValue> arguments, IEnumerable<EtcdEnvironmentVariable> variables, IEnumerable<string> omitted,
        IReadOnlyList<EtcdPatch> patches, EtcdKubeletOptions kubelet) =>
    [
        .. arguments.Select(argument => ($"{prefix}extraArgs.{argument.Name}", (object?)argument.Value)),
        .. variables.Select(variable => ($"{prefix}extraEnvs.{variable.Name}", (object?)variable)),
        .. omitted.Select(flag => ($"{prefix}omitArgs.{flag}", (object?)flag)),
        ($"{prefix}patches", patches.Count > 0 ? string.Join('\n', patches) : null),
        ($"{prefix}kubelet.cgroupDriver", kubelet.CgroupDriver),
        ($"{prefix}kubelet.containerRuntimeEndpoint", kubelet.ContainerRuntimeEndpoint),
        ($"{prefix}kubelet.settings", kubelet.Settings),
    ];

    // A colleague's checkout may have other line endings.
    private static string HashOf(object value)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{value}".ReplaceLineEndings("\n"))))[..12];
}
