using System.Net;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Migration;

/// <summary>The observation and the phases that a migration and its undo share.</summary>
internal abstract class MigrationProcedureBase : MembershipProcedure<MigrationState>
{
    private readonly bool _isUndo;

    protected MigrationProcedureBase(ClusterContext context, IReadOnlyList<EtcdMember> newMembers, bool isUndo)
        : base(context)
    {
        _isUndo = isUndo;
        Topologies = MigrationTopologies.Of(context.Topology, newMembers);
        ControlPlane = new(context, Topologies, isUndo);
        Combined = context.With(Topologies.Combined);
    }

    /// <summary>The addresses of the etcd clients that the operator points at the right members.</summary>
    public IReadOnlyList<IPAddress> KnownClients { get; init; } = [];

    protected MigrationTopologies Topologies { get; }

    protected MigrationControlPlane ControlPlane { get; }

    /// <summary>The context that has the old and the new members.</summary>
    protected ClusterContext Combined { get; }

    protected override async Task<MigrationState> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdQuorum cluster = await Combined.ReadMemberListAsync(cancellationToken);
        if (Topologies.Mismatch(cluster, CommandText.Refresh(Context.Topology, Context.StagingPath)) is { } mismatch)
        {
            throw mismatch;
        }

        OldMember[] old = await Task.WhenAll(Topologies.Old.Select(member => OldMember.InspectAsync(Combined, member, cancellationToken)));
        IReadOnlyList<EtcdSshTarget> controlPlane = Context.Topology.WithControlPlaneHosts(old
            .Where(host => host.HasApiServer && !IsKnownClient(host.Member.Address)).Select(host => host.Member.SshTargetOrDefault())
            .Where(target => Context.Topology.FindControlPlaneHost(target) is null)).ControlPlaneHosts();
        IReadOnlyList<OperationRecord>[] records = await Task.WhenAll(Topologies.Combined.Members.Select(
            member => OperationRecord.FindAsync(Context.Hosts, [member], OperationKind.Migration, cancellationToken)));
        MigrationState state = new(
            Topologies, cluster, old, controlPlane,
            Topologies.Combined.Members.Zip(records).Where(r => r.Second.Count > 0).ToDictionary(r => r.First, r => r.Second[0]));
        if (state.Conflict(_isUndo) is { } conflict)
        {
            throw conflict;
        }

        state = await CheckAsync(state, cancellationToken);
        IEnumerable<EtcdSshTarget?> skipped =
            Topologies.Old.Where(m => IsKnownClient(m.Address)).Select(m => Context.Topology.FindControlPlaneHost(m.SshTargetOrDefault()));
        await ControlPlane.ObserveAsync(controlPlane.Where(t => !IsKnownClient(t.Host) && !skipped.Contains(t)), cancellationToken);
        return state;
    }

    /// <summary>Throws if the procedure cannot run in the observed state. Returns the state with any further observations.</summary>
    protected abstract Task<MigrationState> CheckAsync(MigrationState state, CancellationToken cancellationToken);

    /// <summary>Removes members one at a time. The leader is removed last, so that the leadership moves at most once.</summary>
    protected async Task RemoveAsync(MigrationState state, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        await RequireNoOtherClientsAsync(state, members, cancellationToken);
        QuorumGuard guard = Combined.NewQuorumGuard();
        ClusterView view = await guard.ObserveAsync([], cancellationToken);
        foreach (EtcdMember member in members.OrderBy(m => view.Find(m) is { } e ? (ClusterView.IsHealthy(e), e.IsLeader) : default))
        {
            string id = state.EntryOf(member)!.Id!;
            Context.Events.Progress(null, $"Removing {member}");
            OldMember? service = state.OldMembers.FirstOrDefault(host => host.Member == member);
            await Context.Events.InTurn(member.Name, async () =>
                Report(member, id, EtcdMembershipStatus.Removed, await guard.Removal.RemoveAsync(member, id, cancellationToken, service)));
        }
    }

    /// <summary>Waits until the members are healthy voters, and verifies that the members of the cluster have the same data.</summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>.</exception>
    protected async Task RequireHealthyAsync(EtcdTopology topology, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
    {
        foreach (EtcdMember member in members)
        {
            await For(topology, member).RequireHealthyAsync(cancellationToken);
        }

        ClusterView view = await Context.With(topology).ObserveAsync([], cancellationToken);
        await DataComparison.CheckAsync(Context.Etcd, view, Context.Events.Warning, cancellationToken);
    }

    /// <summary>Requires that no client that this command does not update still uses the members. Skips unreachable hosts.</summary>
    /// <exception cref="EtcdClusterException"><c>MigrationClientsUnknown</c>.</exception>
    protected async Task RequireNoOtherClientsAsync(
        MigrationState state, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        HashSet<IPAddress> known =
            [.. KnownClients, .. ClientConnections.WorkstationAddresses(), .. await ControlPlane.AddressesAsync(cancellationToken)];
        List<(string, IPAddress)> seen = [];
        foreach (EtcdMember member in members)
        {
            IReadOnlyList<IPAddress>? connected = await Context.Hosts.QueryIfReachableAsync(
                member, ClientConnections.Query(member.EffectiveClientPort(Topologies.Combined)), cancellationToken);
            seen.AddRange((connected ?? []).Where(c => !c.Equals(IPAddress.Parse(member.Address))).Select(client => (member.Name, client)));
        }

        // An API server that the operator updates may connect through the loopback address, so its command line is checked.
        List<string> clients = [.. ClientConnections.Unknown(seen, known).Select(client => client.Address.ToString())];
        foreach (OldMember host in state.OldMembers.Where(host => host.HasApiServer && IsKnownClient(host.Member.Address)))
        {
            ApiServerFacts server = await host.Session.QueryAsync(ApiServerFacts.Query, cancellationToken);
            string[] urls = [.. server.Processes.SelectMany(p => p.Servers), .. server.Manifest?.Servers ?? []];
            EtcdEndpoints endpoints = new(Context, host.Session, host.Member.SshTargetOrDefault(), host.Member);
            bool usesMember = await endpoints.HasMemberAsync(Topologies.With(members), urls, cancellationToken)
                ?? throw MigrationErrors.LookupTimedOut(Topologies.Combined, host.Session.HostName, urls.Distinct());
            if (usesMember)
            {
                clients.Add($"the API server on {host.Session.HostName}");
            }
        }

        if (clients.Count > 0)
        {
            throw new EtcdClusterException(EtcdError.MigrationClientsUnknown, string.Join(", ", members), string.Join(", ", clients))
            {
                Subject = Context.Topology,
            };
        }
    }

    protected override ValueTask CloseAsync() => ControlPlane.DisposeAsync();

    private bool IsKnownClient(string host) => IPAddress.TryParse(host, out IPAddress? address) && KnownClients.Contains(address);
}
