using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Compares the peer URLs in etcd's member list with those of the hosts.</summary>
internal static class PeerUrlFindings
{
    public static IEnumerable<Finding> FindDifferingPeerUrls(StatusFacts facts)
    {
        foreach (EtcdMember member in facts.Topology.Members.Where(member => !facts.IsForeign(member)))
        {
            if (facts.Membership.EntryAt(member) is not { } entry)
            {
                continue;
            }

            MemberUrl[] listed = [.. entry.ParsedPeerUrls];
            if (!entry.PeerUrls.Contains(member.PeerUrl(facts.Topology)))
            {
                yield return ReportWrongUrl(facts, member, entry);
            }
            else if (listed.Length == 2 && !listed[0].IsRoutable)
            {
                yield return new Finding(
                    PeerUrlDiffers, Warning, member.Name,
                    $"the member's first peer URL in etcd's member list is {listed[0]}. kubeadm join uses only that URL, and then fails",
                    UpdateUrl(facts, member, entry));
            }
            else if (OtherAdvertisedUrls(facts, member, entry) is { } advertised)
            {
                yield return new Finding(
                    PeerUrlDiffers, Info, member.Name,
                    $"etcd's member list has {ListedUrls(entry)}, but --initial-advertise-peer-urls on the host has {advertised}. "
                        + "The other members use the list");
            }
        }
    }

    // Returns the peer URLs in the host's settings if they are not those of the member list; otherwise null.
    private static string? OtherAdvertisedUrls(StatusFacts facts, EtcdMember member, EtcdClusterMember entry)
    {
        if (!facts.IsHealthy(member) || facts.HostOf(member)?.Etcd.Settings is not { } settings)
        {
            return null;
        }

        IReadOnlyList<MemberUrl> advertised = new PeerSettings(settings).Advertised;
        bool differs = advertised.Count > 0 && !advertised.ToHashSet().SetEquals(entry.ParsedPeerUrls);
        return differs ? string.Join(", ", advertised) : null;
    }

    private static Finding ReportWrongUrl(StatusFacts facts, EtcdMember member, EtcdClusterMember entry)
    {
        string url = member.PeerUrl(facts.Topology);
        PeerUrlCheck? check = facts.PeerUrls.FirstOrDefault(one => one.Member == member);
        string evidence = $"etcd's member list has the peer URL {ListedUrls(entry)} instead of {url}";
        if (check is { ListedLeads: true })
        {
            return new(PeerUrlDiffers, Info, member.Name, $"{evidence}. The listed URL leads to the member too", facts.Commands.Refresh());
        }

        if (entry.HasRoutableUrl && check?.ListedLeads is null)
        {
            // An address that drops packets looks like a slow member.
            return new(
                PeerUrlDiffers, Warning, member.Name, $"{evidence}. It is unknown whether the listed URL leads to the member",
                Verify(member), UpdateUrl(facts, member, entry).If(Questions.OldAddressIsGone).When(check?.OwnLeads == true));
        }

        // The member list gets the topology's URL only after that URL is known to lead to the member.
        evidence += ". Other hosts cannot reach the member there, so a new member may fail to join";
        Proposal step = check is { OwnLeads: true } ? UpdateUrl(facts, member, entry) : Verify(member);
        return new(PeerUrlDiffers, Warning, member.Name, evidence, step);
    }

    private static Proposal UpdateUrl(StatusFacts facts, EtcdMember member, EtcdClusterMember entry)
    {
        string url = member.PeerUrl(facts.Topology);
        EtcdMember endpoint = facts.IsHealthy(member) ? member : facts.View.Endpoint ?? member;
        Proposal update = Proposals.Shell(
            $"Set the peer URL of {member} in the member list to {url} (member update). etcd keeps running.", [member],
            ShellSteps.Step(
                Effect.ChangesCluster, $"On {endpoint}, run:", ShellSteps.UpdateMember(facts.Topology, endpoint, entry.Id, url)));

        // Some etcd releases make a learner a voter when its URL is updated.
        if (entry.IsLearner)
        {
            return update.Blocked("the member is a learner, and must first be promoted or removed");
        }

        // The loopback URL may be the only sign that this node has left the others.
        bool isInDoubt = facts.NeedsRollback || facts.ListVerdict.Doubts != MemberListDoubt.None;
        return isInDoubt ? update.Blocked("you must first confirm the members and the data of the cluster") : update;
    }

    private static Proposal Verify(EtcdMember member) => Proposals.Manual(
        Effect.Reads, $"Find out at which URL the other hosts reach {member}. {Runbooks.See(PeerUrlDiffers, "A peer URL is not verified")}",
        member);

    private static string ListedUrls(EtcdClusterMember entry) => string.Join(", ", entry.PeerUrls);
}
