using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Architecture;

/// <summary>The closing line of build.ps1 counts what happened.</summary>
[Integration]
public sealed class TestRunnerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void A_failure_is_not_retried_and_a_crash_or_an_empty_run_counts_as_failed()
    {
        File.WriteAllText(_folder["program.ps1"], """
            param($Cases, $ExitCode, $Report)
            'started' | Add-Content "$Report.starts"
            if ($Cases -ne 'crash') { "<testsuites><testsuite>$Cases</testsuite></testsuites>" | Set-Content $Report }
            exit $ExitCode
            """);

        string[] lines = Run($$"""
            function Job($Name, $Cases, $ExitCode) { @{ Name = $Name; Command = '{{_folder["program.ps1"]}}', $Cases, $ExitCode } }
            $jobs = @(
                Job mixed '<testcase name="a" time="1.5"/><testcase name="b"><failure message="lost"/></testcase><testcase name="c"><skipped/></testcase>' 1
                Job cleanup '<testcase name="d"/>' 1
                Job suite '<testcase name="e"/><testcase name="f" status="NotRun"/><error/>' 0
                Job crash crash 134
                Job empty ' ' 0
            )
            $results = Invoke-TestJob $jobs @{}, @{} '{{_folder[""]}}'
            Export-TestReport $results '{{_folder["junit.xml"]}}'
            Format-TestSummary $results
            """);

        Assert.Equal("3 passed, 5 failed, 2 skipped", lines[^1]);
        Assert.Single(File.ReadAllLines(_folder["mixed.xml.starts"]));
        Assert.Equal(5, XDocument.Load(_folder["junit.xml"]).Descendants("failure").Count());
    }

    [Fact]
    public void The_shares_of_consecutive_hashes_hold_every_soak_test_once()
    {
        string[] lines = Run("'00000a0', '00000a1', '00000a2', '00000a3' | ForEach-Object { (Select-SoakShare ('g'..'a') $_).Tests }");

        Assert.Equal(["a", "b", "c", "d", "e", "f", "g"], lines.Order(StringComparer.Ordinal));
    }

    public void Dispose() => _folder.Dispose();

    private static string[] Run(string script)
    {
        PwshResult result = Pwsh.Run("-Command", $"Import-Module '{Path.Combine(BuiltModule.Root, "tests", "TestRunner.psm1")}'\n{script}");
        Assert.Equal("", result.Errors);
        return result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
