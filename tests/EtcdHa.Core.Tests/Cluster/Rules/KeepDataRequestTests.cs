using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed class KeepDataRequestTests
{
    private static readonly KeepDataRequest Request = new(FactEdits.Healthy.Topology.Members, [], []);

    [Fact]
    public void A_failed_read_is_not_reported_as_no_loss()
    {
        Assert.Equal(EtcdError.DataLossNotFound, Request.Refusal(FactEdits.Healthy)?.Id);
        Assert.Equal(EtcdError.DataComparisonFailed, Request.Refusal(FactEdits.Healthy with { Kubernetes = new Failed("no answer") })?.Id);
        Assert.Equal(EtcdError.DataComparisonFailed, Request.Refusal(FactEdits.Healthy with { UidKeys = new Failed("no answer") })?.Id);
    }

    [Fact]
    public void Emptied_data_is_not_kept_while_a_break_could_go_unrecorded()
        => Assert.Equal(
            EtcdError.DataComparisonFailed, Request.Refusal(EmptiedClusterTests.Emptied with { UidKeys = new Failed("no answer") })?.Id);
}
