using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Finds out why members are not healthy. It runs the read-only host checks on their hosts, and tests the connections between them and
/// their peers. The preflight uses the same checks. A host that does not answer is left out.
/// </summary>
internal sealed class CauseSearch(EtcdTopology topology, ClusterHosts hosts, TimeProvider clock)
{
    private static readonly ExpectedFiles NoFiles = new(null, false, null, null, new Dictionary<string, StagedKey>());

    private static readonly TimeSpan QueryTime = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, string> _failures = new(StringComparer.Ordinal);

    /// <summary>The members that have been added, but do not vote yet. The others' firewalls may not know their addresses.</summary>
    public IReadOnlyList<EtcdMember> Joining { get; init; } = [];

    /// <summary>The members that are moving to new hosts, with their new addresses. Only their DNS names are checked.</summary>
    public IReadOnlyList<EtcdMember> Replacements { get; init; } = [];

    /// <summary>The members whose hosts were not reached. Only their DNS names are checked, because SSH may use the same names.</summary>
    public IReadOnlyList<EtcdMember> Unreachable { get; init; } = [];

    /// <summary>Whether a command is adding the suspects, and has not saved their hosts in the topology file yet.</summary>
    public bool AreSuspectsNew { get; init; }

    /// <summary>The minor versions that the members' databases need, if the caller has read them.</summary>
    public IReadOnlyDictionary<EtcdMember, int?> DataMinors { get; init; } = new Dictionary<EtcdMember, int?>();

    /// <param name="suspects">The members that are not healthy.</param>
    /// <param name="others">The other members whose hosts are known to answer.</param>
    public async Task<FoundCauses> RunAsync(
        IReadOnlyList<EtcdMember> suspects, IReadOnlyList<EtcdMember> others, CancellationToken cancellationToken)
    {
        CauseChecks?[] answers = await Task.WhenAll(
            suspects.Concat(others).Select(member => CheckAsync(member, suspects, cancellationToken)));
        CauseChecks[] all = [.. answers.OfType<CauseChecks>()];

        // A host without its address cannot be reached for that reason.
        CauseChecks[] present = [.. all.Where(host => host.Firewall is not null)];
        NamedEndpoint[] names = [.. NamesOf(present)];
        Probe?[] probed = await Task.WhenAll(present.Select(from => ProbeAsync(from, present, names, cancellationToken)));
        Probe[] probes = [.. probed.OfType<Probe>()];
        Link[] links = await WithoutExitedAsync([.. probes.SelectMany(probe => probe.Links)], cancellationToken);
        IEnumerable<HostCause> ofNames = names.Select(name => OfName(name, present, probes)).OfType<HostCause>();
        HostCause[] clocks = [.. OfClocks(all)];
        List<HostCause> causes = [.. all.SelectMany(host => host.Causes()), .. ofNames, .. OfLinks(links), .. clocks];
        if (!clocks.Any(cause => cause.Stops.Count > 0))
        {
            causes.AddRange(OfRejections(all));
        }

        // The liveness probe of older manifests fails without a quorum, so this can be the symptom of any other cause.
        if (!causes.Any(cause => cause.Stops.Count > 0))
        {
            causes.AddRange(all.Select(host => host.OfTermination()).OfType<HostCause>());
        }

        Examination[] examinations = [.. all.Where(host => host.IsSuspect).Select(host => host.Examination(RuledOut(host)))];
        bool hasNoLookup = names.Length > 1 && probes.Length > 0
            && probes.All(probe => names.All(name => probe.Names.StateOf(name) == NameState.Unknown));
        return new(causes, examinations) { Failures = _failures, HasNoLookup = hasNoLookup };

        IEnumerable<string> RuledOut(CauseChecks host)
        {
            Link[] own = [.. links.Where(link => link.IsPeerPort && (link.From == host || link.To == host))];
            return own.Length > 0 && own.All(link => link.IsOpen) ? ["a firewall that drops packets between the peers"] : [];
        }
    }

    private async Task<CauseChecks?> CheckAsync(EtcdMember member, IReadOnlyList<EtcdMember> suspects, CancellationToken cancellationToken)
    {
        CauseChecks? first = await QueryAsync(member, suspects, cancellationToken);
        if (first is not { Pod.HasKubeletJustFailed: true })
        {
            return first;
        }

        await Task.Delay(PodChecks.KubeletStartTime, clock, CancellationToken.None);
        return await QueryAsync(member, suspects, cancellationToken);
    }

    private async Task<CauseChecks?> QueryAsync(EtcdMember member, IReadOnlyList<EtcdMember> suspects, CancellationToken cancellationToken)
    {
        try
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            DateTimeOffset sent = clock.GetUtcNow();
            var subject = new CheckSubject(topology, member, session.HostName, NoFiles, new(), sent);
            bool isSuspect = suspects.Contains(member);
            HostQuery[] zone = suspects.Count > 0 ? [HostFirewall.ZoneQuery(member)] : [];
            HostAnswer answer = await session.QueryAsync(
                [.. zone, .. CauseChecks.Queries(subject, isSuspect)], cancellationToken, mayFail: true);
            var host = new CauseChecks(subject, isSuspect, answer, ClockSample.Of(sent, clock.GetUtcNow(), answer.Values("clock")))
            {
                DataMinor = DataMinors.GetValueOrDefault(member),
                IsNewHost = isSuspect && AreSuspectsNew,
            };

            // Throws here if the answer is unreadable.
            host.Causes();
            if (host.Pod.ImageQuery is { } image)
            {
                string? id = await hosts.TryQueryAsync(member, image, QueryTime, cancellationToken);
                host.Pod.HasImage = id is null ? null : id.Length > 0;
            }

            return host;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            _failures[member.Address] = e is EtcdHaException ? e.Message : "no answer in time";
            return null;
        }
    }

    private IEnumerable<NamedEndpoint> NamesOf(CauseChecks[] present)
    {
        // A healthy member that does not run on its host has moved, and then the topology is outdated, not the name.
        IEnumerable<NamedEndpoint> inspected =
            from host in present
            where host.IsSuspect || host.Symptoms.IsRunning
            from name in NamedEndpoint.Of(topology, host.Member)
            select name with { HostAddresses = host.Addresses, IsListening = EndpointOf(host, name.Port).IsListening == true };
        IEnumerable<NamedEndpoint> others = Replacements.Concat(Unreachable).SelectMany(member => NamedEndpoint.Of(topology, member));
        return inspected.Concat(others).Where(name => name.IsRequired);
    }

    // Healthy members have shown that their ports are open, but not that their names are right: etcd keeps its connections.
    private async Task<Probe?> ProbeAsync(
        CauseChecks from, CauseChecks[] present, NamedEndpoint[] names, CancellationToken cancellationToken)
    {
        CauseChecks[] peers = [.. present.Where(to => to != from && (to.IsSuspect || from.IsSuspect))];
        (CauseChecks To, ReachableEndpoint Endpoint)[] targets =
        [
            .. peers.SelectMany(
                to => (int[])[to.Member.EffectivePeerPort(topology), to.Member.EffectiveClientPort(topology)],
                (to, port) => (to, EndpointOf(to, port))),
        ];
        NamedEndpoint[] needed = [.. names.Where(name => name.Member != from.Member)];
        int? processId = NameCheck.ProcessOf(from.Symptoms.Etcd);
        string script = ReachabilityCheck.Script(
            targets.Select(target => (target.To.Member, target.Endpoint.Port)), NameCheck.Script(needed, from.Member.Name, processId));
        if (targets.Length + needed.Length == 0 || await TryAsync(from, script, cancellationToken) is not { } answer)
        {
            return null;
        }

        IEnumerable<Link> links = targets.Zip(
            ReachabilityCheck.Evaluate(answer, from.Member, targets.Select(target => target.Endpoint)),
            (target, result) => new Link(from, target.To, target.Endpoint, result)
            {
                IsPeerPort = target.Endpoint.Port == target.To.Member.EffectivePeerPort(topology),
                IsRefused = ReachabilityCheck.IsRefused(answer, target.Endpoint),
                ShowsFirewall = ReachabilityCheck.ShowsFirewall(answer, target.Endpoint),
            });
        return new(from, [.. links], new(from.Member.Name, answer, processId));
    }

    // An etcd that keeps crashing listens only for a moment. A refused connection after its exit is no sign of a firewall.
    private async Task<Link[]> WithoutExitedAsync(Link[] links, CancellationToken cancellationToken)
    {
        CauseChecks[] refusing = [.. links.Where(link => link.IsRefused).Select(link => link.To).Distinct()];
        bool[] isAlive = await Task.WhenAll(refusing.Select(StillRunsAsync));
        return [.. links.Where(link => !link.IsRefused || isAlive[Array.IndexOf(refusing, link.To)])];

        async Task<bool> StillRunsAsync(CauseChecks host)
        {
            string tests = string.Concat(host.Symptoms.Etcd.Own.Select(etcd => $"[ -d /proc/{etcd.Id} ] || echo 'etcd-exited|'\n"));
            return !links.Any(link => link.To == host && link.IsRefused && !link.IsOpen)
                || (tests.Length > 0 && await TryAsync(host, tests, cancellationToken) is { } found && found.Value("etcd-exited") is null);
        }
    }

    private Task<HostAnswer?> TryAsync(CauseChecks host, string script, CancellationToken cancellationToken)
        => hosts.TryQueryAsync(host.Member, new HostQuery<HostAnswer>(script, answer => answer), QueryTime, cancellationToken);

    private HostCause? OfName(NamedEndpoint name, CauseChecks[] present, Probe[] probes)
    {
        CheckResult result = NameCheck.Evaluate(name, [.. probes.Select(probe => probe.Names)]);
        if (result.Severity != EtcdCheckSeverity.Error)
        {
            return null;
        }

        // The record of a dead host may have been changed or deleted on purpose, so it explains nothing.
        if (Unreachable.Contains(name.Member))
        {
            Message remedy = Message.Join([$"Skip this step if the host of {name.Member} is gone.", result.Remedy]);
            return new(DnsNameWrong, name.Member, result.Finding, Effect.ChangesHost | Effect.ConnectsMembers, remedy);
        }

        // An etcd that does not run has another cause, unless it is the one that cannot find its peers.
        IEnumerable<CauseChecks> misled = probes.Where(probe => probe.Names.StateOf(name) == NameState.Wrong).Select(probe => probe.From);
        IEnumerable<string> stopped = present.Where(host => host.Member == name.Member && host.Symptoms.IsRunning).Concat(misled)
            .Where(host => host.IsSuspect && !EtcdLog.ReportsDataLoss(host.Symptoms.LastErrors)).Select(host => host.Member.Name);
        EtcdMember member = topology.Members.First(one => one.Name == name.Member.Name);
        return new(DnsNameWrong, member, result.Finding, Effect.ChangesHost | Effect.ConnectsMembers, result.Remedy)
        {
            Stops = [.. stopped.Union(Replacements.Contains(name.Member) ? [member.Name] : [])],
        };
    }

    private static ReachableEndpoint EndpointOf(CauseChecks host, int port)
    {
        bool isListening = ListeningSocket.Read(host.Answer).Any(s => s.ConflictsWith(IPAddress.Parse(host.Member.Address), port));
        return new(host.Member, port, isListening) { Firewall = host.Firewall };
    }

    // The members do not need each other's client port. It matters to a node that joins, and if etcd runs but does not answer.
    private IEnumerable<HostCause> OfLinks(Link[] links)
    {
        Link[] failed =
        [
            .. links.Where(link => link.Result.Severity == EtcdCheckSeverity.Error
                && (link.IsPeerPort || (link.To.IsSuspect && link.To.Symptoms.IsRunning) || Joining.Contains(link.From.Member))),
        ];

        // Healthy members have shown that their ports are open. If all failures involve one other member, the fault is that member's.
        CauseChecks[] common = [.. failed.Select(l => l.From).Distinct().Where(host => failed.All(l => l.From == host || l.To == host))];
        CauseChecks? isolated = common is [{ IsSuspect: true } only] && failed.DistinctBy(link => link.To).Count() > 1
            && !Joining.Contains(only.Member) ? only : null;
        return failed.GroupBy(link => isolated ?? link.To).OrderBy(blocked => blocked.Key.Member.Name)
            .Select(blocked => OfBlocked(blocked.Key, [.. blocked], links));
    }

    private static HostCause OfBlocked(CauseChecks host, Link[] blocked, Link[] tested)
    {
        Link[] incoming = [.. blocked.Where(link => link.To == host)];
        int[] ports = [.. blocked.Select(link => link.Endpoint.Port).Distinct()];
        string what =
            string.Join(" and ", blocked.Select(l => $"TCP {l.Endpoint.Port} ({(l.IsPeerPort ? "peer" : "client")} port)").Distinct());
        string sources = tested.Where(link => link.To == host).All(link => incoming.Any(other => other.From == link.From))
            ? "the other members"
            : string.Join(", ", incoming.Select(link => link.From.Member).Distinct());
        (string remedy, CommandLine[] commands) = host.Firewall!.Open(host.Member, ports);
        string outgoing =
            $"Remove the rules on {host.Member}, or in the network, that drop its own connections to that port or the answers.";
        HostCause cause = (blocked[0].Result, incoming.Length) switch
        {
            ({ Value: null } noRoute, _) => Blocked($"from {blocked[0].From.Member}, {noRoute.Finding}", noRoute.Remedy),
            _ when !blocked.Any(link => link.ShowsFirewall) => Blocked(
                $"from {blocked[0].From.Member}, {blocked[0].Result.Finding}", blocked[0].Result.Remedy,
                blocked[0].To == host ? [.. blocked[0].Result.Commands] : []),
            (_, 0) => Blocked($"a firewall blocks its connections to {what} of the other members", outgoing),
            _ when incoming.Length < blocked.Length
                => Blocked($"a firewall blocks {what} in both directions", $"{outgoing} {remedy}", commands),
            _ => Blocked($"a firewall blocks connections from {sources} to {what}", remedy, commands),
        };
        return cause with
        {
            Stops =
            [
                .. blocked.SelectMany(link => link.IsPeerPort ? [link.From, link.To] : new[] { link.To })
                    .Where(end => end.IsSuspect && !EtcdLog.ReportsDataLoss(end.Symptoms.LastErrors)).Select(end => end.Member.Name)
                    .Distinct(),
            ],
        };

        HostCause Blocked(string evidence, Message task, params CommandLine[] opening)
            => new(PortBlocked, host.Member, evidence, Effect.ChangesHost | Effect.ConnectsMembers, task, opening);
    }

    // A wrong clock alone does not stop etcd. It does if the certificates seem not yet valid, or expired.
    private static IEnumerable<HostCause> OfClocks(CauseChecks[] all) =>
        from pair in all.Zip(ClockCheck.Evaluate([.. all.Select(host => host.Clock)]))
        let host = pair.First
        let isInvalid = host.IsOutsideValidity()
        let failed = pair.Second.FirstOrDefault(r => r.Severity == EtcdCheckSeverity.Error || (isInvalid && r.Target.Length > 0))
        where failed is not null && all.Any(other => other.IsSuspect)
        select new HostCause(
            ClockWrong, host.Member, failed.Finding + (isInvalid ? ", so the host takes valid certificates for invalid" : ""),
            Effect.ChangesHost | Effect.ConnectsMembers, "Synchronize the clock, and check the result.",
            ShellSteps.Sudo(Effect.ChangesHost, "timedatectl set-ntp true", "timedatectl"))
        {
            Stops = isInvalid && host.IsSuspect ? [host.Member.Name] : [],
        };

    // An expired certificate has its own finding.
    private static IEnumerable<HostCause> OfRejections(CauseChecks[] all) =>
        from host in all
        where host.IsSuspect
        let rejections = all.Where(peer => peer != host).Select(peer => (peer.Member, Error: peer.Symptoms.RejectionOf(host.Addresses)))
            .Where(rejection => rejection.Error?.Contains("has expired", StringComparison.Ordinal) == false).ToArray()
        where rejections.Length > 0
        select new HostCause(
            PeerCertificateRejected, host.Member,
            $"its peer certificate is rejected by {string.Join(", ", rejections.Select(r => r.Member))}: {rejections[0].Error}",
            Effect.ReplacesKeys | Effect.ConnectsMembers,
            $"Issue a peer certificate for {host.Member} that the cluster's CA signs, with the host's address as a SAN.")
        {
            Stops = [host.Member.Name],
            NewAddress = host.Addresses.Except([host.Member.Address])
                .FirstOrDefault(source => all.Any(peer => peer != host && peer.Symptoms.RejectionOf([source]) is not null)),
        };

    private sealed record Probe(CauseChecks From, IReadOnlyList<Link> Links, NameAnswer Names);

    private sealed record Link(CauseChecks From, CauseChecks To, ReachableEndpoint Endpoint, CheckResult Result)
    {
        public bool IsPeerPort { get; init; }

        public bool IsRefused { get; init; }

        public bool ShowsFirewall { get; init; }

        /// <summary>A port on which nothing listens refuses the connection.</summary>
        public bool IsOpen => Result.Severity == EtcdCheckSeverity.Passed || (IsRefused && Endpoint.IsListening == false);
    }
}
