using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// Protects the operator's custom settings in kubelet files that EtcdHa replaces or stops using. This class warns about each setting that
/// will no longer apply, and backs up the replaced files.
/// </summary>
internal static class KubeletCustomSettings
{
    /// <summary>The files that <see cref="Keep"/> needs.</summary>
    public static FileRead[] Files(KubeletOptions options) =>
    [
        .. new[] { options.DropInPath, options.ConfigPath, KubeletOptions.GuideConfigPath }.Distinct()
            .Select(path => new FileRead(FileReadKind.Text, path)),
    ];

    /// <summary>
    /// Takes the planned changes to the kubelet's files, and returns them with backups added. A file is backed up if a change would
    /// overwrite custom settings that the operator made in that file. This method does not change the host.
    /// </summary>
    /// <param name="warnings">Receives warnings that list the custom settings that will no longer apply.</param>
    public static IReadOnlyList<StepChange> Keep(
        IReadOnlyList<StepChange> changes, HostAnswer answer, KubeletOptions options, KubeletSettings settings,
        ICollection<string> warnings)
    {
        Dictionary<string, string> texts =
            Files(options).ToDictionary(file => file.Path, file => TerminalText.Sanitize(answer.Files[file] ?? ""));
        return [.. changes.Select(Kept)];

        StepChange Kept(StepChange change)
        {
            if (change is not { Step: FileStep, Change: EtcdChange.Updated, ChangesContent: true }
                || !texts.TryGetValue(change.Path, out string? old))
            {
                return change;
            }

            // Warn if the kubelet will stop reading its old configuration file, because the settings in that file will no longer apply.
            // This happens when EtcdHa replaces a systemd drop-in that points to the configuration file from the kubeadm HA etcd guide. The
            // warning is needed only if the new drop-in points to a different file.
            string guidePath = KubeletOptions.GuideConfigPath;
            if (change.Path == options.DropInPath && guidePath != options.ConfigPath && old.Contains(guidePath, StringComparison.Ordinal))
            {
                WarnIfDropped(guidePath, texts[guidePath], "no systemd drop-in refers to this file any more");
            }

            // Include the old file's checksum in the name of its backup. That way, repeating the command creates no duplicate backup, and
            // backups with different content never overwrite each other. systemd does not load a backup as a drop-in, because the backup's
            // name does not end in .conf.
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
                warnings.Add($"The file {path} sets {lost}. The kubelet will no longer use these settings; {where}. "
                    + "To keep a KubeletConfiguration field, add it to kubelet.settings in the topology.");
            }

            return lost.Length > 0;
        }
    }
}
