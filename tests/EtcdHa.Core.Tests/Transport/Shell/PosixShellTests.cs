using System.Diagnostics;
using System.Text;
using EtcdHa.Core.Transport.Shell;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Transport.Shell;

public sealed class PosixShellTests
{
    [Theory]
    [InlineData("", "''")]
    [InlineData("/etc/kubernetes/pki/etcd/ca.crt", "/etc/kubernetes/pki/etcd/ca.crt")]
    [InlineData("a b", "'a b'")]
    [InlineData("it's", "'it'\\''s'")]
    [InlineData("~", "'~'")]
    [InlineData("a=b", "'a=b'")]
    [InlineData("$(reboot)", "'$(reboot)'")]
    [InlineData("{a,b}", "'{a,b}'")]
    [InlineData("ä", "'ä'")]
    public void A_value_is_quoted_as_one_word(string value, string word) => Assert.Equal(word, PosixShell.Quote(value));

    [Fact]
    public void A_NUL_character_is_refused() => Assert.Throws<ArgumentException>(() => PosixShell.Quote("a\0b"));

    [Integration]
    [Theory]
    [InlineData("dash")]
    [InlineData("bash")]
    [InlineData("zsh")]
    public void A_real_shell_reads_back_every_quoted_word_unchanged(string shell)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/" + shell), shell + " is not installed");
        string[] values = [.. Gen.Sample(ArbMap.Default.GeneratorFor<NonNull<string>>(), 50, 200)
            .Select(value => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(value.Get)).Replace("\0", "", StringComparison.Ordinal))];

        using Process process = Process.Start(
            new ProcessStartInfo(shell, ["-c", PosixShell.Join(["printf", "%s\\0", .. values])]) { RedirectStandardOutput = true })!;
        string output = process.StandardOutput.ReadToEnd();

        Assert.Equal(values, output.Split('\0')[..^1]);
    }
}
