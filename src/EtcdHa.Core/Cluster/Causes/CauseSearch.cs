using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Cluster.Causes;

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

    /// <inheritdoc cref="CauseChecks.IsAddingMember"/>
    public bool IsAddingMember { get; init; }

    /// <summary>Returns the minor version that a member's database needs. It is called last, so the caller can read it meanwhile.</summary>
    public Func<EtcdMember, Task<int?>> DataMinorOf { get; init; } = _ => Task.FromResult<int?>(null);

    /// <param name="suspects">The members that are not healthy.</param>
    /// <param name="others">The other members whose hosts are known to answer.</param>
    public async Task<FoundCauses> RunAsync(
        IReadOnlyList<EtcdMember> suspects, IReadOnlyList<EtcdMember> others, CancellationToken cancellationToken)
    {
        CauseChecks?[] answers = await Task.WhenAll(
            suspects.Concat(others).Select(member => CheckAsync(member, suspects, cancellationToken)));
        CauseChecks[] inspected = [.. answers.OfType<CauseChecks>()];

        // Connections to a host that lacks its address fail for that reason alone, so they are not tested.
        CauseChecks[] withAddress = [.. inspected.Where(host => host.Firewall is not null)];
        NamedEndpoint[] names = NamesToCheck(withAddress);
        Probe?[] probed = await Task.WhenAll(withAddress.Select(from => ProbeAsync(from, withAddress, names, cancellationToken)));
        Probe[] probes = [.. probed.OfType<Probe>()];
        Link[] links = await DropRefusalsAfterExitAsync([.. probes.SelectMany(probe => probe.Links)], cancellationToken);

        foreach (CauseChecks host in inspected)
        {
            host.DataMinor = await DataMinorOf(host.Member);
        }

        List<HostCause> causes = [.. inspected.SelectMany(host => host.FindCauses())];
        causes.AddRange(names.Select(name => FindWrongName(name, withAddress, probes)).OfType<HostCause>());
        causes.AddRange(FindBlockedPorts(links));
        HostCause[] wrongClocks = [.. FindWrongClocks(inspected)];
        causes.AddRange(wrongClocks);

        // A wrong clock that stops a member also explains why certificates are rejected.
        if (!wrongClocks.Any(cause => cause.Stops.Count > 0))
        {
            causes.AddRange(inspected.Select(host => FindRejectedCertificate(host, inspected)).OfType<HostCause>());
        }

        // The liveness probe of older manifests fails without a quorum, so this can be the symptom of any other cause.
        if (!causes.Any(cause => cause.Stops.Count > 0))
        {
            causes.AddRange(inspected.Select(host => host.FindStopByKubelet()).OfType<HostCause>());
        }

        Examination[] examinations =
            [.. inspected.Where(host => host.IsSuspect).Select(host => host.Examine(arePeerPortsOpen: ArePeerPortsOpen(host, links)))];
        return new(causes, examinations) { Failures = _failures, HasNoLookup = HasNoLookup(names, probes) };
    }

    private static bool ArePeerPortsOpen(CauseChecks host, Link[] links)
    {
        Link[] peerLinks = [.. links.Where(link => link.IsPeerPort && link.Involves(host))];
        return peerLinks.Length > 0 && peerLinks.All(link => link.IsOpen);
    }

    private static bool HasNoLookup(NamedEndpoint[] names, Probe[] probes)
    {
        if (names.Length < 2 || probes.Length == 0)
        {
            return false;
        }

        return probes.All(probe => names.All(name => probe.Names.StateOf(name) == NameState.Unknown));
    }

    private async Task<CauseChecks?> CheckAsync(EtcdMember member, IReadOnlyList<EtcdMember> suspects, CancellationToken cancellationToken)
    {
        CauseChecks? first = await QueryAsync(member, suspects, cancellationToken);
        if (first is null || !first.Pod.HasKubeletJustFailed)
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
            List<HostQuery> queries = [];
            if (suspects.Count > 0)
            {
                queries.Add(HostFirewall.ZoneQuery(member));
            }

            queries.AddRange(CauseChecks.Queries(subject, isSuspect));
            HostAnswer answer = await session.QueryAsync([.. queries], cancellationToken, mayFail: true);
            var hostClock = ClockSample.Of(sent, clock.GetUtcNow(), answer.Values("clock"));
            var host = new CauseChecks(subject, isSuspect, answer, hostClock) { IsAddingMember = IsAddingMember };

            // An unreadable answer must throw here, where it costs only this host's results.
            host.FindCauses();
            if (host.Pod.ImageQuery is { } image && await hosts.TryQueryAsync(member, image, QueryTime, cancellationToken) is { } imageId)
            {
                host.Pod.HasImage = imageId.Length > 0;
            }

            return host;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            _failures[member.Address] = e is EtcdHaException ? e.Message : "no answer in time";
            return null;
        }
    }

    private NamedEndpoint[] NamesToCheck(CauseChecks[] withAddress)
    {
        List<NamedEndpoint> names = [];

        // A healthy member that does not run on its host has moved, and then the topology is outdated, not the name.
        foreach (CauseChecks host in withAddress.Where(host => host.IsSuspect || host.Symptoms.IsRunning))
        {
            foreach (NamedEndpoint name in NamedEndpoint.Of(topology, host.Member))
            {
                names.Add(name with { HostAddresses = host.Addresses, IsListening = IsListening(host, name.Port) });
            }
        }

        names.AddRange(Replacements.Concat(Unreachable).SelectMany(member => NamedEndpoint.Of(topology, member)));
        return [.. names.Where(name => name.IsRequired)];
    }

    /// <summary>Lets one host connect to its peers and look up their names. Null if there is nothing to test, or no answer.</summary>
    private async Task<Probe?> ProbeAsync(
        CauseChecks from, CauseChecks[] withAddress, NamedEndpoint[] names, CancellationToken cancellationToken)
    {
        // Two healthy members have shown that their ports are open, but not that their names are right: etcd keeps its connections.
        List<(CauseChecks To, ReachableEndpoint Endpoint)> targets = [];
        foreach (CauseChecks to in withAddress.Where(to => to != from && (to.IsSuspect || from.IsSuspect)))
        {
            targets.Add((to, EndpointOf(to, to.Member.EffectivePeerPort(topology))));
            targets.Add((to, EndpointOf(to, to.Member.EffectiveClientPort(topology))));
        }

        NamedEndpoint[] peerNames = [.. names.Where(name => name.Member != from.Member)];
        if (targets.Count == 0 && peerNames.Length == 0)
        {
            return null;
        }

        int? processId = NameCheck.ProcessOf(from.Symptoms.Etcd);
        string lookups = NameCheck.Script(peerNames, from.Member.Name, processId);
        string script = ReachabilityCheck.Script(targets.Select(target => (target.To.Member, target.Endpoint.Port)), lookups);
        if (await TryRunAsync(from, script, cancellationToken) is not { } answer)
        {
            return null;
        }

        IEnumerable<CheckResult> results = ReachabilityCheck.Evaluate(answer, from.Member, targets.Select(target => target.Endpoint));
        IEnumerable<Link> links = targets.Zip(results, (target, result) => new Link(from, target.To, target.Endpoint, result)
        {
            IsPeerPort = target.Endpoint.Port == target.To.Member.EffectivePeerPort(topology),
            IsRefused = ReachabilityCheck.IsRefused(answer, target.Endpoint),
            ShowsFirewall = ReachabilityCheck.ShowsFirewall(answer, target.Endpoint),
        });
        return new(from, [.. links], new NameAnswer(from.Member.Name, answer, processId));
    }

    // An etcd that keeps crashing listens only for a moment. A refused connection after its exit is no sign of a firewall.
    private async Task<Link[]> DropRefusalsAfterExitAsync(Link[] links, CancellationToken cancellationToken)
    {
        CauseChecks[] refusing = [.. links.Where(link => link.IsRefused && !link.IsOpen).Select(link => link.To).Distinct()];
        bool[] stillRuns = await Task.WhenAll(refusing.Select(host => StillRunsAsync(host, cancellationToken)));
        List<Link> kept = [.. links];
        foreach ((CauseChecks host, bool runs) in refusing.Zip(stillRuns))
        {
            if (!runs)
            {
                kept.RemoveAll(link => link.IsRefused && link.To == host);
            }
        }

        return [.. kept];
    }

    /// <summary>Checks whether the etcd processes of the host's first answer still exist. False if that is unknown.</summary>
    private async Task<bool> StillRunsAsync(CauseChecks host, CancellationToken cancellationToken)
    {
        string script = string.Concat(host.Symptoms.Etcd.Own.Select(etcd => $"[ -d /proc/{etcd.Id} ] || echo 'etcd-exited|'\n"));
        if (script.Length == 0)
        {
            return false;
        }

        HostAnswer? answer = await TryRunAsync(host, script, cancellationToken);
        return answer is not null && answer.Value("etcd-exited") is null;
    }

    private Task<HostAnswer?> TryRunAsync(CauseChecks host, string script, CancellationToken cancellationToken)
        => hosts.TryQueryAsync(host.Member, new HostQuery<HostAnswer>(script, answer => answer), QueryTime, cancellationToken);

    private HostCause? FindWrongName(NamedEndpoint name, CauseChecks[] withAddress, Probe[] probes)
    {
        CheckResult result = NameCheck.Evaluate(name, [.. probes.Select(probe => probe.Names)]);
        if (result.Severity != EtcdCheckSeverity.Error)
        {
            return null;
        }

        // The DNS record of a dead host may have been changed or deleted on purpose, so it does not explain why a member is down.
        if (Unreachable.Contains(name.Member))
        {
            Message remedy = Message.Join([$"Skip this step if the host of {name.Member} is gone.", result.Remedy]);
            return new(DnsNameWrong, name.Member, result.Finding, Effect.ChangesHost | Effect.ConnectsMembers, remedy);
        }

        // An etcd that does not run has another cause, unless it is the one that cannot find its peers.
        IEnumerable<CauseChecks> runningOwner = withAddress.Where(host => host.Member == name.Member && host.Symptoms.IsRunning);
        IEnumerable<CauseChecks> misled = probes.Where(probe => probe.Names.StateOf(name) == NameState.Wrong).Select(probe => probe.From);
        List<string> stopped = [.. runningOwner.Concat(misled).Where(MayBeDownForNetwork).Select(host => host.Member.Name)];
        if (Replacements.Contains(name.Member))
        {
            stopped.Add(name.Member.Name);
        }

        // A replacement has the new address, but the cause is reported for the topology's member.
        EtcdMember member = topology.Members.First(one => one.Name == name.Member.Name);
        return new(DnsNameWrong, member, result.Finding, Effect.ChangesHost | Effect.ConnectsMembers, result.Remedy)
        {
            Stops = [.. stopped.Distinct()],
        };
    }

    private static bool MayBeDownForNetwork(CauseChecks host) => host.IsSuspect && !EtcdLog.ReportsDataLoss(host.Symptoms.LastErrors);

    private static bool IsListening(CauseChecks host, int port)
        => ListeningSocket.Read(host.Answer).Any(socket => socket.ConflictsWith(IPAddress.Parse(host.Member.Address), port));

    private static ReachableEndpoint EndpointOf(CauseChecks host, int port)
        => new(host.Member, port, IsListening(host, port)) { Firewall = host.Firewall };

    private IEnumerable<HostCause> FindBlockedPorts(Link[] links)
    {
        Link[] failed = [.. links.Where(link => link.Result.Severity == EtcdCheckSeverity.Error && IsNeeded(link))];
        CauseChecks? isolated = FindIsolatedHost(failed);
        foreach (IGrouping<CauseChecks, Link> group in failed.GroupBy(link => isolated ?? link.To).OrderBy(group => group.Key.Member.Name))
        {
            Link[] blocked = [.. group];
            yield return DescribeBlockedPorts(group.Key, blocked, links) with { Stops = MembersStoppedBy(blocked) };
        }
    }

    // The members do not need each other's client port. It matters to a node that joins, and if etcd runs but does not answer.
    private bool IsNeeded(Link link)
    {
        bool runsWithoutAnswer = link.To.IsSuspect && link.To.Symptoms.IsRunning;
        return link.IsPeerPort || runsWithoutAnswer || Joining.Contains(link.From.Member);
    }

    /// <summary>
    /// Returns the suspect that is at one end of every failed connection, if those lead to several hosts. The fault is then that member's,
    /// because healthy members have shown that their ports are open.
    /// </summary>
    private CauseChecks? FindIsolatedHost(Link[] failed)
    {
        IEnumerable<CauseChecks> sources = failed.Select(link => link.From).Distinct();
        CauseChecks[] inEveryFailure = [.. sources.Where(host => failed.All(link => link.Involves(host)))];
        int targetCount = failed.DistinctBy(link => link.To).Count();
        if (inEveryFailure.Length != 1 || targetCount < 2)
        {
            return null;
        }

        CauseChecks candidate = inEveryFailure[0];
        return candidate.IsSuspect && !Joining.Contains(candidate.Member) ? candidate : null;
    }

    /// <param name="host">The host that has the fault. It is at one end of each blocked link.</param>
    private static HostCause DescribeBlockedPorts(CauseChecks host, Link[] blocked, Link[] tested)
    {
        Link first = blocked[0];
        bool hasNoRoute = first.Result.Value is null;
        if (hasNoRoute || !blocked.Any(link => link.ShowsFirewall))
        {
            // The check's commands are for the host that was connected to.
            bool areCommandsForHost = !hasNoRoute && first.To == host;
            HostCause cause = Cause($"from {first.From.Member}, {first.Result.Finding}", first.Result.Remedy);
            return areCommandsForHost ? cause with { Commands = first.Result.Commands } : cause;
        }

        string ports = string.Join(" and ", blocked.Select(link => link.PortName).Distinct());
        string allowOutgoing =
            $"Remove the rules on {host.Member}, or in the network, that drop its own connections to that port or the answers.";
        Link[] incoming = [.. blocked.Where(link => link.To == host)];
        if (incoming.Length == 0)
        {
            return Cause($"a firewall blocks its connections to {ports} of the other members", allowOutgoing);
        }

        int[] portNumbers = [.. blocked.Select(link => link.Endpoint.Port).Distinct()];
        (string allowIncoming, CommandLine[] commands) = host.Firewall!.Open(host.Member, portNumbers);
        if (incoming.Length < blocked.Length)
        {
            return Cause($"a firewall blocks {ports} in both directions", $"{allowOutgoing} {allowIncoming}", commands);
        }

        CauseChecks[] blockedSources = [.. incoming.Select(link => link.From).Distinct()];
        bool blocksAllSources = tested.Where(link => link.To == host).All(link => blockedSources.Contains(link.From));
        string sources = blocksAllSources ? "the other members" : string.Join(", ", incoming.Select(link => link.From.Member).Distinct());
        return Cause($"a firewall blocks connections from {sources} to {ports}", allowIncoming, commands);

        HostCause Cause(string evidence, Message remedy, params CommandLine[] opening)
            => new(PortBlocked, host.Member, evidence, Effect.ChangesHost | Effect.ConnectsMembers, remedy, opening);
    }

    // A closed peer port affects both ends of the connection, and a closed client port only the member that has it.
    private static string[] MembersStoppedBy(Link[] blocked)
    {
        List<CauseChecks> affected = [];
        foreach (Link link in blocked)
        {
            if (link.IsPeerPort)
            {
                affected.Add(link.From);
            }

            affected.Add(link.To);
        }

        return [.. affected.Where(MayBeDownForNetwork).Select(host => host.Member.Name).Distinct()];
    }

    private static IEnumerable<HostCause> FindWrongClocks(CauseChecks[] inspected)
    {
        if (!inspected.Any(host => host.IsSuspect))
        {
            yield break;
        }

        foreach (var (host, results) in inspected.Zip(ClockCheck.Evaluate([.. inspected.Select(host => host.Clock)])))
        {
            // A wrong clock alone does not stop etcd. It does if the certificates seem not yet valid, or expired.
            bool rejectsCertificates = host.IsClockOutsideValidity();
            CheckResult? failed = results.FirstOrDefault(
                result => result.Severity == EtcdCheckSeverity.Error || (rejectsCertificates && result.Target.Length > 0));
            if (failed is null)
            {
                continue;
            }

            string consequence = rejectsCertificates ? ", so the host takes valid certificates for invalid" : "";
            HostCause cause = new(
                ClockWrong, host.Member, failed.Finding + consequence,
                Effect.ChangesHost | Effect.ConnectsMembers, "Synchronize the clock, and check the result.",
                ShellSteps.Sudo(Effect.ChangesHost, "timedatectl set-ntp true", "timedatectl"));
            yield return rejectsCertificates && host.IsSuspect ? cause with { Stops = [host.Member.Name] } : cause;
        }
    }

    private static HostCause? FindRejectedCertificate(CauseChecks host, CauseChecks[] inspected)
    {
        if (!host.IsSuspect)
        {
            return null;
        }

        CauseChecks[] peers = [.. inspected.Where(peer => peer != host)];
        List<(EtcdMember Peer, string Error)> rejections = [];
        foreach (CauseChecks peer in peers)
        {
            // An expired certificate has its own finding.
            string? error = peer.Symptoms.RejectionOf(host.Addresses);
            if (error is not null && !error.Contains("has expired", StringComparison.Ordinal))
            {
                rejections.Add((peer.Member, error));
            }
        }

        if (rejections.Count == 0)
        {
            return null;
        }

        IEnumerable<string> otherAddresses = host.Addresses.Except([host.Member.Address]);
        return new HostCause(
            PeerCertificateRejected, host.Member,
            $"its peer certificate is rejected by {string.Join(", ", rejections.Select(one => one.Peer))}: {rejections[0].Error}",
            Effect.ReplacesKeys | Effect.ConnectsMembers,
            $"Issue a peer certificate for {host.Member} that the cluster's CA signs, with the host's address as a SAN.")
        {
            Stops = [host.Member.Name],
            NewAddress = otherAddresses.FirstOrDefault(IsRejected),
        };

        bool IsRejected(string source) => peers.Any(peer => peer.Symptoms.RejectionOf([source]) is not null);
    }

    /// <summary>What one host has found out about its connections to the others, and about their DNS names.</summary>
    private sealed record Probe(CauseChecks From, IReadOnlyList<Link> Links, NameAnswer Names);

    /// <summary>An attempt to connect from one host to one port of another.</summary>
    private sealed record Link(CauseChecks From, CauseChecks To, ReachableEndpoint Endpoint, CheckResult Result)
    {
        public bool IsPeerPort { get; init; }

        public bool IsRefused { get; init; }

        public bool ShowsFirewall { get; init; }

        /// <summary>A refusal is no fault of the network if nothing listens on the port.</summary>
        public bool IsOpen => Result.Severity == EtcdCheckSeverity.Passed || (IsRefused && Endpoint.IsListening == false);

        public string PortName => $"TCP {Endpoint.Port} ({(IsPeerPort ? "peer" : "client")} port)";

        public bool Involves(CauseChecks host) => From == host || To == host;
    }
}
