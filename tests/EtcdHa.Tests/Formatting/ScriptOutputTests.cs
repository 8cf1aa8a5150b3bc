using System.Text.RegularExpressions;
using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

/// <summary>All results of a script go through one formatter, which ends only with the script.</summary>
public sealed class ScriptOutputTests : IDisposable
{
    private static readonly XElement[] DefaultViews =
    [
        .. XDocument.Load(Path.Combine(BuiltModule.Root, "src", "EtcdHa", "Formatting", "Views.xml")).Root!.Elements()
            .Where(view => view.Attribute("View") is null),
    ];

    private readonly PowerShellSession _session = new();

    public void Dispose() => _session.Dispose();

    [Fact]
    public void Every_result_appears_before_the_next_statement_runs() => Assert.All(DefaultViews, view =>
    {
        string[] lines = Show("$rows[0]; $Host.UI.WriteLine('next statement')", Sample(view));

        Assert.True(lines.Length > 1 && lines[^1] == "next statement", $"{view.Attribute("Type")}");
    });

    [Fact]
    public void No_table_cuts_off_a_long_value() => Assert.All(DefaultViews.Where(view => view.Name == "Table"), view =>
    {
        object row = Sample(view);
        var texts = view.Elements("Column").Where(column => column.Attribute("As") is null && column.Attribute("Row") is null)
            .Select(column => row.GetType().GetProperty(column.Value)!).Where(p => p.PropertyType == typeof(string) && p.CanWrite).ToList();
        foreach (var property in texts)
        {
            property.SetValue(row, new string('#', 90));
        }

        Assert.Equal(90 * texts.Count, string.Concat(Show("$rows", row)).Count(letter => letter == '#'));
    });

    [Fact]
    public void A_result_that_is_not_a_table_keeps_its_view_after_another_such_result()
    {
        object[] rows = [.. DefaultViews.Where(view => view.Name != "Table").Select(Sample)];

        Assert.Equal(rows.SelectMany(row => Show("$rows", row)), Show("$rows", rows));
    }

    [Fact, Integration]
    public void A_transcript_has_the_tables_of_a_script_in_their_order()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["job.ps1"], $"""
            Import-Module '{BuiltModule.Manifest}'
            $null = Start-Transcript '{folder["job.log"]}'
            $topology = New-EtcdTopology infra0=10.0.0.6 -KubernetesVersion v1.33.13 -WarningAction Ignore
            $topology.Members
            Write-Host 'between'
            $topology | New-EtcdKubeadmConfig -StagingPath '{folder["staging"]}' | Out-Host
            Write-Host 'after'
            $null = Stop-Transcript
            """);

        PwshResult result = Pwsh.Run("-NonInteractive", "-File", folder["job.ps1"]);

        Assert.All(
            [result.Output, File.ReadAllText(folder["job.log"])],
            log => Assert.Matches(@"(?s)infra0 +10\.0\.0\.6.*between.*infra0 +Created.*after", log));
    }

    // Some samples are shared.
    private static object Sample(XElement view)
    {
        Type type = typeof(EtcdTopology).Assembly.GetType("EtcdHa." + view.Attribute("Type")!.Value, throwOnError: true)!;
        return type.GetMethod("<Clone>$")!.Invoke(SampleOutput.Of(type), null)!;
    }

    private string[] Show(string script, params object[] rows)
    {
        int before = _session.Host.Lines.Count;
        _session.Runspace.SessionStateProxy.SetVariable("rows", rows);
        _session.Invoke($"& {{ {script} }} | Out-Host").RequireNoErrors();
        IEnumerable<string> lines = _session.Host.Lines.Skip(before).Select(line => Regex.Replace(line, @"\e\[[0-9;]*m", ""));
        return [.. lines.Where(line => line.Length > 0)];
    }
}
