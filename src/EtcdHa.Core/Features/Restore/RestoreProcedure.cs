using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.DataDirectory;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Rebuilds a cluster that has lost its quorum. The data comes from a snapshot or from one surviving member. First, the restored data is
/// written to every host, next to the host's old data. Then the old members are stopped, and the restored data replaces their old data. The
/// restored cluster has a new initial-cluster-token, so no old member can join it. <see cref="ClusterRestore"/> implements the individual
/// steps of the restore.
/// </summary>
internal sealed class RestoreProcedure(ClusterContext context, RestoreRequest request) : Procedure<RestoreState>(context)
{
    private const string Stop = "stop etcd and move its manifest aside";

    private readonly ControlPlaneHosts _controlPlane = new(context);

    private RestoreApiServers _apiServers = null!;

    private ClusterRestore Restore => field ??= new(Context, request, QuorumGuard);

    protected override async ValueTask CloseAsync()
    {
        Restore.Dispose();
        await _controlPlane.DisposeAsync();
    }

    protected override ProcedurePlan Plan(RestoreState state)
    {
        (EtcdTopology desired, EtcdMember[] open, string folder) = (state.Desired, state.Pending, RestoreRecord.Folder(state.Desired));
        EtcdMember[] empty = [.. open.Where(member => state.Hosts[member.Name].Data.Metadata is null)];
        bool stopsSurvivor = open.Contains(state.Source.Survivor);
        return new(Summary(state),
        [
            Restore.Preflight(state),
            MemberCertificatesPhase.For(Context.With(desired), state.WithoutCertificates),
            new("prepare", "Record on the hosts that a restore is in progress, and find etcd's restore tool")
            {
                Preconditions = [token => Restore.RequireQuorumLostAsync(state, token)],
                Pending = Change.On(open, $"create {folder}, and pull the etcd image if it is missing"),
                Apply = token => Restore.PrepareAsync(state, token),
            },

            // Disable the members that have no data before stopping the members that have data. In the opposite order, the members without
            // data would be left running alone and would bootstrap a new, empty cluster.
            new("disable-empty-members", "Prevent members that have no data from starting")
            {
                Pending = Change.On(empty, Stop),
                Apply = token => Restore.StopAsync(state, empty, token),
            },
            new Phase("stop-survivor", $"Stop all members. Stop member {state.Source.Survivor} last, and keep its database for the restore")
            {
                Pending = Change.On(open.Except(empty), Stop),
                Apply = token => Restore.StopSurvivorAsync(state, token),
            }.When(stopsSurvivor),
            new("build-data", "Copy the snapshot to the hosts, verify its checksum, and restore it to a folder beside the old data")
            {
                Pending = Change.On(open, $"write the snapshot and the restored data to the folder {folder}"),
                Apply = token => Restore.BuildDataAsync(state, token),
            },
            new("swap-data", "Verify again that the old cluster has no quorum, and replace the old data with the restored data")
            {
                Pending =
                [
                    .. Change.On(stopsSurvivor ? [] : open.Except(empty), Stop),
                    .. Change.On(open, $"rename {UnixPath.Join(desired.DataDirectory, "member")}, and put the new data in its place"),
                ],
                Apply = token => Restore.SwapDataAsync(state, token),
                IsPointOfNoReturn = true,
            },
            new("update-topology", "Record the restored cluster's initial-cluster-token and ID in the topology")
            {
                Pending = Change.OnWorkstation("update the topology"),
                Apply = async token => Topology = await Restore.RecordAsync(state, token),
            },
            new("start-members", "Start all members together, disarm any alarms saved in the snapshot, and wait until all are healthy")
            {
                Preconditions = [token => Restore.RequireInstallableAsync(state, token)],
                Pending = InstallPhase.Changes(desired, state.Members, "start etcd"),
                Apply = token => Restore.StartAsync(state, Topology, token),
            },
            new("verify-cluster", "Verify that the member list is correct, and that all members have the same data and accept writes")
            {
                Verify = token => Restore.VerifyAsync(state, token),
            },
            new Phase("restart-api-servers", $"Restart one API server at a time, to empty its cache{_apiServers.OutageNotice}")
            {
                Pending = Change.OnHosts(_apiServers.RestartableHosts, "restart the API server"),
                Apply = _apiServers.RestartAsync,
                Verify = _ => ReportApiServers(),
            }.When(_apiServers.RestartableHosts.Any() || _apiServers.Failure is not null),
            new("clean-up", "Delete the working files of the restore")
            {
                Pending = Change.On(state.Members, $"delete {folder}"),
                Apply = token =>
                {
                    Context.Events.Warning(_apiServers.Advice);
                    return Restore.CleanUpAsync(state, Topology, token);
                },
            },
        ]);
    }

    protected override async Task<RestoreState> ObserveAsync(CancellationToken cancellationToken)
    {
        RestoreState state = await Restore.ObserveAsync(cancellationToken);
        _apiServers = new(
            state.Desired, async (host, token) => (await _controlPlane.OpenAsync(host, token)).ApiServer, Context.Settings.HealthTimeout,
            Context.Events, Context.Clock);
        await _apiServers.InspectAsync(cancellationToken);
        return state;
    }

    private static string Summary(RestoreState state) => state.Pending.Length == 0
        ? $"Finish the interrupted restore from {state.Source}: start the members and clean up. No data is replaced"
        : $"Restore the cluster on {string.Join(", ", state.Members.AsEnumerable())} from {state.Source}. "
            + "The old data is renamed, not deleted"
            + (state.Missing.Length > 0 ? $". Repair {string.Join(", ", state.Missing.AsEnumerable())} afterwards" : "")
            + (state.IsResumed ? ". This resumes a restore that was interrupted" : "");

    // Reports a failed API server restart without throwing, so that a control plane problem cannot keep the etcd restore from finishing.
    private Task ReportApiServers()
    {
        if (_apiServers.Failure is { } failure)
        {
            Context.Events.Incomplete(failure);
        }

        return Task.CompletedTask;
    }
}
