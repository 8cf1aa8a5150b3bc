using System.Diagnostics;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>What happens before the operator arrives: writes, a snapshot, more writes, and the fault.</summary>
internal sealed class Incident(RescueCase row, RescueCluster cluster, Witness witness)
{
    public static IReadOnlyList<string> EarlierKeys { get; } = [.. Enumerable.Range(1, 5).Select(number => $"earlier-{number}")];

    public static IReadOnlyList<string> LaterKeys { get; } = [.. Enumerable.Range(1, 5).Select(number => $"later-{number}")];

    public IReadOnlyList<LabHost> Broken { get; } = [.. row.Broken.Select(index => cluster.Hosts[index])];

    public string Snapshot => cluster.Root + "/snapshot.db";

    public void Happen()
    {
        // A new leader would forget how much of the log a wiped member had, and that member might then recover by itself.
        LabHost[] intact = [.. cluster.Hosts.Except(Broken)];
        if (intact.Length > 0)
        {
            witness.MoveLeader(intact[0]);
        }

        witness.Write(cluster.Hosts[0], EarlierKeys);
        witness.SaveSnapshot(Snapshot);
        witness.Write(cluster.Hosts[0], LaterKeys);
        Inject();
    }

    private void Inject()
    {
        switch (row.Fault)
        {
            case Fault.DamagedDatabase:
                Damage(MemberData.DamageDatabase());
                break;
            case Fault.DamagedLog:
                // etcd would truncate the log at a damaged record length, so the damage is inside a record.
                Damage($"""
                    log=$(ls /var/lib/etcd/member/wal/*.wal)
                    offset=$(grep -abo -m 1 {EarlierKeys[0]} $log | head -n 1 | cut -d: -f1)
                    printf damaged | dd of=$log bs=1 seek=$offset conv=notrunc
                    """);
                break;
            case Fault.WipedData:
                cluster.WhileStopped(Broken, "rm -r /var/lib/etcd/member");
                WaitFor("etcd crashes or starts empty", host => cluster.HasCrashed(host) || witness.Inspect(host) is not null);
                break;
            case Fault.DeadHost:
                DestroyHosts();
                break;
            case Fault.RestoreByHand or Fault.RollbackByHand:
                RestoreByHand();
                break;
            case Fault.KilledWantedRestore or Fault.KilledUnwantedRestore:
                KillRestore();
                break;
            case Fault.OnHost:
                cluster.Inject(row.HostFault!, Broken);
                WaitFor("the member is not healthy", host => witness.Inspect(host) is null);
                break;
            default:
                throw new NotSupportedException($"The test cannot inject {row.Fault}.");
        }
    }

    private void Damage(string script)
    {
        cluster.WhileStopped(Broken, script);
        WaitFor("etcd crashes", cluster.HasCrashed);
    }

    private void DestroyHosts()
    {
        foreach (LabHost host in Broken)
        {
            cluster.Destroy(host);
        }

        int expected = cluster.Live.Count > cluster.Dead.Count ? 1 : 0;
        Assert.Equal(expected, LabClock.Poll(60, () => witness.HealthyClusters().Count, count => count == expected));
    }

    private void RestoreByHand()
    {
        string snapshot = Convert.ToBase64String(File.ReadAllBytes(Snapshot));
        string peers = string.Join(',', cluster.Hosts.Select(host => $"{host}=https://{host.Address}:2380"));
        Parallel.ForEach(Broken, host => host.Root($"""
            echo {snapshot} | base64 -d > /var/lib/etcd/s.db
            {cluster.ToolPrefix}etcdutl snapshot restore /var/lib/etcd/s.db --data-dir /var/lib/etcd/new {Flags(host)}
            """));
        cluster.WhileStopped(Broken, "cd /var/lib/etcd; rm -r member; mv new/member .; rm -r new s.db");
        WaitFor("the restored member is healthy", host => witness.Inspect(host) is not null);

        string Flags(LabHost host) => row.Fault == Fault.RollbackByHand
            ? $"--name {host} --initial-cluster {peers} --initial-advertise-peer-urls https://{host.Address}:2380"
            : "";
    }

    private void KillRestore()
    {
        using var colleague = OperatorFolder.Import(cluster.Root + "/colleague", "");

        // A snapshot of etcdctl has no UID. If the restore asks for a confirmation, the refusal shows the name of the snapshot's cluster.
        using Process process = colleague.Start($$"""
            function Restore([hashtable] $More) {
                T | Restore-EtcdCluster -BackupPath '{{Snapshot}}' -ClusterName prod -Rollback @More -ErrorAction Stop 6>&1 |
                    Where-Object { "$_" -like '*stop-cluster: Completed*' } |
                    ForEach-Object { [Diagnostics.Process]::GetCurrentProcess().Kill() }
            }
            try { Restore @{} }
            catch {
                if ($_.ErrorDetails.RecommendedAction -notmatch '-SourceCluster \W?(\w+)') { throw }
                Restore @{ SourceCluster = $Matches[1] }
            }
            """);
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> errors = process.StandardError.ReadToEndAsync();
        if (!process.WaitForExit(OperatorFolder.Timeout))
        {
            process.Kill();
        }

        bool hasStoppedCluster = cluster.Hosts.All(host => host.TryRoot("pgrep -x etcd || ls -d /var/lib/etcd/member?*").ExitCode != 0);
        Assert.True(hasStoppedCluster, $"The restore was not killed between the stop and the swap: {output.Result}{errors.Result}");

        // The operator arrives after the locks have expired.
        Parallel.ForEach(cluster.Hosts, host => host.Root("flock /run/etcdha/step rm -f /run/etcdha/lock"));
    }

    private void WaitFor(string effect, Func<LabHost, bool> hasHappened)
    {
        foreach (LabHost host in Broken)
        {
            Assert.True(LabClock.Poll(90, () => hasHappened(host), result => result), $"The test waited in vain until {effect} on {host}.");
        }
    }
}
