using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Architecture;

/// <summary>The test counts in the last line of build.ps1.</summary>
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
            function Job($Name, $Cases, $ExitCode) {
                @{ Name = $Name; Command = $pwsh + '-File', '{{_folder["program.ps1"]}}', $Cases, $ExitCode }
            }
            $jobs = @(
                Job mixed ('<testcase name="a" time="1.5"/><testcase name="b"><failure message="lost"/></testcase>' +
                    '<testcase name="c"><skipped/></testcase>') 1
                Job cleanup '<testcase name="d"/>' 1
                Job suite '<testcase name="e"/><testcase name="f" status="NotRun"/><error/>' 0
                Job crash crash 134
                Job empty ' ' 0
            )
            $results = Invoke-Job $jobs '{{_folder[""]}}'
            Export-TestReport $results '{{_folder["junit.xml"]}}'
            Format-TestSummary $results
            """);

        Assert.Equal("3 passed, 5 failed, 2 skipped", lines[^1]);
        Assert.Single(File.ReadAllLines(_folder["mixed.xml.starts"]));
        Assert.Equal(5, XDocument.Load(_folder["junit.xml"]).Descendants("failure").Count());
    }

    [Fact]
    public void A_job_that_hangs_shows_progress_and_fails_at_the_time_limit()
    {
        string[] lines = Run($$"""
            $job = @{ Name = 'hangs'; Command = $pwsh + '-Command', 'Start-Sleep 3600'; NoReport = $true }
            Format-TestSummary (Invoke-Job $job '{{_folder[""]}}' -TimeLimit 0:0:3 -ProgressInterval 0)
            """);

        Assert.Contains(lines, line => line.Contains("hangs", StringComparison.Ordinal) && line.EndsWith("...", StringComparison.Ordinal));
        Assert.Equal("0 passed, 1 failed, 0 skipped", lines[^1]);
    }

    public void Dispose() => _folder.Dispose();

    private static string[] Run(string script)
    {
        PwshResult result = Pwsh.Run("-Command", $"""
            Import-Module '{Path.Combine(BuiltModule.Root, "tests", "TestRunner.psm1")}'
            $pwsh = 'dotnet', 'exec', [Reflection.Assembly]::GetEntryAssembly().Location, '-NoProfile'
            {script}
            """);
        Assert.Equal("", result.Errors);
        return result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
