using System.Management.Automation;
using EtcdHa.Commands;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

public sealed class RunCommandNameTests
{
    [Theory]
    [InlineData("", "Get-RunCommandName")]
    [InlineData("-AllowQuorumLoss", "Get-RunCommandName -AllowQuorumLoss")]
    [InlineData("-AllowQuorumLoss:$false", "Get-RunCommandName")]
    public void The_journal_of_a_run_records_AllowQuorumLoss(string arguments, string expected)
    {
        using var session = new PowerShellSession(import: true, typeof(GetRunCommandNameCommand));

        Assert.Equal(expected, session.Invoke($"Get-RunCommandName {arguments}").RequireNoErrors().Text());
    }
}

/// <summary>Writes the command name that the hosts would record for this invocation.</summary>
[Cmdlet(VerbsCommon.Get, "RunCommandName")]
public sealed class GetRunCommandNameCommand : PSCmdlet
{
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    // This project does not reference EtcdHa.Core, which defines the result of ToRun.
    protected override void ProcessRecord()
    {
        object run = typeof(InvocationExtensions).GetMethod("ToRun")!.Invoke(null, [MyInvocation])!;
        WriteObject(run.GetType().GetProperty("Command")!.GetValue(run));
    }
}
