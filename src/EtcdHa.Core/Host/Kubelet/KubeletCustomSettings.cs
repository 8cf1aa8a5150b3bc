using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// Handles custom kubelet settings in files that will be replaced or no longer used. It warns about the settings that are lost, and keeps
/// each replaced file under another name.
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
    /// Returns the given changes, with a backup added for each kubelet file whose custom settings would be lost. Does not change the host.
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

            // The drop-in that is being replaced may refer to the kubelet configuration file at the path from the kubeadm HA etcd guide.
            // The new drop-in refers to a different file, so warn that the settings in the old file no longer apply.
            string guidePath = KubeletOptions.GuideConfigPath;
            if (change.Path == options.DropInPath && guidePath != options.ConfigPath && old.Contains(guidePath, StringComparison.Ordinal))
            {
                WarnIfDropped(guidePath, texts[guidePath], "no drop-in refers to this file any more");
            }

            // Put the checksum of the replaced file in the name of its backup. A repeated command then reuses the backup, and a file with
            // different content never overwrites it. systemd ignores the backup, because its name does not end in .conf.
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
                warnings.Add($"{path} sets {lost}, which the kubelet will no longer use; {where}. "
                    + "To keep a KubeletConfiguration field, add it to kubelet.settings in the topology.");
            }

            return lost.Length > 0;
        }
    }

    private static string[] Paths(KubeletOptions options)
        => [.. new[] { options.DropInPath, options.ConfigPath, KubeletOptions.GuideConfigPath }.Distinct()];
}
