using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The locks of an install that was killed with SIGKILL. <see cref="InterruptionTests"/> covers every phase.</summary>
[Collection<OwnCluster>]
public sealed class KilledRunTests(OwnClusters clusters)
{
    private const string Install = "T | Install-EtcdCluster -SkipPreflight";

    [LabFact]
    public void The_lock_of_a_killed_run_names_its_owner_and_another_workstation_resumes_after_unlocking()
    {
        using OperatorFolder other = KillWhileFilesArePlaced();

        ErrorRecord refused = Assert.Single(other.Run(Install).Errors);
        other.Succeed("T | Unlock-EtcdHost | Out-Null; " + Install);

        Assert.StartsWith("HostLocked,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Matches($@"{Environment.UserName}@{Environment.MachineName} \(\D*\d+", refused.ToString());
        Assert.All(LabEnvironment.Hosts(), host => Assert.Empty(
            host.Root("find / -xdev -name '.etcdha.*' -not -path '/proc/*'; cat /run/etcdha/lock 2>/dev/null || true")));
        other.RequireNoDrift();
    }

    [LabFact]
    public void The_lock_of_a_killed_run_expires_and_the_next_run_says_what_was_interrupted()
    {
        using OperatorFolder other = KillWhileFilesArePlaced();

        ScriptResult result = other.Run(Install);
        for (int i = 0; i < 12 && result.ErrorIds.Contains("HostLocked"); i++)
        {
            Thread.Sleep(5000);
            result = other.Run(Install);
        }

        Assert.Contains(
            result.RequireNoErrors().Warnings, w => w.Contains("an earlier EtcdHa command was interrupted, ", StringComparison.Ordinal));
        other.RequireNoDrift();
    }

    // Returns another workstation with a copy of the operator's folder.
    private OperatorFolder KillWhileFilesArePlaced()
    {
        using var folder = OperatorFolder.Create(Path.Combine(clusters.Reset(), "operator"));
        LabHost first = LabEnvironment.Hosts()[0];

        // The run cannot end before it is killed: it waits for this host.
        using IDisposable slow = first.Inject(
            """printf '#!/bin/sh\ncase $* in *etcd.yaml*) sleep 3 ;; esac\nexec /usr/bin/mv "$@"\n' """
            + """| install /dev/stdin /usr/local/bin/mv""",
            "rm -f /usr/local/bin/mv");
        folder.RunAndKill(Install, first, "test -e /etc/kubernetes/pki/etcd/server.crt");
        return folder.Copy("-other");
    }
}
