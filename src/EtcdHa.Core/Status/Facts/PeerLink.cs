namespace EtcdHa.Core.Status.Facts;

/// <summary>Whether at least one of two members can reach the other on the peer port.</summary>
/// <param name="IsConnected">Null if the connection could not be tested.</param>
internal sealed record PeerLink(EtcdMember One, EtcdMember Other, bool? IsConnected);

/// <summary>Whether the peer URLs in the member list, and the one in the topology, lead to a member. Null means unknown.</summary>
internal sealed record PeerUrlCheck(EtcdMember Member, bool? ListedLeads, bool? OwnLeads);
