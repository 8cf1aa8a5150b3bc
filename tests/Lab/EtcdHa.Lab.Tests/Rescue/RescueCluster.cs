using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>The hosts of one row, with a cluster that has no trace of EtcdHa.</summary>
internal sealed class RescueCluster(RescueCase row) : IDisposable
{
    public const string ServiceSettings = "/etc/etcd/env";

    private const string Unit = "etcd-member";

    private readonly Stack<IDisposable> _cleanUp = [];
    private readonly Dictionary<LabHost, IDisposable> _dead = [];
    private IDisposable? _networkRule;

    /// <summary>The parent of the workstation's folders.</summary>
    public string Root { get; private set; } = "";

    public IReadOnlyList<LabHost> Hosts { get; } = LabEnvironment.Hosts(row.Size);

    public IReadOnlyList<LabHost> Live => [.. Hosts.Except(Dead)];

    public IReadOnlyCollection<LabHost> Dead => _dead.Keys;

    /// <summary>The folder of etcd's certificates on the hosts.</summary>
    public string Certificates => IsService ? "/etc/etcd" : "/etc/kubernetes/pki/etcd";

    /// <summary>What a shell command needs before the name of one of etcd's tools. A static pod must be running.</summary>
    public string ToolPrefix => IsService ? "" : "podman exec etcd-etcd ";

    private bool IsService => row.Shape == Shape.Systemd;

    public void Build(OwnClusters clusters)
    {
        if (IsService)
        {
            BuildServices(new HandBuiltCluster(clusters));
            return;
        }

        Root = clusters.Reset();
        if (row.IsStacked)
        {
            _cleanUp.Push(row.Etcd34
                ? new StackedNodes(Root, row.Size, "3.4.23-0", kubernetesVersion: "v1.21.14")
                : new StackedNodes(Root, row.Size));
        }
        else if (row.Etcd34)
        {
            BuildByGuide("v1.23.17", KubeadmGuideCluster.Flags, "kubeadm-1.20.2/infra0", ("3.4.13-0", "3.4.23-0"));
        }
        else
        {
            BuildByGuide("v1.32.13", KubeadmGuideCluster.ConfigurationFile, "kubeadm-1.32.13/infra0", ("3.5.24-0", "3.5.30-0"));
        }
    }

    /// <summary>Stops etcd on the hosts, runs a script on each host, and starts etcd again.</summary>
    public void WhileStopped(IReadOnlyList<LabHost> hosts, string script)
    {
        if (IsService)
        {
            Parallel.ForEach(hosts, host => host.Root($"systemctl stop {Unit}"));
            Parallel.ForEach(hosts, host => host.Root($"{script}\nsystemctl start {Unit}"));
        }
        else
        {
            MemberData.WhileStopped(hosts, $"rm -f /var/log/pods/kube-system_etcd-*/etcd/*\n{script}");
        }
    }

    public void Inject(HostFault fault, IReadOnlyList<LabHost> hosts)
    {
        _cleanUp.Push(fault.Inject(this, hosts));
        _networkRule = fault.DroppedBetweenHosts is { } rule ? Firewall.DropBetweenHosts(rule) : null;
    }

    /// <summary>Removes the rule of <see cref="HostFault.DroppedBetweenHosts"/>, if there is one.</summary>
    public void OpenNetwork()
    {
        _networkRule?.Dispose();
        _networkRule = null;
    }

    /// <summary>Whether etcd has exited with an error since <see cref="WhileStopped"/>.</summary>
    public bool HasCrashed(LabHost host)
    {
        string check = IsService
            ? $"[ $(systemctl show -p NRestarts --value {Unit}) -gt 0 ]"
            : """grep -qE '"level":"(fatal|panic)"|panic: |fatal error: | [CF] \| ' /var/log/pods/kube-system_etcd-*/etcd/*""";
        return host.TryRoot(check).ExitCode == 0;
    }

    /// <summary>The host loses its disk and its power.</summary>
    public void Destroy(LabHost host)
    {
        host.Root("pkill -STOP -x etcd || true; /usr/lib/etcdha-lab/reset");
        LabEnvironment.Lab("cut", host.Name);
        _dead.Add(host, Faults.WithoutRoute(host));
    }

    /// <summary>Starts a blank host at the address of a dead one, so that the test needs no spare hosts.</summary>
    public void Replace(LabHost host)
    {
        _dead[host].Dispose();
        _dead.Remove(host);
        LabEnvironment.Lab("on", host.Name);
    }

    public void Dispose()
    {
        OpenNetwork();
        foreach (LabHost host in Dead.ToArray())
        {
            Replace(host);
        }

        while (_cleanUp.TryPop(out IDisposable? item))
        {
            item.Dispose();
        }
    }

    private void BuildByGuide(string kubelet, string kubeletSetup, string golden, (string Golden, string Lab) image)
    {
        Parallel.ForEach(Hosts, host => host.Root($"/usr/lib/etcdha-lab/era {kubelet}"));
        KubeadmGuideCluster.Build(Hosts, kubeletSetup, golden, image, Root + "/keys");
    }

    private void BuildServices(HandBuiltCluster cluster)
    {
        Root = cluster.Root;
        _cleanUp.Push(cluster.InstallTools());
        _cleanUp.Push(cluster.RunAsService());

        // Real units wait between restarts. Without that, systemd soon refuses to start a crashing etcd.
        // An etcd without a quorum can hang when it is stopped, and systemd would wait 90 s before it kills that etcd.
        Parallel.ForEach(Hosts, host => host.Root($"""
            rm -rf /var/lib/etcdha
            sed -i -e '/^Restart=/a RestartSec=5' -e '/^Restart=/a TimeoutStopSec=10' /etc/systemd/system/{Unit}.service
            systemctl daemon-reload
            """));
    }
}
