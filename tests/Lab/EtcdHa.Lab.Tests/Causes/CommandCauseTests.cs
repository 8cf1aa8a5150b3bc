using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Causes;

/// <summary>The commands that change a cluster name a cause as the status does.</summary>
[Collection<OwnCluster>]
public sealed class CommandCauseTests(OwnClusters clusters)
{
    [LabFact]
    public void The_pipeline_of_the_guide_names_a_closed_peer_port_and_a_kubelet_of_another_version()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Create(clusters.Reset() + "/ops");
        Parallel.ForEach(hosts, host => host.Root(CauseTests.Rule("tcp dport 2380 drop")));
        hosts[0].Root("/usr/lib/etcdha-lab/era v1.31.14");

        // The wait must end long before its timeout, or the script would exceed the folder's.
        ScriptResult result = folder.Run(OperatorFolder.GuideSteps + " -Timeout 600");

        Assert.Contains(result.Warnings, warning => warning.Contains("the kubelet's version is v1.31.14", StringComparison.Ordinal));
        Assert.Contains("(peer port)", result.Errors[0].ToString(), StringComparison.Ordinal);
        Assert.Contains("tcp dport 2380 accept", result.Errors[0].ErrorDetails.RecommendedAction, StringComparison.Ordinal);
        EtcdAction[] opening = [.. Steps(folder).Where(step => step.Description.Contains("Open TCP port", StringComparison.Ordinal))];
        Assert.NotEmpty(opening);
        foreach (EtcdAction step in opening)
        {
            ShellAdvice.Follow(step.Description, hosts);
        }

        Assert.Equal([true], folder.Succeed("T | Test-EtcdClusterHealth -Wait -Quiet").As<bool>());
    }

    [LabFact]
    public void A_renewal_issues_nothing_if_the_clock_of_a_host_is_behind()
    {
        const string Date = "/usr/local/bin/date";
        using var folder = OperatorFolder.Build(clusters.Reset() + "/ops");
        string certificate = File.ReadAllText(folder.Staging + "/infra1/pki/etcd/server.crt");
        using IDisposable clock = LabEnvironment.Hosts()[1].Inject(
            $"""printf '%s\n' '#!/bin/sh' 'exec /usr/bin/date -d "-1 hour" "$@"' > {Date}; chmod 755 {Date}""", $"rm {Date}");

        Assert.Equal("WorkstationClockAhead", folder.ErrorOf("T | Update-EtcdCertificate"));

        Assert.Equal(certificate, File.ReadAllText(folder.Staging + "/infra1/pki/etcd/server.crt"));
    }

    [LabFact]
    public void The_first_step_frees_the_full_database_of_a_single_node()
    {
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root, size: 1, settings: "extraArgs:\n  quota-backend-bytes: \"8388608\"\n");
        nodes.Hosts[0].Ctl("for try in $(seq 40); do head -c 500000 /dev/zero | ctl put large || exit 0; sleep 0.2; done; exit 1");
        using var folder = OperatorFolder.Import(root + "/ops", "");

        folder.Succeed(Steps(folder)[0].Command);

        nodes.Hosts[0].Ctl("ctl put small yes");
    }

    private static EtcdAction[] Steps(OperatorFolder folder)
        => [.. folder.Succeed("(Get-EtcdCluster ./etcd.yaml).NextSteps").As<EtcdAction>()];
}
