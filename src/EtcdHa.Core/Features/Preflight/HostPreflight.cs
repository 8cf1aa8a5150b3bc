using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Checks that the hosts can run etcd, before anything is installed. The checks are in Cluster/Checks. Each host runs three
/// scripts. The first inspects the host and starts a temporary listener on those of etcd's ports that are free. The second tests the
/// connections to the other hosts, the DNS names, the images and the disk. The third stops the listener.
/// </summary>
internal static class HostPreflight
{
    /// <summary>Temporary listeners and files are removed even after cancellation.</summary>
    /// <param name="topology">Must have the initial-cluster-token from the staging folder.</param>
    /// <param name="hosts">Connections are tested between these hosts.</param>
    /// <returns>The results by host, the most severe first. A host that cannot be inspected has a result with the reason, and the others
    /// are still checked. Only <see cref="EtcdCheckSeverity.Error"/> prevents an installation.</returns>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is unknown, so the etcd image cannot be determined.</exception>
    public static async Task<IReadOnlyList<EtcdHostCheck>> RunAsync(
        EtcdTopology topology, IReadOnlyList<PreflightHost> hosts, CheckOptions options, TimeProvider clock, Action<string> progress,
        CancellationToken cancellationToken)
    {
        EtcdImage.For(topology);
        HostPreflightRun[] runs = [.. hosts.Select(h => new HostPreflightRun(
            h, new(topology, h.Member, h.HostName, h.Expected, options, clock.GetUtcNow()), NewMarker(), clock))];
        var names = new NamePreflight(topology, [.. hosts.Select(host => host.Member)], options);
        NameAnswer[] ofPeers;
        try
        {
            progress("inspecting the hosts");
            await Task.WhenAll(runs.Select(e => e.ObserveAsync(cancellationToken)));
            progress("testing connections and disk latency");
            Task<NameAnswer[]> askingPeers = names.AskPeersAsync(cancellationToken);
            await Task.WhenAll(runs.Select(e => e.ProbeAsync(
                Ports(e, runs).Select(other => (other.Host.Subject.Member, other.Port)), names.All, cancellationToken)));
            ofPeers = await askingPeers;
        }
        finally
        {
            await Task.WhenAll(runs.Select(e => e.StopListenerAsync(cancellationToken.IsCancellationRequested)));
        }

        return [.. Rows(runs, NameResults(names, runs, ofPeers))];
    }

    /// <summary>Checks only the DNS names, for hosts that another tool has set up.</summary>
    /// <param name="hosts">Each must be connected.</param>
    public static async Task<IReadOnlyList<EtcdHostCheck>> RunNamesAsync(
        EtcdTopology topology, IReadOnlyList<PreflightHost> hosts, CheckOptions options, CancellationToken cancellationToken)
    {
        var names = new NamePreflight(topology, [.. hosts.Select(host => host.Member)], options);
        Task<NameAnswer[]> askingPeers = names.AskPeersAsync(cancellationToken);
        NameAnswer[] answers = await Task.WhenAll(
            hosts.Select(host => NameCheck.QueryAsync(host.Session!, host.Member.Name, names.All, etcd: null, cancellationToken)));
        NameAnswer[] ofPeers = await askingPeers;
        return
        [
            .. from name in names.All
               let host = hosts.FirstOrDefault(one => one.Member.Name == name.Member.Name) ?? hosts[0]
               let subject = new CheckSubject(topology, host.Member, host.HostName, host.Expected, options, default)
               select Row(subject, names.Evaluate(name, answers, ofPeers)),
        ];
    }

    // A name has one result for all hosts. It belongs to the name's member, or to the first host if that member is not checked.
    private static ILookup<HostPreflightRun, CheckResult> NameResults(NamePreflight names, HostPreflightRun[] runs, NameAnswer[] ofPeers)
    {
        HostPreflightRun[] inspected = [.. runs.Where(run => run.Inspection is not null)];
        NameAnswer[] answers = [.. inspected.Select(run => run.Names)];
        return names.All.Where(_ => inspected.Length > 0).ToLookup(
            name => OwnerOf(name) ?? inspected[0], name => names.Evaluate(WithHost(name), answers, ofPeers));

        HostPreflightRun? OwnerOf(NamedEndpoint name) => inspected.FirstOrDefault(run => run.Subject.Member.Name == name.Member.Name);

        NamedEndpoint WithHost(NamedEndpoint name) => OwnerOf(name) is not { } owner ? name : name with
        {
            IsListening = owner.IsListening(name.Port) == true,
            HostAddresses = [.. owner.Inspection!.Of(AddressCheck.Addresses).Select(IpLiteral.Format)],
        };
    }

    private static string NewMarker() => TemporaryListener.MarkerPrefix + Convert.ToHexString(RandomNumberGenerator.GetBytes(8));

    // The ports that a host must reach: those of every other host.
    private static IEnumerable<(HostPreflightRun Host, int Port)> Ports(HostPreflightRun of, IEnumerable<HostPreflightRun> all)
        => all.Where(e => e != of).SelectMany(e => TemporaryListener.Ports(e.Subject), (e, port) => (e, port));

    private static IEnumerable<EtcdHostCheck> Rows(HostPreflightRun[] runs, ILookup<HostPreflightRun, CheckResult> names)
    {
        IReadOnlyList<CheckResult?> images = ImageCheck.WarnOnDigestMismatch([.. runs.Select(e => e.Image())]);
        HostPreflightRun[] inspected = [.. runs.Where(e => e.Inspection is not null)];
        var clocks = inspected.Zip(ClockCheck.Evaluate([.. inspected.Select(e => e.Clock)])).ToDictionary();
        return runs.Zip(images).SelectMany(p =>
        {
            (HostPreflightRun host, CheckResult? image) = p;
            IEnumerable<ReachableEndpoint> endpoints = Ports(host, runs)
                .Select(other => new ReachableEndpoint(other.Host.Subject.Member, other.Port, other.Host.IsListening(other.Port))
                {
                    Firewall = other.Host.Firewall,
                });
            CheckResult?[] results = [.. host.Evaluate(endpoints), .. names[host], .. clocks.GetValueOrDefault(host, []), image];
            return results.OfType<CheckResult>().OrderByDescending(r => r.Severity).ThenBy(r => r.Check).Select(r => Row(host.Subject, r));
        });
    }

    private static EtcdHostCheck Row(CheckSubject subject, CheckResult result) => new()
    {
        Topology = subject.Topology,
        Member = subject.Member,
        StagingPath = subject.Expected.StagingPath,
        HostName = subject.HostName,
        Check = result.Check,
        Target = result.Target,
        Severity = result.Severity,
        Finding = result.Finding,
        Advice = AdviceFor(subject, result),
        Value = result.Value,
        IsFixedByInstall = result.IsFixedByInstall,
        ErrorId = result.ErrorId,
    };

    // Only the status knows whether a member of an existing cluster may start.
    private static Message AdviceFor(CheckSubject subject, CheckResult result)
    {
        bool startsEtcd = result.Commands.Any(command => command.Effects is not (Effect.Reads or Effect.ChangesHost));
        return startsEtcd && subject.Topology.ClusterId is not null
            ? result.Remedy + " That can start etcd, so if the host is a member, take the commands from Get-EtcdCluster."
            : ShellSteps.For(subject.Member, result.Remedy, result.Commands);
    }
}
