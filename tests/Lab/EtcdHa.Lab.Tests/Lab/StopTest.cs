using System.Management.Automation;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// The base of the tests of Ctrl+C. Each test blocks a command for longer than the test waits, so only the stop request can end it.
/// </summary>
public abstract class StopTest(LabCluster cluster) : LabTest(cluster)
{
    internal LabHost Host => Hosts[1];

    // If the stop could not reach the host, its lock would block the next test until it expires.
    protected override void Dispose(bool disposing)
    {
        if (LabEnvironment.IsUp)
        {
            Host.Root("rm -f /run/etcdha/lock");
        }

        base.Dispose(disposing);
    }

    /// <summary>Starts a script, and requires that a stop request ends it.</summary>
    /// <param name="script">The script.</param>
    /// <param name="meanwhile">Returns when the script is blocked.</param>
    private protected void Stop(string script, Action meanwhile)
    {
        using PowerShell shell = Session.Create(script);
        IAsyncResult run = shell.BeginInvoke();
        meanwhile();
        Assert.False(run.IsCompleted, "The command ended before it was stopped.");
        IAsyncResult stop = shell.BeginStop(null, null);
        Assert.True(stop.AsyncWaitHandle.WaitOne(TimeSpan.FromSeconds(30)), "The command did not stop.");
        Assert.Equal(PSInvocationState.Stopped, shell.InvocationStateInfo.State);
    }

    /// <summary>Sets <c>$other</c> to the cluster's topology, with another SSH target for infra1.</summary>
    private protected void Use(EtcdSshTarget target)
    {
        EtcdMember[] members = [.. Cluster.Topology.Members.Select(
            m => m.Name == Host.Name ? m with { Ssh = target with { ConnectTimeout = TimeSpan.FromMinutes(10) } } : m)];
        Session.Set("other", Cluster.Topology with { Members = members });
    }
}
