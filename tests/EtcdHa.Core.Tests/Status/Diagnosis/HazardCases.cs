using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>Clusters that have all their data, but would lose some by the obvious remedy for their finding.</summary>
internal static class HazardCases
{
    private static readonly string Backup = MemberItems.ManifestPath + ".bak";

    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };
    private static readonly ModelHost Stopped = Up with { Pod = Pod.Stopped };
    private static readonly ModelHost Dead = Exited with { IsReachable = false };

    public static IReadOnlyDictionary<string, Func<StatusFacts>> All { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["hazard: etcd runs from a copy of its manifest"] = () => Edit(Stacked(Up), host => RunningFromCopy(host, OnOldSnapshot)),
        ["hazard: a copy of the manifest has an old data directory"]
            = () => Edit(Stacked(Up), host => WithCopy(host, OnOldSnapshot(host.Etcd.Manifest!))),
        ["hazard: an equal copy of the manifest on all hosts"] = () => Healthy.WithHosts(host => WithCopy(host, host.Etcd.Manifest!)),
        ["hazard: a copy of the manifest beside a dead host"]
            = () => Edit(External(Up, Up, Dead), host => RunningFromCopy(host, WithQuota)),
        ["hazard: etcd runs from a copy, and the manifest forces a new cluster"]
            = () => Edit(Stacked(Up, Up, Up), host => RunningFromCopy(host, ForcingNewCluster)),
        ["hazard: a stopped kubelet and a manifest with an old data directory"]
            = () => Edit(Stacked(Up), host => WithoutKubelet(Changed(host, OnOldSnapshot))),
        ["hazard: a stopped kubelet and a manifest that forces a new cluster"]
            = () => Edit(Stacked(Up, Up, Up), host => WithoutKubelet(Changed(host, ForcingNewCluster))),
        ["hazard: a stopped kubelet and a copy with an old data directory"]
            = () => Edit(Stacked(Up), host => WithoutKubelet(WithCopy(host, OnOldSnapshot(host.Etcd.Manifest!)))),
        ["hazard: a stopped kubelet and an edited manifest beside a dead host"]
            = () => Edit(Stacked(Up, Up, Dead), host => WithoutKubelet(Changed(host, WithQuota))),
        ["hazard: stopped kubelets and edited manifests on all nodes"]
            = () => Stacked(Up, Up, Up).WithHosts(host => WithoutKubelet(Changed(host, WithQuota))),
        ["hazard: stopped kubelets and no manifests on all nodes"]
            = () => Stacked(Up, Up, Up).WithHosts(host => WithoutKubelet(host with { Etcd = host.Etcd with { Manifest = null } })),
        ["hazard: a stopped kubelet and an invalid manifest"]
            = () => Edit(Stacked(Up), host => WithoutKubelet(Changed(host, _ => "kind: ["))),
        ["hazard: a copy of the manifest while etcd runs on deleted files"]
            = () => Edit(Stacked(Up), host => WithCopy(host with { Etcd = host.Etcd with { LacksDataFiles = true } }, host.Etcd.Manifest!)),
        ["hazard: the manifest is a link to its copy"] = () => Edit(
            Stacked(Up), host => host with { OtherEtcdManifests = [new(Backup, host.Etcd.Manifest!) { IsLinkTarget = true }] }),
        ["hazard: a stopped kubelet and newer data in another directory"]
            = () => Edit(Stacked(Exited), host => WithNewerDirectory(WithoutKubelet(host))),
        ["hazard: etcd was started on another directory after the import"] = () => Edit(Stacked(Up), OnOtherDirectory),
        ["hazard: a stopped service that forces a new cluster"] = () => WithStoppedService("--force-new-cluster=true"),
        ["hazard: a stopped service with an old data directory"] = () => WithStoppedService("--data-dir=/var/lib/etcd-restored"),
        ["hazard: expired certificates and a manifest with an old data directory"]
            = () => Edit(Stacked(Up), host => RunningFromCopy(host, OnOldSnapshot)) with { Now = ModelFacts.Now.AddDays(350) },
        ["hazard: a stopped kubelet on a member that forces a new cluster"]
            = () => Edit(Stacked(Exited, Up, Up), host => WithoutKubelet(Changed(host, ForcingNewCluster))),
        ["hazard: the only current data is below the mount point"] = () => WithoutDisk(Stacked(Stopped)),
        ["hazard: all current data is below the mount points"] = () => WithoutDisk(External(Stopped, Stopped, Stopped)),
        ["hazard: hosts that were declared lost have kept serving"] = () => WithReturnedHosts(Stacked(Up)),
        ["hazard: services that were declared lost have kept serving"] = () => WithReturnedHosts(Service(External(Up))),
        ["hazard: the hosts of a replaced cluster are down"] = () => Service(
            External(Up, Dead with { Role = Role.Removed }, Dead with { Role = Role.Removed })
                .WithHosts(host => host.WithMembers(new([Healthy.Snapshots[0].Content.Members[0]], [])))),
    };

    private static StatusFacts Edit(StatusFacts facts, Func<ExaminedHost, ExaminedHost> change) => WithFirstHost(facts, change);

    private static string OnOldSnapshot(string manifest)
        => manifest.Replace("path: /var/lib/etcd\n", "path: /var/lib/etcd-restored\n", StringComparison.Ordinal);

    private static string WithQuota(string manifest) => WithFlag(manifest, "--quota-backend-bytes=4294967296");

    private static string ForcingNewCluster(string manifest) => WithFlag(manifest, "--force-new-cluster");

    private static string WithFlag(string manifest, string flag)
        => manifest.Replace("    - etcd\n", $"    - etcd\n    - {flag}\n", StringComparison.Ordinal);

    private static ExaminedHost Changed(ExaminedHost host, Func<string, string> edit)
        => host with { Etcd = host.Etcd with { Manifest = edit(host.Etcd.Manifest!) } };

    private static ExaminedHost WithCopy(ExaminedHost host, string text) => host with { OtherEtcdManifests = [new(Backup, text)] };

    private static ExaminedHost RunningFromCopy(ExaminedHost host, Func<string, string> edit)
        => WithCopy(Changed(host, edit), host.Etcd.Manifest!);

    private static ExaminedHost WithoutKubelet(ExaminedHost host) => host with { Etcd = host.Etcd with { IsKubeletRunning = false } };

    private static StatusFacts WithStoppedService(string flag) => Edit(Service(External(Exited, Up, Up)), host => host with
    {
        Etcd = host.Etcd with { Manifest = null },
        Unit = new("etcd.service", "inactive"),
        UnitSettings = EtcdCommandLine.Read([flag], [], []),
    });

    private static ExaminedHost OnOtherDirectory(ExaminedHost host)
    {
        EtcdProcess etcd = host.Etcd.Own[0] with { Container = "c0ffee", UsesOwnData = false, UsesOtherData = true };
        return host with { Data = host.Data with { DatabaseSize = 4096 }, Etcd = Changed(host, OnOldSnapshot).Etcd with { Own = [etcd] } };
    }

    private static ExaminedHost WithNewerDirectory(ExaminedHost host)
    {
        const string Database = "/var/lib/etcd-newer/member/snap/db";
        OtherDatabase newer = new(Database)
        {
            Content = ModelFacts.Snapshot(Stacked(Up).Topology, Database, 896),
            ClusterId = host.ClusterId,
        };
        return host with { Records = [], HasUidKey = null, OtherDatabases = [newer] };
    }

    // An imported cluster has no UID key.
    private static StatusFacts WithoutDisk(StatusFacts facts) => facts.WithHosts(host => host with
    {
        Records = [],
        HasUidKey = null,
        Etcd = host.Etcd with { MissingMount = new("/var/lib/etcd", "/etc/fstab") },
    });

    private static StatusFacts WithReturnedHosts(StatusFacts facts)
    {
        LostHost first = new("10.0.0.7", 2379, "a1") { Data = new(317, 290) };
        return facts with { ReturnedHosts = [first, first with { Address = "10.0.0.8" }] };
    }
}
