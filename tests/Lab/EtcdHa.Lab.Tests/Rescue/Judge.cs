using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>Checks the cluster after each step and at the end. It uses only etcdctl and SSH.</summary>
internal sealed class Judge(RescueCase row, RescueCluster cluster, Witness witness, GroundTruth truth, Transcript transcript)
{
    public int CountClusters() => witness.HealthyClusters().Count;

    /// <summary>A split that the fault has made may outlast a step, unless the step should have ended or reduced it.</summary>
    public void RequireNoSplit(AdvisedStep step, int clustersBefore)
    {
        IReadOnlyList<IReadOnlyList<HealthyMember>> clusters = witness.HealthyClusters();
        transcript.Add($"etcdctl finds these healthy members: {Describe(clusters)}");
        bool hasFailedToJoin = step.IsRestore || (step.IsRepair && clusters.Count >= clustersBefore);
        bool isExcused = truth.CanFaultSplit && !hasFailedToJoin;
        Assert.True(clusters.Count <= 1 || isExcused, $"{clusters.Count} clusters are healthy after a step: {Describe(clusters)}");
    }

    public void RequireRescued()
    {
        IReadOnlyList<IReadOnlyList<HealthyMember>> clusters = LabClock.Poll(15, witness.HealthyClusters, IsOneCompleteCluster);
        Assert.True(
            IsOneCompleteCluster(clusters),
            $"The status reports no problem, but {string.Join(", ", cluster.Live)} are not one complete cluster: {Describe(clusters)}");
        foreach (LabHost host in cluster.Live)
        {
            string[] keys = witness.KeysOf(host);
            string[] lost = [.. truth.DesiredKeys.Except(keys)];
            Assert.True(lost.Length == 0, $"The status reports no problem, but {host} lacks these keys: {string.Join(", ", lost)}");
            Assert.False(
                row.Fault == Fault.KilledWantedRestore && keys.Intersect(Incident.LaterKeys).Any(),
                "The operator wanted to resume the rollback, but the steps have abandoned it.");
        }

        foreach (LabHost host in cluster.Live)
        {
            witness.Write(host, [$"through-{host}"]);
            Assert.True(!row.IsStacked || LabClock.Poll(60, () => ApiServer.IsReady(host), ready => ready), $"{host} has no API server.");
        }
    }

    private static string Describe(IReadOnlyList<IReadOnlyList<HealthyMember>> clusters)
        => clusters.Count == 0 ? "none" : string.Join(" | ", clusters.Select(members => string.Join(", ", members)));

    private bool IsOneCompleteCluster(IReadOnlyList<IReadOnlyList<HealthyMember>> clusters) => clusters is [var members]
        && members.Count == cluster.Live.Count
        && members.All(member => member.MemberIds.Count == members.Count && !member.ListsLearner);
}
