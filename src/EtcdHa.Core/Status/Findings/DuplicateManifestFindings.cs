using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Facts.DuplicateManifests;
using static EtcdHa.Core.Transport.Shell.PosixShell;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses several etcd manifests in the kubelet's folder. The kubelet may run any of them, even a backup copy.</summary>
internal static class DuplicateManifestFindings
{
    private const int MaxChangedLines = 6;

    public static IEnumerable<Finding> FindDuplicatesThatStopEtcd(StatusFacts facts)
        => facts.OwnHosts.Where(StopsEtcd).Select(host => Report(facts, host));

    public static IEnumerable<Finding> FindOtherDuplicates(StatusFacts facts)
        => facts.OwnHosts.Where(host => HasDuplicate(host) && !StopsEtcd(host)).Select(host => Report(facts, host));

    private static Finding Report(StatusFacts facts, ExaminedHost host)
    {
        // If etcd.yaml is a link to another file in the folder, that file is the one to keep.
        OtherManifest own = host.OtherEtcdManifests.FirstOrDefault(other => other.IsLinkTarget)
            ?? new(MemberItems.ManifestPath, host.Etcd.Manifest!);
        OtherManifest[] different = [.. host.OtherEtcdManifests.Where(other => !ManifestDifference.IsSamePod(own.Text, other.Text))];
        OtherManifest[] choices = [.. different.DistinctBy(file => file.Text).Prepend(own).OrderBy(file => RankOf(facts, host, file))];

        string names = string.Join(", ", host.OtherEtcdManifests.Select(NameOf));
        string evidence = $"the kubelet runs every file in {EtcdTopology.DefaultManifestDirectory}, and etcd is also defined in {names}";
        OtherManifest[] running = [.. choices.Where(file => StartVerdict.RunsFrom(facts, host, file.Text))];
        if (choices.Length > 1 && running.Length == 1)
        {
            evidence += $". etcd runs from {NameOf(running[0])}";
        }

        foreach (OtherManifest file in different)
        {
            evidence += $". Unlike etcd.yaml, {NameOf(file)} {DescribeDifference(own, file)}";
        }

        EtcdFindingSeverity severity = StopsEtcd(host) && !facts.HasQuorum ? EtcdFindingSeverity.Critical : EtcdFindingSeverity.Warning;
        bool wouldRunWithoutDuplicate = StopsEtcd(host) && StartVerdict.MayRun(facts, host.Member);
        return new Finding(EtcdFindingId.DuplicateManifest, severity, host.Member.Name, evidence, StepsToChoose(host, choices))
        {
            Stops = wouldRunWithoutDuplicate ? [host.Member.Name] : [],
        };
    }

    // The manifest that changes the least comes first.
    private static int RankOf(StatusFacts facts, ExaminedHost host, OtherManifest file)
    {
        if (StartVerdict.RunsFrom(facts, host, file.Text))
        {
            return 0;
        }

        return host.Etcd.KeepsItsData(file.Text, facts.Topology) ? 1 : 2;
    }

    private static List<Proposal> StepsToChoose(ExaminedHost host, OtherManifest[] choices)
    {
        OtherManifest best = choices[0];
        if (choices.Length == 1)
        {
            return [KeepOnly(host, best)];
        }

        List<Proposal> steps = [KeepOnly(host, best).If(Questions.ManifestIsCorrect.About(NameOf(best)))];
        foreach (OtherManifest file in choices.Skip(1))
        {
            steps.Add(KeepOnly(host, file).If(Questions.OtherManifestIsCorrect.About(NameOf(file))));
        }

        return steps;
    }

    // The kubelet is stopped meanwhile, because it would start etcd from each file that is left for a moment. The name of the file is part
    // of the pod's UID, so etcd may restart even with the same content.
    private static Proposal KeepOnly(ExaminedHost host, OtherManifest kept)
    {
        IEnumerable<string> paths = host.OtherEtcdManifests.Select(file => file.Path).Append(MemberItems.ManifestPath);
        string task = "Keep only etcd.yaml in the manifest folder.";
        List<string> commands = ["systemctl stop kubelet", ShellSteps.MoveAside(paths.Except([kept.Path]))];
        if (kept.Path != MemberItems.ManifestPath)
        {
            task = $"Keep only {NameOf(kept)} in the manifest folder, under the name etcd.yaml.";
            commands.Add($"mv -n -- {Word(kept.Path)} {MemberItems.ManifestPath}");
        }

        commands.Add("systemctl start kubelet");
        return Proposals.Shell(Effect.RestartsEtcd, task, [host.Member], commands) with { Manifest = kept.Text };
    }

    private static string NameOf(OtherManifest file) => TerminalText.Line(file.Path[(file.Path.LastIndexOf('/') + 1)..]);

    private static string DescribeDifference(OtherManifest own, OtherManifest other)
    {
        string[] lines = [.. TextDiff.ChangedLines(TextDiff.Unified(own.Text, other.Text))];
        string shown = string.Join(", ", lines.Take(MaxChangedLines).Select(DescribeChangedLine));
        return lines.Length > MaxChangedLines ? $"{shown}, and {lines.Length - MaxChangedLines} more lines" : shown;
    }

    // The line begins with the + or - of the diff, which the dash of a YAML list and those of a flag may follow.
    private static string DescribeChangedLine(string line)
    {
        string verb = line[0] == '-' ? "lacks" : "has";
        return $"{verb} '{line[1..].Trim().TrimStart('-', ' ')}'";
    }
}
