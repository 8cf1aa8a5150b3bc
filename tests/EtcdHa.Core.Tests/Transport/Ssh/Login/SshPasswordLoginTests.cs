using EtcdHa.Core.Transport.Ssh.Login;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

public sealed class SshPasswordLoginTests
{
    [Theory]
    [InlineData("Password: ", true)]
    [InlineData("(ubuntu@infra0) Password: ", true)]
    [InlineData("ubuntu@EXAMPLE.COM's password: ", true)]
    [InlineData("LDAP Password: ", true)]
    [InlineData("Verification code: ", false)]
    [InlineData("Password & verification code: ", false)]
    [InlineData("One-time password (OATH) for `ubuntu': ", false)]
    [InlineData("New password: ", false)]
    [InlineData("Enter PASSCODE: ", false)]
    [InlineData("PIN: ", false)]
    [InlineData("", false)]
    public void Only_a_prompt_for_the_account_password_is_answered(string question, bool isAnswered)
        => Assert.Equal(isAnswered, SshPasswordLogin.IsPasswordPrompt(question));
}
