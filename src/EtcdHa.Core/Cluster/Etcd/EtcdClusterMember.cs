using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>An entry of the cluster's member list (<c>etcdctl member list</c>).</summary>
/// <param name="Id">The member ID, in lower-case hex without padding.</param>
/// <param name="Name">The member name; empty if the member was added but has not started.</param>
/// <param name="ClientUrls">The advertised client URLs; empty if the member has not started.</param>
internal sealed record EtcdClusterMember(
    string Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, bool IsLearner)
{
    public IEnumerable<MemberUrl> ParsedPeerUrls => PeerUrls.Select(MemberUrl.Parse).OfType<MemberUrl>();

    public IEnumerable<MemberUrl> ParsedClientUrls => ClientUrls.Select(MemberUrl.Parse).OfType<MemberUrl>();

    /// <summary>False after a restore without the cluster flags, and for the first node of an old kubeadm.</summary>
    public bool HasRoutableUrl => ParsedPeerUrls.Any(url => url.IsRoutable);

    /// <summary>The URL at which to look for the member; null if the entry does not show its host.</summary>
    public MemberUrl? Url => GuessedUrl ?? ParsedPeerUrls.FirstOrDefault(url => url.IsRoutable) ?? UrlAtClientHost;

    /// <summary>Where an import looks for the host instead of at the listed peer URLs; null if it has no reason to.</summary>
    public MemberUrl? GuessedUrl { get; init; }

    public string? Host => Url?.Host;

    /// <summary>What a message calls an entry that may have no name.</summary>
    public string NameOrHost => TerminalText.Line(Name.Length > 0 ? Name : Host ?? string.Join(',', PeerUrls));

    /// <summary>The usual peer URL of the host in the client URLs. Unlike the peer URLs, they are updated at each start.</summary>
    public MemberUrl? UrlAtClientHost => ParsedClientUrls.FirstOrDefault(url => url.IsRoutable) is { } client
        ? new("https", client.Host, ParsedPeerUrls.FirstOrDefault()?.Port ?? 2380)
        : null;

    /// <summary>Checks whether the member's last start had other client URLs than these settings, as after a move to a new host.</summary>
    public bool HasStartedElsewhere(EtcdCommandLine settings)
    {
        MemberUrl[] advertised = [.. EtcdUrls.Parse(settings[EtcdUrls.AdvertiseClientFlag])];
        MemberUrl[] published = [.. ClientUrls.SelectMany(EtcdUrls.Parse)];
        return advertised.Length > 0 && published.Length > 0 && !advertised.Intersect(published).Any();
    }

    /// <summary>Returns the peer URL at which a topology knows the member, or else the first that is not local.</summary>
    public MemberUrl? PeerUrlFor(EtcdTopology topology)
        => ParsedPeerUrls.Where(url => !url.IsLocal).OrderByDescending(url => topology.HasMemberAt(url.Host)).FirstOrDefault();

    /// <summary>Returns an entry without an ID.</summary>
    public static EtcdClusterMember At(string name, string peerUrl) => new("", name, [peerUrl], [], IsLearner: false);

    public static EtcdClusterMember Of(EtcdSnapshotMember stored)
        => new(stored.Id, stored.Name, stored.PeerUrls, stored.ClientUrls, stored.IsLearner);
}
