using EtcdHa.Core.Cluster.Causes;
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
/// Explains why an API server does not work. It names the faults of its pod, and the first broken link: --etcd-servers, the connection,
/// or a certificate.
/// </summary>
internal sealed class ApiServerFailure(StatusFacts facts, ControlPlaneCheck host, ApiServerFacts server)
{
    private const string Down = "the API server does not work";

    // kubeadm's startup probe ends an API server that has not become ready after about four minutes.
    private static readonly TimeSpan LongestFailedStart = TimeSpan.FromMinutes(5);

    private readonly ApiServerAdvice _steps = new(facts, host, server);

    private ApiServerAnswers Answers => host.Answers!;

    private static TimeSpan RecoveryTime => RecentLogFindings.LongestRetry;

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

    private EtcdFindingSeverity Severity => ApiServerVerdict.IsInUse(facts) ? Warning : Critical;

    public Finding ExplainFailure()
        => FindBrokenLink() ?? FindKnownCause() ?? FindRecovery() ?? FindMissingPermissions() ?? ReportUnknownCause();

    public IEnumerable<Finding> FindMissingManifest()
    {
        bool isStoppedByRestore = host.Stopped.Contains(StoppedControlPlane.ForExternalRestore);
        if (server.Exists || isStoppedByRestore || !IsApiServerExpected())
        {
            yield break;
        }

        Proposal putBack = _steps.OnHost(
            $"Find the control plane's manifests, and move them back to {EtcdTopology.DefaultManifestDirectory}.",
            ShellSteps.Sudo(Effect.Reads, FileSearch.Command("kube-*.yaml*")));
        yield return ReportCause($"{ApiServerFacts.Path} does not exist", putBack with { Effects = Effect.StartsControlPlane });
    }

    public Finding ReportPodFault(PodFault fault)
    {
        Proposal step = _steps.OnHost(fault.Remedy, fault.Commands) with { Effects = fault.Effects | Effect.StartsControlPlane };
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

    public string DescribeExpired() => $"certificates have expired ({string.Join(", ", Answers.Expired)})";

    // Before kubeadm init, and before the host joins, no API server is expected. The data may still name a host that has left.
    private bool IsApiServerExpected()
    {
        bool isJoinedNode = host.Member is { } member && facts.HostOf(member)?.Node?.HasAdminConfig == true;
        if (facts.HasQuorum && isJoinedNode)
        {
            return true;
        }

        bool isJoinedListedHost = host.IsListed && host.HasAdminConfig;
        return facts.Kubernetes.OrNull?.HasData == true && (isJoinedListedHost || !ApiServerVerdict.IsInUse(facts));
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
        if (!ApiServerVerdict.HasTwoManifests(server))
        {
            return null;
        }

        string copy = server.OtherManifest!;
        CommandLine[] move =
            ShellSteps.Sudo(Effect.StopsApiServer | Effect.StartsControlPlane, $"mv -b -- {PosixShell.Word(copy)} {KubeadmNode.Folder}/");
        return ReportCause(
            $"the kubelet may run {copy} instead of its manifest",
            _steps.OnHost("Move that file out of the folder.", [.. move, ShellSteps.RestartKubelet]));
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
            $"the API server does not work: --etcd-servers has no member, and {ApiServerVerdict.EndpointsOf(host)} does not lead to "
                + $"this cluster ({result})",
            _steps.Redirect(), Proposals.Manual(Effect.ChangesHost, "Repair the load balancer.").If(Questions.EndpointIsLoadBalancer))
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
                Answers.WrongNames.Select(ApiServerAdvice.CorrectName));
        }

        // The error for a healthy member says the most, because that member is known to listen.
        ApiServerEndpoint shown = Answers.Endpoints.MaxBy(endpoint => endpoint.Member is { } member && facts.IsHealthy(member))!;
        return ReportCause(
            $"its host cannot connect to any endpoint ({shown.Url}: {shown.Error})",
            Proposals.Manual(
                Effect.ChangesHost,
                $"Allow connections from {host.Host} to {ApiServerVerdict.EndpointsOf(host)}. etcd must listen there, and its server "
                    + "certificate must have that name or address as a SAN."));
    }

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

    private Finding? FindExpiredCertificates()
        => Answers.Expired.Count == 0 ? null : ReportCause(DescribeExpired(), _steps.RenewCertificates());

    private Finding? FindKnownCause()
    {
        if (ApiServerVerdict.FaultsOf(host).FirstOrDefault() is { } fault)
        {
            return ReportNotReady($"{Down}: {Answers.Problem}", _steps.ReadLog()) with { CausedBy = fault.Id };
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
            wait, _steps.Start().If(Questions.ApiServerStaysDown));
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
            _steps.Restart().If(Questions.DataWasReplaced),
            Proposals.Manual(
                Effect.ChangesObjects, "Check its role binding. " + Runbooks.See(ApiServerNotReady, "admin.conf has no permissions")));
    }

    private Finding ReportUnknownCause()
    {
        Proposal start = _steps.Start() with { Sequel = "An API server needs up to a minute to start." };
        if (Pod.Uptime is null && Pod.LastRun?.EndedAgo > EtcdUptime)
        {
            return ReportNotReady(
                $"{Down}: it exited before etcd returned, and the kubelet has not started it again", start, _steps.ReadLog());
        }

        string log = QuoteLog();
        if (log.Length > 0)
        {
            start = start with { Description = "Remove any cause that the log names and that still exists. " + start.Description };
        }

        string ruledOut = Pod.RuledOut.Count > 0 ? $". Ruled out: {string.Join(", ", Pod.RuledOut)}" : "";
        string evidence = $"{Down}, although no fault was found on its path to etcd: {Answers.Problem}{log}{ruledOut}";
        return ReportNotReady(evidence, start, _steps.ReadLog());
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
}
