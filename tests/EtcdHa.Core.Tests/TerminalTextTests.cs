using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests;

public sealed class TerminalTextTests
{
    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    [InlineData("\u0085")]
    [InlineData("\u2028")]
    [InlineData("\x1e")]
    [InlineData("                                        ")]
    public void An_argument_of_an_error_cannot_start_a_line(string separator)
    {
        var error = new EtcdHostException(EtcdError.SnapshotBootFailed, "infra2", $"x{separator}Next steps");

        Assert.Contains("x Next steps", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_argument_of_an_error_has_a_limited_length()
        => Assert.InRange(new EtcdHostException(EtcdError.SnapshotBootFailed, "infra2", new string('x', 400_000)).Message.Length, 1, 2500);

    [Fact]
    public void Each_line_of_a_diff_is_marked() => Assert.Equal("  | -a\n  | Next steps", TerminalText.SetOff("-a\r\nNext steps\n"));

    [Theory]
    [InlineData("/var/lib/etcd", "/var/lib/etcd")]
    [InlineData("/srv/it's; id", @"'/srv/it'\''s; id'")]
    [InlineData("https://[fd00::6]:2380", "'https://[fd00::6]:2380'")]
    [InlineData("x\n      sudo id", "<unprintable value>")]
    public void A_value_in_a_printed_shell_command_is_one_word(string value, string expected)
        => Assert.Equal(expected, PosixShell.Word(value));

    [Fact]
    public void The_last_lines_of_a_failed_program_are_redacted()
        => Assert.DoesNotContain("sesame", RemoteText.LastLines("cannot reach https://user:sesame@proxy\n"u8), StringComparison.Ordinal);
}
