using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The lab's hosts share one file system. To fill the disk of one member, its data is moved to a file system of its own.</summary>
internal static class DataDisk
{
    // The data is copied only while etcd cannot run.
    private const string StopEtcd = """
        systemctl stop kubelet
        while pkill -KILL -x etcd; do sleep 0.1; done
        """;

    /// <summary>Leaves no free space for the data directory. etcd crashes once, and the kubelet starts it again.</summary>
    public static void Fill(LabHost host) => host.Root($"""
        if ! mountpoint -q /var/lib/etcd; then
            {StopEtcd}
            mkdir -p -m 700 /var/lib/etcd /mnt/data
            mount -t tmpfs -o size=8g,mode=700 data /mnt/data
            cp -a /var/lib/etcd/. /mnt/data
            find /var/lib/etcd -mindepth 1 -delete
            mount --bind /mnt/data /var/lib/etcd
            umount /mnt/data
            systemctl start kubelet
        fi
        mount -o remount,size=$(($(df -k --output=used /var/lib/etcd | tail -n 1) + 1024))k /var/lib/etcd
        cat /dev/zero 2>/dev/null >> /var/lib/etcd/.filler || :
        """);

    public static void Free(LabHost host)
        => host.Root("! mountpoint -q /var/lib/etcd || mount -o remount,size=8g /var/lib/etcd; rm -f /var/lib/etcd/.filler");

    /// <summary>Moves the data back, before a power cut or a reinstallation. The kubelet stays stopped.</summary>
    public static void Remove(LabHost host) => host.Root($"""
        mountpoint -q /var/lib/etcd || exit 0
        {StopEtcd}
        rm -f /var/lib/etcd/.filler
        cp -a /var/lib/etcd /var/tmp/data
        umount -l /var/lib/etcd
        rmdir /var/lib/etcd
        mv /var/tmp/data /var/lib/etcd
        """);
}
