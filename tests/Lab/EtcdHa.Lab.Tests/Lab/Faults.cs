namespace EtcdHa.Lab.Tests.Lab;

/// <summary>What happens to hosts in their life. Disposing a fault undoes it.</summary>
internal static class Faults
{
    /// <summary>The host's cable is pulled: it runs on, and nobody reaches it. (A power cut is the lab's own command: <c>cut</c>.)</summary>
    public static IDisposable Unplugged(LabHost host)
    {
        Cable(host, "down");
        return new PlantedFault(() => Cable(host, "up"));
    }

    /// <summary>Connections from this machine to the host fail immediately with "No route to host", instead of after a timeout.</summary>
    public static IDisposable WithoutRoute(LabHost host)
    {
        Route("add");
        return new PlantedFault(() => Route("delete"));

        void Route(string verb)
            => LocalProgram.Run("ip", ["route", verb, "unreachable", host.Address], null, TimeSpan.FromSeconds(10)).RequireSuccess();
    }

    /// <summary>sshd is closed to this machine, and etcd is not.</summary>
    public static IDisposable WithoutSsh(LabHost host) => Firewall.Refuse($"ip daddr {host.Address} tcp dport 22");

    /// <summary>Neither this machine nor the other members reach the host's etcd, nor does it reach them; SSH works.</summary>
    public static IDisposable WithoutEtcdPorts(LabHost host)
    {
        // What it opens itself counts, too: over that alone it would be a member, and even the leader.
        IDisposable[] closed =
        [
            Firewall.Drop($"ip daddr {host.Address} tcp dport {{ 2379, 2380 }}"),
            Firewall.DropBetweenHosts($"ip daddr {host.Address} tcp dport {{ 2379, 2380 }}"),
            Firewall.DropBetweenHosts($"ip saddr {host.Address} tcp dport {{ 2379, 2380 }}"),
        ];
        return new PlantedFault(() => Array.ForEach(closed, path => path.Dispose()));
    }

    /// <summary>The kubelet is stopped; etcd runs on.</summary>
    public static IDisposable StoppedKubelet(LabHost host) => host.Plant("systemctl stop kubelet", "systemctl start kubelet");

    /// <summary>The host's kubelet takes the time that real ones take: 16 s from one etcd to the next.</summary>
    public static IDisposable KubeletAsInLife(LabHost host)
        => host.Plant("echo KUBELET_PACE=real > /etc/default/kubelet-standin", "rm -f /etc/default/kubelet-standin");

    /// <summary>No program can be run from the folder, as on a host whose /var is mounted noexec.</summary>
    public static IDisposable MountNoExec(LabHost host, string folder) => host.Plant(
        $"mkdir -p {folder}; mount --bind {folder} {folder}; mount -o remount,bind,noexec {folder}", $"umount --lazy {folder}");

    /// <summary>Another etcd beside the member's, on ports and data of its own.</summary>
    /// <param name="host">The host.</param>
    /// <param name="imageTag">Such as 3.5.16-0.</param>
    public static IDisposable SecondEtcd(LabHost host, string imageTag) => host.Plant(
        $"""
        podman run -d --name second-etcd --network host registry.k8s.io/etcd:{imageTag} etcd --name second --data-dir /tmp/second \
            --listen-client-urls http://127.0.0.1:9379 --advertise-client-urls http://127.0.0.1:9379 --listen-peer-urls http://127.0.0.1:9380 >/dev/null
        """,
        "podman rm --force --time 0 second-etcd >/dev/null");

    /// <summary>A program on one host is connected to another one's etcd, as a client that nobody thought of.</summary>
    public static IDisposable Client(LabHost from, LabHost to)
    {
        const string Pair = "/etc/kubernetes/pki/etcd/healthcheck-client";
        return from.Plant(
            $"""
            systemd-run --unit=other-client sh -c 'sleep 900 | openssl s_client -quiet -connect {to.Address}:2379 -cert {Pair}.crt -key {Pair}.key'
            for try in $(seq 50); do if grep -q ':094B 01 ' /proc/net/tcp; then exit 0; fi; sleep 0.1; done
            exit 1
            """,
            "systemctl stop other-client || :");
    }

    private static void Cable(LabHost host, string state)
        => LocalProgram.Run("ip", ["link", "set", "dev", "to-" + host.Name, state], null, TimeSpan.FromSeconds(10)).RequireSuccess();
}
