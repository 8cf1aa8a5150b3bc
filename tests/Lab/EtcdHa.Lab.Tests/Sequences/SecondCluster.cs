using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Another team's cluster of one member, on a host that the first cluster has used. It has its own CA and staging folder,
/// but the same name and backup folder.</summary>
internal sealed class SecondCluster
{
    private readonly string _state;

    public SecondCluster(string path, LabHost host, string backups)
    {
        using var folder = OperatorFolder.Create(path, $"{host.Name}={host.Address}");
        File.AppendAllText(folder.TopologyFile, "name: prod\n");
        folder.Succeed($"T | Install-EtcdCluster -SkipPreflight; T | Backup-EtcdCluster '{backups}'");
        Host = host;
        _state = State();
    }

    public LabHost Host { get; }

    /// <summary>The second half of rule c.</summary>
    public void RequireUntouched()
    {
        string state = State();
        IEnumerable<string> changed = state.Split('\n').Except(_state.Split('\n')).Concat(_state.Split('\n').Except(state.Split('\n')));
        ViolationException.ThrowIf(state != _state, "c", $"the second cluster on {Host} was changed: {string.Join("; ", changed.Take(5))}");
    }

    private string State() => Host.Root("""
        exec 2>/dev/null
        echo etcd process: $(pgrep -x etcd), data: $(stat -c %i /var/lib/etcd/member), kubelet: $(systemctl show -p MainPID kubelet)
        find /etc/kubernetes /etc/systemd/system /home/ubuntu/kubeadmcfg.yaml /var/lib/etcdha /srv -type f -exec sha256sum {} + | sort
        ls /var/lib/etcd
        """);
}
