using System.Security.Cryptography;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Runs all preflight checks on all hosts of a cluster, including the connections between them, before any change is made. Each host takes
/// three round trips. The first inspects the host and starts a listener on unused ports, the second tests connections, images and the disk,
/// and the third stops the listener.
/// </summary>
internal static class HostPreflight
{
    /// <param name="topology">The topology, with the staging folder's token.</param>
    /// <param name="hosts">The hosts to check, one per member. Connections are tested between these hosts.</param>
    /// <param name="cancellationToken">Cancels the checks. Listeners and temporary files are removed even after cancellation.</param>
    /// <returns>
    /// The results in host order, most severe first for each host. A host that cannot be reached or inspected gets a result with the
    /// reason, and the other hosts are still checked. The installation can proceed if no result is an
    /// <see cref="EtcdCheckSeverity.Error"/>.
    /// </returns>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is unknown, so the etcd image cannot be determined.</exception>
    public static async Task<IReadOnlyList<EtcdHostCheck>> RunAsync(
        EtcdTopology topology, IReadOnlyList<PreflightHost> hosts, PreflightOptions options, TimeProvider clock, Action<string> progress,
        CancellationToken cancellationToken)
    {
        EtcdImage.For(topology);
        HostPreflightRun[] examinations = [.. hosts.Select(h => new HostPreflightRun(
            h, new(topology, h.Member, h.HostName, h.Expected, options, clock.GetUtcNow()), NewMarker(), clock))];
        try
        {
            progress("inspecting the hosts");
            await Task.WhenAll(examinations.Select(e => e.ObserveAsync(cancellationToken)));
            progress("testing connections and disk latency");
            await Task.WhenAll(examinations.Select(e => e.ProbeAsync(
                Ports(e, examinations).Select(other => (other.Host.Subject.Member, other.Port)), cancellationToken)));
        }
        finally
        {
            await Task.WhenAll(examinations.Select(e => e.StopListenerAsync(cancellationToken.IsCancellationRequested)));
        }

        return [.. Rows(examinations)];
    }

    private static string NewMarker() => "etcdha-preflight-" + Convert.ToHexString(RandomNumberGenerator.GetBytes(8));

    // Returns the ports on all other hosts that the given host must be able to reach.
    private static IEnumerable<(HostPreflightRun Host, int Port)> Ports(HostPreflightRun of, IEnumerable<HostPreflightRun> all)
        => all.Where(e => e != of).SelectMany(e => TemporaryListener.Ports(e.Subject), (e, port) => (e, port));

    private static IEnumerable<EtcdHostCheck> Rows(HostPreflightRun[] examinations)
    {
        IReadOnlyList<CheckResult?> images = ImageCheck.WarnOnDigestMismatch([.. examinations.Select(e => e.Image())]);
        HostPreflightRun[] reported = [.. examinations.Where(e => e.Inspection is not null)];
        var clocks = reported.Zip(ClockCheck.Evaluate([.. reported.Select(e => e.Clock)])).ToDictionary();
        return examinations.Zip(images).SelectMany(p =>
        {
            (HostPreflightRun host, CheckResult? image) = p;
            IEnumerable<ReachableEndpoint> endpoints = Ports(host, examinations)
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
