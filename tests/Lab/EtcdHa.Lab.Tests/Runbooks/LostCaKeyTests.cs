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

    [LabFact]
    public void Expired_certificates_are_replaced_by_the_rotation_that_the_status_advises_also_if_it_is_interrupted()
    {
        BuildByGuide();
        using IDisposable apiServer = StartApiServer();
        string oldCa = ControlPlane.Root("cat " + Ca);
        ExpireCertificatesAndLoseCaKey();
        Succeed($"Import-EtcdCluster ubuntu@{Members[1].Address} -Name prod | Export-EtcdTopology ./etcd.yaml");
        Succeed($"Import-EtcdCluster ./etcd.yaml -AddControlPlane ubuntu@{ControlPlane.Address}");

        string status = Succeed("$status = Get-EtcdCluster ./etcd.yaml; $status | Out-String").Text();
        TestContext.Current.TestOutputHelper!.WriteLine(status);
        Assert.Contains("Update-EtcdCertificateAuthority", status, StringComparison.Ordinal);
        string advised = Succeed("($status.NextSteps | Where-Object Cmdlet -EQ Update-EtcdCertificateAuthority).Command").Text();
        using (Firewall.DropBetweenHosts($"ip saddr {ControlPlane.Address} ip daddr {Members[2].Address} tcp dport 2379"))
        {
            ScriptResult stopped = Workstation.Session.Run(advised + " -Confirm:$false", OperatorFolder.Timeout);
            TestContext.Current.TestOutputHelper.WriteLine(string.Join('\n', stopped.Errors));
            Assert.NotEmpty(stopped.Errors);
        }

        RequireCluster(Members);
        string manifest = ControlPlane.Root("cat /etc/kubernetes/manifests/kube-apiserver.yaml");
        Succeed(advised + " -Confirm:$false");

        Assert.NotEqual(manifest, ControlPlane.Root("cat /etc/kubernetes/manifests/kube-apiserver.yaml"));
        RequireCluster(Members);
        RequireApiServerUses(Members);
        Assert.DoesNotContain(oldCa, RequireOneCa(Members), StringComparison.Ordinal);
        Assert.Empty(Succeed("(Get-EtcdCluster ./etcd.yaml).Findings | Where-Object Id -Match 'Certificate|Rotation|Stale'").Output);
    }

    // As when a copy of a cluster still lists the original's control plane. Before the members work, nothing can show that.
    [LabFact]
    public void A_rotation_without_a_quorum_replaces_no_file_on_a_host_whose_endpoint_does_not_lead_to_the_cluster()
    {
        BuildByGuide();
        using IDisposable apiServer = StartApiServer();
        ExpireCertificatesAndLoseCaKey();
        Succeed($"Import-EtcdCluster ubuntu@{Members[1].Address} -Name prod | Export-EtcdTopology ./etcd.yaml");
        Succeed($"Import-EtcdCluster ./etcd.yaml -AddControlPlane ubuntu@{ControlPlane.Address}");
        ControlPlane.Root($"""
            sed -i 's|--etcd-servers=.*|--etcd-servers={LoadBalancer.Url}|' {ApiServer.Manifest}
            while pgrep -f -- '--etcd-servers=https://{Members[0].Address}'; do sleep 0.2; done
            """);
        string files = ControlPlane.Root($"cat {Ca} {Client}.* {ApiServer.Manifest}");

        ScriptResult refused = Workstation.Session.Run(Rotate, OperatorFolder.Timeout);

        Assert.Equal(files, ControlPlane.Root($"cat {Ca} {Client}.* {ApiServer.Manifest}"));
        Assert.StartsWith("ControlPlaneOfOtherCluster,", Assert.Single(refused.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        Succeed("(Get-Content ./etcd.yaml -Raw) -replace '(?m)^controlPlane:.*\\n([ -].*\\n)*', \"controlPlane: []`n\" "
            + "| Set-Content ./etcd.yaml");
        Succeed(Rotate);
        RequireCluster(Members);
    }

    // The members restart, because open connections outlive their certificates.
    private void ExpireCertificatesAndLoseCaKey()
    {
        string key = Members[0].Root($"cat {Pki}/etcd/ca.key; rm {Pki}/etcd/ca.key");
        Parallel.ForEach(Members.Append(ControlPlane), host => host.Root($"""
            cd {Pki}
            echo '{key}' > /run/ca.key
            for leaf in $(find . -name '*.crt' ! -name ca.crt); do
                openssl x509 -in $leaf -CA {Ca} -CAkey /run/ca.key -days 0 -out /run/expired.crt
                cat /run/expired.crt > $leaf
            done
            rm /run/ca.key
            sleep 2
            """));
        Parallel.ForEach(Members, host => host.Root(
            "cd /etc/kubernetes/manifests; mv etcd.yaml /root/; while pgrep -x etcd; do sleep 0.1; done; mv /root/etcd.yaml .; "
            + "until pgrep -x etcd; do sleep 0.1; done"));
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
