using System.Globalization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>A cluster on some of the lab's hosts, with a topology for the module and an ssh_config that uses the same route.</summary>
internal sealed class LabCluster : IDisposable
{
    private readonly Bench _bench;
    private readonly EtcdMember[] _members;
    private readonly DelayingProxy[] _proxies;
    private readonly string _algorithm;

    /// <summary>A round trip adds that latency to every SSH connection.</summary>
    public LabCluster(Bench bench, int members = 3, string algorithm = "ECDSA-P256", TimeSpan? roundTrip = null, int firstHost = 0)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(firstHost + members, Bench.Hosts.Count);
        _bench = bench;
        _algorithm = algorithm;
        _members = [.. Bench.Hosts.Skip(firstHost).Take(members)];
        _proxies = roundTrip is { } late ? [.. _members.Select(m => new DelayingProxy(m.Address, late))] : [];
        Folder = Directory.CreateDirectory(bench.NewPath()).FullName;
        string[] keys = File.ReadAllLines(Bench.Lab("KNOWN_HOSTS"));
        File.Copy(Bench.Lab("KEY"), $"{Folder}/key");
        File.WriteAllLines(
            $"{Folder}/known_hosts", _members.Select((_, i) => $"[{SshEndpoint(i).Host}]:{SshEndpoint(i).Port},{keys[firstHost + i]}"));
        File.WriteAllLines($"{Folder}/ssh_config",
        [
            "User ubuntu", "IdentityFile key", "UserKnownHostsFile known_hosts", "BatchMode yes",
            .. _members.Select((m, i) => $"Host {m.Name}\nHostName {SshEndpoint(i).Host}\nPort {SshEndpoint(i).Port}"),
        ]);
    }

    public string Folder { get; }
    public string Staging => $"{Folder}/etcd-staging";

    /// <summary>The beginning of a pipeline.</summary>
    public string Topology => $"Import-EtcdTopology {Folder}/etcd.yaml";

    public Task DescribeAsync() => _bench.Warm.RunAsync($$"""
        $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY;
        {{string.Join(", ", _members.Select((m, i) =>
            $"(New-EtcdMember {m.Name} {m.Address} -SshTarget {SshEndpoint(i).Host}:{SshEndpoint(i).Port})"))}} |
        New-EtcdTopology -KubernetesVersion $lab.KubernetesVersion -ImageTag $lab.ImageTag -KeyAlgorithm {{_algorithm}}
        -SshUser ubuntu -IdentityFile {{Folder}}/key -KnownHostsFile {{Folder}}/known_hosts -InitialClusterToken benchmark
        -ExtraArg quota-backend-bytes=4294967296 |
        Export-EtcdTopology {{Folder}}/etcd.yaml -Force
        """);

    /// <summary>Returns the hosts and the workstation to their state before the installation.</summary>
    public async Task ResetAsync()
    {
        await RivalAsync("reset");
        await DescribeAsync();
    }

    /// <summary>Runs a function of rivals.sh.</summary>
    /// <returns>The duration in milliseconds; 0 if the function is not timed.</returns>
    public async Task<double> RivalAsync(string function, string argument = "")
    {
        string reported = await Programs.RunAsync(
            "env", "", "-C", Folder, $"HOSTS={string.Join(' ', _members.Select(m => $"{m.Name}={m.Address}"))}",
            $"KUBEADM={Bench.Kubeadm}", $"ALGORITHM={_algorithm}", "timeout", "600", "bash", Bench.Script("rivals.sh"), function, argument);
        return reported.Length == 0 ? 0 : double.Parse(reported, CultureInfo.InvariantCulture);
    }

    /// <returns>The longest time in milliseconds between two acknowledged writes during a change.</returns>
    public async Task<double> WriteGapAsync(Func<Task> change, string function = "longest_write_gap")
    {
        Task<double> writer = RivalAsync(function);
        await change();
        await File.WriteAllTextAsync($"{Folder}/done", "");
        return await writer;
    }

    public void Dispose()
    {
        foreach (DelayingProxy proxy in _proxies)
        {
            proxy.Dispose();
        }
    }

    private (string Host, int Port) SshEndpoint(int member)
        => _proxies.Length == 0 ? (_members[member].Address, 22) : (DelayingProxy.Address, _proxies[member].Port);
}
