using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>What all cmdlets with the verb Test have in common.</summary>
public sealed class TestContractTests : CommandTest
{
    private const string Setup = $"""
        $topology = {WithoutSsh}
        $null = $topology | New-EtcdKubeadmConfig | New-EtcdCertificateSet
        'no snapshot' | Set-Content a.db, b.db
        """;

    public TestContractTests() => Run(Setup);

    public static TheoryData<string> FailingTests { get; } =
        ["$topology | Test-EtcdHost", "$topology | Test-EtcdClusterHealth -ThroughSsh", "'a.db', 'b.db' | Test-EtcdSnapshot"];

    [Theory]
    [MemberData(nameof(FailingTests))]
    public void Failed_results_are_followed_by_one_error(string test)
    {
        object[] output = [.. Session.Invoke($"{test} 2>&1").Output.Select(item => item.BaseObject)];

        Assert.InRange(output.Length, 3, 4);
        Assert.All(output[..^1], result => Assert.False(((IEtcdTestResult)result).Passed));
        Assert.StartsWith("TestFailed,", Assert.IsType<ErrorRecord>(output[^1]).FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(FailingTests))]
    public void Quiet_gives_one_Boolean_and_no_error(string test) => Assert.False(One<bool>($"{test} -Quiet"));

    [Fact]
    public void Every_test_is_false_without_input() => Assert.All(
        All<string>("(Get-Command -Module EtcdHa -Verb Test).Name"),
        name => Assert.False(One<bool>($"@() | {name} -Quiet {(name == "Test-EtcdQuorum" ? "-Member infra0" : "")}")));

    [Theory]
    [InlineData("")]
    [InlineData("| Where-Object Member -eq infra0")]
    [InlineData("| ForEach-Object { $topology }")]
    [InlineData("| Export-EtcdTopology ./etcd.yaml -PassThru")]
    public void A_later_step_contacts_no_host_after_a_failed_host_test(string filter)
    {
        ScriptResult result = Session.Invoke($"$topology | Test-EtcdHost -ErrorAction Ignore {filter} | Install-EtcdKubeletService");

        Assert.Equal(["ClusterFailedHostTest"], result.ErrorIds);
        Run("$topology | Install-EtcdKubeletService -WhatIf");
    }
}
