using EtcdHa.Core.Transport.Ssh.Commands;

namespace EtcdHa.Core.Tests.Transport.Ssh.Commands;

public sealed class SshCommandTests
{
    [Theory]
    [InlineData("etcd-0.example.com", true, true)]
    [InlineData("::1", true, true)]
    [InlineData(@"CORP\jdoe", true, true)]
    [InlineData("jürgen@corp.example.com", true, true)]
    [InlineData("fe80::1%PATH", true, false)]
    [InlineData("a=b", true, false)]
    [InlineData("a\u02BAb", true, false)]
    [InlineData("a\u01C0b", true, false)]
    [InlineData("a^b", false, false)]
    [InlineData("a!b!", false, false)]
    [InlineData("a\"b", false, false)]
    [InlineData("a,b", false, false)]
    [InlineData("-a", false, false)]
    [InlineData("/a", false, false)]
    [InlineData("#a", false, false)]
    [InlineData("~a", false, false)]
    [InlineData("a*", false, false)]
    [InlineData("a\n", false, false)]
    public void A_token_carries_only_characters_that_the_platforms_shell_does_not_interpret(string name, bool onUnix, bool onWindows)
        => Assert.Equal((onUnix, onWindows), (SshTokenValues.IsSafe(name, onWindows: false), SshTokenValues.IsSafe(name, onWindows: true)));

    [Theory]
    [InlineData("ssh -W a:22 b", "ssh", "-W a:22 b")]
    [InlineData("ssh.exe", "ssh.exe", "")]
    [InlineData("\"/Program Files/tsh.exe\" proxy \"a b\"", "/Program Files/tsh.exe", "proxy \"a b\"")]
    [InlineData("/Program Files/tsh.exe proxy", "/Program Files/tsh.exe", "proxy")]
    [InlineData("cmd /c nc.exe a 22", "cmd", "/c nc.exe a 22")]
    public void On_Windows_a_ProxyCommand_is_split_after_its_program(string line, string program, string tail)
        => Assert.Equal((program, tail), SshCommand.SplitForWindows(line, path => path == "/Program Files/tsh.exe"));
}
