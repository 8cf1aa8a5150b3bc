using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// The cases of the <see cref="Casebook"/> in which the last member's DNS name is wrong. Its DNS name is "infra2", which the model's
/// certificates already have. The lookups are added to <see cref="RecordedAnswers"/>.
/// </summary>
internal static class NameCases
{
    private const string Stale = "name|infra2|10.0.0.5 \nname-connect|infra2|10.0.0.5|124|\nname-connect|infra2|10.0.0.8|0|";

    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Gone = Up with { Pod = Pod.Exited, IsReachable = false };

    public static IReadOnlyDictionary<string, Func<StatusFacts>> All { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["name: a stale record"] = () => Search(CutOff(), Stale),
        ["name: no record"] = () => Search(CutOff(), "name|infra2|"),
        ["name: a stale record during a replacement"] = () => Search(Replacing(), "name|infra2|10.0.0.8 "),
        ["name: a replacement is unfinished"] = () => Search(Replacing(), "name|infra2|10.0.0.9 "),
        ["name: no record for a host that SSH reaches by that name"] = () => Search(Unreached(), "name|infra2|"),
        ["name: no lookup gets an answer"] =
            () => Named(External(Up, Up, Up)) with { Causes = FoundCauses.None with { HasNoLookup = true } },
        ["name: the proxy fails for every host"] = () => External(Gone, Gone, Gone) with { HaveAllProxiesFailed = true },
        ["name: a stale record on a control plane host"] = () => OnControlPlane(works: true),
        ["name: a stale record stops an API server"] = () => OnControlPlane(works: false),
    };

    private static StatusFacts CutOff()
        => Named(FactEdits.WithLastHost(External(Up, Up, Up with { Pod = Pod.Exited }), _ => FactEdits.Healthy.Hosts[^1]));

    private static StatusFacts Unreached() => Named(External(Up, Up, Gone), new("infra2"));

    private static StatusFacts Replacing()
    {
        StatusFacts facts = Named(External(Up, Up, Up with { Role = Role.Learner, Pod = Pod.Exited, IsReachable = false }));
        var record = new MemberChangeRecord(MemberAction.Repair, "infra2", "10.0.0.9");
        return FactEdits.WithHosts(facts, host => host with { Operations = [record] });
    }

    private static StatusFacts Search(StatusFacts facts, string lookup)
    {
        RecordedAnswers answers = RecordedAnswers.Load("rejected-peer-certificate-and-no-ca-key").With("etcd-log", null)
            .With("reach-self", $"1|Connection refused\n{lookup}");
        return facts with { Causes = answers.Replay(facts) };
    }

    private static StatusFacts OnControlPlane(bool works)
    {
        NamedEndpoint name = new(FactEdits.Healthy.Topology.Members[2], "infra2", 2379);
        ApiServerAnswers answers = new([new("https://infra2:2379", name.Member) { Error = works ? null : "no answer within 5 s" }])
        {
            Works = works,
            WrongNames = [NameCheck.Evaluate(name, [new("cp0", new RemoteAnswer("cp0", Stale))])],
        };
        return KubernetesCases.With(KubernetesCases.Idle, KubernetesCases.Host(KubernetesCases.Running, answers));
    }

    private static StatusFacts Named(StatusFacts facts, EtcdSshTarget? ssh = null)
    {
        EtcdMember named = facts.Topology.Members[2] with { DnsName = "infra2", Ssh = ssh };
        EtcdTopology topology = facts.Topology with { Members = [.. facts.Topology.Members.Take(2), named] };
        IEnumerable<EtcdQuorumMember> entries = facts.Quorum.Members.Select(entry => entry.Name != named.Name ? entry : entry with
        {
            Member = named,
            PeerUrls = ["https://infra2:2380"],
            Health = entry.Health is null ? null : entry.Health with { Member = named },
        });
        StatusFacts renamed = facts with
        {
            Topology = topology,
            Staged = facts.Staged with { Topology = topology },
            Hosts = [.. facts.Hosts.Select(host => host.Member.Name == named.Name ? host with { Member = named } : host)],
        };
        return renamed.With(facts.View with { Quorum = facts.Quorum with { Topology = topology, Members = [.. entries] } });
    }
}
