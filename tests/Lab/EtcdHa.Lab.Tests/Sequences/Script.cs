using System.Globalization;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The cluster that is built first, and the steps that follow. As text, semicolons or line breaks separate the steps:
/// <c>cluster 3 3.5.30 no-ca-key; wipe 1,2; advice kill=4.0; recover</c>.</summary>
internal sealed record Script(int Size, string Version, bool HasCaKeyHost, IReadOnlyList<Step> Steps)
{
    /// <summary>Whether the guide's single steps build the cluster. They leave initial-cluster-state=new.</summary>
    public bool FollowsGuide { get; init; }

    /// <summary>Whether the cluster is imported from <c>StackedNodes</c>. Every node then has the CA key, and
    /// <see cref="HasCaKeyHost"/> says whether the import copies it.</summary>
    public bool IsStacked { get; init; }

    public static Script Parse(string text)
    {
        string[] lines = text.Split([';', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        string[] words = lines[0].Split(' ');
        if (words is not ["cluster", string size, string version, "ca-key" or "no-ca-key", .. [] or ["guide"] or ["stacked"]])
        {
            throw new FormatException($"A script starts with a line such as 'cluster 3 3.5.30 ca-key', not with '{lines[0]}'.");
        }

        return new(int.Parse(size, CultureInfo.InvariantCulture), version, words[3] == "ca-key", [.. lines.Skip(1).Select(Step.Parse)])
        {
            FollowsGuide = words[^1] == "guide",
            IsStacked = words[^1] == "stacked",
        };
    }

    /// <summary>Simpler scripts, the shortest first. The last step stays, because it is the step that failed.</summary>
    public IEnumerable<Script> Shrink()
    {
        int removable = Steps.Count - 1;
        for (int length = removable; length > 0; length /= 2)
        {
            for (int start = 0; start + length <= removable; start += length)
            {
                yield return this with { Steps = [.. Steps.Take(start), .. Steps.Skip(start + length)] };
            }
        }

        foreach ((int index, Step step) in Steps.Index())
        {
            foreach (Step simpler in new[] { step with { Kill = null }, step with { Stale = 0 } }.Where(other => other != step))
            {
                yield return this with { Steps = [.. Steps.Take(index), simpler, .. Steps.Skip(index + 1)] };
            }
        }
    }

    public override string ToString() => string.Join(
        "; ",
        [
            $"cluster {Size} {Version} {(HasCaKeyHost ? "ca-key" : "no-ca-key")}{(FollowsGuide ? " guide" : "")}"
                + (IsStacked ? " stacked" : ""),
            .. Steps.Select(s => s.ToString()),
        ]);
}
