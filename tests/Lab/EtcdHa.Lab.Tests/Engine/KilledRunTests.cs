using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The workstation is lost (SIGKILL) or stopped (Ctrl+C) in the middle of a run, at every step in turn, and another one goes on.</summary>
[Collection<OwnCluster>]
public sealed class KilledRunTests(OwnClusters clusters)
{
    // What lies at a final path is whole: either nothing, or what the staging folder has.
    private const string FinalFiles = """
        cd /etc/kubernetes 2>/dev/null || exit 0
        find pki manifests kubelet-etcd.yaml -type f -exec sha256sum {} + 2>/dev/null || true
        """;

    [LabFact]
    [Soak]
    public void Faults22_23_a_run_killed_or_stopped_at_every_step_in_turn_is_resumed_by_another_workstation_each_time_and_ends_healthy()
    {
        string folder = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        var killedAt = new HashSet<KillPoint>();
        var cut = new HashSet<KillPoint>();
        string first = $"ubuntu@{hosts[0].Address}";
        var workstation = new Workstation(folder);
        var whole = new HashSet<string>(StringComparer.Ordinal);

        // A batch that is through before the signal has come takes its other steps with it, and no run is killed at those.
        using IDisposable slow = hosts[0].Plant(
            """printf '#!/bin/sh\n[ "$2" != 8 ] || sleep 0.2\nexec /usr/bin/flock "$@"\n' | install /dev/stdin /usr/local/bin/flock""",
            "rm -f /usr/local/bin/flock");
        for (int i = 0; ; i++)
        {
            Assert.True(i < 100, "There is no end of steps.");
            string signal = i % 2 == 0 ? "KILL" : "INT";

            // Every step of the workstation and of one host, when it begins, and what starts something also when it has ended; the steps of the other
            // hosts go on beside them and are killed with them.
            bool IsWanted(KillPoint p) => (p.Host == "workstation" || p.Host == first) && !killedAt.Contains(p) && (!p.HasEnded || Starts(p));
            if (workstation.RunAndKill(IsWanted, signal, i == 0 ? "" : "unlock") is not { } step)
            {
                break;
            }

            killedAt.Add(step);
            cut.UnionWith(workstation.Cut);
            RequireWhole(hosts[0], whole, workstation);
            workstation = workstation.Successor($"{folder}-{i}");
        }

        // Kubelet, files and static pod of the host, and what the workstation makes.
        Assert.Contains(cut, s => s.Host == first && s.Action == "Restart unit: kubelet.service");
        Assert.Contains(cut, s => s.Host == first && s.Action == "Place file: /etc/kubernetes/manifests/etcd.yaml");
        Assert.Contains(cut, s => s.Host == first && s.Action == "Place file: /etc/kubernetes/pki/etcd/ca.key");
        Assert.Contains(cut, s => s.Host == first && s.HasEnded);
        Assert.Contains(cut, s => s.Host == "workstation");
        Assert.True(killedAt.Count >= 25, $"Only {killedAt.Count} steps: {string.Join(", ", killedAt)}");
        Assert.All(hosts, host =>
        {
            RequireNothingLeft(host);
            Assert.Contains("noted|", host.Root("cat /var/lib/etcdha/runs/*"), StringComparison.Ordinal);
            Assert.DoesNotContain("PRIVATE KEY", host.Root("cat /var/lib/etcdha/runs/*"), StringComparison.Ordinal);
        });
        RequireHealthy(workstation.Staging);
        Assert.DoesNotContain("PRIVATE KEY", File.ReadAllText(Path.Combine(workstation.Staging, "journal.jsonl")), StringComparison.Ordinal);
    }

    [LabFact]
    public void Fault23_The_lock_of_a_killed_run_names_it_and_another_workstation_resumes_after_unlocking()
    {
        Workstation other = KillWhileFilesArePlaced();

        PwshResult refused = other.Run();
        PwshResult resumed = other.Run("unlock");

        Assert.Contains("another run works on the host: ", refused.Errors, StringComparison.Ordinal);
        Assert.Contains($"{Environment.UserName}@{Environment.MachineName} (process ", refused.Errors, StringComparison.Ordinal);
        Assert.True(resumed.Errors.Length == 0, resumed.Errors);
        Assert.All(LabEnvironment.Hosts(), RequireNothingLeft);
        RequireHealthy(other.Staging);
    }

    [LabFact]
    [Soak]
    public void Fault23_The_lock_of_a_killed_run_expires_and_the_next_run_says_what_was_interrupted()
    {
        Workstation other = KillWhileFilesArePlaced();

        PwshResult result = other.Run();
        for (int i = 0; i < 12 && result.Errors.Contains("another run works on the host: ", StringComparison.Ordinal); i++)
        {
            Thread.Sleep(5000);
            result = other.Run();
        }

        Assert.True(result.Errors.Length == 0, result.Errors);
        Assert.Contains("an earlier run was interrupted, ", result.Output, StringComparison.Ordinal);
        RequireHealthy(other.Staging);
    }

    // Returns another workstation with a copy of the staging folder.
    private Workstation KillWhileFilesArePlaced()
    {
        string folder = clusters.Reset();
        LabHost first = LabEnvironment.Hosts()[0];
        var workstation = new Workstation(folder);

        // A step is in the journal before the run holds the lock, so wait for the end of one.
        Assert.NotNull(workstation.RunAndKill(
            s => s.HasEnded && s.Host == $"ubuntu@{first.Address}" && s.Action.StartsWith("Place file", StringComparison.Ordinal), "KILL"));
        return workstation.Successor(folder + "-other");
    }

    private static void RequireNothingLeft(LabHost host)
    {
        Assert.Empty(host.Root("find / -xdev -name '.etcdha.*' -not -path '/proc/*'"));
        Assert.Empty(host.Root("cat /run/etcdha/lock 2>/dev/null || true"));
    }

    private static bool Starts(KillPoint point)
        => point.Action.StartsWith("Restart unit", StringComparison.Ordinal) || point.Action.EndsWith("etcd.yaml", StringComparison.Ordinal);

    private static void RequireWhole(LabHost host, HashSet<string> whole, Workstation workstation)
    {
        foreach (string line in host.Root(FinalFiles).Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(l => !whole.Contains(l)))
        {
            (string sha256, string path) = (line[..64], line[66..]);
            string staged = path == "kubelet-etcd.yaml" ? "" : path == "pki/etcd/ca.key" ? Path.Combine(workstation.Staging, path)
                : path.StartsWith("pki/", StringComparison.Ordinal) ? Path.Combine(workstation.Staging, host.Name, path) : "";
            string expected = staged.Length > 0
                ? Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(staged)))
                : whole.FirstOrDefault(l => l.EndsWith(path, StringComparison.Ordinal))?[..64] ?? sha256;
            Assert.True(expected == sha256, $"{host.Name}: {path} is half written.");
            whole.Add(line);
        }
    }

    private static void RequireHealthy(string staging)
    {
        using var session = new LabSession();
        session.Set("hosts", LabEnvironment.Hosts());
        session.Set("staging", staging);
        session.Set("key", LabEnvironment.Key);
        session.Set("knownHosts", LabEnvironment.KnownHosts);
        Assert.Equal([true], session.Run($$"""
            $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
            $hosts | New-EtcdMember | New-EtcdTopology -SshUser ubuntu -IdentityFile $key -KnownHostsFile $knownHosts {{Procedure.DocumentedTopology}} |
                Test-EtcdClusterHealth -StagingPath $staging -Quiet -Wait -TimeoutSec 120
            """).RequireNoErrors().As<bool>());
    }
}
