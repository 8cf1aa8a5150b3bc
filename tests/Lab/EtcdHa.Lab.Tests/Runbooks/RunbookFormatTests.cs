using System.Management.Automation.Language;
using System.Text.RegularExpressions;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>The checks of the runbooks that need no lab. They also cover the blocks that the lab cannot run.</summary>
public sealed class RunbookFormatTests
{
    [Fact]
    public void Every_runbook_has_a_topic_a_test_valid_links_and_code_that_parses()
    {
        string tests = string.Concat(Directory.GetFiles(Path.Combine(RunbookPage.Folder, "../../tests/Lab/EtcdHa.Lab.Tests/Runbooks")).Select(File.ReadAllText));
        Assert.All(Directory.GetFiles(RunbookPage.Folder, "*.md").Select(file => Path.GetFileName(file)), name =>
        {
            var page = new RunbookPage(name);
            Assert.Matches(@"^<!-- topic: about_EtcdHa_\w+ -->\n# ", page.Text);
            Assert.Contains($"Open(\"{name}\")", tests, StringComparison.Ordinal);
            Assert.All(Regex.Matches(page.Text, @"\]\(([\w./-]+)[#)]"), link => Assert.True(File.Exists(Path.Combine(RunbookPage.Folder, link.Groups[1].Value)), link.Value));
            Assert.All(page.Items().Where(item => !item.IsStep), block =>
            {
                Assert.DoesNotContain((block.Code + block.Output).Split('\n'), line => line.Length > 100);
                Assert.True(block.Output is not "", $"The output was never recorded: {block.Code}");
                Assert.True(block.Language == "powershell" || block.Directive.Length > 0, $"Mark this block with 'skip' or 'file': {block.Code}");
                if (block.Language == "powershell")
                {
                    Parser.ParseInput(block.Code, out _, out ParseError[] errors);
                    Assert.Empty(errors);
                }
            });
        });
    }
}
