namespace EtcdHa.Core.Status.Facts;

/// <summary>Decides whether the kubelet may run another manifest of etcd than the member's.</summary>
internal static class DuplicateManifests
{
    // Without etcd.yaml, the other file is the member's only manifest.
    public static bool HasDuplicate(ExaminedHost host) => host.Etcd.Manifest is not null && host.OtherEtcdManifests.Count > 0;

    public static bool StopsEtcd(ExaminedHost host) => HasDuplicate(host) && host.Etcd.HasExited && host.Etcd.IsKubeletRunning;
}
