using ArchUnitNET.Domain;

namespace EtcdHa.Tests.Lint;

/// <summary>Some methods may be called only by the listed classes of the core.</summary>
public sealed class CallerTests
{
    // Most of these calls are in async methods and async lambdas, so the test also fails if CompiledCode stops seeing such code.
    [Fact]
    public void Only_Poll_and_the_listed_classes_call_Task_Delay()
    {
        // The transport retries faults with its own back-off. The other classes pause once, or for the duration of one request.
        string[] callers = CompiledCode.TypesIn("EtcdHa.Core").Except(CompiledCode.TypesIn("EtcdHa.Core.Transport"))
            .Callers(method => method.DeclaringType.Name == nameof(Task) && method.BareName() == nameof(Task.Delay));

        Assert.Equal(
            ["CauseSearch", "ClusterMeasurement", "ClusterObserver", "DefragmentProcedure", "Defragmentation", "EtcdHealthClient", "Poll"],
            callers);
    }

    [Fact]
    public void Only_RemoteShell_sends_a_command_through_the_transport()
    {
        string[] callers = CompiledCode.TypesIn("EtcdHa.Core").Except(CompiledCode.TypesIn("EtcdHa.Core.Transport.Ssh"))
            .Callers(method => IsTransport(method.DeclaringType) && method.BareName() == "ExecuteAsync");

        Assert.Equal(["RemoteShell"], callers);
    }

    [Fact]
    public void Only_the_classes_that_wrap_it_in_ListedHosts_create_the_connector_that_logs_in()
    {
        IType[] types = [.. CompiledCode.TypesIn("EtcdHa")];

        Assert.Equal(["SshParameters"], types.Callers(m => m.DeclaringType.Name == "SshNetConnector" && m.BareName() == ".ctor"));
        Assert.Equal(["Fleet", "SshParameters"], types.Callers(method => method.BareName() == "Opener"));
    }

    [Fact]
    public void Only_the_planner_checks_whether_a_step_can_run()
    {
        string[] callers = CompiledCode.TypesIn("EtcdHa.Core")
            .Callers(method => (method.DeclaringType.Name, method.BareName()) is ("StepCheck", "Apply") or ("EffectRule", "Apply"));

        Assert.Equal(["EffectRule", "FindingMerge", "Planner"], callers);
    }

    // Unlike TypedDecisionTests, this rule does not depend on the names of variables, so it also finds a search in etcd's log.
    [Fact]
    public void Neither_the_diagnosis_nor_the_guards_search_in_a_string()
    {
        string[] folders =
            ["Cluster.Quorum", "Cluster.History", "Cluster.Facts", "Cluster.Rules", "Status.Facts", "Status.Advice", "Status.Findings"];

        string[] callers = folders.SelectMany(folder => CompiledCode.TypesIn($"EtcdHa.Core.{folder}")).Callers(IsStringSearch);

        // It writes commands for another tool, and decides nothing.
        Assert.Equal(["SystemdInstructions"], callers);
    }

    [Fact]
    public void Outside_the_status_only_the_collectors_fill_the_facts()
    {
        IEnumerable<IType> others = CompiledCode.TypesIn("EtcdHa").Except(CompiledCode.TypesIn("EtcdHa.Core.Status"));
        IEnumerable<IType> rules =
            CompiledCode.TypesIn("EtcdHa.Core.Status.Advice").Concat(CompiledCode.TypesIn("EtcdHa.Core.Status.Findings"));

        Assert.Equal(["ClusterFacts", "CopyReader", "FactCollector"], others.Callers(SetsFact));
        Assert.Empty(rules.Callers(SetsFact));
    }

    private static bool SetsFact(MethodMember method)
        => method.DeclaringType.Name is "ClusterFacts" or "StatusFacts" && method.BareName().StartsWith("set_", StringComparison.Ordinal);

    private static bool IsTransport(IType type) => type.ImplementedInterfaces.Append(type).Any(each => each.Name == "ISshTransport");

    private static bool IsStringSearch(MethodMember method)
    {
        bool isSearch = method.BareName() is "Contains" or "StartsWith" or "EndsWith" or "IndexOf";
        bool comparesText = method.Name.Contains(nameof(StringComparison), StringComparison.Ordinal);
        bool isForOneCharacter = method.Name.Contains("(System.Char,", StringComparison.Ordinal);
        return isSearch && comparesText && !isForOneCharacter;
    }
}
