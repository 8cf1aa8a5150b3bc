using System.Management.Automation;
using System.Reflection;
using EtcdHa.HelpBuilder;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The parameters that the cmdlets inherit from their base classes.</summary>
public sealed class BaseClassTests : CommandTest
{
    private CmdletInfo[] Cmdlets => All<CmdletInfo>("Get-Command -Module EtcdHa");

    [Fact]
    public void Every_cmdlet_that_takes_a_credential_also_takes_the_other_login_parameters() => Assert.Empty(
        from cmdlet in Cmdlets
        where cmdlet.Parameters.ContainsKey("Credential")
        from name in (string[])["SudoPassword", "KeyPassphrase"]
        where !cmdlet.Parameters.ContainsKey(name)
        select $"{cmdlet.Name} -{name}");

    [Theory]
    [InlineData("Restore-EtcdCluster")]
    [InlineData("Add-EtcdMember")]
    [InlineData("Move-EtcdCluster")]
    public void A_cmdlet_without_ClusterThrottleLimit_works_on_one_cluster_at_a_time(string name)
    {
        CmdletInfo cmdlet = One<CmdletInfo>($"Get-Command {name}");
        PropertyInfo limit = cmdlet.ImplementingType.GetProperty("ClusterThrottleLimit")!;

        Assert.DoesNotContain(limit.Name, cmdlet.Parameters.Keys);
        Assert.Equal(1, limit.GetValue(Activator.CreateInstance(cmdlet.ImplementingType)));
    }

    [Theory]
    [InlineData("Test-EtcdHost", "ThrottleLimit")]
    [InlineData("Test-EtcdQuorum", "ThrottleLimit")]
    [InlineData("Measure-EtcdCluster", "ThrottleLimit")]
    [InlineData("Get-EtcdBackupSchedule", "ThrottleLimit")]
    [InlineData("Get-EtcdCluster", "FailureLimit")]
    [InlineData("Compare-EtcdCluster", "StaleData")]
    [InlineData("Copy-EtcdClientFiles", "FailedMembers")]
    [InlineData("Test-EtcdExternalConfig", "FailedMembers")]
    [InlineData("Update-EtcdExternalConfig", "FailedMembers")]
    public void A_cmdlet_does_not_offer_a_parameter_that_it_would_ignore(string cmdlet, string parameter)
        => Assert.DoesNotContain(parameter, One<CmdletInfo>($"Get-Command {cmdlet}").Parameters.Keys);

    [Fact]
    public void A_cmdlet_without_Member_has_no_FailedMembers() => Assert.All(
        Cmdlets.Where(cmdlet => !cmdlet.Parameters.ContainsKey("Member")),
        cmdlet => Assert.DoesNotContain("FailedMembers", cmdlet.Parameters.Keys));

    [Theory]
    [InlineData("ThrottleLimit", "The maximum number of hosts ")]
    [InlineData("ClusterThrottleLimit", "The maximum number of clusters ")]
    public void A_throttle_limit_counts_the_same_thing_in_every_cmdlet(string parameter, string meaning)
    {
        var comments = XmlComments.Load(Path.Combine(BuiltModule.Comments, "EtcdHa.xml"));
        string[] descriptions =
        [
            .. Cmdlets.Where(cmdlet => cmdlet.Parameters.ContainsKey(parameter))
                .Select(cmdlet => XmlComments.Summary(comments.Of(cmdlet.ImplementingType.GetProperty(parameter)!))),
        ];

        Assert.NotEmpty(descriptions);
        Assert.All(descriptions, description => Assert.StartsWith(meaning, description, StringComparison.Ordinal));
    }
}
