using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The report of hosts that refuse the connection. The lab tests have the reports of real hosts.</summary>
public sealed class HtmlReportTests : CommandTest
{
    private const string Export = "Get-EtcdCluster -Detailed | Export-EtcdStatus -Format Html";

    // This machine refuses connections to the ports 1 to 3 at once.
    public HtmlReportTests() => Run(
        "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"192.0.2.$($_ + 6)\" -SshTarget \"ubuntu@127.0.0.1:$($_ + 1)\" }"
        + " | New-EtcdTopology");

    [Fact]
    public void Unreachable_hosts_are_rows_of_the_report()
    {
        Assert.Empty(Run($"$topology | {Export} -Path './[1].html'").Output);

        string html = File.ReadAllText(Folder["[1].html"]);
        Assert.StartsWith("<!DOCTYPE html>\n", html, StringComparison.Ordinal);
        Assert.Equal(3, html.Split("✗ not inspected").Length - 1);
        Wording.Mentions(html, "127.0.0.1", "Not checked", Environment.MachineName, One<string>("(Get-Module EtcdHa).Version.ToString()"));
    }

    [Fact]
    public void Piped_member_results_give_one_report_that_overwrites_a_file_only_with_Force()
    {
        Folder.Write("report.html", "an older one");

        Refusal($"$topology | {Export} -Path ./report.html", "FileAlreadyExists", "ExportEtcdStatus");
        FileInfo file = One<FileInfo>($"$topology | Get-EtcdMemberIdentity | {Export} -Path ./report.html -Force -PassThru");

        Assert.StartsWith("<!DOCTYPE html>", File.ReadAllText(file.FullName), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("@()")]
    [InlineData("$status, $status")]
    public void A_report_covers_exactly_one_cluster(string input)
    {
        Run("$status = $topology | Get-EtcdCluster -SkipHostCheck");

        Refusal($"{input} | Export-EtcdStatus -Format Html -Path ./report.html", "SingleClusterRequired", "ExportEtcdStatus");

        Assert.Empty(Directory.EnumerateFiles(Folder.Path));
    }

    [Fact]
    public void A_report_that_cannot_be_written_is_an_error()
    {
        Folder.Write("file", "");
        ScriptResult result =
            Session.Invoke("$topology | Get-EtcdCluster -SkipHostCheck | Export-EtcdStatus -Format Html -Path ./file/report.html");
        Assert.Contains("report.html", Assert.Single(result.Errors).ToString(), StringComparison.Ordinal);
    }
}
