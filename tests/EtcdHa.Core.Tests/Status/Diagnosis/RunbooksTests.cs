using EtcdHa.Core.Status.Advice;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class RunbooksTests
{
    // The help builder fails if a topic does not exist.
    [Fact]
    public void Every_finding_has_a_runbook()
        => Assert.All(Enum.GetValues<EtcdFindingId>(), id => Assert.NotEmpty(Runbooks.For(id, FactEdits.Healthy.Topology)));
}
