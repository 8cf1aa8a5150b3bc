namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Backup, restore and member replacement with a large database, compared with the same work by hand.</summary>
internal static class Recovery
{
    public static async IAsyncEnumerable<Row> BackupAsync(Bench bench)
    {
        using LabCluster cluster = await FilledAsync(bench, 400);
        List<double>[] took = await Rounds.TakeAsync(
            5, () => BackUpAsync(bench.Warm, cluster), () => cluster.RivalAsync("backup"));
        yield return new("verified backup of 400 MB", took[0], "etcdctl snapshot save", took[1])
        {
            Target = 1.2,
            IfMissed = "EtcdHa also reads every database page, and all members hash their data for comparison.",
            Label = "Backup, 400 MB",
        };
        await cluster.ResetAsync();
    }

    public static async IAsyncEnumerable<Row> OfMediumClusterAsync(Bench bench)
    {
        using LabCluster cluster = await FilledAsync(bench, 400);
        await BackUpAsync(bench.Warm, cluster);
        await cluster.RivalAsync("backup");
        List<double>[] took = await Rounds.TakeAsync(
            3, () => cluster.RivalAsync("replace"), () => cluster.RivalAsync("save_and_replace"), async () =>
            {
                await cluster.RivalAsync("lose_last_member");
                return await bench.Warm.RunAsync($"{cluster.Topology} | Repair-EtcdMember -Member infra2 -Confirm:$false");
            });
        yield return new("replacing a member with 400 MB", took[2], "etcdctl member remove and add", took[0])
        {
            Target = 1.5,
            IfMissed = "EtcdHa also checks the host, saves and verifies a snapshot, adds the member as a learner, and compares its data.",
            Label = "Replace a member, 400 MB",
        };
        yield return new("replacing a member with 400 MB", took[2], "etcdctl snapshot save, member remove and add", took[1])
        {
            Target = 1.3,
            IfMissed = "EtcdHa also checks the host, verifies the snapshot, adds the member as a learner, and compares its data.",
        };

        took = await Rounds.TakeAsync(3, () => cluster.RivalAsync("restore"), () => RestoreAsync(bench.Warm, cluster));
        yield return RestoreRow("400 MB", took);

        took = await Rounds.TakeAsync(
            3, () => cluster.WriteGapAsync(() => cluster.RivalAsync("roll_back")),
            () => cluster.WriteGapAsync(() => bench.Warm.RunAsync($"{Restore(cluster)} -Rollback")));
        yield return new("time without writes during a rollback of 400 MB", took[1], "stop, etcdutl snapshot restore, start", took[0])
        {
            Target = 1,
            IfMissed = "EtcdHa also confirms that each member has stopped, and checks each host's files before it starts etcd.",
            Label = "Outage of a rollback, 400 MB",
        };
        await cluster.ResetAsync();
    }

    public static async IAsyncEnumerable<Row> OfLargeClusterAsync(Bench bench)
    {
        // Three members would need too much memory for their logs while they are filled, so the snapshot comes from a single member.
        using LabCluster source = await FilledAsync(bench, 1950, members: 1);
        await BackUpAsync(bench.Warm, source);
        using LabCluster cluster = await FilledAsync(bench, 0);
        Directory.Move($"{source.Folder}/backups", $"{cluster.Folder}/backups");
        using Prompt prompt = await Prompt.StartAsync();
        await prompt.RunAsync(bench.Import);
        string origin = $" -SourceCluster (Import-EtcdTopology {source.Folder}/etcd.yaml).ClusterUid";
        yield return RestoreRow(
            "2 GB", await Rounds.TakeAsync(1, () => cluster.RivalAsync("restore"), () => RestoreAsync(prompt, cluster, origin)));
        yield return new("peak memory above an empty pwsh, restore of 2 GB", [prompt.Memory])
        {
            Unit = "MB",
            Target = 120,
            IfMissed = "SSH.NET allocates buffers for each packet, and .NET collects them late.",
        };
        await cluster.ResetAsync();
    }

    /// <summary>Each member has a watching client, as under an API server, because etcd waits for such clients when it stops.</summary>
    public static async IAsyncEnumerable<Row> RollbackWithRealKubeletAsync(Bench bench)
    {
        await Bench.RunLabAsync("reinstall", "real");
        try
        {
            using LabCluster cluster = new(bench);
            await cluster.DescribeAsync();
            await bench.Warm.RunAsync($"{cluster.Topology} | {NewCluster.Install}");
            await cluster.RivalAsync("fill", "2");
            await BackUpAsync(bench.Warm, cluster);
            string rollback = $"{Restore(cluster)} -Rollback";
            List<double>[] took = await Rounds.TakeAsync(
                3, () => cluster.WriteGapAsync(() => bench.Warm.RunAsync(rollback), "longest_write_gap_with_watches"));
            yield return new("time without writes during a rollback of 2 MB, with a real kubelet and watching clients", took[0]);
        }
        finally
        {
            await Bench.RunLabAsync("reinstall", Bench.Lab("KUBELET"));
        }
    }

    private static Row RestoreRow(string size, List<double>[] took)
        => new($"restore of {size} until the cluster is healthy", took[1], "parallel ssh copy and etcdutl snapshot restore", took[0])
        {
            Target = 1.5,
            IfMissed = "EtcdHa also verifies the snapshot, runs the preflight checks, and compares the data of the restored members.",
            Label = $"Restore, {size}",
        };

    private static async Task<LabCluster> FilledAsync(Bench bench, int megabytes, int members = 3)
    {
        LabCluster cluster = new(bench, members);
        await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);
        await cluster.RivalAsync("fill", $"{megabytes}");
        return cluster;
    }

    private static async Task<double> BackUpAsync(Prompt prompt, LabCluster cluster)
    {
        await cluster.RivalAsync("remove_backups");
        return await prompt.RunAsync($"{cluster.Topology} | Backup-EtcdCluster {cluster.Folder}/backups/snapshot.db");
    }

    private static async Task<double> RestoreAsync(Prompt prompt, LabCluster cluster, string options = "")
    {
        await cluster.RivalAsync("lose_data");
        return await prompt.RunAsync(Restore(cluster) + options);
    }

    private static string Restore(LabCluster cluster) => $"{cluster.Topology} | Restore-EtcdCluster -ClusterName infra0,infra1,infra2 "
        + $"-SnapshotPath {cluster.Folder}/backups/snapshot.db -Confirm:$false";
}
