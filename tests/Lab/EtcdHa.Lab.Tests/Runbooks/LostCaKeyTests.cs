using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>
/// The kubeadm guide leaves the only CA key on the first host, and kubeadm reset deletes it there. The operator imports the cluster
/// afterwards. See https://github.com/kubernetes/kubeadm/issues/3225.
/// </summary>
public sealed class LostCaKeyTests(OwnClusters clusters) : RunbookTest(clusters)
{
    private const string Ca = Pki + "/etcd/ca.crt";
    private const string Client = Pki + "/apiserver-etcd-client";
    private const string Rotate = "Update-EtcdCertificateAuthority ./etcd.yaml -AllowQuorumLoss -Confirm:$false";
    private const string Remove = "Remove-EtcdMember ./etcd.yaml -Member infra0 -Confirm:$false";

    private LabHost[] Survivors => Members[1..];

    [LabFact]
    public void The_runbook_replaces_the_CA_and_the_lost_host()
    {
        BuildByGuide();
        using IDisposable apiServer = StartApiServer();
        string oldCa = ControlPlane.Root("cat " + Ca);
        Spare.Root("/usr/lib/etcdha-lab/era v1.32.13");
        LoseFirstHostAndImport();
        Succeed($"Import-EtcdCluster ./etcd.yaml -AddControlPlane ubuntu@{ControlPlane.Address}");
        using RunbookRun runbook = Open("replace-host.md");

        runbook.RunBranch("lost CA key");

        LabHost[] members = [.. Survivors, Spare];
        RequireCluster(members);
        RequireApiServerUses(members);
        Assert.DoesNotContain(oldCa, RequireOneCa(members), StringComparison.Ordinal);
    }

    [LabFact]
    public void A_rotation_is_refused_before_a_restart_and_one_that_stopped_before_the_control_plane_is_undone_or_finished()
    {
        BuildByGuide();
        string oldCa = ControlPlane.Root("cat " + Ca);
        string client = ControlPlane.Root($"cat {Client}.*");
        LoseFirstHostAndImport();
        Succeed($"Copy-EtcdClientFiles ./etcd.yaml ubuntu@{ControlPlane.Address}; {Remove}");

        string[] processes = [.. Survivors.Select(host => host.Root("pgrep -x etcd"))];
        using (Firewall.DropBetweenHosts($"ip saddr {ControlPlane.Address} ip daddr {Members[2].Address} tcp dport 2379"))
        {
            ScriptResult refused = Workstation.Session.Run(Rotate, OperatorFolder.Timeout);
            Assert.StartsWith("ApiServerEndpointCheckFailed,", Assert.Single(refused.Errors)
                .FullyQualifiedErrorId, StringComparison.Ordinal);
        }

        Assert.Equal(processes, Survivors.Select(host => host.Root("pgrep -x etcd")));

        StopBeforeControlPlane();
        Succeed(Rotate + " -Undo");
        Assert.Equal(oldCa, RequireOneCa(Survivors));
        Assert.Equal(client, ControlPlane.Root($"cat {Client}.*"));

        StopBeforeControlPlane();
        Succeed(Rotate);
        Assert.DoesNotContain(oldCa, RequireOneCa(Survivors), StringComparison.Ordinal);
        RequireCluster(Survivors);

        // The members trust both CAs, and the control plane host only the old one.
        void StopBeforeControlPlane()
        {
            Succeed(Rotate + " -Phase TrustBoth");
            ControlPlane.Write(Ca, oldCa + "\n");
        }
    }

    private void LoseFirstHostAndImport()
    {
        MemberData.LoseHost(Members[0]);
        Members[1].Ctl("until ctl put probe 1; do sleep 0.2; done");
        Succeed($"Import-EtcdCluster ubuntu@{Members[1].Address} -Name prod | Export-EtcdTopology ./etcd.yaml");
    }

    // Returns the CA file, which is the same on all hosts. Each member must accept the control plane host's client files.
    private string RequireOneCa(LabHost[] members)
    {
        Assert.All(members, host => ControlPlane.Root(
            $"curl -fsS --cacert {Ca} --cert {Client}.crt --key {Client}.key https://{host.Address}:2379/version"));
        return Assert.Single(members.Append(ControlPlane).Select(host => host.Root("cat " + Ca)).Distinct());
    }
}
