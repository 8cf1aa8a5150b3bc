namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Control plane nodes as kubeadm init and kubeadm join leave them, with the stand-in kubelet and the fake API server. The members have
/// joined one at a time, with etcd's default token. The cluster has the key <c>kept</c>, and no trace of EtcdHa.
/// </summary>
internal sealed class StackedNodes : IDisposable
{
    /// <summary>Prints a word with the hash and the path of each certificate, key and kubelet file.</summary>
    public const string ListFiles = "find /etc/kubernetes/pki /etc/kubernetes/kubelet.conf /etc/systemd/system/kubelet.service.d "
        + "/var/lib/kubelet -type f -exec md5sum {} + | sort -k 2 | tr -s ' ' :";

    private const string Edited = "/etc/kubernetes/edited";

    private const string Fingerprint = $"""
        {ListFiles}
        cat {ApiServer.Manifest}
        grep -v -e --initial-cluster {MemberData.Manifest}
        """;

    private readonly Dictionary<LabHost, string> _fingerprints;

    /// <param name="root">The parent of the folder that issues the certificates.</param>
    /// <param name="size">The number of nodes.</param>
    /// <param name="imageTag">By default the lab's newest etcd 3.5.</param>
    /// <param name="settings">More lines for the topology from which the manifests are generated.</param>
    /// <param name="kubernetesVersion">By default the lab's.</param>
    public StackedNodes(
        string root, int size = 3, string imageTag = "$lab.ImageTag", string settings = "",
        string kubernetesVersion = "$lab.KubernetesVersion")
    {
        Hosts = LabEnvironment.Hosts(size);
        string members = string.Join(", ", Hosts.Select(h => $"{h}={h.Address}"));
        string keyAlgorithm = kubernetesVersion == "$lab.KubernetesVersion" ? "ECDSA-P256" : "RSA-2048";
        using (var builder = OperatorFolder.Create(root + "/builder", members, imageTag, kubernetesVersion, keyAlgorithm))
        {
            File.AppendAllText(builder.TopologyFile, settings);
            builder.StartAsInGuide();
            Staging = builder.Staging;
        }

        Parallel.For(0, size, PrepareNode);
        Init();
        foreach (LabHost host in Hosts.Skip(1))
        {
            Join(host);
        }

        Hosts[0].Ctl("ctl put kept yes");
        Parallel.ForEach(Hosts, host => ApiServer.Run(host, "https://127.0.0.1:2379"));
        _fingerprints = Hosts.ToDictionary(host => host, host => host.Root(Fingerprint));
    }

    public IReadOnlyList<LabHost> Hosts { get; }

    /// <summary>The staging folder that has issued the nodes' certificates.</summary>
    public string Staging { get; }

    /// <summary>Requires that a node has the key <c>kept</c>, a ready API server, and kubeadm's files as they were built.</summary>
    public void RequireIntact(LabHost host)
    {
        Assert.Equal("yes", host.Kept());
        Assert.Equal(_fingerprints[host], host.Root(Fingerprint));
        ApiServer.ReadyProcess(host);
    }

    // The lab's reset removes everything else. It also works if a test has left the kubelet stopped.
    public void Dispose() => Parallel.ForEach(Hosts, host => host.TryRoot(ApiServer.RemovePrograms));

    private void PrepareNode(int index)
    {
        string peers = string.Join(',', Hosts.Take(index + 1).Select(host => $"{host}=https://{host.Address}:2380"));
        Hosts[index].Write("/etc/kubernetes/pki/etcd/ca.key", File.ReadAllText(Staging + "/pki/etcd/ca.key"));
        Hosts[index].Root($"""
            mv {MemberData.Manifest} {Edited}
            while pgrep -x etcd; do sleep 0.1; done
            touch /etc/kubernetes/kubelet.conf
            sed -i '/^ExecStart=./s,$, --kubeconfig=/etc/kubernetes/kubelet.conf,' \
                /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf
            systemctl daemon-reload
            systemctl restart kubelet
            rm -rf /var/lib/etcd/member /var/lib/etcdha /home/ubuntu/kubeadmcfg.yaml
            sed -i -e 's|--listen-client-urls=|&https://127.0.0.1:2379,|' -e 's|--initial-cluster=.*|--initial-cluster={peers}|' \
                -e s/state=new/state=existing/ -e /--initial-cluster-token=/d {Edited}
            """);
    }

    private void Init()
    {
        Hosts[0].Root($"sed -i /--initial-cluster-state=/d {Edited}; mv {Edited} {MemberData.Manifest}");
        Hosts[0].Settle();
    }

    // etcd refuses a new member until the others have been connected for 5 s.
    private void Join(LabHost host)
    {
        Hosts[0].Ctl($"until ctl member add {host} --peer-urls=https://{host.Address}:2380; do sleep 0.5; done");
        host.Root($"mv {Edited} {MemberData.Manifest}");
        host.Settle();
    }
}
