using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks that kubeadm is installed on the host and has the topology's Kubernetes minor version. kubeadm is needed only if the operator
/// specifies <c>-Generator Kubeadm</c>.
/// </summary>
internal sealed class KubeadmCheck : IHostCheck
{
    public bool AppliesTo(HostKind kind) => kind == HostKind.Dedicated;

    public HostQuery Query(CheckSubject subject) => new("""
        if command -v kubeadm >/dev/null; then printf 'kubeadm|%s\n' "$(timeout 10 kubeadm version -o short 2>/dev/null)"; fi
        """);

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Kubeadm;
        const string Remedy = "Omit -Generator Kubeadm, or install the kubeadm version that matches the topology. "
            + "A different kubeadm version may generate a different manifest or reject the kubeadm configuration.";
        bool isNeeded = subject.Options.Generator == EtcdManifestGenerator.Kubeadm;
        string? version = answer.Value("kubeadm");
        string desired = subject.Topology.KubernetesVersion;
        if (version is null)
        {
            yield return isNeeded
                ? CheckResult.Of(Kind, new EtcdHostException(EtcdError.KubeadmNotFound, subject.HostName), subject.HostName)
                : Inform(Kind, "not installed; EtcdHa generates the manifest without kubeadm");
        }
        else if (KubeletRelease.Read(version) is { } release && release == KubeletRelease.Read(desired))
        {
            yield return Pass(Kind, version, version);
        }
        else
        {
            string mismatch = $"{(version is "" ? "unknown version" : version)}, but the topology specifies {desired}";
            CheckResult result = isNeeded ? Warn(Kind, mismatch, Remedy) : Inform(Kind, mismatch);
            yield return result with { Value = version };
        }
    }
}
