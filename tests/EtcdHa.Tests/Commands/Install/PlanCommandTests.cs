using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>The cmdlets that create and show plans, without a reachable host.</summary>
public sealed class PlanCommandTests : CommandTest
{
    private static readonly EtcdTopology Desired = new()
    {
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7")],
        KubernetesVersion = "v1.36.3",
        KubeadmApiVersion = "v1beta4",
        InitialClusterToken = "t",
    };

    // Nothing listens on these loopback ports, so connections are refused at once.
    private const string Unreachable =
        "$topology = 0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" -SshTarget \"ubuntu@127.0.0.1:$($_ + 1)\" } "
        + "| New-EtcdTopology -EncryptionAlgorithm ECDSA-P256;";

    [Theory]
    [InlineData("$topology | Get-EtcdPlan")]
    [InlineData("$topology | Install-EtcdCluster -Confirm:$false")]
    [InlineData("$topology | Install-EtcdCluster -WhatIf")]
    public void Each_unreachable_host_is_reported_and_nothing_is_planned_or_written(string script)
    {
        Run(Unreachable);

        ScriptResult result = Session.Invoke(script);

        Assert.Empty(result.Output);
        Assert.Equal(["infra0", "infra1", "infra2"], FailedMembers(result));
        Assert.Empty(Folder.Tree());
    }

    [Theory]
    [InlineData("Install-EtcdCluster -Confirm:$false")]
    [InlineData("Install-EtcdCluster -Member nobody")]
    [InlineData("Install-EtcdKubeletService")]
    public void With_ErrorAction_Stop_a_failure_ends_the_script(string command)
    {
        Run(Unreachable);

        ScriptResult result = Session.Invoke($"$continued = $false; $topology | {command} -ErrorAction Stop; $continued = $true");

        Assert.IsAssignableFrom<EtcdHaException>(result.Terminating?.ErrorRecord.Exception);
        Assert.False(One<bool>("$continued"));
    }

    [Fact]
    public void A_plan_is_displayed_without_a_connection()
    {
        Session.Runspace.SessionStateProxy.SetVariable("plan", Plan());

        string shown = One<string>("$plan | Out-String -Width 200");

        Wording.Approve(shown.ReplaceLineEndings("\n"));
        Assert.Contains(Plan().Summary, shown, StringComparison.Ordinal);
        Assert.Empty(Folder.Tree());
    }

    [Fact]
    public void The_steps_of_a_plan_can_be_indexed_and_filtered()
    {
        Session.Runspace.SessionStateProxy.SetVariable("plan", Plan());
        Assert.Equal(2, One<int>("@($plan.Steps).Count"));
        Assert.Equal("infra1", One<string>("\"$($plan.Steps[1].Member)\""));
        Assert.Equal(1, One<int>("@($plan.Steps | Where-Object RestartsEtcd).Count"));
    }

    // Pester is not installed, so the test replaces Add-ShouldOperator and calls the registered script block.
    [Fact]
    public void The_Pester_assertion_fails_and_names_the_hosts_that_are_unreachable()
    {
        Run(Unreachable);
        Run(
            "function Get-ShouldOperator {} function Add-ShouldOperator { param($Name, $InternalName, $Test) $script:operator = $Name; "
            + "$script:test = $Test }");
        Run($". '{Path.Combine(BuiltModule.Root, "src/ClusterTests/BeEtcdConformant.ps1")}'");
        Assert.Equal("BeEtcdConformant", One<string>("$script:operator"));
        Run("$topology = @($topology | New-EtcdKubeadmConfig -StagingPath staging)[0].Topology");

        Assert.False(One<bool>("($is = & $script:test $topology -StagingPath staging -SkipMembership).Succeeded"));
        Assert.True(One<bool>("(& $script:test $topology -Negate -StagingPath staging -SkipMembership).Succeeded"));
        string message = One<string>("$is.FailureMessage");
        Assert.Matches("^.* infra0,infra1,infra2 .*:\n  ", message.ReplaceLineEndings("\n"));
        Assert.Contains("127.0.0.1", message, StringComparison.Ordinal);
    }

    private static EtcdPlan Plan() => new()
    {
        Topology = Desired,
        StagingPath = Path.GetFullPath("/staging"),
        CreatedAt = DateTimeOffset.UnixEpoch,
        KeepsQuorum = true,
        Hosts = [new EtcdPlanHost { Member = Desired.Members[1], HostName = "ubuntu@192.0.2.7", IsEtcdRunning = true }],
        Steps =
        [
            new EtcdPlanStep
            {
                Number = 1,
                Component = EtcdComponent.StagingFolder,
                Action = "Write the topology",
                Target = "/staging/topology.yaml",
                Change = EtcdChange.Created,
                After = new(),
                Reason = "absent",
            },
            new EtcdPlanStep
            {
                Number = 2,
                Component = EtcdComponent.StaticPod,
                Member = Desired.Members[1],
                HostName = "ubuntu@192.0.2.7",
                Action = "Place file",
                Target = "/etc/kubernetes/manifests/etcd.yaml",
                Change = EtcdChange.Updated,
                After = new() { Owner = "root:root", Mode = "0600" },
                RestartsEtcd = true,
                IsDisruptive = true,
                Reason = "content differs",
            },
        ],
    };

    // A failed operation is one error with a line for each host.
    private static IEnumerable<string> FailedMembers(ScriptResult result)
        => result.Errors.SelectMany(e => e.ErrorDetails.Message.Split('\n'))
            .Where(line => line.StartsWith("infra", StringComparison.Ordinal)).Select(line => line.Split(':')[0]).Order();
}
