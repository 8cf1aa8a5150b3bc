namespace EtcdHa.Lab.Tests.Lab;

/// <summary>A member's data, read and destroyed behind the module's back.</summary>
internal static class MemberData
{
    public const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    /// <summary>Runs a shell script on the host, in which <c>ctl</c> is etcdctl for the host's member.</summary>
    public static string Ctl(this LabHost host, string script) => host.Root($$"""
        pki=/etc/kubernetes/pki/etcd
        ctl() { podman exec -i etcd-etcd etcdctl --cacert=$pki/ca.crt --cert=$pki/peer.crt --key=$pki/peer.key --endpoints=https://{{host.Address}}:2379 "$@"; }
        main() {
        {{script}}
        }
        main < /dev/null
        """, timeoutSec: 180);

    /// <summary>The value of the key <c>kept</c> in this member's own copy of the data.</summary>
    public static string Kept(this LabHost host) => host.Ctl("ctl get kept --consistency=s --print-value-only");

    /// <summary>The data disks fail at the same time. The manifests stay, so each kubelet keeps starting etcd.</summary>
    public static void LoseData(params LabHost[] hosts)
    {
        Parallel.ForEach(hosts, host => host.Root("pkill -STOP -x etcd || :"));
        Parallel.ForEach(hosts, host => host.Root("rm -rf /var/lib/etcd/member; pkill -KILL -x etcd || :"));
    }

    /// <summary>The system disks are installed again: no manifest and no certificates. The data stays.</summary>
    public static void LoseSystemDisk(params LabHost[] hosts) => Parallel.ForEach(hosts, host => host.Root(
        $"rm -f {Manifest}; while pgrep -x etcd >/dev/null; do sleep 0.1; done; rm -rf /etc/kubernetes/pki /var/lib/etcdha"));

    /// <summary>The hosts are installed again: no manifest, no certificates and no data.</summary>
    public static void LoseHost(params LabHost[] hosts)
    {
        LoseSystemDisk(hosts);
        Parallel.ForEach(hosts, host => host.Root("rm -rf /var/lib/etcd"));
    }
}
