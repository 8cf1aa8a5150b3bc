using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Tests.Status.Diagnosis.Casebook;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// The cases of the <see cref="Casebook"/> with an everyday fault of a host. The model supplies the cluster. The causes come from the
/// module's own search, which runs on <see cref="RecordedAnswers"/>. To add a case, add its fault to tests/Lab/record-causes.
/// </summary>
internal static class CauseCases
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Exited = Up with { Pod = Pod.Exited };

    public static IReadOnlyList<CauseCase> Recorded { get; } =
    [
        new("stopped kubelet", KubeletDown, OneDown),
        new("crashing kubelet", KubeletDown, OneDown),
        new("swap", SwapEnabled, OneDown),
        new("stopped runtime", RuntimeDown, OneDown),
        new("missing image", ImageNotPulled, OneEdited),
        new("invalid manifest", ManifestInvalid, OneEdited),
        new("conflicting flags", ManifestInvalid, OneEdited),
        new("pod not started", PodNotStarted, OneDown),
        new("port in use", PortInUse, OneDown),
        new("missing address", AddressMissing, OneDown),
        new("full disk", DiskSpaceLow, OneDown),
        new("read-only file system", DiskReadOnly, OneDown),
        new("out of memory", OutOfMemory, OneDown),
        new("wrong clock", ClockWrong, OneCutOff),
        new("closed peer port on all hosts", PortBlocked, WithoutLeader),
        new("rejected peer certificate and no CA key", PeerCertificateRejected, () => WithoutCaKey(OneCutOff())),
        new("data of another user", DataOwnerWrong, () => Service(External(Exited))),
        new("cgroup driver", CgroupDriverMismatch, () => Stacked(Up)),
        new("failing liveness probe", EtcdStoppedByKubelet, () => Stacked(Exited)),
        new("image older than the data", EtcdOlderThanData, RolledBack),
        new("joining node listens on the first node's address", ManifestInvalid, Joining),
    ];

    public static IReadOnlyDictionary<string, Func<StatusFacts>> All { get; } = new Dictionary<string, Func<StatusFacts>>
    {
        ["cause: a second manifest"] = ()
            => WithLastHost(
                OneDown(), host
                    => host with { OtherEtcdManifests = [new("/etc/kubernetes/manifests/etcd.yaml.bak", host.Etcd.Manifest!)] }),
    }.Concat(Recorded.ToDictionary(one => $"cause: {one.Name}", one => (Func<StatusFacts>)(() => Replay(one)))).ToDictionary();

    private static StatusFacts OneDown() => External(Up, Up, Exited);

    private static StatusFacts OneEdited() => WithLastHost(OneDown(), host => host with { HasExitedWithEditedManifest = true });

    private static StatusFacts RolledBack() => Stacked(Exited).WithHosts(host => host with
    {
        Database = host.Summary with { Minor = 5 },
        Etcd = WithManifest(host.Etcd, "3.5.16-0", "3.4.23-0") with { All = [], Own = [] },
    });

    private static StatusFacts Joining() => Stacked(Up, Exited with { Role = Role.Learner, Data = Data.Empty });

    private static StatusFacts WithoutCaKey(StatusFacts facts) => facts with { Staged = facts.Staged with { HasCaKey = false } };

    private static StatusFacts Service(StatusFacts facts)
        => facts with { Topology = facts.Topology with { ManagedBy = EtcdManager.Systemd } };

    // etcd runs on the last host, but does not answer.
    private static StatusFacts OneCutOff() => WithLastHost(OneDown(), _ => Healthy.Hosts[^1]);

    private static StatusFacts WithoutLeader()
    {
        StatusFacts facts = WithHealth(Healthy, row => row with { Healthy = false, HasQuorum = false, LeaderId = null });
        IEnumerable<EtcdQuorumMember> members = facts.Quorum.Members
            .Select(m => m with { IsLeader = false, ServingState = EtcdServingState.NotServing, Reason = "no leader" });
        EtcdQuorum quorum = facts.Quorum with { Members = [.. members] };
        return facts.With(facts.View with { Quorum = quorum, Leader = null }) with { Comparison = new NotRequested() };
    }

    private static StatusFacts Replay(CauseCase one)
    {
        StatusFacts facts = one.Cluster();
        var answers = RecordedAnswers.Load(one.Recording);
        FoundCauses found = answers.Replay(facts);
        return facts.WithHosts(host => found.ExaminationOf(host.Member) is null ? host : WithSymptoms(host)) with { Causes = found };

        ExaminedHost WithSymptoms(ExaminedHost host)
        {
            HostSymptoms symptoms = answers.ChecksOf(facts.Topology, host.Member, host.Member.Address).Symptoms;
            HostEtcd etcd = host.Etcd with { IsKubeletRunning = symptoms.Etcd.IsKubeletRunning };
            return host with { Etcd = etcd, LogErrors = symptoms.LastErrors };
        }
    }
}

/// <param name="Name">The name in the casebook.</param>
/// <param name="Cause">What the search must find.</param>
/// <param name="Cluster">The facts before the search.</param>
internal sealed record CauseCase(string Name, EtcdFindingId Cause, Func<StatusFacts> Cluster)
{
    /// <summary>The name of the file, and of the fault in tests/Lab/record-causes.</summary>
    public string Recording => Name.Replace("'", "", StringComparison.Ordinal).Replace(' ', '-').ToLowerInvariant();
}
