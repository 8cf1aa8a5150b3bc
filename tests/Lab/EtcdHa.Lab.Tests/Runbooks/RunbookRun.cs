using System.Globalization;
using System.Management.Automation;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>Runs the code blocks of a runbook in order, in one PowerShell session, and checks or records their output.</summary>
/// <param name="name">The file name of the runbook.</param>
/// <param name="workstation">Where the blocks run.</param>
/// <param name="adapt">Changes each block for another cluster than the runbook's. The output is then neither checked nor recorded.</param>
internal sealed partial class RunbookRun(string name, Workstation workstation, Func<string, string>? adapt = null) : IDisposable
{
    private const int Width = 100;

    // Sends all streams to the host, in the order and the form in which a terminal shows them.
    private const string Terminal = """
        $runbookErrors = [Collections.Generic.List[object]]::new()
        . { try { . ([scriptblock]::Create($runbookCode)) } catch { $_ } } *>&1 | ForEach-Object {
            if ($_ -is [Management.Automation.ErrorRecord]) {
                $runbookErrors.Add($_)
                $Host.UI.WriteLine("$($_.InvocationInfo.MyCommand): $_")
                if ($_.ErrorDetails.RecommendedAction) { $Host.UI.WriteLine("Recommendation: $($_.ErrorDetails.RecommendedAction)") }
            }
            elseif ($_ -is [Management.Automation.WarningRecord]) { $Host.UI.WriteLine("WARNING: $_") }
            elseif ($_ -is [Management.Automation.InformationRecord]) { if ($_.Tags -contains 'PSHOST') { $Host.UI.WriteLine("$_") } }
            else { $_ }
        } | Out-String -Stream -Width 100 | ForEach-Object { $Host.UI.WriteLine($_) }
        """;

    private readonly IReadOnlyList<RunbookItem> _items = new RunbookPage(name).Items();
    private readonly Dictionary<int, string> _outputs = [];
    private int _next;
    private string? _section;

    /// <summary>The item that runs next; null at the end of the page or of the selected section.</summary>
    private RunbookItem? Next
    {
        get
        {
            RunbookItem? item = _items.ElementAtOrDefault(_next);
            return _section is null || item?.Section == _section ? item : null;
        }
    }

    /// <summary>Goes to a heading of level 2. The run then ends with that section, as for an operator who reads nothing else.</summary>
    public RunbookRun Section(string heading)
    {
        _section = heading;
        _next = _items.ToList().FindIndex(item => item.Section == heading);
        Assert.True(_next >= 0, $"{name} has no code under the heading '{heading}'.");
        return this;
    }

    /// <summary>Goes to the item after a lab step, without running anything.</summary>
    public RunbookRun SkipPast(string step)
    {
        _next = _items.ToList().FindIndex(item => item.Directive == step) + 1;
        Assert.True(_next > 0, $"{name} has no step '{step}'.");
        return this;
    }

    /// <summary>Runs the blocks up to the next lab step, which must be the specified one. The caller then performs the step.</summary>
    /// <param name="step">The name of the step; null for the end of the runbook or the section.</param>
    /// <returns>The complete output of these blocks.</returns>
    public string RunUntil(string? step)
    {
        string printed = "";
        for (; Next is { IsStep: false } block; _next++)
        {
            if (block.Argument("file") is { } file)
            {
                File.WriteAllText(Path.Combine(workstation.Folder, file), block.Code);
            }
            else if (block is { Language: "powershell", Directive: not "skip" } && block.Argument("branch") is null)
            {
                printed += Run(block);
            }
        }

        Assert.Equal(step, Next?.Directive);
        _next++;
        return printed;
    }

    public string RunToEnd() => RunUntil(null);

    /// <summary>Runs a block that is an alternative to the rest of the page.</summary>
    public string RunBranch(string branch)
    {
        _next = _items.ToList().FindIndex(item => item.Argument("branch") == branch);
        return Run(_items[_next]);
    }

    public void Dispose()
    {
        if (Approval.IsUpdating && adapt is null)
        {
            new RunbookPage(name).Record(_outputs);
        }
    }

    private static IEnumerable<string> Wrap(string line)
    {
        while (line.Length > Width)
        {
            int space = line.LastIndexOf(' ', Width);
            int end = space > 0 ? space : Width;
            yield return line[..end].TrimEnd();
            line = line[end..].TrimStart();
        }

        yield return line;
    }

    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex Color();

    private string Run(RunbookItem block)
    {
        LabSession session = workstation.Session;
        int start = session.HostLines.Count;
        string code = adapt?.Invoke(block.Code) ?? block.Code;
        TestContext.Current.TestOutputHelper?.WriteLine("PS> " + code.TrimEnd());
        session.Set("runbookCode", code);
        session.Run(Terminal, TimeSpan.FromMinutes(8)).RequireNoErrors();

        string text = Color()
            .Replace(string.Join('\n', session.HostLines.Skip(start)), "")
            .Replace(workstation.Home, Workstation.ShownHome, StringComparison.Ordinal);
        string[] lines = [.. text.Split('\n').SelectMany(line => Wrap(line.TrimEnd()))];
        string printed = Join(lines);
        TestContext.Current.TestOutputHelper?.WriteLine(printed);

        IEnumerable<string> errors =
            session.Get<ErrorRecord>("runbookErrors").Select(error => error.FullyQualifiedErrorId.Split(',')[0]).Distinct();
        Assert.Equal(block.Argument("error") ?? "", string.Join(' ', errors));

        lines = printed.TrimEnd('\n').Split('\n');
        int limit = block.Argument("trim") is { } count ? int.Parse(count, CultureInfo.InvariantCulture) : int.MaxValue;
        bool isTrimmed = lines.Length > limit;
        if (adapt is null && block.Output is not null && RecordedOutput.Difference(block.Output, printed, isTrimmed) is { } difference)
        {
            _outputs[_next] = isTrimmed ? Join([.. lines[..limit], RecordedOutput.Ellipsis]) : printed;
            workstation.StaleOutputs.Add($"The output in {name} is out of date.\n{block.Code}{difference}\nActual:\n{printed}");
        }

        return printed;

        // Drops blank lines at both ends and repeated blank lines.
        static string Join(string[] all)
        {
            IEnumerable<string> kept = all.Where((line, i) => line.Length > 0 || (i > 0 && all[i - 1].Length > 0));
            string joined = string.Join('\n', kept).Trim('\n');
            return joined.Length > 0 ? joined + "\n" : "";
        }
    }
}
