using System.Security.Cryptography;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Runs all preflight checks on all hosts of a cluster, including connection tests between the hosts. Each host runs three scripts. The
/// first script inspects the host, and starts a temporary listener on etcd's ports if those ports are free. The second script tests the
/// connections to the other hosts, the container images and the disk. The third script stops the listener.
/// </summary>
internal static class HostPreflight
{
    /// <summary>Runs the preflight checks on the given hosts.</summary>
    /// <param name="topology">The topology, with the initial-cluster-token from the staging folder.</param>
    /// <param name="hosts">The hosts to check, one per member. Connections are tested between these hosts.</param>
    /// <param name="cancellationToken">Cancels the checks. The temporary port listeners and files that the checks create are removed even
    /// after cancellation.</param>
    /// <returns>The check results, grouped by host. For each host, the most severe result comes first. If a host cannot be reached or
    /// inspected, its result gives the reason, and the other hosts are still checked. The installation can proceed if no result has the
    /// severity <see cref="EtcdCheckSeverity.Error"/>.</returns>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is unknown, so the etcd image cannot be determined.</exception>
    public static async Task<IReadOnlyList<EtcdHostCheck>> RunAsync(
        EtcdTopology topology, IReadOnlyList<PreflightHost> hosts, PreflightOptions options, TimeProvider clock, Action<string> progress,
        CancellationToken cancellationToken)
    {
        EtcdImage.For(topology);
        HostPreflightRun[] runs = [.. hosts.Select(h => new HostPreflightRun(
            h, new(topology, h.Member, h.HostName, h.Expected, options, clock.GetUtcNow()), NewMarker(), clock))];
        try
        {
            progress("inspecting the hosts");
            await Task.WhenAll(runs.Select(e => e.ObserveAsync(cancellationToken)));
            progress("testing connections and disk latency");
            await Task.WhenAll(runs.Select(e => e.ProbeAsync(
                Ports(e, runs).Select(other => (other.Host.Subject.Member, other.Port)), cancellationToken)));
        }
        finally
        {
            await Task.WhenAll(runs.Select(e => e.StopListenerAsync(cancellationToken.IsCancellationRequested)));
        }

        return [.. Rows(runs)];
    }

    private static string NewMarker() => TemporaryListener.MarkerPrefix + Convert.ToHexString(RandomNumberGenerator.GetBytes(8));

    // Returns the etcd ports that one host must be able to connect to: the ports on every other host of the cluster.
    private static IEnumerable<(HostPreflightRun Host, int Port)> Ports(HostPreflightRun of, IEnumerable<HostPreflightRun> all)
        => all.Where(e => e != of).SelectMany(e => TemporaryListener.Ports(e.Subject), (e, port) => (e, port));

    private static IEnumerable<EtcdHostCheck> Rows(HostPreflightRun[] runs)
    {
        IReadOnlyList<CheckResult?> images = ImageCheck.WarnOnDigestMismatch([.. runs.Select(e => e.Image())]);
        HostPreflightRun[] inspected = [.. runs.Where(e => e.Inspection is not null)];
        var clocks = inspected.Zip(ClockCheck.Evaluate([.. inspected.Select(e => e.Clock)])).ToDictionary();
        return runs.Zip(images).SelectMany(p =>
        {
            (HostPreflightRun host, CheckResult? image) = p;
            IEnumerable<ReachableEndpoint> endpoints = Ports(host, runs)
                .Select(other => new ReachableEndpoint(other.Host.Subject.Member, other.Port, other.Host.IsListening(other.Port)));
            CheckResult?[] results = [.. host.Evaluate(endpoints), .. clocks.GetValueOrDefault(host, []), image];
            return results.OfType<CheckResult>().OrderByDescending(r => r.Severity).ThenBy(r => r.Check).Select(r => Row(host.Subject, r));
        });
    }

    private static EtcdHostCheck Row(PreflightSubject subject, CheckResult result) => new()
    {
        Topology = subject.Topology,
        Member = subject.Member,
        StagingPath = subject.Expected.StagingPath,
        HostName = subject.HostName,
        Check = result.Check,
        Target = result.Target,
        Severity = result.Severity,
        Finding = result.Finding,
        Remedy = result.Remedy,
        Value = result.Value,
        IsFixedByInstall = result.IsFixedByInstall,
        ErrorId = result.ErrorId,
    };
}
