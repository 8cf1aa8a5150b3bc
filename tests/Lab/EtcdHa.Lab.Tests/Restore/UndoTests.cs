using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>A rollback leaves a way back with every write, and its bookkeeping never keeps the cluster down.</summary>
[Collection<OwnCluster>]
public sealed class UndoTests(OwnClusters clusters)
{
    private const string Rollback = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName \"$(T)\" -Rollback";

    private static LabHost First => LabEnvironment.Hosts()[0];

    /// <summary>Returns the commands that a rollback has printed for its undo.</summary>
    internal static string UndoIn(ScriptResult rollback) => string.Join('\n', rollback.Warnings
        .SelectMany(warning => warning.Split('\n', StringSplitOptions.TrimEntries))
        .Where(line => line.Split(' ')[0] is "Copy-EtcdBackup" or "Restore-EtcdCluster"));

    [LabFact]
    public void The_printed_undo_of_a_rollback_brings_back_every_acknowledged_write()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("T | Backup-EtcdCluster ./backups");

        // The writer ends with the old cluster's first failure after its start.
        First.Root($$"""
            cat > /run/writer <<'END'
            cd /etc/kubernetes/pki/etcd
            n=0
            while n=$((n + 1)); curl -fsS --max-time 5 --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \
                -d "{\"key\":\"a2VwdA==\",\"value\":\"$(printf $n | base64)\"}" https://{{First.Address}}:2379/v3/kv/put
            do echo $n > /run/acknowledged; done
            END
            setsid sh /run/writer > /dev/null 2>&1 < /dev/null &
            """);
        ScriptResult rollback = folder.Succeed(Rollback);
        Assert.Equal("", First.Kept());

        folder.Succeed(UndoIn(rollback));

        Assert.InRange(Number(First.Kept()) - Number(First.Root("cat /run/acknowledged; rm /run/acknowledged /run/writer")), 0, 1);
        folder.Succeed("Remove-EtcdStaging ./etcd-staging -KeepCaKey -AllowSnapshotLoss");
        Assert.Empty(Directory.GetFileSystemEntries(folder.Staging, "*.db*", SearchOption.AllDirectories));

        static int Number(string text) => int.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
    }

    [LabFact]
    public void A_rollback_starts_the_cluster_although_the_journal_cannot_be_written()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        First.Ctl("ctl put kept before");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        First.Ctl("ctl put kept after");

        // The journal gets a disk of its own, with room for the first few entries.
        string disk = Directory.CreateDirectory(folder.Path + "/disk").FullName;
        string journal = folder.Staging + "/journal.jsonl";
        Shell($"mount -t tmpfs -o size=4k none {disk}; umask 077; yes '' | head -c 3000 > {disk}/j; mount --bind {disk}/j {journal}");
        using var mounts = new InjectedFault(() => Shell($"umount {journal} {disk}"));
        ScriptResult rollback = folder.Succeed(Rollback);

        Assert.Single(rollback.Warnings, warning => warning.Contains("journal cannot be written", StringComparison.Ordinal));
        Assert.Equal("before", First.Kept());

        static void Shell(string script) => Assert.Equal(0, LocalProgram.Run("sh", ["-ec", script], null, TimeSpan.FromMinutes(1)).ExitCode);
    }
}
