using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// Protects the operator's custom settings in kubelet files that EtcdHa replaces or stops using. This class warns about each setting that
/// will no longer apply, and backs up the replaced files.
/// </summary>
internal static class KubeletCustomSettings
{
    private const string Script = """
        for file in "$@"; do
            if [ -f "$file" ] && [ ! -L "$file" ]; then printf 'kubelet-file|%s\n' "$(head -c 65536 -- "$file" | base64 -w0)"
            else echo 'kubelet-file|'; fi
        done

        """;

    public static string QueryScript(KubeletOptions options) => $"set -- {PosixShell.Join(Paths(options))}\n{Script}";

    /// <summary>
    /// Adds a backup to each planned change that would overwrite custom settings in a kubelet file, and returns the resulting changes. Does
    /// not change the host.
    /// </summary>
    /// <param name="warnings">Receives warnings that name the lost settings.</param>
    public static IReadOnlyList<StepChange> Keep(
        IReadOnlyList<StepChange> changes, HostAnswer answer, KubeletOptions options, KubeletSettings settings,
        ICollection<string> warnings)
    {
        string[] found = answer.Values("kubelet-file");
        string[] paths = Paths(options);
        Dictionary<string, string> texts = found.Length != paths.Length ? throw answer.Unreadable()
            : paths.Zip(found).ToDictionary(f => f.First, f => RemoteText.Decode(Convert.FromBase64String(f.Second)));
        return [.. changes.Select(Kept)];

        StepChange Kept(StepChange change)
        {
            if (change is not { Step: FileStep, Change: EtcdChange.Updated, ChangesContent: true }
                || !texts.TryGetValue(change.Path, out string? old))
            {
                return change;
            }

            // The kubelet's old systemd drop-in may use the configuration file that the kubeadm HA etcd guide creates. The new drop-in uses
            // a different configuration file, so warn that the settings in the guide's file will no longer apply.
            string guidePath = KubeletOptions.GuideConfigPath;
            if (change.Path == options.DropInPath && guidePath != options.ConfigPath && old.Contains(guidePath, StringComparison.Ordinal))
            {
                WarnIfDropped(guidePath, texts[guidePath], "no systemd drop-in refers to this file any more");
            }

            // Name the backup after the checksum of the file that is replaced. Repeating the command then creates no second backup, and
            // backups with different content never overwrite each other. systemd ignores the backup, because its name does not end in
            // .conf.
            string kept = $"{change.Path}.{answer.State.Paths[change.Path].Sha256[..8]}";
            return WarnIfDropped(change.Path, old, $"the old file is kept as {kept}")
                ? change with { BackupPath = kept, Reason = $"{change.Reason}; the old file is kept as {kept}" }
                : change;
        }

        bool WarnIfDropped(string path, string text, string where)
        {
            string lost = string.Join(", ", KubeletFiles.DroppedSettings(text, options, settings));
            if (lost.Length > 0)
            {
                warnings.Add($"The file {path} sets {lost}, which the kubelet will no longer use; {where}. "
                    + "To keep a KubeletConfiguration field, add it to kubelet.settings in the topology.");
            }

            return lost.Length > 0;
        }
    }

    private static string[] Paths(KubeletOptions options)
        => [.. new[] { options.DropInPath, options.ConfigPath, KubeletOptions.GuideConfigPath }.Distinct()];
}
