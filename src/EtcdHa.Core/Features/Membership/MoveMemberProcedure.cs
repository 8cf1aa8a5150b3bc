using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Membership;

/// <summary>The observed state of a member that is being moved to a new IP address.</summary>
/// <param name="Before">An intermediate topology: the member still has its old address, and its certificates have the new address as an
/// additional SAN.</param>
/// <param name="IsAnnounced">Whether an interrupted run has already written the new peer URL to etcd's member list.</param>
internal sealed record MoveMemberState(ClusterMembership Moved, string Id, EtcdTopology Before, bool IsAnnounced);

/// <summary>Moves a member to another IP address of the same host. The member keeps its data and restarts once.</summary>
internal sealed class MoveMemberProcedure(ClusterContext context, ChangeMemberRequest request)
    : MembershipProcedure<MoveMemberState>(context)
{
    private static readonly string[] Certificates = [KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];

    protected override ProcedurePlan Plan(MoveMemberState state)
    {
        ClusterMembership moved = state.Moved;
        EtcdMember member = request.Member;
        EtcdMember old = state.Before.Members.First(m => m.Name == member.Name);
        string oldUrl = member.ClientUrl(Context.Topology);
        string newUrl = moved.Member.ClientUrl(moved.Topology);
        string servers = oldUrl == newUrl ? "" : $"; API servers that list {oldUrl} in --etcd-servers must use {newUrl} instead";
        var peerUrl = new MemberMoved(state.Id, moved.PeerUrls);

        // etcd listens on the old address until it restarts, so the quorum guard must query it there.
        QuorumGuard quorumGuard = Context.With(state.Before).NewQuorumGuard();
        var restart = new Disruption(EtcdQuorumAction.Restart, old);
        return new($"Change the address of member {member} from {member.Address} to {moved.Member.Address}, restarting etcd once{servers}",
        [
            RecordChange(new(MemberAction.Set, member.Name, moved.Member.Address)),
            new Phase("renew-certificates", "Add the member's new IP address to its certificates")
            {
                Preconditions =
                [
                    token => moved.RequireMovableAsync(state.Id, token),
                    token => new LastEndpointCheck(Context).RequireMovableAsync(member, newUrl, token),
                    token => RenewAsync(state.Before, old, isCheck: true, token),
                ],
                Pending = Change.On(member, $"replace {string.Join(", ", Certificates)} in {state.Before.CertificatesDir}"),
                Apply = token => RenewAsync(state.Before, old, isCheck: false, token),
            }.When(!state.IsAnnounced),
            new Phase("update-peer-url", "Update the member's peer URL in etcd's member list")
            {
                Pending = Change.OnCluster($"set the peer URL of {member} to {moved.Member.PeerUrl(moved.Topology)}"),
                Apply = token => quorumGuard.ChangeMembersAsync(peerUrl, restart, token),
            }.When(!state.IsAnnounced),
            .. moved.Install(catchUp: null),
            .. Finish(
                moved, moved.Topology, EtcdMembershipStatus.Moved,
                servers.Length == 0 ? null : ForApiServers($"{member} now serves clients at {newUrl}{servers}.")),
        ]);
    }

    protected override async Task<MoveMemberState> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdMember member = request.Member;

        // The host can still connect from its old address, and etcd rejects a peer whose certificate lacks that address (listener_tls.go).
        EtcdMember moved = request.Changed.Address == member.Address
            ? request.Changed
            : request.Changed with { PeerCertSans = [.. member.PeerCertSans.Union([member.Address])] };
        EtcdTopology desired = Replaced(member, moved);
        await Context.Hosts.RedirectAsync(member, moved);
        ClusterMembership kept = await For(desired, moved).KeepManifestAsync(member, isResumed: false, cancellationToken);
        string id = request.EntryIn(Context.Facts.Quorum)!.Id!;
        return new(kept, id, Current.WithSans([member], [moved.Address]), request.IsAnnounced(Context.Facts));
    }

    private async Task RenewAsync(EtcdTopology before, EtcdMember old, bool isCheck, CancellationToken cancellationToken)
    {
        using var renewal = new CertificateRenewal(Context.With(before));
        MemberRenewal[] due =
            [.. (await renewal.ObserveAsync([old], Certificates, TimeSpan.Zero, cancellationToken)).Where(r => r.Names.Count > 0)];
        if (due.Any(r => r.Source == RenewalSource.Requests))
        {
            throw Context.Staging.Ca.KeyMissing(before, old.Name, Certificates, [old]);
        }

        await renewal.RenewAllAsync(isCheck ? [] : due, _ => { }, cancellationToken);
    }
}
