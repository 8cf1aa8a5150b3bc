using System.Text;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>
/// Diagnoses whether Kubernetes can use a healthy etcd. For an API server that does not work, it names the faults of its pod, and
/// the first broken link: --etcd-servers, the connection, or a certificate.
/// </summary>
internal sealed class ApiServerFindings(StatusFacts facts, ControlPlaneCheck host, ApiServerFacts server)
{
    private const string Down = "the API server does not work";

    // kubeadm's startup probe ends an API server that has not become ready after about four minutes.
    private static readonly TimeSpan LongestFailedStart = TimeSpan.FromMinutes(5);

    private static TimeSpan RecoveryTime => RecentLogFindings.LongestRetry;

    private ApiServerAnswers Answers => host.Answers!;

    private ApiServerPod Pod => Answers.Pod;

    /// <summary>
    /// The longest time for which any of the API server's members has had its present leader; <see cref="TimeSpan.MaxValue"/> if no log
    /// shows that.
    /// </summary>
    private TimeSpan EtcdUptime
    {
        get
        {
            IEnumerable<ExaminedHost> serving = facts.OwnHosts.Where(own => facts.IsHealthy(own.Member) && MayUse(own.Member));
            return serving.Select(UptimeOf).DefaultIfEmpty(TimeSpan.MaxValue).Max();

            // An endpoint without a member may be a load balancer in front of any of them.
            bool MayUse(EtcdMember member) => Answers.Endpoints.Any(endpoint => endpoint.Member is null || endpoint.Member == member);

            static TimeSpan UptimeOf(ExaminedHost own)
                => own.RecentLog.OrNull?.Of(LogEventKind.Ready, LogEventKind.Election).FirstOrDefault()?.Age ?? TimeSpan.MaxValue;
        }
    }

    /// <summary>The last container, if it has exited soon after its start, although etcd was there all the time.</summary>
    private PodRun? FailedStart
    {
        get
        {
            if (Pod.LastRun is not { } run)
            {
                return null;
            }

            bool hadEtcd = run.StartedAgo < EtcdUptime;
            TimeSpan duration = run.StartedAgo - run.EndedAgo;
            return hadEtcd && duration < LongestFailedStart ? run : null;
        }
    }

    private string Endpoints => string.Join(", ", Answers.Endpoints.Select(endpoint => endpoint.Url));

    private EtcdFindingSeverity Severity => IsInUse(facts) ? Warning : Critical;

    public static IEnumerable<Finding> Find(StatusFacts facts)
    {
        List<Finding> findings = [];
        foreach (ControlPlaneCheck host in facts.ControlPlane)
        {
            if (host.ApiServer is { } server && host.Failure is null)
            {
                findings.AddRange(new ApiServerFindings(facts, host, server).DiagnoseHost());
            }
        }

        bool hasFault = findings.Exists(finding => finding.Severity >= Warning || finding.Id == CheckFailed)
            || facts.ControlPlane.Any(host => host.Failure is not null || host.Stopped.Contains(StoppedControlPlane.ForExternalRestore));
        if (facts.Kubernetes is Failed(var error) && !AccessFindings.IsAuthError(error))
        {
            findings.Add(new(CheckFailed, NotChecked, null, $"the API servers' leases were not read: {error}"));
        }

        if (FindUncheckedApiServers(facts, hasFault) is { } notChecked)
        {
            findings.Add(notChecked);
        }

        return findings;
    }

    /// <summary>Returns one text for each API server, such as <c>infra0: ready</c>.</summary>
    public static IEnumerable<string> DescribeStates(StatusFacts facts)
        => facts.ControlPlane.Where(host => host.ApiServer?.Exists == true).Select(host => $"{host.Host}: {DescribeState(host)}");

    /// <summary>Reports the objects that an API server cannot read. A wrong encryption key looks exactly like damage.</summary>
    public static IEnumerable<Finding> FindUnreadableObjects(StatusFacts facts)
    {
        bool isHeld = facts.ControlPlane.Any(host => host.Stopped.Contains(StoppedControlPlane.Held));
        ControlPlaneCheck[] failing = [.. facts.ControlPlane.Where(host => host.Objects?.Unreadable.Count > 0)];
        if (failing.Length > 0)
        {
            yield return ReportUnreadableObjects(facts, failing, isHeld);
        }
        else if (BestHostForObjects(facts.ControlPlane) is { } host && host.Objects!.UnlistableTypes!.Count > 0)
        {
            // An extension API server or a conversion webhook may get its Pods only after the end of the hold.
            const string Task = "Run kubectl get for that type to see the error. Check the encryption keys and conversion webhooks.";
            yield return new(
                ObjectsUnreadable, isHeld ? Info : Warning, host.Host, $"{host.Objects.Problem}, but no damaged value was found",
                Proposals.Manual(Effect.Reads, Task));
        }
    }

    /// <summary>Returns the faults of an API server's pod that are reported.</summary>
    public static IEnumerable<PodFault> FaultsOf(ControlPlaneCheck host)
    {
        // With two manifests, the checks may have read the one that the kubelet does not use.
        if (host.Answers is not { } answers || HasTwoManifests(host.ApiServer))
        {
            return [];
        }

        // The steps for the expired certificate also start the kubelet.
        bool hasKubeletExpired = answers.Expired.Contains(KubeadmNode.KubeletName);
        return hasKubeletExpired ? answers.Pod.Faults.Where(fault => fault.Id != KubeletDown) : answers.Pod.Faults;
    }

    /// <summary>Of the hosts that have listed the objects, returns the one that can read the most; null if none has.</summary>
    public static ControlPlaneCheck? BestHostForObjects(IEnumerable<ControlPlaneCheck> hosts)
        => hosts.Where(host => host.Objects?.UnlistableTypes is not null).MinBy(host => host.Objects!.Unreadable.Count);

    private static bool HasTwoManifests(ApiServerFacts? server) => server?.Manifest is not null && server.OtherManifest is not null;

    private static string DescribeState(ControlPlaneCheck host)
    {
        if (host.Answers?.IsCacheAhead == true)
        {
            return "stale";
        }

        if (host.Answers?.Works is { } works)
        {
            return works ? "ready" : "not ready";
        }

        return host.ApiServer!.Processes.Count > 0 ? "unknown" : "not ready";
    }

    private static Finding ReportUnreadableObjects(StatusFacts facts, ControlPlaneCheck[] failing, bool isHeld)
    {
        ObjectKey[] keys = [.. failing.SelectMany(host => host.Objects!.Unreadable).Distinct()];
        ObjectKey[] damaged = [.. keys.Where(key => isHeld && IsDamaged(facts, key))];
        Proposal compare = Proposals.Manual(
            Effect.Reads,
            "Compare the file in --encryption-provider-config on all control plane hosts. Each needs every key that has been used. "
                + "Replace no key, and delete no object. See \"kubectl cannot list one resource type\" in about_EtcdHa_Troubleshooting.");
        return new(
            ObjectsUnreadable, Critical, null,
            $"the API server cannot read {string.Join("; ", keys.Select(key => DescribeKey(facts, key)))}",
            compare.When(damaged.Length < keys.Length), DeleteKeys(facts, damaged))
        {
            Members = [.. failing.Select(host => host.Host)],
            IsCause = true,
            Runbook = isHeld ? null : Runbooks.For(ApiServerNotReady, facts.Topology),
        };
    }

    private static bool IsDamaged(StatusFacts facts, ObjectKey objectKey)
    {
        // An API server that was not queried may be the one that has the encryption key.
        if (facts.UnlistedApiServers.Count > 0)
        {
            return false;
        }

        IEnumerable<ControlPlaneCheck> withApiServer = facts.ControlPlane.Where(host => host.ApiServer?.Exists != false);
        return withApiServer.All(host => host.Objects?.UnreadableDespiteEncryptionKey.Contains(objectKey) == true);
    }

    private static string DescribeKey(StatusFacts facts, ObjectKey key)
    {
        string[] readers = [.. facts.ControlPlane.Where(host => host.Objects?.Readable.Contains(key) == true).Select(host => host.Host)];
        return readers.Length == 0 ? key.Text : $"{key.Text}, which is intact and readable on {string.Join(", ", readers)}";
    }

    // The API server cannot delete what it cannot read, so the commands use etcd's gateway.
    private static Proposal DeleteKeys(StatusFacts facts, ObjectKey[] keys)
    {
        EtcdMember member = facts.View.Endpoint ?? facts.Topology.Members[0];
        List<string> commands = [];
        foreach (ObjectKey key in keys)
        {
            string request = $$"""{"key":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(key.Text))}}"}""";
            commands.Add(ShellSteps.Request(facts.Topology, member, "kv/deleterange", request));
        }

        string loss = $"{string.Join(", ", keys.AsEnumerable())}, unless you have an older backup or the manifests";
        return Proposals.Shell(Effect.DeletesKeys, "Delete the damaged values from etcd.", [member], commands)
            .When(keys.Length > 0)
            .Discarding(loss, Questions.HasEarlierKeys);
    }

    /// <summary>Checks whether any API server is working with this cluster.</summary>
    private static bool IsInUse(StatusFacts facts)
    {
        if (facts.ControlPlane.Any(host => host.Answers?.Works == true && host.Answers.UsesCluster))
        {
            return true;
        }

        // A lease outlives its API server by up to 15 seconds, so it counts only where no answer contradicts it.
        IEnumerable<string> failing = facts.ControlPlane.Where(host => host.Answers?.Works == false || host.ApiServer?.Exists == false)
            .SelectMany(host => host.Addresses);
        return facts.Kubernetes.OrNull?.Leases.Except(failing).Any() == true;
    }

    /// <param name="hasFault">Whether another finding explains why no API server works.</param>
    private static Finding? FindUncheckedApiServers(StatusFacts facts, bool hasFault)
    {
        IReadOnlyList<string> unlisted = facts.UnlistedApiServers;
        string claim = $"etcd's data names {(unlisted.Count == 1 ? "an API server" : "API servers")} at {string.Join(", ", unlisted)} "
            + "(unverified), which the topology does not list";
        Proposal list = AddControlPlane(facts.Topology, unlisted);

        // A missing lease is no fault by itself: the data may be a copy, and an API server can be configured to keep no lease.
        bool isUnused = facts.Kubernetes.OrNull?.HasData == true && !IsInUse(facts) && !facts.Topology.HasNoControlPlane();
        if (isUnused && !hasFault)
        {
            const string NoLease = "Kubernetes has used this etcd, but no API server has written its lease in the last 15 seconds";
            string evidence = unlisted.Count > 0 ? $"{NoLease}. {claim}" : NoLease;
            Proposal declareUnused = Proposals.Manual(Effect.Reads, "Write 'controlPlane: []' in the topology file.");
            return new(CheckFailed, NotChecked, null, evidence, list, declareUnused.If(Questions.ClusterIsCopy));
        }

        if (unlisted.Count == 0)
        {
            return null;
        }

        if (facts.Kubernetes.OrNull?.WithoutKubeadmSince is not null && facts.ControlPlane.All(host => host.SetUpAt is null))
        {
            const string Doubt = "the cluster may have started again empty, because the ConfigMap kubeadm-config is missing. "
                + "Only a control plane host shows whether kubeadm had created it";
            return new(CheckFailed, NotChecked, null, $"{Doubt}. {claim}", list);
        }

        return isUnused ? new(CheckFailed, NotChecked, null, claim, list) : new(LocalStateStale, Info, null, claim, list);
    }

    private static Proposal AddControlPlane(EtcdTopology topology, IReadOnlyList<string> addresses)
    {
        if (addresses.Count == 0)
        {
            var host = new Placeholder("control plane host");
            return Proposals.AddControlPlane("List your control plane hosts, so that EtcdHa checks them.", host)
                .If(Questions.ShouldUseCluster.About("Kubernetes"));
        }

        // Where the members are reached by name, ssh_config and known_hosts usually have no entry for an address.
        bool usesNames = topology.Members.Any(member => member.IsReachedByName());
        string hint = usesNames ? " Replace the address with the name that you use with ssh." : "";
        if (addresses.Count == 1)
        {
            return Proposals.AddControlPlane("List it, so that EtcdHa logs in there and checks it." + hint, addresses[0])
                .If(Questions.IsControlPlaneHost.About(addresses[0]));
        }

        return Proposals.AddControlPlane("List them, so that EtcdHa logs in there and checks them." + hint, addresses)
            .If(Questions.IsControlPlaneHost.About($"each of {string.Join(", ", addresses)}"));
    }

    private IEnumerable<Finding> DiagnoseHost()
    {
        if (host.Answers is null)
        {
            return FindMissingManifest();
        }

        if (Answers.IsCacheAhead)
        {
            return [ReportStaleCache()];
        }

        if (Answers.Works == false)
        {
            return [.. FaultsOf(host).Select(ReportPodFault), ExplainFailure()];
        }

        if (Answers.Works is null && (Answers.HasTimedOut || !IsInUse(facts)))
        {
            Proposal check = Proposals.Manual(Effect.Reads, $"Check the load on {host.Host}, and try kubectl there.");
            string evidence = $"it is unknown whether the API server works: {Answers.Problem}";
            return [new(CheckFailed, NotChecked, host.Host, evidence, check.As(EtcdActionKind.Inspect))];
        }

        // The API server works, or nothing shows otherwise while Kubernetes uses the cluster.
        return [.. DiagnoseEndpoints(), .. Answers.WrongNames.Select(ReportWrongName)];
    }

    private Finding ExplainFailure()
        => FindBrokenLink() ?? FindKnownCause() ?? FindRecovery() ?? FindMissingPermissions() ?? ReportUnknownCause();

    private IEnumerable<Finding> FindMissingManifest()
    {
        bool isStoppedByRestore = host.Stopped.Contains(StoppedControlPlane.ForExternalRestore);
        if (server.Exists || isStoppedByRestore || !IsApiServerExpected())
        {
            yield break;
        }

        Proposal putBack = OnHost(
            $"Find the control plane's manifests, and move them back to {EtcdTopology.DefaultManifestDirectory}.",
            ShellSteps.Sudo(Effect.Reads, FileSearch.Command("kube-*.yaml*")));
        yield return ReportCause($"{ApiServerFacts.Path} does not exist", putBack with { Effects = Effect.StartsControlPlane });
    }

    // Before kubeadm init, and before the host joins, no API server is expected. The data may still name a host that has left.
    private bool IsApiServerExpected()
    {
        bool isJoinedNode = host.Member is { } member && facts.HostOf(member)?.Node?.HasAdminConfig == true;
        if (facts.HasQuorum && isJoinedNode)
        {
            return true;
        }

        bool isJoinedListedHost = host.IsListed && host.HasAdminConfig;
        return facts.Kubernetes.OrNull?.HasData == true && (isJoinedListedHost || !IsInUse(facts));
    }

    private IEnumerable<Finding> DiagnoseEndpoints()
    {
        if (!Answers.UsesCluster)
        {
            yield return ReportOtherEndpoints();
            yield break;
        }

        var others = Answers.Endpoints.Where(endpoint => endpoint.IsOfCluster != true).Select(endpoint => endpoint.Url).ToList();
        if (others.Count > 0)
        {
            yield return new(
                ApiServerEndpointsWrong, Info, host.Host,
                $"--etcd-servers has endpoints that are not members: {string.Join(", ", others)}");
        }

        if (Answers.EndpointError is { } error)
        {
            yield return ReportFailedKubectl(error);
        }

        if (!host.IsListed)
        {
            yield return new(
                LocalStateStale, Info, host.Host, "this API server uses the cluster, but renewals and restores would leave it out",
                Proposals.AddControlPlane(host));
        }

        // Here, a problem is the reason why it is unknown whether the API server works.
        if (Answers.Problem.Length > 0)
        {
            yield return new(CheckSkipped, NotChecked, host.Host, $"no request was sent to the API server: {Answers.Problem}");
        }
    }

    private Finding ReportFailedKubectl(string error)
    {
        string evidence = $"the API server works, but kubectl with admin.conf does not: {error}";
        Proposal check = Proposals.Manual(
            Effect.Reads,
            $"Check {KubeadmNode.Folder}/admin.conf on {host.Host}, and the load balancer, virtual IP address or DNS name of its server.");
        if (Answers.Expired.Count == 0)
        {
            return new(ApiServerNotReady, Warning, host.Host, evidence, check);
        }

        return new(ApiServerNotReady, Warning, host.Host, $"{evidence}. Also, {DescribeExpired()}", RenewCertificates(), check);
    }

    // The endpoints may be a proxy with its own certificates, and this cluster may hold only some resources, such as events.
    private Finding ReportOtherEndpoints()
    {
        bool hasNoLease = facts.Kubernetes.OrNull is { } use && !host.IsAmong(use.Leases);
        bool isOther = ApiServerEndpoint.UseOf(Answers.Endpoints, worksWithoutCluster: hasNoLease) == EtcdUse.OtherCluster;
        if (!isOther || server.Manifest?["etcd-servers-overrides"] is not null)
        {
            return new(CheckSkipped, NotChecked, host.Host, $"it was not verified that {Endpoints} leads to this cluster");
        }

        string evidence = $"the API server works, but uses another etcd ({Endpoints})";
        bool isExpected = host.IsListed && facts.Kubernetes.OrNull?.HasData == true && facts.Claims.Migration is null;
        if (!isExpected)
        {
            return new(ApiServerEndpointsWrong, Info, host.Host, evidence);
        }

        return new(
            ApiServerEndpointsWrong, Warning, host.Host, evidence,
            Proposals.Manual(Effect.Reads, $"Remove {host.Host} from controlPlane in the topology file.")
                .If(Questions.OtherEtcdIsCurrent),
            Redirect());
    }

    private Finding ReportStaleCache()
    {
        Proposal restart = Restart() with
        {
            Sequel = "Then restart the kubelet on every other node, and the controllers that run as Pods. They have caches too.",
        };
        List<Proposal> steps = [facts.Commands.IfPresentDataIsWanted(restart)];

        // If the cluster needs a rollback, the finding about its data has the restores.
        if (!facts.NeedsRollback)
        {
            steps.AddRange(RestoreAdvice.Propose(facts));
        }

        return new(
            ApiServerCacheStale, Critical, host.Host,
            $"etcd has gone back in time: it is at revision {Answers.EtcdRevision}, but the API server's cache is at "
                + $"{Answers.CacheRevision}. Lists and watches show objects that no longer exist, and lack new ones",
            steps);
    }

    private Finding ReportPodFault(PodFault fault)
    {
        Proposal step = OnHost(fault.Remedy, fault.Commands) with { Effects = fault.Effects | Effect.StartsControlPlane };
        if (fault.Commands.Count == 0)
        {
            step = step with { Instructions = Message.Empty };
        }
        else if (fault.Id == PortInUse)
        {
            step = step.If(Questions.ProgramIsUnwanted);
        }

        return new(fault.Id, Severity, host.Host, fault.Evidence, step) { IsCause = true };
    }

    private Finding? FindBrokenLink()
    {
        // An API server that answers has reached etcd.
        if (Answers.IsForbidden)
        {
            return null;
        }

        // Without a process or a valid manifest, its endpoints and files are unknown.
        if (server.Processes.Count == 0 && server.Manifest is null)
        {
            return null;
        }

        return FindOtherManifest()
            ?? FindWrongEndpoints()
            ?? FindFailedConnection()
            ?? FindExpiredCertificates()
            ?? FindInvalidCertificate();
    }

    private Finding? FindOtherManifest()
    {
        if (!HasTwoManifests(server))
        {
            return null;
        }

        string copy = server.OtherManifest!;
        CommandLine[] move =
            ShellSteps.Sudo(Effect.StopsApiServer | Effect.StartsControlPlane, $"mv -b -- {PosixShell.Word(copy)} {KubeadmNode.Folder}/");
        return ReportCause(
            $"the kubelet may run {copy} instead of its manifest",
            OnHost("Move that file out of the folder.", [.. move, ShellSteps.RestartKubelet]));
    }

    private Finding? FindWrongEndpoints()
    {
        bool areAllUntested = Answers.Endpoints.All(endpoint => endpoint.Error is null && endpoint.IsOfCluster is null);
        if (Answers.UsesCluster || areAllUntested)
        {
            return null;
        }

        string result = Answers.Endpoints.Select(endpoint => endpoint.Error).FirstOrDefault(e => e is not null) ?? "another etcd answers";
        return new(
            ApiServerEndpointsWrong, Severity, host.Host,
            $"the API server does not work: --etcd-servers has no member, and {Endpoints} does not lead to this cluster ({result})",
            Redirect(), Proposals.Manual(Effect.ChangesHost, "Repair the load balancer.").If(Questions.EndpointIsLoadBalancer))
        {
            IsCause = true,
        };
    }

    private Finding? FindFailedConnection()
    {
        if (Answers.Endpoints.Count == 0 || Answers.Endpoints.Any(endpoint => endpoint.Error is null))
        {
            return null;
        }

        if (Answers.WrongNames.Count > 0)
        {
            return ReportCause(
                $"its host cannot connect to any endpoint. {string.Join(". ", Answers.WrongNames.Select(name => name.Finding))}",
                Answers.WrongNames.Select(CorrectName));
        }

        // The error for a healthy member says the most, because that member is known to listen.
        ApiServerEndpoint shown = Answers.Endpoints.MaxBy(endpoint => endpoint.Member is { } member && facts.IsHealthy(member))!;
        return ReportCause(
            $"its host cannot connect to any endpoint ({shown.Url}: {shown.Error})",
            Proposals.Manual(
                Effect.ChangesHost,
                $"Allow connections from {host.Host} to {Endpoints}. etcd must listen there, and its server "
                    + "certificate must have that name or address as a SAN."));
    }

    private Finding ReportWrongName(CheckResult name)
        => new(DnsNameWrong, Warning, host.Host, $"the API server cannot use one endpoint: {name.Finding}", CorrectName(name));

    private static Proposal CorrectName(CheckResult name)
        => Proposals.Manual(Effect.ChangesHost, name.Remedy + " An API server sees a change of /etc/hosts only after its next start.");

    private Finding? FindInvalidCertificate()
    {
        if (HasOtherCa())
        {
            Proposal replace = CertificateAdvice.FixApiServer(facts, host, EtcdCertificateState.WrongCa);
            if (replace.Cmdlet is { } cmdlet)
            {
                string target = host.Member?.Address ?? host.Host;
                replace = replace with { Cmdlet = cmdlet with { Arguments = [("SshTarget", target), ("ReplaceCa", true)] } };
            }

            return ReportCause("its --etcd-cafile is not the CA of this cluster", Proposals.IfControlPlane(host, replace));
        }

        foreach (EtcdCertificateStatus file in host.Certificates)
        {
            foreach (var problem in file.Findings)
            {
                if (CertificateAdvice.PreventsConnection(problem.State))
                {
                    return ReportCause($"{file.Path}: {problem.Text}", CertificateAdvice.FixApiServer(facts, host, problem.State));
                }
            }
        }

        return null;
    }

    private bool HasOtherCa()
    {
        if (host.Ca?.Document is null || !facts.Members.Any())
        {
            return false;
        }

        return facts.Members.All(member => member.Ca?.Overlaps(host.Ca) == false);
    }

    private Finding? FindExpiredCertificates() => Answers.Expired.Count == 0 ? null : ReportCause(DescribeExpired(), RenewCertificates());

    private string DescribeExpired() => $"certificates have expired ({string.Join(", ", Answers.Expired)})";

    private Proposal RenewCertificates()
        => OnHost("Renew all of kubeadm's certificates, and restart the control plane.", KubeadmInstructions.RenewAll);

    private Finding? FindKnownCause()
    {
        if (FaultsOf(host).FirstOrDefault() is { } fault)
        {
            return ReportNotReady($"{Down}: {Answers.Problem}", ReadLog()) with { CausedBy = fault.Id };
        }

        if (facts.View.Alarms.Any())
        {
            return ReportNotReady($"{Down}: {Answers.Problem}{QuoteLog()}") with { CausedBy = AlarmActive };
        }

        if (host.Objects?.Unreadable.Count > 0)
        {
            return ReportNotReady($"{Down}: {Answers.Problem}{QuoteLog()}") with { CausedBy = ObjectsUnreadable };
        }

        return null;
    }

    // In a crash loop, the process is always new. After a change of the manifest, the previous process may still be shutting down.
    private Finding? FindRecovery()
    {
        (TimeSpan Age, string Text)[] events =
        [
            (EtcdUptime, "etcd returned"),
            (Pod.Uptime ?? TimeSpan.MaxValue, "it started"),
            (Pod.ManifestAge ?? TimeSpan.MaxValue, "its manifest was written"),
        ];
        (TimeSpan age, string since) = events.MinBy(one => one.Age);
        if (age >= RecoveryTime || FailedStart is not null)
        {
            return null;
        }

        string seconds = Plural.Of((long)Math.Max(1, age.TotalSeconds), "second");
        Proposal wait = Proposals.Manual(Effect.Reads, "Wait, and then check the status again. The API server can need two minutes.");
        return ReportNotReady(
            $"the API server is probably still recovering, because {since} only {seconds} ago. So far, it does not work: {Answers.Problem}",
            wait, Start().If(Questions.ApiServerStaysDown));
    }

    private Finding? FindMissingPermissions()
    {
        // A new API server refuses requests until it has read the role bindings.
        if (!Answers.IsForbidden || Pod.Uptime < RecoveryTime)
        {
            return null;
        }

        return ReportNotReady(
            $"the API server answers, but admin.conf has no permissions: {Answers.Problem}",
            Restart().If(Questions.DataWasReplaced),
            Proposals.Manual(
                Effect.ChangesObjects, "Check its role binding. " + Runbooks.See(ApiServerNotReady, "admin.conf has no permissions")));
    }

    private Finding ReportUnknownCause()
    {
        Proposal start = Start() with { Sequel = "An API server needs up to a minute to start." };
        if (Pod.Uptime is null && Pod.LastRun?.EndedAgo > EtcdUptime)
        {
            return ReportNotReady($"{Down}: it exited before etcd returned, and the kubelet has not started it again", start, ReadLog());
        }

        string log = QuoteLog();
        if (log.Length > 0)
        {
            start = start with { Description = "Remove any cause that the log names and that still exists. " + start.Description };
        }

        string ruledOut = Pod.RuledOut.Count > 0 ? $". Ruled out: {string.Join(", ", Pod.RuledOut)}" : "";
        string evidence = $"{Down}, although no fault was found on its path to etcd: {Answers.Problem}{log}{ruledOut}";
        return ReportNotReady(evidence, start, ReadLog());
    }

    private string QuoteLog()
    {
        string log = Pod.LastErrors.Length > 0 ? $". Its log: {Pod.LastErrors}" : "";
        bool isRunning = Pod.Uptime is not null;
        if (isRunning && FailedStart is { } run && run.LastErrors.Length > 0)
        {
            log += $". It also exited soon after its previous start: {run.LastErrors}";
        }

        return log;
    }

    private Finding ReportNotReady(string evidence, params IEnumerable<Proposal> steps)
        => new(ApiServerNotReady, Severity, host.Host, evidence, steps);

    private Finding ReportCause(string reason, params IEnumerable<Proposal> steps)
        => ReportNotReady($"{Down}: {reason}", steps) with { IsCause = true };

    private Proposal Start()
    {
        if (server.Processes.Count > 0)
        {
            return Restart();
        }

        return OnHost("End the kubelet's delay between restarts.", ShellSteps.RestartKubelet) with { Effects = Effect.StartsControlPlane };
    }

    private Proposal Redirect()
    {
        string byHand = $"First correct the endpoints. {Runbooks.See(ApiServerEndpointsWrong, "Correct --etcd-servers by hand")}";
        Proposal step = facts.Topology.ManagedBy == EtcdManager.EtcdHa
            ? facts.Commands.OnControlPlane(host, facts.Commands.UpdateApiServers().With("AllowOtherCluster", true))
            : OnHost(byHand, ShellSteps.RestartKubelet);
        bool hasOtherEtcd = Answers.Works == true || Answers.Endpoints.Any(endpoint => endpoint.IsOfCluster == false);
        if (hasOtherEtcd)
        {
            step = step.Discarding(
                $"access to all objects that only the etcd at {Endpoints} has",
                Questions.KubernetesNeedsThisData.About(facts.PresentData));
        }

        return Proposals.IfControlPlane(host, step with { Effects = Effect.StartsControlPlane });
    }

    private Proposal Restart() => OnHost("Restart the control plane.", KubeadmInstructions.RestartControlPlane);

    private Proposal ReadLog()
    {
        CommandLine[] commands = ShellSteps.Sudo(
            Effect.Reads, ShellSteps.Shell("tail -n 20 /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log || :"),
            "journalctl -u kubelet -n 20 --no-pager");
        return OnHost("Read the logs of the API server and the kubelet.", commands).As(EtcdActionKind.Inspect)
            .If(Questions.ApiServerStaysDown);
    }

    private Proposal OnHost(Message description, params IEnumerable<CommandLine> commands)
        => Proposals.Shell(description, [host], commands);
}
