using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CgroupDriverCommands;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks the container runtime that the kubelet will use, and that both use the same cgroup driver.</summary>
internal sealed class RuntimeCheck : IApiServerCheck
{
    // The word is part of the runtime's endpoint.
    private static readonly (string Word, string Unit)[] Services =
        [("containerd", "containerd.service"), ("crio", "crio.service"), ("docker", "docker.service")];

    private static readonly HostQuery Facts = new("")
    {
        Needs = [KubeletFacts.Query, KubeletInUse.Query],
        Items = [.. Services.Select(service => new UnitItem(service.Unit, [], ""))],
    };

    public bool AppliesTo(HostKind kind) => kind.HasStaticPod;

    // A node's etcd can be healthy for minutes between two restarts, so its cgroup driver is always compared.
    public bool RunsInCauseSearch(HostKind kind, bool isSuspect) => isSuspect || kind == HostKind.KubernetesNode;

    public HostQuery Query(CheckSubject subject) => Facts;

    public HostQuery QueryForApiServer(int port) => Facts;

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
        => Evaluate(answer, subject.Kind == HostKind.Dedicated ? subject : null);

    public IEnumerable<CheckResult> EvaluateForApiServer(int port, HostAnswer answer) => Evaluate(answer, dedicated: null);

    /// <param name="dedicated">Null for a Kubernetes node, about whose kubelet the topology says nothing.</param>
    public static IEnumerable<CheckResult> Evaluate(HostAnswer answer, CheckSubject? dedicated)
    {
        KubeletFacts facts = answer.Of(KubeletFacts.Query);
        KubeletInUse? kubelet = answer.Of(KubeletInUse.Query);
        if (StoppedService(kubelet, facts, answer) is { } unit)
        {
            CheckResult error = Error(
                EtcdHostCheckKind.ContainerRuntime,
                $"the container runtime is not running ({unit} is {answer.State.Units[unit].ActiveState})",
                $"Start the runtime. If it exits again, read 'journalctl -u {unit}'.");
            string[] unmask = answer.State.Units[unit].LoadState == "masked" ? [$"systemctl unmask {unit}"] : [];
            return [error with { Commands = ShellSteps.Sudo(Effect.MayStartPod, [.. unmask, $"systemctl enable --now {unit}"]) }];
        }

        if (facts.Runtimes.Count == 0)
        {
            return [Error(
                EtcdHostCheckKind.ContainerRuntime, "no container runtime socket was found, so the kubelet cannot start etcd",
                "Install and start containerd or CRI-O, or Docker with cri-dockerd.")];
        }

        if (dedicated is not { } subject)
        {
            return CheckNode(facts, kubelet, answer);
        }

        try
        {
            KubeletSettings settings = KubeletSettingsResolver.Decide(
                subject.HostName, subject.Kubelet, facts.Version, subject.Topology.KubernetesVersion, facts.Runtimes);
            ObservedRuntime? runtime = facts.Runtimes.FirstOrDefault(r => r.Runtime == settings.Runtime);
            return
            [
                .. settings.Warnings.Select(warning => Warn(
                    EtcdHostCheckKind.ContainerRuntime, warning.TrimEnd('.'),
                    "Check the host's container runtime, or set kubelet.containerRuntimeEndpoint in the topology.")),
                .. runtime is null ? [] : CheckRuntime(isDedicated: true, runtime, settings.Release, kubelet, answer),
            ];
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

    // A service that is started through its socket is inactive until its first use.
    private static string? StoppedService(KubeletInUse? kubelet, KubeletFacts facts, HostAnswer answer)
    {
        (string Word, string Unit)[] installed =
        [
            .. Services.Where(service => answer.State.Units[service.Unit].LoadState is "loaded" or "masked"
                && kubelet?.Endpoint?.Contains(service.Word, StringComparison.Ordinal) != false),
        ];
        bool isAnyUp = installed.Any(service => answer.State.Units[service.Unit].ActiveState == "active")
            || (installed is [("docker", _)] && facts.Runtimes.Count > 0);
        return isAnyUp ? null : installed.Select(service => service.Unit).FirstOrDefault();
    }

    private static IEnumerable<CheckResult> CheckNode(KubeletFacts facts, KubeletInUse? kubelet, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.ContainerRuntime;
        KubeletRelease? release = KubeletRelease.Read(facts.Version ?? "");
        ObservedRuntime? runtime = kubelet?.Endpoint is { } endpoint
            ? facts.Runtimes.FirstOrDefault(found => found.IsAt(endpoint))
            : facts.Runtimes.FirstOrDefault(found => found.Runtime == EtcdContainerRuntime.Docker && release?.Minor < 24)
                ?? facts.Runtimes[0];
        return runtime switch
        {
            null => [Unknown(Kind, $"a runtime at {TerminalText.Line(kubelet!.Endpoint!)}")],
            { ServesCri: false } =>
            [
                Error(
                    Kind, "containerd's CRI plugin is disabled or fails to load, so the kubelet cannot start pods",
                    "Enable the plugin. If the file sets systemd_cgroup, remove that setting too.") with
                {
                    Commands = ShellSteps.Sudo(
                        Effect.MayStartPod, $"sed -i.bak -E '/^\\s*disabled_plugins/s/\"[a-z0-9.]*cri\",?//' {ContainerdFile}",
                        RestartContainerd),
                },
            ],
            _ => CheckRuntime(isDedicated: false, runtime, release, kubelet, answer),
        };
    }

    private static IEnumerable<CheckResult> CheckRuntime(
        bool isDedicated, ObservedRuntime runtime, KubeletRelease? release, KubeletInUse? kubelet, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.CgroupDriver;
        string version = runtime.Version is null ? "" : " " + runtime.Version;
        yield return Pass(
            EtcdHostCheckKind.ContainerRuntime, $"{runtime.Runtime}{version} at {runtime.Endpoint}", runtime.Runtime.ToString());
        bool isReported = runtime.ReportsDriver && release >= KubeletRelease.WithDriverFromRuntime;
        bool willBeConfigured = kubelet is null && isDedicated && !answer.State.Units[MemberItems.KubeletUnit].IsRunning;
        if (runtime.CgroupDriver is not { } driver)
        {
            yield break;
        }

        if (kubelet?.CgroupDriver == driver)
        {
            yield return Pass(Kind, $"the kubelet and the runtime both use the {driver} cgroup driver", driver);
        }
        else if (willBeConfigured || isReported)
        {
            yield return Pass(Kind, $"the container runtime uses the {driver} cgroup driver, and the kubelet will use the same", driver);
        }
        else if (kubelet is null)
        {
            yield return Unknown(Kind, "the kubelet's cgroup driver");
        }
        else
        {
            string[] commands = CgroupDriverCommands.For(runtime, kubelet, answer.Values("containerd-config"));
            string remedy = isDedicated
                ? $"Run Install-EtcdKubeletService to switch the kubelet to the {driver} cgroup driver. "
                    + $"Or select the {kubelet.CgroupDriver} driver in {runtime.DriverSetting} and restart the container runtime."
                : "Give both the same driver, in a file that kubeadm upgrade keeps.";
            CheckResult error = Error(
                Kind, $"the kubelet is configured for the {kubelet.CgroupDriver} cgroup driver, but {runtime.Runtime} uses {driver}",
                remedy);
            yield return error with
            {
                Value = driver,
                ErrorId = nameof(EtcdError.CgroupDriverMismatch),
                Commands = isDedicated ? [] : ShellSteps.Sudo(Effect.RestartsEtcd, commands),
            };
        }
    }
}
