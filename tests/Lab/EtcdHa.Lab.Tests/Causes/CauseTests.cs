using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Rescue;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.Lab.Tests.Rescue.Shape;

namespace EtcdHa.Lab.Tests.Causes;

/// <summary>The rescue test for faults outside etcd's data. Those that need a real kubelet are in <see cref="RealCauseTests"/>.</summary>
[Collection<OwnCluster>]
public sealed class CauseTests(OwnClusters clusters)
{
    private const string Kill = "pkill -KILL -x etcd";
    private const string DropIns = "/etc/systemd/system/kubelet.service.d";
    private const string Pki = "/etc/kubernetes/pki/etcd";

    // The data gets a small disk of its own.
    private const string OwnDisk = """
        cp -a /var/lib/etcd /var/tmp/data
        mount -t tmpfs -o size=400m tmpfs /var/lib/etcd
        cp -a --sparse=always /var/tmp/data/. /var/lib/etcd
        """;

    private const string RemoveOwnDisk = "umount --lazy /var/lib/etcd";

    private static readonly int[] Everyone = [0, 1, 2];

    private static readonly RescueCase[] Table =
    [
        Row("peer-port-dropped", Guide, Everyone, PortBlocked, new(Rule("tcp dport 2380 drop"))),
        Row("peer-port-rejected", ThreeStacked, Everyone, PortBlocked, new(Rule("tcp dport 2380 reject with tcp reset"))),
        Row("peer-port-in-network", Systemd, Everyone, PortBlocked, new(":")
        {
            DroppedBetweenHosts = "tcp dport 2380",
            ByHand = ("security group", ":"),
        }),
        Row("one-member-isolated", Guide, [1], PortBlocked, new($"{Rule("tcp dport 2380 drop")}\n{Rule("tcp sport 2380 drop")}")
        {
            ByHand = ("Remove the rules on infra1", "nft flush ruleset"),
        }),
        Row("client-port-dropped", Guide, [1], PortBlocked, new(Rule("iif != lo tcp dport 2379 drop"))),
        Row("peer-certificate-of-other-ca", Guide, [2], PeerCertificateRejected, new($"""
            cd {Pki}
            cp -a peer.crt /var/tmp
            openssl x509 -in /var/tmp/peer.crt -key peer.key -days 30 -out peer.crt
            """)
        {
            StopsEtcd = true,
        }),
        Row("port-in-use", OneStacked, [0], PortInUse, new("systemd-run --unit=other-server busybox httpd -f -p 2379")
        {
            StopsEtcd = true,
            CleanUp = "systemctl stop other-server",
        }),
        Row("etcd-of-the-distribution", OneStacked, [0], PortInUse, new($"""
            cp /proc/$(pgrep -x etcd)/exe /var/tmp/etcd
            mv {MemberData.Manifest} /var/tmp
            while pgrep -x etcd; do sleep 0.1; done
            systemd-run --unit=etcd-server -E ETCD_NAME=infra0 -E ETCD_DATA_DIR=/var/lib/etcd/default /var/tmp/etcd
            until curl -s http://localhost:2379/health; do sleep 0.1; done
            mv /var/tmp/etcd.yaml {MemberData.Manifest}
            """)
        {
            CleanUp = "systemctl stop etcd-server",
        }),

        Row("kubelet-stopped", OneStacked, [0], KubeletDown, new($"systemctl stop kubelet; {Kill}")),
        Row("kubelet-crashing", Guide, [1], KubeletDown, new(
            $"sed -i /^kind:/d {DropIns}/kubelet.conf; systemctl restart kubelet; {Kill}")),
        Row("kubelet-not-configured", Guide, [2], KubeletDown, new(
            $"rm {DropIns}/20-etcd-service-manager.conf; systemctl daemon-reload; systemctl restart kubelet; {Kill}")),
        Row("removed-flag", OneStacked, [0], ManifestInvalid, new("sed -i 's/^    - etcd$/&\\n    - --removed=true/' /var/tmp/etcd.yaml")
        {
            StopsEtcd = true,
            ByHand = ("remove that flag", $"sed -i /--removed=/d {MemberData.Manifest}"),
        }),
        Row("listen-address", OneStacked, [0], ManifestInvalid, new("sed -i '/listen-peer/s/10.0.0./&20/' /var/tmp/etcd.yaml")
        {
            StopsEtcd = true,
            ByHand = ("replace 10.0.0.206 with 10.0.0.6", $"sed -i s/10.0.0.20/10.0.0./ {MemberData.Manifest}"),
        }),
        Row("second-manifest", OneStacked, [0], DuplicateManifest, new(
            $"sed 's/--data-dir=/--removed-flag=/' {MemberData.Manifest} > {MemberData.Manifest}.bak")),

        Row("disk-full", OneStacked, [0], DiskSpaceLow, new($"{OwnDisk}\ncat /dev/zero > /var/lib/etcd/dump || :")
        {
            StopsEtcd = true,
            Requests = "for try in $(seq 20); do sleep 0.5; head -c 100000 /dev/zero | ctl --dial-timeout=1s put large || :; done",
            ByHand = ("delete other large files", "rm /var/lib/etcd/dump"),
            CleanUp = RemoveOwnDisk,
        }),
        Row("disk-read-only", Guide, [1], DiskReadOnly, new($"{OwnDisk}\nmount -o remount,ro /var/lib/etcd")
        {
            StopsEtcd = true,
            CleanUp = RemoveOwnDisk,
        }),
        Row("data-of-root", Systemd, [1], DataOwnerWrong, new("""
            chown -R nobody /etc/etcd /var/lib/etcd
            sed -i '/^Restart=/a User=nobody' /etc/systemd/system/etcd-member.service
            systemctl daemon-reload
            chown -R root /var/lib/etcd/member
            """) { StopsEtcd = true }),

        new("damaged-log", OneStacked, Fault.DamagedLog, [0], From: 0, Snapshot: false) { Cause = DataDamaged },
    ];

    public static TheoryData<string> Rows => [.. RescueCase.Selected(Table).Select(row => row.Name)];

    [LabTheory]
    [MemberData(nameof(Rows))]
    public void The_first_finding_names_the_cause_and_its_steps_lead_to_a_healthy_cluster(string row)
        => RescueTests.Rescue(Table.Single(candidate => candidate.Name == row), clusters);

    internal static string Rule(string rule) => $$"""
        nft add table inet filter
        nft add chain inet filter input '{ type filter hook input priority 0; }'
        nft add rule inet filter input {{rule}}
        """;

    private static RescueCase Row(string name, Shape shape, int[] broken, EtcdFindingId cause, HostFault fault)
        => new(name, shape, Fault.OnHost, broken, From: broken[0], Snapshot: false)
        {
            HostFault = fault,
            Cause = cause,
        };
}
