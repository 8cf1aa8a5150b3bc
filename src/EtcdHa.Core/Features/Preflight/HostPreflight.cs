using System.Security.Cryptography;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Looks at the hosts of a cluster before anything is touched: all hosts, all checks, and the connections between them. A host costs three
/// round trips: one look, which also starts a listener on ports nobody listens on; connections, image and disk; the listener's end.
/// </summary>
internal static class HostPreflight
{
    /// <param name="topology">The topology, with the staging folder's token.</param>
    /// <param name="hosts">The hosts that are wanted, each member once; connections are tried between these.</param>
    /// <param name="cancellationToken">Stops it; listeners and probe files go in any case.</param>
    /// <returns>
    /// The rows: the hosts in their order, of each what matters most first. A host that cannot be reached or looked at has a row that says
    /// why, and the others have all of theirs. The build can go on when none is an <see cref="EtcdCheckSeverity.Error"/>.
    /// </returns>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is not known, nor then the image.</exception>
    public static async Task<IReadOnlyList<EtcdHostCheck>> RunAsync(
        EtcdTopology topology, IReadOnlyList<PreflightHost> hosts, PreflightOptions options, TimeProvider clock, Action<string> progress,
        CancellationToken cancellationToken)
    {
        EtcdImage.For(topology);
        HostExamination[] examinations = [.. hosts.Select(h => new HostExamination(
            h, new(topology, h.Member, h.HostName, h.Expected, options, clock.GetUtcNow()), NewMarker(), clock))];
        try
        {
            progress("looking at the hosts");
            await Task.WhenAll(examinations.Select(e => e.ObserveAsync(cancellationToken)));
            progress("trying connections, timing writes");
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

    // The ports of all others that one host must reach.
    private static IEnumerable<(HostExamination Host, int Port)> Ports(HostExamination of, IEnumerable<HostExamination> all)
        => all.Where(e => e != of).SelectMany(e => TemporaryListener.Ports(e.Subject), (e, port) => (e, port));

    private static IEnumerable<EtcdHostCheck> Rows(HostExamination[] examinations)
    {
        IReadOnlyList<CheckResult?> images = ImageCheck.Compared([.. examinations.Select(e => e.Image())]);
        HostExamination[] told = [.. examinations.Where(e => e.Look is not null)];
        var clocks = told.Zip(ClockCheck.Evaluate([.. told.Select(e => e.Clock)])).ToDictionary();
        return examinations.Zip(images).SelectMany(p =>
        {
            (HostExamination host, CheckResult? image) = p;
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
        IsMended = result.IsMended,
        ErrorId = result.ErrorId,
    };
}
