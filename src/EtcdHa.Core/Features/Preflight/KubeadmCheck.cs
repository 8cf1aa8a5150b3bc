using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>kubeadm on the host: only <c>-Generator Kubeadm</c> needs it, and then of the topology's minor version.</summary>
internal sealed class KubeadmCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject) => new("""
        if command -v kubeadm >/dev/null; then printf 'kubeadm|%s\n' "$(timeout 10 kubeadm version -o short 2>/dev/null)"; fi
        """);

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Kubeadm;
        const string Remedy = "Leave -Generator Kubeadm out, or install kubeadm of the topology's version: "
            + "another one may write another manifest or refuse the configuration.";
        bool isNeeded = subject.Options.Generator == EtcdManifestGenerator.Kubeadm;
        string? version = answer.Value("kubeadm");
        string desired = subject.Topology.KubernetesVersion;
        string other = $"{(version is "" ? "of an unknown version" : version)}, the topology's is {desired}";
        yield return version is null && isNeeded
            ? CheckResult.Of(Kind, new EtcdHostException(EtcdError.KubeadmMissing, subject.HostName), subject.HostName)
            : version is null ? Inform(Kind, "not on the host; the manifest is written without it")
            : KubeletRelease.Read(version) is { } release && release == KubeletRelease.Read(desired) ? Pass(Kind, version, version)
            : (isNeeded ? Warn(Kind, other, Remedy) : Inform(Kind, other)) with { Value = version };
    }
}
