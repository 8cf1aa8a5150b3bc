using EtcdHa.HelpBuilder;

namespace EtcdHa.Tests.Help;

public sealed class AboutTopicTests
{
    private const string Head = "<!-- topic: about_Test -->\n# Title\n\nSummary.\n\n";

    private static readonly string Long = string.Join(' ', Enumerable.Repeat("word", 30));

    [Fact]
    public void A_topic_starts_with_its_name_summary_and_title() => Assert.Equal(
        "TOPIC\n    about_Test\n\nSHORT DESCRIPTION\n    Summary.\n\nLONG DESCRIPTION\n    Title\n", Write(Head));

    [Fact]
    public void A_page_without_a_summary_is_refused()
        => Assert.Contains("docs/runbooks/test.md", Assert.Throws<InvalidDataException>(() => Write("# Title\n\n## Steps")).Message);

    [Theory]
    [InlineData("## Run `kubeadm`", "RUN kubeadm")]
    [InlineData("### Step\n\nText", "    Step\n\n        Text")]
    [InlineData("<!-- hidden -->\n**Bold** <!-- hidden -->`code`", "    Bold code")]
    [InlineData("1. One\n2. Two", "    1. One\n    2. Two")]
    [InlineData("- One\n\n  ```\n  a  b\n  ```", "    - One\n\n          a  b")]
    [InlineData("| A | B |\n| - | - |\n| one | 1 |", "    A    B\n    -    -\n    one  1")]
    [InlineData("[SSH](../ssh.md#sudo)", "    SSH (about_Ssh)")]
    [InlineData("[Get-EtcdImage](../cmdlets/Get-EtcdImage.md)", "    Get-EtcdImage")]
    [InlineData("[Threats](../../SECURITY.md), [below](#steps)", "    Threats (SECURITY.md), below")]
    [InlineData("[etcd](https://etcd.io/)", "    etcd (https://etcd.io/)")]
    public void Markdown_becomes_plain_text(string markdown, string expected) => Assert.Equal(expected, Body(markdown));

    [Theory]
    [InlineData("LONG")]
    [InlineData("- LONG\n  - LONG")]
    [InlineData("### Step\n\n> LONG")]
    [InlineData("| A | B | C |\n| - | - | - |\n| LONG | LONG | LONG |")]
    public void Prose_is_wrapped_to_80_columns_and_no_word_is_lost(string template)
    {
        string markdown = template.Replace("LONG", Long, StringComparison.Ordinal);

        string body = Body(markdown);

        Assert.All(body.Split('\n'), line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal(markdown.Split("word").Length, body.Split("word").Length);
    }

    [Fact]
    public void Code_is_not_wrapped() => Assert.Equal($"        {Long}\n\n          *x*", Body($"```text\n{Long}\n\n  *x*\n```"));

    [Fact]
    public void Escaped_text_is_shown_unchanged()
    {
        const string Text = @"*.db <name> [a](b) `x` $_ _y_ ~/.ssh/known_hosts a | b C:\.ssh";

        Assert.Equal("    " + Text, Body(DocPage.Escape(Text)));
    }

    private static string Body(string markdown) => Write(Head + markdown).Split("    Title\n\n")[1].TrimEnd('\n');

    private static string Write(string markdown) => AboutTopic.Write(
        new DocPage("docs/runbooks/test.md", markdown), new DocSet([new DocPage("docs/ssh.md", "<!-- topic: about_Ssh -->")]));
}
