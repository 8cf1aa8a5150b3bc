using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Import;

/// <summary>Finds the member's manifest and process on a host that has several, when no topology names its data and its ports.</summary>
internal static class MemberPod
{
    /// <summary>Replaces etcd.yaml with one of its copies, if etcd uses the data of that copy. The kubelet may run either file.</summary>
    /// <param name="topology">Any topology. Its data directory is not used.</param>
    public static async Task<HostEtcd> WithManifestInUseAsync(
        HostSession session, EtcdTopology topology, HostEtcd etcd, ManifestFolder? folder, CancellationToken cancellationToken)
    {
        string[] copies = FindCopies(etcd, folder);
        if (etcd.Manifest is null || etcd.All.Count == 0 || copies.Length == 0)
        {
            return etcd;
        }

        // The flags are not enough, because two manifests can differ only in the hostPath of their data volume.
        foreach (string manifest in copies.Prepend(etcd.Manifest))
        {
            string? directory = etcd.DataDirectoryOf(manifest);
            if (directory is null || !directory.StartsWith('/'))
            {
                continue;
            }

            IReadOnlyList<EtcdProcess> processes =
                await session.QueryAsync(EtcdProcess.Query(topology with { DataDir = directory }), cancellationToken);
            if (processes.Any(process => process.UsesOwnData))
            {
                return etcd with { Manifest = manifest };
            }
        }

        return etcd;
    }

    /// <summary>Returns the process that belongs to the manifest; empty if the member does not run.</summary>
    /// <param name="configured">The settings of the manifest; null if they are unknown.</param>
    public static EtcdProcess[] FindProcess(HostEtcd etcd, EtcdCommandLine? configured)
    {
        IEnumerable<EtcdProcess> bestFirst = etcd.All
            .Where(process => !IsDistributionService(process, etcd) && !IsSecondEtcd(process, configured))
            .OrderByDescending(process => HasSameFlag(process, EtcdUrls.ListenClientFlag))
            .ThenByDescending(process => HasSameFlag(process, "name"));
        return [.. bestFirst.Take(1)];

        bool HasSameFlag(EtcdProcess process, string flag) => process.Settings[flag] == configured?[flag];
    }

    public static bool HasTls(EtcdCommandLine settings)
        => settings[EtcdUrls.ListenClientFlag]?.Contains("https:", StringComparison.Ordinal) == true;

    private static string[] FindCopies(HostEtcd etcd, ManifestFolder? folder)
    {
        if (folder is null)
        {
            return [];
        }

        IEnumerable<string> others = folder.OtherEtcds.Select(file => file.Text);
        if (etcd.NextStart is null)
        {
            // An invalid etcd.yaml has no port that distinguishes its copies from a second etcd.
            others = others.Where(IsNamedEtcd);
        }

        return [.. others];
    }

    // The distribution's own etcd service may have the member's name and ports, but it has other data and no TLS.
    private static bool IsDistributionService(EtcdProcess process, HostEtcd etcd)
    {
        bool isInContainer = process.Container.Length > 0;
        return !isInContainer && !HasTls(process.Settings) && process.Settings["data-dir"] != etcd.NextStart?["data-dir"];
    }

    // A second etcd, such as one for Kubernetes' events, may have the member's name, but it has other data and other ports.
    private static bool IsSecondEtcd(EtcdProcess process, EtcdCommandLine? configured)
    {
        int[] ports = PortsOf(process.Settings);
        int[] expected = PortsOf(configured);
        bool hasOtherPorts = ports.Length > 0 && expected.Length > 0 && !ports.Intersect(expected).Any();
        string? directory = process.UsesOwnData ? EtcdTopology.DefaultDataDirectory : process.OtherDataDirectory;
        bool hasMemberData = directory is not null && directory == configured?["data-dir"];
        return hasOtherPorts && !hasMemberData;
    }

    private static int[] PortsOf(EtcdCommandLine? settings)
        => [.. EtcdUrls.Parse(settings?[EtcdUrls.ListenClientFlag]).Select(url => url.Port)];

    private static bool IsNamedEtcd(string manifest) => ManifestDifference.CommandOf(manifest) is not null
        && ManifestDifference.Text(ManifestDifference.Field(YamlTree.Parse(manifest), "metadata"), "name") == "etcd";
}
