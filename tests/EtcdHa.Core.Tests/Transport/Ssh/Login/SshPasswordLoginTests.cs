using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

public sealed class SshPasswordLoginTests
{
    [Theory]
    [InlineData("Password: ", true)]
    [InlineData("(ubuntu@infra0) Password: ", true)]
    [InlineData("ubuntu@EXAMPLE.COM's password: ", true)]
    [InlineData("LDAP Password: ", true)]
    [InlineData("Password for op@new.corp.example: ", true)]
    [InlineData("S/Key Password: ", false)]
    [InlineData("YubiKey password: ", false)]
    [InlineData("Password + PIN: ", false)]
    [InlineData("Password + TokenCode: ", false)]
    [InlineData("Verification code: ", false)]
    [InlineData("Password & verification code: ", false)]
    [InlineData("One-time password (OATH) for `ubuntu': ", false)]
    [InlineData("New password: ", false)]
    [InlineData("Enter PASSCODE: ", false)]
    [InlineData("TOTP password: ", false)]
    [InlineData("Password (second factor): ", false)]
    [InlineData("PIN: ", false)]
    [InlineData("", false)]
    public void Only_a_prompt_for_the_account_password_is_answered(string question, bool isAnswered)
        => Assert.Equal(isAnswered, SshPasswordLogin.IsPasswordPrompt(question));

    [Theory]
    [InlineData("", true, true, true)]
    [InlineData("BatchMode yes", true, false, false)]
    [InlineData("PasswordAuthentication no", true, false, true)]
    [InlineData("KbdInteractiveAuthentication no", true, true, false)]
    [InlineData("ChallengeResponseAuthentication no", true, true, false)]
    [InlineData("PubkeyAuthentication no", false, true, true)]
    [InlineData("PreferredAuthentications gssapi-with-mic,password", false, true, false)]
    public void The_ssh_config_disables_a_method_unless_the_operator_has_passed_its_secret(
        string config, bool publicKey, bool password, bool keyboard)
    {
        EtcdSshTarget given = new("host") { IdentityFile = ["~/key"], Password = TestKeys.Secret("x") };

        Assert.Equal(new SshLoginMethods(publicKey, password, keyboard), TestConfig.Resolve(config).Methods);
        Assert.Equal(SshLoginMethods.All, TestConfig.Resolve(config, given).Methods);
    }
}
