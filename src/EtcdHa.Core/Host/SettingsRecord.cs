using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>
/// The settings of the topology that was applied last, as a hash of each. The hosts have that record, and a staging folder has the last
/// one that it has seen. Together with the operator's topology, they tell a colleague's setting from an own edit, and from drift.
/// </summary>
/// <param name="Line">The cluster's UID, and then NAME=HASH for each setting that is set, separated by spaces.</param>
internal sealed record SettingsRecord(string Line)
{
    public const string Path = "/var/lib/etcdha/settings";

    public static string Script => $"[ ! -r {Path} ] || {{ read -r settings < {Path} || :; printf 'settings|%s\\n' \"$settings\"; }}\n";

    public static HostQuery<SettingsRecord?> Query { get; } = new(Script, Read);

    public string Uid => Line.Split(' ')[0];

    public string WriteScript
        => $"printf '%s\\n' {PosixShell.Quote(Line)} > {Path}.new\nsync -- {Path}.new\nmv -f -- {Path}.new {Path}\n";

    private ILookup<string, string> Hashes
        => Line.Split(' ').Skip(1).Select(entry => entry.Split('=')).ToLookup(entry => entry[0], entry => entry[^1]);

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

    /// <summary>Returns the names of the settings that have changed since an earlier record, and that a topology would overwrite.</summary>
    public IReadOnlyList<string> OverwrittenBy(EtcdTopology topology, SettingsRecord seen)
    {
        ILookup<string, string> applied = Hashes;
        ILookup<string, string> known = seen.Hashes;
        ILookup<string, string> desired = Of(topology).Hashes;
        return
        [
            .. from key in applied.Concat(known).Select(setting => setting.Key).Distinct()
               where !applied[key].SequenceEqual(known[key]) && !applied[key].SequenceEqual(desired[key])
               let name = TerminalText.Line(Uri.UnescapeDataString(key))
               where IsOfTopology(name)
               orderby name
               select name,
        ];

        // A member that has left has no setting to overwrite.
        bool IsOfTopology(string name) => name.Split('/') is not [var member, _, ..] || topology.Members.Any(m => m.Name == member);
    }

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
