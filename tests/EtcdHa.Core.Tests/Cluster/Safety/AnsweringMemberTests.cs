using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Tests.Cluster.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Safety;

public sealed class AnsweringMemberTests
{
    [Theory]
    [InlineData(EtcdManager.EtcdHa)]
    [InlineData(EtcdManager.Systemd)]
    public void A_restore_is_refused_while_a_lost_member_answers_through_another_host(EtcdManager manager)
    {
        ModelHost exited = ModelHost.Healthy with { Pod = Pod.Exited };
        ModelHost dead = exited with { IsReachable = false };
        ClusterFacts silent = ModelFacts.Of(new([exited, dead, dead]));
        silent = silent with { Topology = silent.Topology with { ManagedBy = manager } };
        IReadOnlyList<EtcdMember> members = silent.Topology.Members;
        RestoreRequest request = new([members[0]]) { Survivor = members[0].Name, OnlyMember = members[0].Name };

        Assert.NotEqual(EtcdError.RestoreLostMemberRunning, request.Refusal(silent)?.Id);
        Assert.Equal(EtcdError.RestoreLostMemberRunning, request.Refusal(silent with { AnsweringUnreachable = [members[1]] })?.Id);
    }
}
