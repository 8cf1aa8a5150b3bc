using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks the container runtime that the kubelet will use, and that both use the same cgroup driver.</summary>
internal sealed class RuntimeCheck : IHostCheck
{
    // The flag --cgroup-driver overrides the configuration file, so its value is printed last, and the last value is used.
    public HostQuery Query(CheckSubject subject) => new HostQuery($$"""
        for file in {{PosixShell.Join(KubeletOptions.GuideConfigPath, subject.Kubelet.ConfigPath)}}; do
            if [ -f "$file" ]; then sed -n 's/^cgroupDriver: *"\{0,1\}\([a-z]*\).*/kubelet-driver|\1/p' "$file"; fi
        done
        drop_in={{PosixShell.Quote(subject.Kubelet.DropInPath)}}
        if [ -f "$drop_in" ]; then sed -n 's/.*--cgroup-driver=\([a-z]*\).*/kubelet-driver|\1/p' "$drop_in"; fi
        """.ReplaceLineEndings("\n")) { Needs = [KubeletFacts.Query] };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        if (facts.Runtimes.Count == 0)
        {
            return [Error(
                EtcdHostCheckKind.ContainerRuntime, "no container runtime socket was found, so the kubelet cannot start etcd",
                "Install and start containerd or CRI-O, or Docker with cri-dockerd.")];
        }

        try
        {
            KubeletSettings settings = KubeletSettingsResolver.Decide(
                subject.HostName, subject.Kubelet, facts.Version, subject.Topology.KubernetesVersion, facts.Runtimes);
            ObservedRuntime? runtime = facts.Runtimes.FirstOrDefault(r => r.Runtime == settings.Runtime);
            return OfSettings(settings, runtime, answer.Values("kubelet-driver").LastOrDefault());
        }
        catch (EtcdHostException e)
        {
            EtcdHostCheckKind kind = e.Id switch
            {
                EtcdError.CgroupDriverMismatch => EtcdHostCheckKind.CgroupDriver,
                EtcdError.KubeletSettingUnsupported or EtcdError.KubeletFlagRemoved or EtcdError.KubeletFieldUnsupported
                    => EtcdHostCheckKind.Kubelet,
                _ => EtcdHostCheckKind.ContainerRuntime,
            };
            return [CheckResult.Of(kind, e, subject.HostName)];
        }
    }

    private static IEnumerable<CheckResult> OfSettings(KubeletSettings settings, ObservedRuntime? runtime, string? configured)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.ContainerRuntime;
        const EtcdHostCheckKind Driver = EtcdHostCheckKind.CgroupDriver;
        foreach (string warning in settings.Warnings)
        {
            yield return Warn(
                Kind, warning.TrimEnd('.'),
                "Check the host's container runtime, or set kubelet.containerRuntimeEndpoint in the topology.");
        }

        if (runtime is null)
        {
            yield break;
        }

        string version = runtime.Version is null ? "" : " " + runtime.Version;
        yield return Pass(Kind, $"{runtime.Runtime}{version} at {runtime.Endpoint}", runtime.Runtime.ToString());
        bool isReported = runtime.ReportsDriver && settings.Release >= KubeletRelease.WithDriverFromRuntime;
        if (runtime.CgroupDriver is not { } driver)
        {
            yield break;
        }

        if (configured == driver)
        {
            yield return Pass(Driver, $"the kubelet and the runtime both use the {driver} cgroup driver", driver);
        }
        else if (configured is null || isReported)
        {
            yield return Pass(Driver, $"the container runtime uses the {driver} cgroup driver, and the kubelet will use the same", driver);
        }
        else
        {
            CheckResult error = Error(
                Driver, $"the kubelet is configured for the {configured} cgroup driver, but {runtime.Runtime} uses {driver}",
                $"Install-EtcdKubeletService switches the kubelet to the {driver} cgroup driver. "
                    + $"Or select the {configured} driver in {runtime.DriverSetting} and restart the container runtime.");
            yield return error with { Value = driver, ErrorId = nameof(EtcdError.CgroupDriverMismatch) };
        }
    }
}
