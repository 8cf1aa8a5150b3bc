using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>
/// Stacked etcd on the lab's first two hosts, with the stand-in API server, and an operator's folder that has imported it.
/// </summary>
internal sealed class StackedCluster : IDisposable
{
    public const string Move = "Move-EtcdCluster -NewMember infra2=10.0.0.8, infra3=10.0.0.9, infra4=10.0.0.10";
    public const string Local = "https://127.0.0.1:2379";
    public const string External = "https://10.0.0.8:2379,https://10.0.0.9:2379,https://10.0.0.10:2379";

    private const string ConfigMap =
        """{"metadata":{"resourceVersion":"7"},"data":{"ClusterConfiguration":"apiVersion: kubeadm.k8s.io/v1beta4\n"""
        + """etcd:\n  local:\n    dataDir: /var/lib/etcd\nkind: ClusterConfiguration\n"}}""";

    private readonly IDisposable[] _apiServers;

    /// <param name="root">A folder that does not exist yet.</param>
    public StackedCluster(string root)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        Old = [.. hosts.Take(2)];
        New = [.. hosts.Skip(2)];
        using (var builder = OperatorFolder.Create(root + "/builder", string.Join(", ", Old.Select(h => $"{h.Name}={h.Address}"))))
        {
            File.AppendAllText(builder.TopologyFile, "extraArgs:\n  listen-client-urls: https://0.0.0.0:2379\n  max-wals: \"7\"\n");
            builder.StartAsInGuide();
        }

        Old[0].Ctl("ctl put kept yes");
        _apiServers = [.. Old.AsParallel().Select(host => ApiServer.Run(host, Local))];
        Parallel.ForEach(Old, host => host.Write("/run/configmap.json", ConfigMap));
        Folder = OperatorFolder.Import(root + "/operator");
    }

    public LabHost[] Old { get; }

    public LabHost[] New { get; }

    public OperatorFolder Folder { get; }

    /// <summary>kubeadm's ClusterConfiguration.</summary>
    public string Configuration
        => (string)System.Text.Json.Nodes.JsonNode.Parse(Old[0].Root("cat /run/configmap.json"))!["data"]!["ClusterConfiguration"]!;

    /// <summary>Verifies that every API server is ready and uses these endpoints.</summary>
    public void RequireApiServersUse(string endpoints) => Assert.All(Old, host => Assert.Equal(
        endpoints, host.Root($"tr '\\000' '\\n' < /proc/{ApiServer.ReadyProcess(host)}/cmdline | sed -n 's/^--etcd-servers=//p'")));

    public void Dispose()
    {
        Folder.Dispose();
        Parallel.ForEach(_apiServers, server => server.Dispose());
    }
}
