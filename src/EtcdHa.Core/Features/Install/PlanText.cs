using System.Globalization;
using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Formats a plan for the operator to review. Each step starts with a sign: <c>+</c> for create, <c>~</c> for update, <c>&gt;</c> for move
/// aside, or <c>!</c> for the restart of a systemd unit.
/// </summary>
internal static class PlanText
{
    private const string Indent = "      ";

    /// <summary>Returns the plan as text, with LF between lines and no trailing newline.</summary>
    public static string Of(EtcdPlan plan)
    {
        var text = new StringBuilder();
        Cluster(text, plan);
        return Changes(text, plan, plan.Steps, plan.Warnings);
    }

    /// <summary>
    /// Returns the text for -WhatIf, which has already shown the warnings. For a new cluster, the phases say what is created, so only the
    /// changes to existing files are listed.
    /// </summary>
    public static string Preview(EtcdPlan plan)
    {
        var text = new StringBuilder();
        if (!IsFirst(plan))
        {
            return Changes(text, plan, plan.Steps, warnings: []);
        }

        Cluster(text, plan);
        EtcdPlanStep[] replacing = [.. plan.Steps.Where(step => step.Change is EtcdChange.Updated or EtcdChange.MovedAside)];
        return Changes(text, plan, replacing, warnings: []) + "\nGet-EtcdPlan lists every file.";
    }

    /// <summary>Returns the summary, and the lines that change in the files on the hosts. Hosts with the same lines appear once.</summary>
    public static string Brief(EtcdPlan plan)
    {
        var changes =
            from step in plan.Steps
            where step.HostName is not null
            let lines = TextDiff.ChangedLines(WithVariableNames(ShownDiff(step))).Select(InWords)
            where lines.Any()
            group step.Member by (step.Target, Lines: string.Join('\n', lines)) into same
            group same.Key.Target by (Members: string.Join(", ", same), same.Key.Lines);
        IEnumerable<string> diffs = changes.Select(files => $"{files.Key.Members}: {string.Join(", ", files)}\n{files.Key.Lines}");
        return string.Join('\n', diffs.Prepend(plan.Summary));
    }

    /// <summary>Checks whether the plan creates a new cluster.</summary>
    public static bool IsFirst(EtcdPlan plan) => plan.Topology.ClusterId is null && !plan.Hosts.Any(host => host.IsEtcdRunning);

    /// <summary>Empty for an existing cluster, whose status has the advisories. Before that, another version costs no upgrade.</summary>
    public static IEnumerable<string> Advisories(EtcdPlan plan) => IsFirst(plan) ? EtcdAdvisories.Of(plan.Topology) : [];

    public static string DataLoss(EtcdPlan plan)
    {
        IEnumerable<EtcdMember?> moved = plan.Steps.Where(step => step.Change == EtcdChange.MovedAside).Select(step => step.Member);
        return moved.Any() ? $"none. The old data of {string.Join(", ", moved.Distinct())} is renamed, and no longer used." : "none.";
    }

    public static string Downtime(EtcdPlan plan)
    {
        if (!plan.Hosts.Any(host => host.IsEtcdRunning) || !plan.Steps.Any(step => step.RestartsEtcd))
        {
            return "none.";
        }

        return plan.KeepsQuorum ? "none. One member restarts at a time." : "the cluster has no quorum until the members have restarted.";
    }

    /// <summary>Formats a step, such as <c>+ /etc/kubernetes/manifests (root:root 0700): absent</c>.</summary>
    public static string Line(EtcdPlanStep step)
    {
        string sign = step.Change switch
        {
            EtcdChange.Created => "+",
            EtcdChange.Updated => "~",
            EtcdChange.MovedAside => ">",
            _ => "!",
        };
        string after = step.After switch
        {
            { Owner: { } owner, Mode: { } mode } => $" ({owner} {mode})",
            _ => "",
        };
        string what = step.Component == EtcdComponent.StagingFolder ? $"{step.Action}: {step.Target}" : step.Target;
        return TerminalText.Line($"{sign} {what}{after}: {step.Reason}", TerminalText.MaxSentence);
    }

    private static string Changes(StringBuilder text, EtcdPlan plan, IReadOnlyList<EtcdPlanStep> listed, IEnumerable<string> warnings)
    {
        Block(text, "workstation", Staged(listed));
        IEnumerable<IGrouping<string, EtcdPlanStep>> byHosts =
            from step in listed
            where step.HostName is not null
            let shown = step with { Diff = ShownDiff(step) }
            group shown by (Line(step), step.QuorumEffect, string.Join('\n', TextDiff.ChangedLines(shown.Diff))) into equal
            group equal.First() by string.Join(", ", plan.Hosts.Select(host => host.Member).Intersect(equal.Select(s => s.Member)));
        foreach (IGrouping<string, EtcdPlanStep> steps in byHosts)
        {
            Block(text, steps.Key, steps);
        }

        foreach (string warning in warnings)
        {
            text.Append("warning: ").Append(warning).Append("\n\n");
        }

        foreach (string advisory in Advisories(plan))
        {
            text.Append("advisory: ").Append(advisory).Append("\n\n");
        }

        return text.Append(plan.Summary).ToString();
    }

    // The files in the staging folder only repeat the topology and the changes on the hosts, so all members share one line for each action.
    private static IEnumerable<EtcdPlanStep> Staged(IEnumerable<EtcdPlanStep> steps) =>
        from step in steps
        where step.HostName is null
        group step by (step.Action, step.Change, step.Reason) into same
        let first = same.First()
        select first with { Target = first.Member is null ? first.Target : string.Join(", ", same.Select(s => s.Member)), Diff = "" };

    // The nested settings of kubeadmcfg.yaml reappear in the manifest and in the certificates.
    private static string ShownDiff(EtcdPlanStep step) => step.Target.EndsWith("/kubeadmcfg.yaml", StringComparison.Ordinal)
        ? string.Join('\n', TextDiff.ChangedLines(step.Diff).Where(line => line.Length > 1 && char.IsAsciiLetter(line[1])))
        : step.Diff;

    // The sign of a diff would run into the dashes of a YAML list and of a flag.
    private static string InWords(string changedLine)
    {
        string text = changedLine[1..].Trim();
        string item = text.StartsWith("- ", StringComparison.Ordinal) ? text[2..] : text;
        return $"  {(changedLine[0] == '+' ? "added:  " : "removed:")} {TerminalText.Cut(item, TerminalText.MaxSentence)}";
    }

    // A variable has its name and its value on two lines. Without the unchanged name, a new value would say nothing.
    private static string WithVariableNames(string diff)
    {
        List<string> lines = [];
        string variable = "";
        foreach (string line in diff.Split('\n').Where(line => line.Length > 0))
        {
            string text = line[1..].Trim();
            if (text.StartsWith("- name: ", StringComparison.Ordinal))
            {
                variable = text["- name: ".Length..];
            }

            bool isValue = variable.Length > 0 && text.StartsWith("value: ", StringComparison.Ordinal);
            lines.Add(isValue ? $"{line[0]}{variable}: {text["value: ".Length..]}" : line);
        }

        return string.Join('\n', lines);
    }

    private static void Cluster(StringBuilder text, EtcdPlan plan)
    {
        if (plan.IsEmpty)
        {
            return;
        }

        // Reflection finds the settings that differ from their defaults, so that a new setting is listed without a change here.
        static IEnumerable<string> Changed<T>(string prefix, T settings)
            where T : new() => typeof(T).GetProperties()
            .Select(p => (p.Name, Value: p.GetValue(settings), Default: p.GetValue(new T())))
            .Where(s => !Equals(s.Value, s.Default)).Select(s => $"{prefix}{s.Name}: {s.Value}");
        string[] lines =
        [
            .. from host in plan.Hosts
               let kubelet = host.KubeletVersion is null ? "" : $", kubelet {host.KubeletVersion}"
               select $"host: {host}{kubelet}{(host.IsEtcdRunning ? ", etcd is running" : "")}",
            $"image: {EtcdImage.For(plan.Topology)}",
            $"data: {plan.Topology.DataDir}",
            $"staging folder: {plan.StagingPath}",
            .. plan.Topology.ExtraArgs.Select(a => $"argument: {Redaction.Setting(a)}"),
            .. plan.Topology.Members.SelectMany(m => m.ExtraArgs.Select(a => $"argument of {m}: {Redaction.Setting(a)}")),
            .. plan.Topology.CaKeyHost is { } caKeyHost ? [$"CA key host: {caKeyHost}"] : Array.Empty<string>(),
            .. Changed("kubelet ", plan.Topology.Kubelet),
            .. plan.Topology.Members.SelectMany(m => Changed($"kubelet of {m}, ", m.Kubelet)),
            .. Changed("", plan.Settings),
        ];
        string heading = $"cluster {plan.Topology.Name}".TrimEnd();
        text.Append(heading).Append('\n').AppendJoin("", lines.Select(line => $"  {line}\n")).Append('\n');
    }

    private static void Block(StringBuilder text, string heading, IEnumerable<EtcdPlanStep> steps)
    {
        EtcdPlanStep[] all = [.. steps];
        if (all.Length == 0)
        {
            return;
        }

        text.Append(heading).Append('\n');
        foreach (EtcdPlanStep step in all)
        {
            text.Append(CultureInfo.InvariantCulture, $"  {Line(step)}\n");
            if (step.QuorumEffect.Length > 0)
            {
                text.Append(Indent).Append(step.QuorumEffect).Append('\n');
            }

            foreach (string line in step.Diff.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                text.Append(Indent).Append(TerminalText.Cut(line, TerminalText.MaxSentence)).Append('\n');
            }
        }

        text.Append('\n');
    }
}
