using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>Saves what an import has seen of the cluster's settings and its revision in the staging folder. Changes no host.</summary>
internal static class ImportedRecords
{
    /// <summary>Call this method only if the operator's topology gets the hosts' settings.</summary>
    /// <param name="inspected">The members whose hosts have answered.</param>
    public static async Task StageSettingsAsync(
        ClusterContext context, IReadOnlyList<EtcdMember> inspected, CancellationToken cancellationToken)
    {
        SettingsRecord?[] settings = await Task.WhenAll(
            inspected.Select(member => context.Hosts.QueryIfReachableAsync(member, SettingsRecord.Query, cancellationToken)));
        if (settings.OfType<SettingsRecord>().CountBy(record => record).OrderBy(same => same.Value).LastOrDefault().Key is { } usual)
        {
            SeenSettings.Write(context.Staging, usual);
        }
    }

    /// <param name="context">Has the imported topology.</param>
    public static async Task StageRevisionAsync(ClusterContext context, ImportedCluster found, CancellationToken cancellationToken)
    {
        EtcdTopology topology = context.Topology;

        // A cluster that EtcdHa has never changed has no record anywhere. An import in an outage must not wait for members that are down.
        bool isUnrecorded = found.Hosts.All(host => host.Records.Count == 0) && context.Staging.Record is null;
        bool areAllRunning = found.Hosts.Count(host => host.IsEtcdRunning) == topology.Members.Count;
        if (!isUnrecorded || !areAllRunning || topology is not { ClusterId: { } id, ClusterUid: { } uid, MemberListGuessed: false })
        {
            return;
        }

        try
        {
            ClusterRecord first = new(new(id), uid, 0);
            ClusterRecorder.StageRevision(context.Staging, await context.Etcd.CheckAsync(topology, cancellationToken), first);
        }
        catch (EtcdHaException e)
        {
            context.Events.Verbose($"The cluster's revision was not recorded. {e.Message}");
        }
    }
}
