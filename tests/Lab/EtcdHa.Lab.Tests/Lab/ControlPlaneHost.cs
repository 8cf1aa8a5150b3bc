using EtcdHa.Lab.Tests.Runbooks;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Real kubeadm and kubectl on a host of a <see cref="RealLab"/>.</summary>
internal static class ControlPlaneHost
{
    // The lab has no images of kube-proxy and CoreDNS. The other checks are about the machine, not about etcd.
    private const string Ignored = "--ignore-preflight-errors=ImagePull,SystemVerification,NumCPU,Swap";
    private const string Prepare = "/usr/lib/etcdha-lab/import-images control-plane";

    /// <summary>Runs <c>kubeadm init</c>, including its checks of the external etcd.</summary>
    /// <param name="host">The host. For external etcd, it must already have the etcd client files.</param>
    /// <param name="configuration">The ClusterConfiguration.</param>
    public static void KubeadmInit(this LabHost host, string configuration)
    {
        host.Write("/root/kubeadm-config.yaml", configuration);
        host.Root($"{Prepare}\nkubeadm init --config /root/kubeadm-config.yaml --skip-phases=addon {Ignored}", timeoutSec: 360);
    }

    /// <summary>Runs <c>kubeadm init</c> with stacked etcd. The host is also the control plane endpoint.</summary>
    public static void KubeadmInitStacked(this LabHost host, string settings = "") => host.KubeadmInit($"""
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        localAPIEndpoint:
          advertiseAddress: {host.Address}
        ---
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        kubernetesVersion: {host.Root("kubeadm version -o short")}
        controlPlaneEndpoint: {host.Address}:6443
        etcd:
          local:
            imageTag: 3.5.30-0
        {settings}

        """);

    /// <summary>Runs a join command that kubeadm has printed.</summary>
    public static void KubeadmJoin(this LabHost host, string command) => host.Root($"{Prepare}\n{command} {Ignored}", timeoutSec: 360);

    /// <summary>Runs <c>kubeadm join --control-plane</c>, with the commands of the migration runbook.</summary>
    public static void KubeadmJoin(this LabHost host, LabHost first)
        => host.KubeadmJoin(first.Root(new RunbookPage("migrate.md").FileText("join.sh")));

    /// <summary>
    /// Starts only an API server on an etcd host. It uses that host's etcd, and the other settings of a control plane host.
    /// </summary>
    public static void RunApiServerLike(this LabHost host, LabHost original)
    {
        string files = original.Root(
            "cd /etc/kubernetes; tar -cz --exclude '*etcd*' admin.conf pki -C manifests kube-apiserver.yaml | base64");
        host.Root(
            $"""
            {Prepare}
            cd /etc/kubernetes
            echo '{files}' | base64 -d | tar -xz
            sed -i 's#--etcd-servers=.*#--etcd-servers=https://{host.Address}:2379#; s/{original.Address}/{host.Address}/' \
                kube-apiserver.yaml
            mv kube-apiserver.yaml manifests/
            until kubectl --kubeconfig admin.conf --server https://{host.Address}:6443 --tls-server-name kubernetes get --raw /readyz; do
                sleep 1
            done
            """,
            timeoutSec: 240);
    }

    /// <summary>Restarts the API server with keys for Secrets. The first key encrypts, and plain values stay readable.</summary>
    /// <param name="host">The control plane host.</param>
    /// <param name="keys">The name of each key, and the byte that its secret consists of.</param>
    public static void EncryptSecrets(this LabHost host, params (string Name, byte Secret)[] keys)
    {
        string file = $"/etc/kubernetes/pki/{Guid.NewGuid():N}.yaml";
        IEnumerable<string> entries =
            keys.Select(key => $"{{ name: {key.Name}, secret: {Convert.ToBase64String([.. Enumerable.Repeat(key.Secret, 32)])} }}");
        host.Write(file, $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers: [{ aescbc: { keys: [{{string.Join(", ", entries)}}] } }, { identity: {} }]
            """);
        host.Root(
            $"""
            cd /etc/kubernetes
            sed -e /--encryption-provider-config/d -e '/^    - kube-apiserver$/a\    - --encryption-provider-config={file}' \
                manifests/kube-apiserver.yaml > kube-apiserver.yaml
            mv kube-apiserver.yaml manifests/
            # The old API server can still answer while the new one starts.
            until pgrep -ax kube-apiserver | grep -q {file} && ! pgrep -ax kube-apiserver | grep -qv {file} &&
                kubectl --kubeconfig admin.conf --server https://{host.Address}:6443 get --raw /readyz; do sleep 1; done
            """,
            timeoutSec: 240);
    }

    public static string Kubectl(this LabHost host, string arguments)
        => host.Root($"kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://{host.Address}:6443 {arguments}");

    /// <summary>The process ID of the API server, which changes when the API server restarts.</summary>
    public static string ApiServerProcess(this LabHost host) => host.Root("pgrep -x kube-apiserver");
}
