using System.Diagnostics;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The workstation is lost (SIGKILL) while it replaces a member that was wiped, renews certificates, or updates the cluster; another one, with the topology's file and the
/// staging folder, goes on.</summary>
[Collection<OwnCluster>]
public sealed partial class LostWorkstationTests(OwnClusters clusters)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [LabFact]
    [Soak]
    public Task Fault18_A_replacement_whose_workstation_is_lost_after_the_learner_was_added_ends_on_another_one()
        => ReplaceAsync(new Regex("Updated|Created", RegexOptions.None, TimeSpan.FromSeconds(1)), times: 1);

    [LabFact]
    [Soak]
    public Task Fault18_A_replacement_is_ended_by_another_workstation_after_whichever_step_the_first_was_lost()
        => ReplaceAsync(Replacement(), times: 100);

    [LabFact]
    [Soak]
    public async Task Fault23_An_update_goes_on_with_another_workstation_after_each_step_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var session = new LabSession();
        string workstation = Begin(session, hosts, "-KubernetesVersion v1.31.14 -ImageTag 3.5.16-0 -KeyAlgorithm ECDSA-P256");
        await using ClusterWatch watch = await ClusterWatch.StartAsync(hosts, Path.Combine(workstation, "etcd-staging"));

        var seen = new HashSet<string>(StringComparer.Ordinal);
        while (LoseWorkstation(workstation, "Update-EtcdCluster -EtcdVersion 3.5.30", line => Update().Match(line) is { Success: true } told && seen.Add(told.Value)) is { } line)
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"{watch.Seen()}; lost after: {line}");
            workstation = Successor(session, workstation);
        }

        Assert.True(seen.Count >= 12, $"There were only {seen.Count} steps.");
        session.Run("$topology = Import-EtcdTopology $file").RequireNoErrors();
        IEnumerable<EtcdEndpointHealth> rows = session.Run("$topology | Test-EtcdClusterHealth").RequireNoErrors().As<EtcdEndpointHealth>();
        Assert.Equal(["3.5.30", "3.5.30", "3.5.30"], rows.Where(r => r.Healthy).Select(r => r.Version));
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster").RequireNoErrors().Output);
        Assert.True(watch.Seen() is { FailedWrites: 0, MinHealthy: >= 2, MostOnOneHost: 1 }, watch.Seen().ToString());
    }

    [LabFact]
    [Soak]
    public async Task Fault35_A_renewal_is_ended_by_another_workstation_after_whichever_step_the_first_was_lost()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var session = new LabSession();
        string workstation = Begin(session, hosts, Procedure.DocumentedTopology);
        string[] processes = [.. hosts.Select(h => h.Processes())];
        var steps = new HashSet<string>(StringComparer.Ordinal);
        await using (ClusterWatch watch = await ClusterWatch.StartAsync(hosts, Path.GetDirectoryName(workstation)!))
        {
            while (LoseWorkstation(workstation, "Update-EtcdCertificate", IsNewStep) is not null)
            {
                workstation = Successor(session, workstation);
            }

            TestContext.Current.TestOutputHelper?.WriteLine($"lost after: {string.Join("; ", steps)}\n{watch.Seen()}");
            Assert.True(watch.Seen() is { FailedWrites: 0, MinHealthy: 3 }, watch.Seen().ToString());
        }

        Assert.Equal(9, steps.Count);
        Assert.Equal(processes, hosts.Select(h => h.Processes()));
        Assert.Empty(session.Run("Import-EtcdTopology $file | Compare-EtcdCluster").RequireNoErrors().Output);
        Etcdctl.RequireSameData(hosts[0], session.Get<EtcdTopology>("topology").Single());

        bool IsNewStep(string line) => Renewal().Match(line) is { Success: true } told && steps.Add(told.Value);
    }

    private async Task ReplaceAsync(Regex step, int times)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var session = new LabSession();
        string workstation = Begin(session, hosts, Procedure.DocumentedTopology);
        await using ClusterWatch watch = await ClusterWatch.StartAsync([hosts[0], hosts[1]], Path.Combine(workstation, "etcd-staging"));

        var seen = new HashSet<string>(StringComparer.Ordinal);
        int lost = 0;
        for (; lost < times; lost++)
        {
            hosts[2].Root("cd /etc/kubernetes/manifests; mv etcd.yaml /root/; while pgrep -x etcd; do sleep 0.1; done; rm -rf /var/lib/etcd/member; mv /root/etcd.yaml .");
            if (LoseWorkstation(workstation, "Repair-EtcdMember -Member infra2", line => step.Match(line) is { Success: true } told && seen.Add(told.Value)) is not { } line)
            {
                break;
            }

            TestContext.Current.TestOutputHelper?.WriteLine($"{watch.Seen()}; lost after: {line}");
            workstation = Successor(session, workstation);
            ScriptResult result = session.Run("$topology = Import-EtcdTopology $file; $topology | Repair-EtcdMember -Member infra2 -Confirm:$false", Patience);

            // One that votes already is healthy.
            Assert.DoesNotContain(result.Errors, error => !error.FullyQualifiedErrorId.StartsWith("EtcdMemberServes,", StringComparison.Ordinal));
            Assert.Empty(session.Run("$topology | Compare-EtcdCluster").RequireNoErrors().Output);
            Assert.True(watch.Seen().FailedWrites == 0, $"{line}: {watch.Seen()}");
        }

        Assert.True(lost == times || lost >= 7, $"There were only {lost} steps.");
    }

    // A cluster, and the folder of the workstation that built it: the topology's file and the staging folder.
    private string Begin(LabSession session, IReadOnlyList<LabHost> hosts, string parameters)
    {
        string workstation = Path.Combine(clusters.Reset(), "0");
        session.Set("topology", Procedure.Run(hosts, Path.Combine(workstation, "etcd-staging"), parameters).Topology);
        session.Set("file", Path.Combine(workstation, "topology.yaml"));
        session.Run("$topology | Export-EtcdTopology $file").RequireNoErrors();
        return workstation;
    }

    // Another workstation has what the lost one had, and gives the hosts' locks back.
    private static string Successor(LabSession session, string lost)
    {
        string next = $"{lost}0";
        WorkstationFiles.Copy(lost, next);
        Directory.Delete(lost, recursive: true);
        session.Set("file", Path.Combine(next, "topology.yaml"));
        session.Run("Import-EtcdTopology $file | Unlock-EtcdHost -Confirm:$false | Out-Null").RequireNoErrors();
        return next;
    }

    // The line after which it was lost; null: it ended by itself before.
    private static string? LoseWorkstation(string folder, string command, Func<string, bool> isWanted)
    {
        string script = Path.Combine(folder, "change.ps1");
        File.WriteAllText(script, $$"""
            Import-Module '{{BuiltModule.Manifest}}'
            Import-EtcdTopology '{{folder}}/topology.yaml' | {{command}} -Confirm:$false -Verbose 4>&1 3>$null | ForEach-Object { [Console]::WriteLine("$_") }

            """);
        using Process process = Pwsh.Start("-File", script);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        while (process.StandardOutput.ReadLine() is { } line)
        {
            if (isWanted(line))
            {
                process.Signal("KILL");
                process.WaitForExit();
                return line;
            }
        }

        process.WaitForExit();
        Assert.True(errors.Result.Length == 0, errors.Result);
        return null;
    }

    // What is told before the members' list, the member's host or its etcd are changed, or after.
    [GeneratedRegex("(remove|add|let learner) |taking the manifest out|moving data aside|manifests/etcd.yaml|until the cluster is healthy", RegexOptions.None, 1000)]
    private static partial Regex Replacement();

    // Each member's new files are in the staging folder only, on its host, and proven.
    [GeneratedRegex(@"infra[0-9]: (placing|serves) its new certificates|10\.0\.0\.[0-9]+: Updated", RegexOptions.None, 1000)]
    private static partial Regex Renewal();

    // What is told of each member before and after its etcd gets its new manifest, and what is done before and after all of that.
    [GeneratedRegex(
        @" pull |is saved as|Write the topology|Write kubeadmcfg|hands its leadership|until the cluster is healthy|10\.0\.0\.[0-9]+: Updated \S+|infra[0-9]: waiting until etcd is back",
        RegexOptions.None, 1000)]
    private static partial Regex Update();
}
