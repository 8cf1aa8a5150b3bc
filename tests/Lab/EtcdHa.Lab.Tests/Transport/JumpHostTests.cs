using System.Globalization;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Members that the workstation can reach only through the first member's host.</summary>
public sealed class JumpHostTests : LabTest
{
    private readonly IDisposable _closed;

    public JumpHostTests(LabCluster cluster)
        : base(cluster)
    {
        EtcdTopology topology = Cluster.Topology;
        EtcdSshTarget hop = new(Hosts[0].Address, null, "ubuntu");
        Session.Set("behind", topology with
        {
            Members =
            [
                topology.Members[0],
                .. topology.Members.Skip(1)
                    .Select(m => m with { Ssh = new EtcdSshTarget(m.Address, null, null) { JumpHost = [hop] } }),
            ],
        });
        Session.Set("near", topology.WithShortConnectTimeout(Hosts[1], Hosts[2]));
        Session.Set("hop", hop.ToString());
        _closed = Firewall.Drop($"ip daddr {{ {string.Join(", ", Hosts.Skip(1).Select(h => h.Address))} }} tcp dport {{ 22, 2379 }}");
    }

    [LabFact]
    public void Members_behind_a_jump_host_share_one_connection_with_the_member_on_that_host()
    {
        int before = Logins();

        ScriptResult result = Run(
            "$behind | Copy-EtcdMemberFiles -StagingPath $staging -Confirm:$false -Verbose "
            + "| Test-EtcdMemberFiles -StagingPath $staging -Quiet").RequireNoErrors();

        Assert.Equal([true], result.As<bool>());

        // Counting the logins is itself a login.
        Assert.Equal(1, Logins() - before - 1);
    }

    [LabFact]
    public void Members_behind_a_jump_host_are_healthy_with_ThroughSsh_and_with_From()
    {
        foreach (string path in (string[])["-ThroughSsh", "-From $hop"])
        {
            IReadOnlyList<EtcdEndpointHealth> rows =
                Run<EtcdEndpointHealth>($"$behind | Test-EtcdClusterHealth -StagingPath $staging {path} -ResponseTimeout 20");

            Assert.Equal(Hosts.Select(h => h.Name), rows.Select(r => r.Member!.Name));
            Assert.All(rows, row => Assert.True(row.Healthy, row.Error));
        }
    }

    [LabFact]
    public void Host_keys_are_read_through_the_jump_host_and_the_route_is_logged()
    {
        ScriptResult result = Run("""
            $files = @{ UserName = 'ubuntu'; IdentityFile = $near.Ssh.IdentityFile; KnownHostsFile = $near.Ssh.KnownHostsFile }
            $hopTarget = New-EtcdSshTarget $topology.Members[0].Address @files
            New-EtcdSshTarget $topology.Members[1].Address @files -JumpHost $hopTarget | Get-EtcdSshHostKey -Verbose
            """).RequireNoErrors();

        Assert.Contains(result.As<EtcdSshHostKey>(), key => key is { Type: "ssh-ed25519", Status: EtcdSshHostKeyStatus.Known });
        Assert.Contains(
            result.Verbose,
            text => text.Contains($" ubuntu@{Hosts[1].Address} ", StringComparison.Ordinal)
                && text.EndsWith($" ubuntu@{Hosts[0].Address}", StringComparison.Ordinal));
    }

    [LabFact]
    public void Without_the_jump_host_the_members_are_unreachable()
    {
        string[] failed =
            [.. Run("$near | Test-EtcdMemberFiles -StagingPath $staging").Errors.Select(e => e.FullyQualifiedErrorId.Split(',')[0])];

        Assert.Equal(["SshConnectTimeout", "SshConnectTimeout"], failed);
    }

    protected override void Dispose(bool disposing)
    {
        _closed.Dispose();
        base.Dispose(disposing);
    }

    private int Logins() => int.Parse(
        Hosts[0].WithNewLogins.Root("journalctl --no-pager -q -u ssh -o cat | grep -c 'Accepted publickey'"),
        CultureInfo.InvariantCulture);
}
