using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Profiles;
using EtcdHa.Lab.Tests.Rescue;

namespace EtcdHa.Lab.Tests.Slow;

/// <summary>On overloaded hosts, a command may be slow, or say that it could not find something out.</summary>
[Collection<OwnCluster>]
public sealed class SlowHostTests(OwnClusters clusters)
{
    private readonly SlowHosts _slow = new();

    public static TheoryData<string> Rows =>
    [
        .. RescueCase.Selected(RescueCase.All.Where(row => row.Name is "single-database" or "stacked-two-dead" or "guide-wiped"))
            .Select(row => row.Name),
    ];

    [LabFact]
    public void The_life_of_a_cluster_on_slow_hosts_has_no_false_statement()
    {
        using var folder = OperatorFolder.Create(clusters.Reset());

        ClusterLife.Live(script => _slow.Run(folder, script));

        _slow.RequireNoFalseStatement();
    }

    [LabTheory]
    [MemberData(nameof(Rows))]
    public void A_rescue_on_slow_hosts_has_no_false_statement(string row)
    {
        // The rescue test shortens the timeout for a login. With that, no command would get past the login here.
        RescueTests.Rescue(
            RescueCase.All.Single(candidate => candidate.Name == row), clusters,
            (folder, script) => _slow.Run(folder, script.Replace(" -ConnectTimeout 5", "", StringComparison.Ordinal)));

        _slow.RequireNoFalseStatement();
    }
}
