using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Tests.Host.Sessions;

public sealed class ChangeSummaryTests
{
    [Theory]
    [InlineData(EtcdChange.Unchanged)]
    [InlineData(EtcdChange.Unchanged, EtcdChange.Unchanged, EtcdChange.Unchanged)]
    [InlineData(EtcdChange.Created, EtcdChange.Unchanged, EtcdChange.Created)]
    [InlineData(EtcdChange.Created, EtcdChange.Created, EtcdChange.Restarted)]
    [InlineData(EtcdChange.Updated, EtcdChange.Created, EtcdChange.Updated, EtcdChange.Restarted)]
    [InlineData(EtcdChange.Restarted, EtcdChange.Unchanged, EtcdChange.Restarted)]
    public void The_changes_of_several_steps_are_summarized_as_one(EtcdChange expected, params EtcdChange[] steps)
        => Assert.Equal(
            expected, ChangeSummary.Of(steps.Select(c => new EtcdStepResult { Action = "", Target = "", Change = c, Reason = "" })));
}
