using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// Warns about the operator's settings in kubelet files that EtcdHa replaces or stops using, and backs up the replaced files.
/// </summary>
internal static class KubeletCustomSettings
{
    private const string ExtraArgs = "KUBELET_EXTRA_ARGS";

    // kubeadm's drop-in reads one of these files, depending on the package.
    private static readonly string[] EnvironmentFiles = ["/etc/default/kubelet", "/etc/sysconfig/kubelet"];

    /// <summary>The files that <see cref="Keep"/> needs.</summary>
    public static FileRead[] Files(KubeletOptions options) =>
    [
        .. new[] { options.DropInPath, options.ConfigPath, KubeletOptions.GuideConfigPath }.Union(EnvironmentFiles)
            .Select(path => new FileRead(FileReadKind.Text, path)),
    ];

    /// <summary>Adds a backup to each change that would overwrite custom settings. Does not change the host.</summary>
    /// <param name="warnings">Receives the settings that will no longer apply.</param>
    public static IReadOnlyList<ItemChange> Keep(
        IReadOnlyList<ItemChange> changes, HostAnswer answer, KubeletOptions options, KubeletSettings settings,
        ICollection<string> warnings)
    {
        Dictionary<string, string> texts =
            Files(options).ToDictionary(file => file.Path, file => TerminalText.Sanitize(answer.Files[file] ?? ""));
        if (changes.Any(EndsExtraArgs))
        {
            foreach (string path in EnvironmentFiles.Where(path => texts[path].Contains(ExtraArgs, StringComparison.Ordinal)))
            {
                IEnumerable<string> flags = KubeletFiles.DroppedSettings(texts[path], options, settings)
                    .Where(name => name.StartsWith("--", StringComparison.Ordinal));
                Warn(path, flags, $"the new systemd drop-in does not pass {ExtraArgs}");
            }
        }

        return [.. changes.Select(Kept)];

        bool EndsExtraArgs(ItemChange change) => change.Path == options.DropInPath
            && (change.Change == EtcdChange.Created || texts[change.Path].Contains(ExtraArgs, StringComparison.Ordinal));

        ItemChange Kept(ItemChange change)
        {
            if (change is not { Item: FileItem, Change: EtcdChange.Updated, ChangesContent: true }
                || !texts.TryGetValue(change.Path, out string? old))
            {
                return change;
            }

            // The old drop-in points to the kubeadm guide's configuration file and the new one does not, so that file's settings no longer
            // apply.
            string guidePath = KubeletOptions.GuideConfigPath;
            if (change.Path == options.DropInPath && guidePath != options.ConfigPath && old.Contains(guidePath, StringComparison.Ordinal))
            {
                WarnIfDropped(guidePath, texts[guidePath], "no systemd drop-in refers to this file any more");
            }

            // With the checksum in its name, a backup is not duplicated by a repeated command, and never overwrites different content.
            // systemd does not load it as a drop-in, because the name does not end in .conf.
            string kept = $"{change.Path}.{answer.State.Paths[change.Path].Sha256[..8]}";
            return WarnIfDropped(change.Path, old, $"the old file is kept as {kept}")
                ? change with { BackupPath = kept, Reason = $"{change.Reason}; the old file is kept as {kept}" }
                : change;
        }

        bool WarnIfDropped(string path, string text, string where)
            => Warn(path, KubeletFiles.DroppedSettings(text, options, settings), where);

        bool Warn(string path, IEnumerable<string> names, string where)
        {
            string lost = string.Join(", ", names);
            if (lost.Length > 0)
            {
                warnings.Add($"The file {path} sets {lost}. The kubelet will no longer use these settings; {where}. "
                    + "To keep a KubeletConfiguration field, add it to kubelet.settings in the topology.");
            }

            return lost.Length > 0;
        }
    }
}
