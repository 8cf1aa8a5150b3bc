using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Objects;
using EtcdHa.Lab.Tests.Outages;

namespace EtcdHa.Lab.Tests.Runbooks;

[Collection<OwnCluster>]
public sealed class SalvageRunbookTests
{
    [LabFact]
    public void The_volume_of_a_lost_claim_survives_the_salvage_and_a_restore_of_other_objects()
    {
        LabHost node = LabEnvironment.Hosts(1)[0];
        using var lab = RealLab.Start();
        using Workstation workstation = new();
        node.KubeadmInitStacked();
        node.EncryptSecrets(("key1", 1));
        Shop shop = new Shop(node, "shop").Create(policy: "Delete");
        shop.InDatabase("echo 42 > orders");
        using (var earlier = OperatorFolder.Import(lab.Folder, ""))
        {
            earlier.Succeed($"T | Backup-EtcdCluster {workstation.Folder}/old.db");
        }

        PowerLoss.Hit(node, PowerLoss.Losing("/registry/persistentvolumeclaims/shop/") + PowerLoss.Losing("/registry/secrets/shop/db"));
        using RunbookRun runbook = new("damaged-database.md", workstation);

        string printed = runbook.RunUntil("the operator retains the volumes");
        Assert.Matches(@"delete the storage of\s+persistentvolumes\s+shop-data", printed);
        Follow("Actions[0]");
        runbook.RunUntil("the operator ends the hold");
        Assert.Equal(1, node.TryRoot("pgrep -x 'kube-controller|kube-scheduler'").ExitCode);
        Follow("Actions[-1]");
        runbook.RunToEnd();

        shop.Await("get pv shop-data --output jsonpath={.status.phase} | grep -qx Released");
        Assert.Equal("42", node.Root("cat /tmp/shop-data/orders"));
        Assert.Equal("hunter2", shop.Kubectl("get secret db --output jsonpath={.data.password} | base64 -d"));

        void Follow(string step) => ShellAdvice.Follow(
            workstation.Session.Run(
                $"((Get-EtcdCluster ./etcd.yaml).Findings | Where-Object Id -eq ControllersHeld).{step}.Description",
                OperatorFolder.Timeout).Text(),
            [node]);
    }
}
