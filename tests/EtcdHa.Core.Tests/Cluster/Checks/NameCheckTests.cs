using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdCheckSeverity;

namespace EtcdHa.Core.Tests.Cluster.Checks;

/// <summary>infra2 has the address 10.0.0.8 and the name etcd2.test. It had 10.0.0.5 before.</summary>
public sealed class NameCheckTests
{
    private const string Accepted = "0|";
    private const string Refused = "1|connect: Connection refused";
    private const string Silent = "124|";

    private static readonly EtcdTopology Topology = Samples.Guide();
    private static readonly EtcdMember Member = Topology.Members[2] with { DnsName = "etcd2.test" };
    private static readonly NamedEndpoint Target = NamedEndpoint.Of(Topology, Member, Member with { Address = "10.0.0.5" }).Single();

    [Theory]
    [InlineData("10.0.0.8 ", Passed)]
    [InlineData("fd00::8 192.0.2.1 10.0.0.8 ", Passed)]
    [InlineData("", Error)]
    [InlineData("10.0.0.7 ", Error)]
    [InlineData("10.0.0.5 10.0.0.8 ", Error)]
    [InlineData("127.0.1.1 ", Error)]
    [InlineData("?", Warning)]
    [InlineData("$(reboot)", Warning)]
    public void A_peer_must_find_the_member_and_no_other_host(string addresses, EtcdCheckSeverity expected)
        => Assert.Equal(expected, Evaluate(Target, $"name|etcd2.test|{addresses}").Severity);

    [Theory]
    [InlineData("127.0.1.1 ", Passed)]
    [InlineData("192.0.2.1 ", Passed)]
    [InlineData("", Warning)]
    public void The_name_on_its_own_host_is_never_an_error(string addresses, EtcdCheckSeverity expected)
        => Assert.Equal(expected, NameCheck.Evaluate(Target, [Answer("infra2", $"name|etcd2.test|{addresses}")]).Severity);

    [Theory]
    [InlineData(Accepted, Accepted, Passed)]
    [InlineData(Accepted, Silent, Passed)]
    [InlineData(Accepted, Refused, Error)]
    [InlineData(Refused, Accepted, Error)]
    [InlineData(Refused, Refused, Warning)]
    [InlineData(Silent, Refused, Error)]
    [InlineData("no-tool|", "no-tool|", Warning)]
    public void Connections_tell_a_NAT_address_from_another_machine(string byName, string byAddress, EtcdCheckSeverity expected)
        => Assert.Equal(expected, Evaluate(Target, Elsewhere(byName, byAddress)).Severity);

    [Fact]
    public void A_timeout_on_a_slow_host_is_no_error()
        => Assert.Equal(Warning, Evaluate(Target, Elsewhere(Silent, Silent) + "\nreach-self|124|").Severity);

    [Fact]
    public void Another_address_of_the_host_is_right_if_etcd_will_listen_there()
    {
        EtcdMember member = Member with { ExtraArgs = [new("listen-peer-urls", "https://0.0.0.0:2380")] };
        NamedEndpoint target = NamedEndpoint.Of(Topology, member).Single() with { HostAddresses = ["10.0.0.8", "192.0.2.1"] };

        Assert.Equal(Passed, Evaluate(target, Elsewhere(Refused, Accepted)).Severity);
    }

    [Fact]
    public void The_finding_shows_what_each_host_has_found()
    {
        CheckResult result = NameCheck.Evaluate(
            Target,
            [
                Answer("a", "name|etcd2.test|10.0.0.5 "), Answer("b", "name|etcd2.test|"), Answer("c", "name|etcd2.test|10.0.0.8 "),
                Answer("d", "name|etcd2.test|10.0.0.8 \nname-in-pod|etcd2.test|10.0.0.5 ") with { ProcessId = 812 },
            ]);

        Wording.Approve($"{result.Finding}\n{result.Remedy}");
    }

    [Fact]
    public void A_wrong_answer_of_the_host_is_a_warning_while_its_etcd_has_the_right_one()
        => Assert.Equal(Warning, Evaluate(Target, "name|etcd2.test|\nname-in-pod|etcd2.test|10.0.0.8 ").Severity);

    [Fact]
    public void Members_without_names_need_no_script()
        => Assert.Empty(NameCheck.Script(Topology.Members.SelectMany(member => NamedEndpoint.Of(Topology, member)), "infra0"));

    [Theory]
    [InlineData("name|etcd2.test|10.0.0.5 ", Refused, true, false)]
    [InlineData("name|etcd2.test|10.0.0.8 ", Refused, true, true)]
    [InlineData("name|etcd2.test|10.0.0.8 ", Silent, false, false)]
    [InlineData("name|etcd2.test|10.0.0.8 ", "1|connect: No route to host", true, false)]
    public void A_firewall_is_named_only_with_evidence(string lookup, string connection, bool isListening, bool expected)
    {
        ReachableEndpoint to = new(Member, 2380, isListening) { Firewall = new(Member.Address, null, []) };

        CheckResult result = ReachabilityCheck.Evaluate(
            new("host", $"{lookup}\nreach|infra2:2380|{connection}"), Topology.Members[0], [to]).Single();

        Assert.Equal(expected, $"{result.Finding} {result.Remedy}".Contains("firewall", StringComparison.Ordinal));
    }

    private static string Elsewhere(string byName, string byAddress)
        => $"name|etcd2.test|192.0.2.1 \nname-connect|etcd2.test|192.0.2.1|{byName}\nname-connect|etcd2.test|10.0.0.8|{byAddress}";

    private static NameAnswer Answer(string from, string output) => new(from, new RemoteAnswer(from, output));

    private static CheckResult Evaluate(NamedEndpoint target, string output) => NameCheck.Evaluate(target, [Answer("infra0", output)]);
}
