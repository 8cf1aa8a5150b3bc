using System.Globalization;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>
/// etcd's initial corruption check, which kubeadm enables. A member that starts with existing data opens its peer port, asks each peer for
/// a hash, and answers its peers only afterwards (etcd: embed.StartEtcd). Members that start together therefore wait for each other, until
/// each request times out after 7 seconds. Members that start one after another do not wait, because a stopped peer refuses at once.
/// </summary>
internal static class InitialCorruptCheck
{
    private const int TimeoutSeconds = 15;

    /// <summary>
    /// Returns a script that waits until etcd has finished the check, for at most 15 seconds. etcd opens its metrics port after the check.
    /// </summary>
    /// <returns>Null if the manifest does not enable the check, or has no metrics port.</returns>
    public static HostQuery? WaitQuery(string manifest)
        => MetricsPort(manifest) is not { } port ? null : new(PosixShell.Uptime + string.Create(CultureInfo.InvariantCulture, $$"""
            uptime
            deadline=$((up + {{TimeoutSeconds}}))
            while uptime; [ "$up" -lt "$deadline" ] && ! grep -qsE ':{{port:X4}} 0+:0000 0A' /proc/net/tcp /proc/net/tcp6; do
                sleep 0.05
            done
            """));

    private static int? MetricsPort(string manifest)
    {
        IReadOnlyDictionary<string, string> flags = EtcdPod.Parse(manifest)?.Settings ?? new Dictionary<string, string>();
        bool isEnabled = flags.GetValueOrDefault("experimental-initial-corrupt-check") == "true"
            || flags.GetValueOrDefault(EtcdFlags.FeatureGates, "").Split(',').Contains("InitialCorruptCheck=true");
        string url = flags.GetValueOrDefault(EtcdFlags.ListenMetricsUrls, "").Split(',')[0];
        return isEnabled && Uri.TryCreate(url, UriKind.Absolute, out Uri? metrics) && metrics.Port > 0 ? metrics.Port : null;
    }
}
