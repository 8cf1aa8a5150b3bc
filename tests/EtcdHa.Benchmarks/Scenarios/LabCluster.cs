using System.Globalization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>A cluster on the lab's first three hosts, with a topology for the module and an ssh_config for the rivals.</summary>
internal sealed class LabCluster
{
    public static readonly (string Name, string Address)[] Hosts =
        [.. Bench.Lab("HOSTS").Split(' ').Select(host => host.Split('=')).Select(host => (host[0], host[1]))];

    public static readonly (string Name, string Address)[] Members = Hosts[..3];

    private readonly Bench _bench;
    private readonly (string Host, int Port)[] _ssh;

    /// <param name="bench">The shared state of the run.</param>
    /// <param name="proxies">One proxy for the SSH connections to each member; null to connect directly.</param>
    public LabCluster(Bench bench, DelayingProxy[]? proxies = null)
    {
        _bench = bench;
        _ssh = [.. Hosts.Select((host, i) => i < proxies?.Length ? (DelayingProxy.Address, proxies[i].Port) : (host.Address, 22))];
        Folder = Directory.CreateDirectory(bench.NewPath()).FullName;
        string[] keys = File.ReadAllLines(Bench.Lab("KNOWN_HOSTS"));
        File.Copy(Bench.Lab("KEY"), $"{Folder}/key");
        File.WriteAllLines($"{Folder}/known_hosts", _ssh.Select((ssh, i) => $"[{ssh.Host}]:{ssh.Port},{keys[i]}"));
        File.WriteAllLines($"{Folder}/ssh_config",
        [
            "User ubuntu", "IdentityFile key", "UserKnownHostsFile known_hosts", "BatchMode yes",
            .. Hosts.Select((host, i) => $"Host {host.Name}\nHostName {_ssh[i].Host}\nPort {_ssh[i].Port}"),
        ]);
    }

    public string Folder { get; }
    public string Staging => $"{Folder}/etcd-staging";

    /// <summary>The beginning of a pipeline.</summary>
    public string Topology => $"Import-EtcdTopology {Folder}/etcd.yaml";

    /// <summary>The beginning of a pipeline that imports the cluster.</summary>
    public string FirstHost => $"New-EtcdSshTarget ubuntu@{Members[0].Address} {KeyFiles}";

    private string KeyFiles => $"-IdentityFile {Folder}/key -KnownHostsFile {Folder}/known_hosts";

    public Task DescribeAsync() => _bench.Warm.RunAsync($$"""
        $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY;
        {{string.Join(", ", Members.Select((m, i) => $"(New-EtcdMember {m.Name} {m.Address} -SshTarget {_ssh[i].Host}:{_ssh[i].Port})"))}} |
        New-EtcdTopology -Name benchmark -KubernetesVersion $lab.KubernetesVersion -ImageTag $lab.ImageTag -EncryptionAlgorithm ECDSA-P256
        -SshUser ubuntu {{KeyFiles}} -InitialClusterToken benchmark |
        Export-EtcdTopology {{Folder}}/etcd.yaml -Force
        """);

    /// <summary>Returns the hosts and the workstation to their state before the installation.</summary>
    public async Task ResetAsync()
    {
        _bench.DiscardCluster();
        if (_bench.Kubelet != Bench.StandInKubelet)
        {
            await _bench.ReinstallAsync(Bench.StandInKubelet);
        }

        await RivalAsync("reset");
        await DescribeAsync();
    }

    /// <summary>Like <see cref="ResetAsync"/>, but the hosts get new disks with a real kubelet.</summary>
    public async Task ResetToRealKubeletsAsync()
    {
        await _bench.ReinstallAsync(Bench.RealKubelet);
        await RivalAsync("reset_workstation");
        await DescribeAsync();
    }

    /// <summary>Runs a function of rivals.sh.</summary>
    /// <returns>The duration in milliseconds; 0 if the function is not timed.</returns>
    public async Task<double> RivalAsync(string function, params string[] arguments)
    {
        string hosts = $"HOSTS={string.Join(' ', Members.Select(m => $"{m.Name}={m.Address}"))}";
        string reported = await Programs.RunAsync(
            "env", "", ["-C", Folder, hosts, "timeout", "900", "bash", Bench.Script("rivals.sh"), function, .. arguments]);
        return reported.Length == 0 ? 0 : double.Parse(reported, CultureInfo.InvariantCulture);
    }

    /// <summary>Runs a function of rivals.sh during a change, and returns its result. The file "done" ends the function.</summary>
    public async Task<double> WatchAsync(string function, Func<Task> change)
    {
        Task<double> watcher = RivalAsync(function);
        try
        {
            await change();
        }
        finally
        {
            await File.WriteAllTextAsync($"{Folder}/done", "");
        }

        return await watcher;
    }
}
