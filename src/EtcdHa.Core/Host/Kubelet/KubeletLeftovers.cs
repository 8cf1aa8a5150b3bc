using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>Settings that somebody gave a host's kubelet in files that are replaced, or that no drop-in will name any more: they are told,
/// and the file stays under another name.</summary>
internal static class KubeletLeftovers
{
    private const string Script = """
        for file in "$@"; do
            if [ -f "$file" ] && [ ! -L "$file" ]; then printf 'kubelet-file|%s\n' "$(head -c 65536 -- "$file" | base64 -w0)"
            else echo 'kubelet-file|'; fi
        done

        """;

    public static string Look(KubeletOptions options) => $"set -- {PosixShell.Join(Paths(options))}\n{Script}";

    /// <summary>Keeps the files with settings of their own. Pure.</summary>
    /// <param name="warnings">Told what is lost, by name.</param>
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
            if (change is not { Step: FileStep, Change: EtcdChange.Updated, HasOtherBytes: true }
                || !texts.TryGetValue(change.Path, out string? old))
            {
                return change;
            }

            // The page's own configuration stays where it is, and is read no more.
            string page = KubeletOptions.GuideConfigPath;
            if (change.Path == options.DropInPath && page != options.ConfigPath && old.Contains(page, StringComparison.Ordinal))
            {
                Tell(page, texts[page], "no drop-in names it any more");
            }

            // Named by its content: a second try keeps the same file, and another one never takes its place. systemd reads *.conf only.
            string kept = $"{change.Path}.{answer.State.Paths[change.Path].Sha256[..8]}";
            return Tell(change.Path, old, $"it stays as {kept}")
                ? change with { KeptAs = kept, Reason = $"{change.Reason}; what is there stays as {kept}" }
                : change;
        }

        bool Tell(string path, string text, string where)
        {
            string lost = string.Join(", ", KubeletFiles.Lost(text, options, settings));
            if (lost.Length > 0)
            {
                warnings.Add($"{path} sets {lost}, which the kubelet will no longer be given; {where}. "
                    + "To keep a KubeletConfiguration field, add it to kubelet.settings in the topology.");
            }

            return lost.Length > 0;
        }
    }

    private static string[] Paths(KubeletOptions options)
        => [.. new[] { options.DropInPath, options.ConfigPath, KubeletOptions.GuideConfigPath }.Distinct()];
}
