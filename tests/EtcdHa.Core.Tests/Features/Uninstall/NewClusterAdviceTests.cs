using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Features.Uninstall;

/// <summary>What the refusal of a second bootstrap recommends.</summary>
public sealed class NewClusterAdviceTests
{
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.Exited);
    private static readonly StatusFacts Lost = ModelFacts.Of(new([Wiped, Wiped, Wiped]));

    [Fact]
    public void After_an_uninstallation_the_refusal_has_the_commands_for_a_new_cluster_and_no_restore()
    {
        string advice = AdviceFor(Lost.Hosts.Select(Uninstalled));

        Wording.Mentions(
            advice, $"Uninstall-EtcdCluster '{Lost.Topology.Path}' -ForgetIdentity", $"Install-EtcdCluster '{Lost.Topology.Path}'");
        Assert.DoesNotContain("Restore-EtcdCluster", advice, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_loss_or_a_partial_uninstallation_the_refusal_has_no_command_for_a_new_cluster()
    {
        ExaminedHost[] uninstalled = [.. Lost.Hosts.Select(Uninstalled)];
        IEnumerable<ExaminedHost>[] cases =
        [
            Lost.Hosts,
            uninstalled.Select(host => host with { OtherDatabases = [] }),
            uninstalled[..2],
            [.. uninstalled[..2], ModelFacts.Of(new([Wiped, Wiped, ModelHost.Healthy])).Hosts[2]],
        ];

        Assert.All(cases, hosts => Assert.DoesNotContain("-ForgetIdentity", AdviceFor(hosts), StringComparison.Ordinal));
    }

    private static ExaminedHost Uninstalled(ExaminedHost host) => host with
    {
        Etcd = host.Etcd with { Manifest = null },
        Records = [],
        OtherDatabases = [new("/var/lib/etcd.20270108T120000Z/member/snap/db")],
    };

    private static string AdviceFor(IEnumerable<ExaminedHost> hosts)
    {
        EtcdClusterException error = new(EtcdError.BootstrapRefused, "1", "infra0", "staging");
        ErrorAdvice.Add(error, ClusterStatus.Of(Lost with { Hosts = [.. hosts] }));
        return error.RecommendedAction;
    }
}
