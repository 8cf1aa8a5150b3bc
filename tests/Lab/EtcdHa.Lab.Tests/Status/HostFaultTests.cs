using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Lab.Tests;

/// <summary>Faults that the random sequences do not inject. Several of them have no effect until etcd restarts.</summary>
[Collection<OwnCluster>]
public sealed class HostFaultTests(OwnClusters clusters)
{
    private const string Pki = "/etc/kubernetes/pki/etcd";
    private const string Crash = "pkill -KILL -x etcd";

    private static LabHost Host => LabEnvironment.Hosts()[1];

    [LabTheory]
    [InlineData($"rm {Pki}/peer.key", CertificateInvalid, "Update-EtcdCertificate")]
    [InlineData($"sed -i s/--data-dir=/--data-dri=/ {MemberData.Manifest}", MemberDown, "Install-EtcdCluster")]
    public void The_first_advised_command_repairs_a_common_fault(string fault, EtcdFindingId id, string cmdlet)
        => Repair(fault, id, cmdlet);

    [LabTheory]
    [InlineData($"rm {Pki}/peer.key; {Crash}", CertificateInvalid, "Update-EtcdCertificate")]
    [InlineData($"cp {Pki}/peer.key {Pki}/server.key", CertificateInvalid, "Update-EtcdCertificate")]
    [InlineData($"rm {Pki}/ca.crt", CertificateInvalid, "Install-EtcdCluster")]
    [InlineData("rm /var/lib/etcd/member/snap/db", MemberDataLost, "Repair-EtcdMember")]
    [InlineData("rm -r /var/lib/etcd/member/wal", MemberDataLost, "Repair-EtcdMember")]
    [InlineData("pkill -STOP -x etcd", MemberUnreachable, "Restart-EtcdMember")]
    public void The_first_advised_command_repairs_a_rare_fault(string fault, EtcdFindingId id, string cmdlet) => Repair(fault, id, cmdlet);

    // With initial-cluster-state=existing, etcd writes to the empty directory. Only the operator knows which directory has the data.
    [LabFact]
    public void A_member_with_a_wrong_data_volume_recovers_after_the_advised_correction()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        using (Host.Inject(
            $"sed -i 's, path: /var/lib/etcd$,&2,' {MemberData.Manifest}",
            $"sed -i 's, path: /var/lib/etcd2$, path: /var/lib/etcd,' {MemberData.Manifest}"))
        {
            EtcdFinding finding = StatusWith(folder, MemberDataUnavailable).Findings.Single(f => f.Id == MemberDataUnavailable);

            Assert.Equal("wal", Host.Root("ls /var/lib/etcd2/member | grep -x wal"));
            Assert.Contains("correct the hostPath", Assert.Single(finding.Actions).Description, StringComparison.Ordinal);
        }

        RequireOk(folder);
        Host.Root("rm -r /var/lib/etcd2");
    }

    [LabFact]
    public void A_cluster_is_not_Ok_if_two_followers_are_disconnected_or_a_kubelet_would_not_start_at_boot()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        string leader = Status(folder).Leader!;
        LabHost[] followers = [.. LabEnvironment.Hosts().Take(3).Where(host => host.Name != leader)];
        string both = $"{{ {followers[0].Address}, {followers[1].Address} }}";

        using (Firewall.DropBetweenHosts($"ip saddr {both} ip daddr {both}"))
        {
            Assert.Equal(EtcdClusterState.Degraded, StatusWith(folder, PeersDisconnected).State);
        }

        Host.Root("systemctl disable kubelet");
        EtcdFinding disabled = StatusWith(folder, KubeletDown).Findings.Single(f => f.Id == KubeletDown);
        Host.Root(ShellAdvice.CommandsIn(disabled.Actions[0].Description).Single());
        RequireOk(folder);
    }

    [LabFact]
    public void Two_frozen_members_recover_after_the_advised_manual_steps()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        LabHost[] frozen = [.. LabEnvironment.Hosts().Skip(1).Take(2)];
        foreach (LabHost host in frozen)
        {
            host.Root("pkill -STOP -x etcd");
        }

        EtcdAction[] steps = [.. StatusWith(folder, QuorumLost).NextSteps.TakeWhile(step => step.Command.Length == 0)];

        foreach (LabHost host in frozen)
        {
            EtcdAction advised = steps.Single(step => step.Members.SequenceEqual([host.Name]));
            host.Root(ShellAdvice.CommandsIn(advised.Description).Single());
        }

        RequireOk(folder);
    }

    [LabFact]
    public void The_evidence_for_a_truncated_database_is_the_error_and_not_a_stack_frame()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("T | Stop-EtcdMember -Member infra1");

        // Only the two meta pages stay. A small database can have all its data in the third page.
        Host.Root("truncate -s 8192 /var/lib/etcd/member/snap/db");
        folder.Run("T | Start-EtcdMember -Member infra1 -HealthTimeout 3");

        Assert.Matches("etcd's log: (panic|fatal error): ", Status(folder).Findings.First(f => f.Members.Contains(Host.Name)).Evidence);
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
        => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

    private static EtcdClusterStatus StatusWith(OperatorFolder folder, EtcdFindingId id)
    {
        EtcdClusterStatus status = LabClock.Poll(20, () => Status(folder), found => found.Findings.Any(f => f.Id == id));
        Assert.Contains(id, status.Findings.Select(f => f.Id));
        return status;
    }

    private static void RequireOk(OperatorFolder folder)
        => Assert.Equal("", LabClock.Poll(60, () => Status(folder), status => status.State == EtcdClusterState.Ok).Reason);

    private void Repair(string fault, EtcdFindingId id, string cmdlet)
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        Host.Root(fault);

        EtcdAction? step = LabClock.Poll(
            20, () => StatusWith(folder, id).NextSteps.FirstOrDefault(s => s.Command.Length > 0), first => first?.Cmdlet == cmdlet);

        Assert.Equal(cmdlet, step?.Cmdlet);
        folder.Succeed(step!.Command);
        RequireOk(folder);
    }
}
