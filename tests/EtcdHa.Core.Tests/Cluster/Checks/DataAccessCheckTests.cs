using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Features.Preflight;

namespace EtcdHa.Core.Tests.Cluster.Checks;

public sealed class DataAccessCheckTests
{
    // The data belongs to user 998, and the stopped unit of the distribution's package runs as user 113.
    private const string DataAndStoppedUnit = """
        data-owner|998|700
        data-access|read
        etcd-service|etcd.service|inactive|disabled
        etcd-service-user|etcd.service|113

        """;

    private const string RunningUnit = """
        etcd-service|member.service|active|enabled
        etcd-service-user|member.service|998

        """;

    [Fact]
    public void The_data_of_a_running_etcd_is_not_given_to_the_user_of_another_unit()
    {
        CheckResult result = Evaluate(DataAndStoppedUnit + RunningUnit + Process(dataUse: "yes"));

        Assert.Empty(result.Commands);
    }

    [Fact]
    public void The_user_of_a_stopped_unit_is_checked_although_an_etcd_with_other_data_is_running()
    {
        CheckResult result = Evaluate(DataAndStoppedUnit + RunningUnit + Process(dataUse: "/var/lib/etcd-events"));

        Assert.Equal(EtcdFindingId.DataOwnerWrong, result.Value);
    }

    private static string Process(string dataUse) => $"etcd|4711|1||{dataUse}||etcd\u001e\u001e\n";

    private static CheckResult Evaluate(string output)
    {
        CheckSubject subject = HostCheckSamples.Subject(change: topology => topology with { ManagedBy = EtcdManager.Systemd });
        var state = new HostState(
            "host", "root", "root", "/root", new Dictionary<string, PathState>(), new Dictionary<string, UnitState>());
        return Assert.Single(new DataAccessCheck().Evaluate(subject, new HostAnswer(state, output.ReplaceLineEndings("\n"))));
    }
}
