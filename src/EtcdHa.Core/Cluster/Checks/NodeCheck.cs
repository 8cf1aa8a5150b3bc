using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks the host's cgroup version and its name, which becomes part of the etcd pod's name.</summary>
internal sealed class NodeCheck : IHostCheck
{
    public bool AppliesTo(HostKind kind) => kind.HasStaticPod;

    public HostQuery Query(CheckSubject subject) => KubeletFacts.Query;

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        var unmet = KubeletRequirements.Unmet(subject, subject.Kubelet, facts).ToDictionary();
        CheckResult Result(EtcdHostCheckKind kind, CheckResult passed)
            => unmet.TryGetValue(kind, out EtcdHostException? error) ? Of(kind, error, subject.HostName) : passed;
        yield return Result(
            EtcdHostCheckKind.NodeName,
            facts.HostName is { } name ? Pass(EtcdHostCheckKind.NodeName, name, name) : Unknown(EtcdHostCheckKind.NodeName, "its name"));
        yield return Result(
            EtcdHostCheckKind.CgroupVersion,
            facts.CgroupVersion is { } version ? Pass(EtcdHostCheckKind.CgroupVersion, $"cgroup {version}", version)
                : Unknown(EtcdHostCheckKind.CgroupVersion, "its cgroup version"));
    }
}
