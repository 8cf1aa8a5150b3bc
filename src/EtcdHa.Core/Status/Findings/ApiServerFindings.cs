using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses whether Kubernetes can use a healthy etcd.</summary>
internal sealed class ApiServerFindings(StatusFacts facts, ControlPlaneCheck host, ApiServerFacts server)
{
    private readonly ApiServerAdvice _steps = new(facts, host, server);
    private readonly ApiServerFailure _failure = new(facts, host, server);

    private ApiServerAnswers Answers => host.Answers!;

    public static IEnumerable<Finding> Find(StatusFacts facts)
    {
        List<Finding> findings = [];
        foreach (ControlPlaneCheck host in facts.ControlPlane)
        {
            if (host.ApiServer is { } server && host.Failure is null)
            {
                ApiServerFindings rules = new(facts, host, server);
                findings.AddRange([.. rules.DiagnoseHost(), .. rules.FindSingleEndpoint()]);
            }
        }

        bool hasFault = findings.Exists(finding => finding.Severity >= Warning || finding.Id == CheckFailed)
            || facts.ControlPlane.Any(host => host.Failure is not null || host.Stopped.Contains(StoppedControlPlane.ForExternalRestore));
        if (facts.Kubernetes is Failed(var error) && !EtcdAuth.IsDenial(error))
        {
            findings.Add(new(CheckFailed, NotChecked, null, $"the API servers' leases were not read: {error}"));
        }

        if (FindUncheckedApiServers(facts, hasFault) is { } notChecked)
        {
            findings.Add(notChecked);
        }

        return findings;
    }

    /// <param name="hasFault">Whether another finding explains why no API server works.</param>
    private static Finding? FindUncheckedApiServers(StatusFacts facts, bool hasFault)
    {
        IReadOnlyList<string> unlisted = facts.UnlistedApiServers;
        string claim = $"etcd's data names {(unlisted.Count == 1 ? "an API server" : "API servers")} at {string.Join(", ", unlisted)} "
            + "(unverified), which the topology does not list";
        Proposal list = AddControlPlane(facts.Topology, unlisted);

        // A missing lease is no fault by itself: the data may be a copy, and an API server can be configured to keep no lease.
        bool isUnused = facts.Kubernetes.OrNull?.HasData == true && !ApiServerVerdict.IsInUse(facts) && !facts.Topology.HasNoControlPlane();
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
            return _failure.FindMissingManifest();
        }

        if (Answers.IsCacheAhead)
        {
            return [ReportStaleCache()];
        }

        if (Answers.Works == false)
        {
            return [.. ApiServerVerdict.FaultsOf(host).Select(_failure.ReportPodFault), _failure.ExplainFailure()];
        }

        if (Answers.Works is null && (Answers.HasTimedOut || !ApiServerVerdict.IsInUse(facts)))
        {
            Proposal check = Proposals.Manual(Effect.Reads, $"Check the load on {host.Host}, and try kubectl there.");
            string evidence = $"it is unknown whether the API server works: {Answers.Problem}";
            return [new(CheckFailed, NotChecked, host.Host, evidence, check.As(EtcdActionKind.Inspect))];
        }

        // The API server works, or nothing shows otherwise while Kubernetes uses the cluster.
        return [.. DiagnoseEndpoints(), .. Answers.WrongNames.Select(ReportWrongName)];
    }

    // A restore to one member leaves the API servers like this. One that shares its host with the member fails with it anyway.
    private IEnumerable<Finding> FindSingleEndpoint()
    {
        EtcdTopology topology = facts.Topology;
        EtcdMember? only = topology.Members.FirstOrDefault(member => server.Servers.SequenceEqual([member.ClientUrl(topology)]));
        bool hasOthers = topology is { ManagedBy: EtcdManager.EtcdHa, Members.Count: > 1 } && facts.HasQuorum;
        if (only is not null && hasOthers && !host.Addresses.Contains(only.Address))
        {
            yield return new(
                ApiServerEndpointsWrong, Warning, host.Host, $"--etcd-servers has only {only}, so the API server fails with that member",
                facts.Commands.OnControlPlane(host, facts.Commands.UpdateApiServers()));
        }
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

        return new(
            ApiServerNotReady, Warning, host.Host, $"{evidence}. Also, {_failure.DescribeExpired()}", _steps.RenewCertificates(), check);
    }

    // The endpoints may be a proxy with its own certificates, and this cluster may hold only some resources, such as events.
    private Finding ReportOtherEndpoints()
    {
        bool hasNoLease = facts.Kubernetes.OrNull is { } use && !host.IsAmong(use.Leases);
        bool isOther = ApiServerEndpoint.UseOf(Answers.Endpoints, worksWithoutCluster: hasNoLease) == EtcdUse.OtherCluster;
        if (!isOther || server.Manifest?["etcd-servers-overrides"] is not null)
        {
            return new(
                CheckSkipped, NotChecked, host.Host,
                $"it was not verified that {ApiServerVerdict.EndpointsOf(host)} leads to this cluster");
        }

        string evidence = $"the API server works, but uses another etcd ({ApiServerVerdict.EndpointsOf(host)})";
        bool isExpected = host.IsListed && facts.Kubernetes.OrNull?.HasData == true && facts.Claims.Migration is null;
        if (!isExpected)
        {
            return new(ApiServerEndpointsWrong, Info, host.Host, evidence);
        }

        return new(
            ApiServerEndpointsWrong, Warning, host.Host, evidence,
            Proposals.Manual(Effect.Reads, $"Remove {host.Host} from controlPlane in the topology file.")
                .If(Questions.OtherEtcdIsCurrent),
            _steps.Redirect());
    }

    private Finding ReportStaleCache()
    {
        Proposal restart = _steps.Restart() with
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

    private Finding ReportWrongName(CheckResult name) => new(
        DnsNameWrong, Warning, host.Host, $"the API server cannot use one endpoint: {name.Finding}", ApiServerAdvice.CorrectName(name));
}
