namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Scripts in which the user nobody poses as etcd and as an API server, and leaves a costly kubeadm configuration.</summary>
internal static class HostileUser
{
    // The processes are not the main process of their unit, like the jobs of cron.
    public const string Start = """
        cat > /tmp/hostile.sh <<'END'
        mkdir /tmp/hostile; cd /tmp/hostile
        printf 'a: &a {%s}\nb: {<<: [%s]}\n' "$(seq -s, 4000)" "$(yes '*a' | head -n 4000 | paste -sd,)" > kubeadmcfg.yaml
        cp /usr/bin/catatonit etcd; cp etcd kube-apiserver
        ./kube-apiserver -P -- --etcd-servers=https://10.0.0.99:2379 &
        for i in $(seq 200); do ./etcd -P -- --data-dir=/var/lib/etcd --client-cert-auth=false & done
        for i in $(seq 20); do unshare -Urn ./etcd -P -- --name=evil --data-dir=/x & done
        sleep 1; touch started; wait
        END
        systemd-run --quiet --collect --unit jobs --uid nobody sh /tmp/hostile.sh
        until [ -e /tmp/hostile/started ]; do sleep 0.2; done
        """;

    public const string Stop = "systemctl stop jobs; rm -r /tmp/hostile /tmp/hostile.sh";
}
