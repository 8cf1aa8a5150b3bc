namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Faults that tests inject into hosts. Disposing a fault undoes it.</summary>
internal static class Faults
{
    /// <summary>Takes the host's network link down; the host keeps running. For a power cut, use the lab's <c>cut</c> command.</summary>
    public static IDisposable Unplugged(LabHost host)
    {
        Cable(host, "down");
        return new InjectedFault(() => Cable(host, "up"));
    }

    /// <summary>Connections from this machine to the host fail immediately with "No route to host", instead of after a timeout.</summary>
    public static IDisposable WithoutRoute(LabHost host)
    {
        Route("add");
        return new InjectedFault(() => Route("delete"));

        void Route(string verb)
            => LocalProgram.Run("ip", ["route", verb, "unreachable", host.Address], null, TimeSpan.FromSeconds(10)).RequireSuccess();
    }

    /// <summary>Blocks SSH from this machine. etcd stays reachable.</summary>
    public static IDisposable WithoutSsh(LabHost host) => Firewall.Refuse($"ip daddr {host.Address} tcp dport 22");

    /// <summary>Blocks the host's etcd traffic in both directions. SSH still works.</summary>
    public static IDisposable WithoutEtcdPorts(LabHost host)
    {
        // Block outgoing connections too. With those alone, the host could stay a member, and even the leader.
        IDisposable[] closed =
        [
            Firewall.Drop($"ip daddr {host.Address} tcp dport {{ 2379, 2380 }}"),
            Firewall.DropBetweenHosts($"ip daddr {host.Address} tcp dport {{ 2379, 2380 }}"),
            Firewall.DropBetweenHosts($"ip saddr {host.Address} tcp dport {{ 2379, 2380 }}"),
        ];
        return new InjectedFault(() =>
        {
            foreach (IDisposable rule in closed)
            {
                rule.Dispose();
            }
        });
    }

    /// <summary>Stops the kubelet. etcd keeps running.</summary>
    public static IDisposable StoppedKubelet(LabHost host) => host.Inject("systemctl stop kubelet", "systemctl start kubelet");

    /// <summary>Makes the kubelet as slow as a real one, and changes its unit's time, so that EtcdHa does not restart it.</summary>
    public static IDisposable SlowKubelet(LabHost host) => host.Inject(
        "echo KUBELET_PACE=real > /etc/default/kubelet-standin; touch /etc/systemd/system/kubelet.service.d",
        "rm -f /etc/default/kubelet-standin");

    /// <summary>No program can be run from the folder, as on a host whose /var is mounted noexec.</summary>
    public static IDisposable MountNoExec(LabHost host, string folder) => host.Inject(
        $"mkdir -p {folder}; mount --bind {folder} {folder}; mount -o remount,bind,noexec {folder}", $"umount --lazy {folder}");

    /// <summary>Runs a shell script before each call of a program in /usr/bin. The script may change the arguments, or exit.</summary>
    /// <remarks>The cleanup is a shell command that runs after the wrapper has been removed.</remarks>
    public static IDisposable WrappedProgram(LabHost host, string program, string script, string cleanup) => host.Inject($$"""
        cat > /usr/local/sbin/{{program}} <<'END'
        #!/bin/sh
        {{script}}
        exec /usr/bin/{{program}} "$@"
        END
        chmod 0755 /usr/local/sbin/{{program}}
        """, $"rm -f /usr/local/sbin/{program}; {cleanup}");

    /// <summary>
    /// If podman's arguments match a shell pattern, it fails and leaves a container running, as it sometimes does on a signal. The
    /// container has the requested mount, and the name "orphan".
    /// </summary>
    public static IDisposable OrphanedContainer(LabHost host, string pattern) => WrappedProgram(host, "podman", $$"""
        case $* in {{pattern}}) ;; *) exec /usr/bin/podman "$@" ;; esac
        for word; do case $word in *:/work) volume=$word ;; */etcd:*) image=$word ;; esac; done
        /usr/bin/podman run -d --name orphan --network none --volume "$volume" "$image" etcdctl --command-timeout=10m get key >/dev/null
        exit 1
        """, "podman rm --force --time 0 --ignore orphan >/dev/null");

    /// <summary>Starts a second etcd with its own ports and data. The image tag is one such as 3.5.16-0.</summary>
    public static IDisposable SecondEtcd(LabHost host, string imageTag) => host.Inject(
        $"""
        podman run -d --name second-etcd --network host registry.k8s.io/etcd:{imageTag} etcd --name second --data-dir /tmp/second \
            --listen-client-urls http://127.0.0.1:9379 --advertise-client-urls http://127.0.0.1:9379 \
            --listen-peer-urls http://127.0.0.1:9380 >/dev/null
        """,
        "podman rm --force --time 0 second-etcd >/dev/null");

    /// <summary>Connects a client that the topology does not know from one host to the etcd of another.</summary>
    public static IDisposable Client(LabHost from, LabHost to)
    {
        const string Pair = "/etc/kubernetes/pki/etcd/healthcheck-client";
        return from.Inject(
            $"""
            systemd-run --unit=other-client \
                sh -c 'sleep 900 | openssl s_client -quiet -connect {to.Address}:2379 -cert {Pair}.crt -key {Pair}.key'
            for try in $(seq 50); do if grep -q ':094B 01 ' /proc/net/tcp; then exit 0; fi; sleep 0.1; done
            exit 1
            """,
            "systemctl stop other-client || :");
    }

    private static void Cable(LabHost host, string state)
        => LocalProgram.Run("ip", ["link", "set", "dev", "to-" + host.Name, state], null, TimeSpan.FromSeconds(10)).RequireSuccess();
}
