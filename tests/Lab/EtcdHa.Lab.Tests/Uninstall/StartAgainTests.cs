using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Builds a new cluster on the hosts of an uninstalled one, with the commands that the module prints.</summary>
[Collection<OwnCluster>]
public sealed class StartAgainTests(OwnClusters clusters)
{
    [LabFact]
    public void The_commands_that_an_uninstallation_prints_build_a_new_cluster_and_do_not_end_that_one()
    {
        using OperatorFolder folder = OperatorFolder.Build(clusters.Reset());
        string old = UidOf(folder);

        folder.Succeed("Uninstall-EtcdCluster ./etcd.yaml");
        string[] commands = CommandsIn(string.Join('\n', folder.HostLines));
        Assert.Equal("BootstrapRefused", folder.ErrorOf(commands[1]));
        folder.Succeed(string.Join('\n', commands));

        Assert.NotEqual(old, UidOf(folder));
        Assert.Equal("ParameterHasNoEffect", folder.ErrorOf(commands[0]));
        Assert.Equal([true], folder.Succeed("T | Test-EtcdClusterHealth -Quiet").As<bool>());
    }

    [LabFact]
    public void The_refusal_of_the_pipeline_has_the_command_after_which_the_pipeline_builds_a_new_cluster()
    {
        using OperatorFolder folder = OperatorFolder.BuildByGuide(clusters.Reset());
        string old = UidOf(folder);
        folder.Succeed("Uninstall-EtcdCluster ./etcd.yaml");

        ScriptResult refused = folder.Run(OperatorFolder.GuideSteps);
        Assert.StartsWith("BootstrapRefused,", refused.Errors[0].FullyQualifiedErrorId, StringComparison.Ordinal);
        folder.Succeed(CommandsIn(refused.Errors[0].ErrorDetails.RecommendedAction)[0]);
        folder.Succeed("Test-EtcdHost ./etcd.yaml | " + OperatorFolder.GuideSteps["T | ".Length..]);

        Assert.NotEqual(old, UidOf(folder));
    }

    private static string UidOf(OperatorFolder folder) => folder.Succeed("(T).ClusterUid").As<string>().Single();

    private static string[] CommandsIn(string text) =>
    [
        .. text.Split('\n', StringSplitOptions.TrimEntries).SkipWhile(line => !line.EndsWith("-ForgetIdentity", StringComparison.Ordinal))
            .Take(2),
    ];
}
