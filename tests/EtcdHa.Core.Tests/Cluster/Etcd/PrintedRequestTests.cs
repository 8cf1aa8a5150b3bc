using System.Diagnostics;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>Runs the printed etcd requests against real etcd, in a shell that has no etcdctl, like a kubeadm host.</summary>
[Integration]
public sealed class PrintedRequestTests
{
    [Fact]
    public async Task A_member_is_updated_and_removed_and_a_failed_request_shows_the_reason()
    {
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(new TestCa());
        EtcdMember member = new("infra0", cluster.Addresses[0]);
        EtcdTopology topology = Samples.Guide() with
        {
            ManagedBy = EtcdManager.Kubeadm,
            Members = [member],
            ExtraArgs =
            [
                new("trusted-ca-file", cluster.PathOf("ca.crt")),
                new("peer-cert-file", cluster.PathOf("peer0.crt")),
                new("peer-key-file", cluster.PathOf("peer0.key")),
            ],
        };
        string[] listed = (await cluster.EtcdctlAsync("member", "list")).Split('\n');
        string id = listed.Single(line => line.Contains("infra2", StringComparison.Ordinal)).Split(',')[0];
        string url = $"https://{cluster.Addresses[2]}:2390";
        string update = ShellSteps.UpdateMember(topology, member, id, url);
        string remove = ShellSteps.RemoveMember(topology, member, id).Lines.Single(line => line.Command is not null).Command!.Text;

        Assert.Equal(0, (await PasteAsync(update)).ExitCode);
        Assert.Contains(url, await cluster.EtcdctlAsync("member", "list"), StringComparison.Ordinal);

        // A removed member would exit and leave its watchdog behind.
        cluster.Kill(2);

        // A request that infra0 forwards to a dead leader gets no answer. A linearizable read waits for the new leader.
        string read = $"curl -fsS -m 5 --cacert {cluster.PathOf("ca.crt")} --cert {cluster.PathOf("peer0.crt")} "
            + $"--key {cluster.PathOf("peer0.key")} -d '{{\"key\":\"eA==\"}}' https://{cluster.Addresses[0]}:2379/v3/kv/range";
        Assert.Equal(0, (await PasteAsync($"for try in $(seq 30); do {read} && exit 0; sleep 1; done; exit 1")).ExitCode);

        // etcd can refuse a removal until the other members have been connected for five seconds.
        (int exitCode, string output) = await PasteAsync($"for try in $(seq 30); do {remove} && exit 0; sleep 1; done; exit 1");
        Assert.True(exitCode == 0, output);
        Assert.DoesNotContain("infra2", await cluster.EtcdctlAsync("member", "list"), StringComparison.Ordinal);

        await AssertFailsAsync(remove, "member not found");
        await AssertFailsAsync(update, "member not found");
        cluster.Kill(0);
        await AssertFailsAsync(remove, "curl: (7)");
    }

    private static async Task AssertFailsAsync(string command, string reason)
    {
        (int exitCode, string output) = await PasteAsync(command);
        Assert.NotEqual(0, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    private static async Task<(int ExitCode, string Output)> PasteAsync(string command)
    {
        string script = $"exec 2>&1; sudo() {{ \"$@\"; }}; etcdctl() {{ echo 'etcdctl: not found'; exit 127; }}; {command}";
        using Process shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script]) { RedirectStandardOutput = true })!;
        string output = await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (shell.ExitCode, output);
    }
}
