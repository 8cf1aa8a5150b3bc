using System.Net;
using EtcdHa.Core.Transport.Ssh.Config;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Transport.Ssh.Config;

[Integration] // The workstation paths are Unix paths.
public sealed class SshConfigReaderTests
{
    private const string Main = "/home/me/.ssh/config";

    [Theory]
    [InlineData("ProxyCommand nc %h %p\nProxyJump later", "ProxyCommand", "nc %h %p")]
    [InlineData("ProxyJump j1,u@j2:22\nProxyCommand nc", "ProxyJump", "j1,u@j2:22")]
    [InlineData("ProxyJump none\nProxyCommand nc", "ProxyJump", "none")]
    [InlineData("identityagent = \"/run/a b\"", "IdentityAgent", "/run/a b")]
    [InlineData("HostKeyAlias\tfirst # comment\nHostKeyAlias second", "HostKeyAlias", "first")]
    [InlineData("Match user root\n HostKeyAlias r\nMatch user me\n HostKeyAlias m", "HostKeyAlias", "m")]
    [InlineData("User root\nMatch user root\n HostKeyAlias r", "HostKeyAlias", "r")]
    [InlineData("HostName real\nMatch originalhost real\n HostKeyAlias o\nMatch host real\n HostKeyAlias h", "HostKeyAlias", "h")]
    [InlineData("Match host !alias,*\n HostKeyAlias no\nMatch !host other\n HostKeyAlias yes", "HostKeyAlias", "yes")]
    [InlineData("Match canonical\n HostKeyAlias c\nMatch localuser me\n HostKeyAlias l", "HostKeyAlias", "l")]
    [InlineData("Match host other exec \"true\"\n HostKeyAlias e\nMatch all\n HostKeyAlias a", "HostKeyAlias", "a")]
    [InlineData("HostKeyAlias first\nMatch exec true\n HostKeyAlias e", "HostKeyAlias", "first")]
    [InlineData("Match tagged lab\n User no\nHost *\n Tag lab\nMatch tagged=lab\n User yes", "User", "yes")]
    [InlineData("Match sessiontype shell\n User no\nMatch sessiontype exec\n User yes", "User", "yes")]
    [InlineData("Match localnetwork 10.1.0.0/16,fd00::/8\n User no\nMatch localnetwork 10.0.0.0/24\n User yes", "User", "yes")]
    [InlineData("Match version * host other\n User no\nMatch all\n User yes", "User", "yes")]
    public void A_keyword_resolves_to_its_first_applicable_value(string text, string keyword, string value) =>
        Assert.Equal(value, Read(text).First(keyword)?.Text);

    [Theory]
    [InlineData("Port 0", ":1:")]
    [InlineData("\nPort 65536", ":2:")]
    [InlineData("Port 22 23", ":1:")]
    [InlineData("Host other\nPort x", ":2:")]
    [InlineData("User", ":1:")]
    [InlineData("User \"\"", ":1:")]
    [InlineData("User # comment", ":1:")]
    [InlineData("User \"me", ":1:")]
    [InlineData("= me", ":1:")]
    [InlineData("ConnectTimeout 1x", ":1:")]
    [InlineData("ConnectTimeout 99999999999999999999", ":1:")]
    [InlineData("StrictHostKeyChecking perhaps", ":1:")]
    [InlineData("IdentitiesOnly maybe", ":1:")]
    [InlineData("Host \"\"", ":1:")]
    [InlineData("Match host", ":1:")]
    [InlineData("Match colour red", ":1:")]
    [InlineData("Match all host a", ":1:")]
    [InlineData("Include \"\"", ":1:")]
    [InlineData("HostName %p", ":1:")]
    [InlineData("Include config", ":1:")]
    public void An_invalid_line_is_refused_with_its_position(string text, string line)
    {
        EtcdSshConfigException error = Assert.Throws<EtcdSshConfigException>(() => Read(text).HostName);

        Assert.Equal("SshConfigInvalid", error.ErrorId);
        Wording.Mentions(error.Message, Main + line);
        Wording.Approve(error.Message.Replace(Main, "<config>", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("version OpenSSH_10.*", "version")]
    [InlineData("host alias command ls", "command")]
    public void A_setting_that_depends_on_an_unsupported_Match_criterion_is_refused(string criteria, string name)
    {
        EtcdSshConfigException error =
            Assert.Throws<EtcdSshConfigException>(() => Read($"User me\nMatch {criteria}\n User ignored\n SendEnv LANG\n Port 2222"));

        Assert.Equal("SshConfigMatchUnsupported", error.ErrorId);
        Wording.Mentions(error.Message, $"{Main}:2 ", $"'{name}'");
        Wording.Mentions(error.Message, "Port", $"{Main}:5");
    }

    [Fact]
    public void Included_files_are_read_in_place_and_only_if_their_enclosing_block_matches()
    {
        FakeSshConfigFiles files = new()
        {
            [Main] = "Include conf.d/*\nHost other\n Include /hidden\nHost *\n Include ~/late none-such\n User main",
            ["/home/me/.ssh/conf.d/1"] = "Host other\n User other\nHost al*\n Port 1",
            ["/home/me/.ssh/conf.d/2"] = "Port 2\nHostKeyAlias two",
            ["/hidden"] = "Host *\n User hidden\n",
            ["/home/me/late"] = "User late",
        };

        SshConfig config = SshConfigReader.Read(Main, null, Query, files);

        Assert.Equal(("1", "two", "late"), (config.First("Port")?.Text, config.First("HostKeyAlias")?.Text, config.First("User")?.Text));
        Assert.Equal("/home/me/late:1", config.First("User")?.Location);
    }

    [Theory]
    [InlineData("%d/team/alias")]
    [InlineData("${TEAM}/%n")]
    [InlineData("../team/%h")]
    [InlineData("${UNSET}/alias ~/team/alias")]
    public void The_path_of_an_Include_can_have_tokens_and_variables(string path)
    {
        FakeSshConfigFiles files = new()
        {
            [Main] = "Include " + path,
            ["/home/me/team/alias"] = "HostName 10.0.0.6",
            ["/home/me/.ssh/../team/alias"] = "HostName 10.0.0.6",
        };
        SshConfigQuery query = Query with { Variable = name => name == "TEAM" ? "/home/me/team" : null };

        Assert.Equal("10.0.0.6", SshConfigReader.Read(Main, null, query, files).HostName);
    }

    [Theory]
    [InlineData("%z/team")]
    [InlineData("${TEAM")]
    public void An_Include_with_a_malformed_path_is_refused(string path)
        => Assert.Equal("SshConfigInvalid", Assert.Throws<EtcdSshConfigException>(() => Read("Include " + path)).ErrorId);

    [Fact]
    public void A_recursive_Include_is_refused() =>
        Assert.Equal("SshConfigInvalid", Assert.Throws<EtcdSshConfigException>(() => Read("Include config config")).ErrorId);

    [Fact]
    public void Unused_keywords_are_reported_where_they_apply() =>
        Wording.Approve(Read("SendEnv LANG\nHost other\n Compression yes\nHost *\n IgnoreUnknown Invented\n Invented 1")
            .Notices.Select(notice => notice.Replace(Main, "<config>", StringComparison.Ordinal)));

    [Theory]
    [InlineData("Host alias\n Username ubuntu", ":2:", "'username'", "IgnoreUnknown")]
    [InlineData("IdentifyFile ~/.ssh/etcd", ":1:", "IdentityFile")]
    [InlineData("Host other\nHots: alias\nHst alias", ":3:", "Host")]
    [InlineData("\u00A0User ubuntu", ":1:", "U+00A0")]
    [InlineData("User\u00A0ubuntu", ":1:", "U+00A0")]
    [InlineData("Port 22\nU\0s\0e\0r\0 \0a\0\n\0", ":2:", "UTF-16")]
    public void A_keyword_that_OpenSSH_does_not_have_is_refused(string text, params string[] mentioned)
        => Wording.Mentions(Assert.Throws<EtcdSshConfigException>(() => Read(text)).Message, mentioned);

    [Fact]
    public void An_unknown_keyword_is_ignored_for_another_host_and_in_the_files_of_the_system()
    {
        FakeSshConfigFiles files = new()
        {
            [Main] = "UseKeychain yes\nHost other\n Invented 1",
            ["/etc/ssh/ssh_config"] = "OfTheVendor 1\nPort 2222",
        };

        Assert.Equal(2222, SshConfigReader.Read(Main, "/etc/ssh/ssh_config", Query, files).Port);
    }

    [Theory]
    [InlineData("host INFRA0", "infra0")]
    [InlineData("host infra0", "INFRA0")]
    [InlineData("originalhost infra0", "Infra0")]
    [InlineData("originalhost other,INFRA?", "infra0")]
    public void Match_ignores_the_letter_case_of_a_host(string criterion, string host)
    {
        FakeSshConfigFiles files = new() { [Main] = $"Match {criterion}\n HostName 10.0.0.6" };

        Assert.Equal("10.0.0.6", SshConfigReader.Read(Main, null, Query with { Host = host }, files).HostName);
    }

    [Fact]
    public void Random_text_causes_only_configuration_exceptions()
    {
        Gen<string> word = Gen.Elements(
            "Host", "Match", "Include", "User", "Port", "HostName", "IdentityFile", "ConnectTimeout", "all", "host", "exec", "!", "*",
            "alias", "config", "conf.d/*",
            " ", "\t", "=", "\"", "'", "\\", "#", "\n", "\r\n", "\0", "%h", "%", "${X}", "~", "~/",
            "22", "1m", "none", "\ud800", "é", ",", "[", "]");
        Prop.ForAll(word.ListOf().Select(words => string.Concat(words)).ToArbitrary(), text =>
        {
            try
            {
                SshConfig config = Read(text);
                _ = config.HostName;
                foreach (SshConfigValue value in config.All("IdentityFile"))
                {
                    config.ExpandPath(value.Text, value, "me", 22);
                }
            }
            catch (EtcdSshConfigException)
            {
            }

            return true;
        }).Check(FsCheck.Config.QuickThrowOnFailure.WithMaxTest(2000).WithEndSize(60));
    }

    private static readonly SshConfigQuery Query = new("alias", null, "me", "/home/me")
    {
        LocalAddresses = () => [IPAddress.Parse("10.0.0.1")],
    };

    private static SshConfig Read(string text) => SshConfigReader.Read(Main, null, Query, new FakeSshConfigFiles { [Main] = text });
}
