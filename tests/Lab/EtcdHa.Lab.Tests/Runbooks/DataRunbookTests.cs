using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Runbooks;

public sealed class DataRunbookTests(OwnClusters clusters) : RunbookTest(clusters)
{
    [LabFact]
    public void Back_up_a_cluster()
    {
        Install();
        string key = Workstation.Folder + "/backup";
        LocalProgram.Run(
            "openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=etcd-backup", "-keyout", key + ".key", "-out", key + ".crt"],
            null, TimeSpan.FromMinutes(1)).RequireSuccess();
        using RunbookRun runbook = Open("backup.md");

        runbook.RunToEnd();

        Assert.All(Members, host => host.Root("systemctl is-active etcdha-backup.timer"));
        string encrypted = Assert.Single(Directory.GetFiles(Workstation.Folder + "/backups", "*.cms"));
        string decrypted = Workstation.Home + "/decrypted.db";
        LocalProgram.Run(
            "openssl", ["cms", "-decrypt", "-binary", "-inform", "DER", "-in", encrypted, "-inkey", key + ".key", "-out", decrypted],
            null, TimeSpan.FromMinutes(1)).RequireSuccess();
        Assert.Contains("original", File.ReadAllText(decrypted), StringComparison.Ordinal);
    }

    [LabFact]
    [Soak]
    public void Recover_from_quorum_loss()
    {
        Install();
        using IDisposable apiServer = StartApiServer();
        Succeed("Backup-EtcdCluster ./etcd.yaml ./backups");
        Members[0].Ctl("ctl put kept after-backup --command-timeout=30s");
        MemberData.LoseHost(Members[1], Members[2]);
        using RunbookRun runbook = Open("disaster-recovery.md");

        runbook.RunUntil("all hosts are reinstalled");
        RequireCluster(Members, kept: "after-backup");
        MemberData.LoseHost(Members);

        runbook.RunUntil("infra1 and infra2 are destroyed");
        RequireCluster(Members, kept: "original");
        LabEnvironment.Lab("cut", "infra1");
        LabEnvironment.Lab("cut", "infra2");

        runbook.RunUntil("the host of infra2 is available");
        Assert.Equal("original", Spare.Kept());

        // The lab has no sixth host, so infra2 gets the reinstalled host of infra1.
        LabEnvironment.Lab("on", "infra1");
        MemberData.LoseHost(Members[1]);

        runbook.RunToEnd();
        RequireCluster([Members[0], Spare, Members[1]], kept: "original");
        RequireApiServerUses([Members[0], Spare, Members[1]]);
    }

    [LabFact]
    [Soak]
    public void Recover_from_a_full_database()
    {
        Install("-ImageTag 3.5.30-0 -ExtraArg @{ 'quota-backend-bytes' = 16MB }");
        Fill(key: "history");
        using RunbookRun runbook = Open("database-full.md");

        runbook.RunUntil("the current data fills the database");
        RequireCluster(Members);
        Fill(key: "live$i");

        runbook.RunUntil("raise the quota in etcd.yaml");
        File.WriteAllText(Workstation.TopologyFile, File.ReadAllText(Workstation.TopologyFile).Replace("16777216", "8589934592", StringComparison.Ordinal));

        runbook.RunToEnd();
        RequireCluster(Members);
        Assert.Empty(Members[0].Ctl("ctl alarm list"));
    }

    // Writes until etcd raises the alarm NOSPACE.
    private void Fill(string key) => Members[0].Ctl($"""
        for i in $(seq 100); do
            head -c 1000000 /dev/zero | tr '\0' x | ctl put {key} >/dev/null 2>&1 || ! ctl alarm list | grep -q NOSPACE || exit 0
        done
        exit 1
        """);
}
