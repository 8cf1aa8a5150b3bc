using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Host.PrintedCommands.ShellSteps;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Cluster.Causes;

/// <summary>The faults that can keep any static pod down. Each method returns null if the host lacks its fault. Performs no I/O.</summary>
/// <param name="host">The host's name in a sentence.</param>
internal sealed class PodChecks(string host, PodSymptoms symptoms, CheckResult[] results, HostAnswer answer)
{
    /// <summary>How long to wait before a second query, if <see cref="HasKubeletJustFailed"/>.</summary>
    public static readonly TimeSpan KubeletStartTime = TimeSpan.FromSeconds(2);

    private static readonly OrderedDictionary<EtcdHostCheckKind, string> Subjects = new()
    {
        [EtcdHostCheckKind.Address] = "the address",
        [EtcdHostCheckKind.Port] = "a port in use",
        [EtcdHostCheckKind.ContainerRuntime] = "the container runtime",
        [EtcdHostCheckKind.CgroupDriver] = "the cgroup driver",
        [EtcdHostCheckKind.Swap] = "swap",
        [EtcdHostCheckKind.DataAccess] = "a read-only disk, the owner of the data",
    };

    /// <summary>Whether the pod is meant to run here, and does not.</summary>
    public required bool IsDown { get; init; }

    /// <summary>The name of the host's Node; null if it has none, or if the name is unknown.</summary>
    public string? NodeName { get; init; }

    /// <summary>Replaces <see cref="Settings"/>; null if kubeadm has written the manifest.</summary>
    public string? OwnSettings { get; init; }

    /// <summary>Where the operator corrects the pod's image and flags.</summary>
    public string Settings => OwnSettings ?? $"{Pod.ManifestPath} on {host}, and in kubeadm's configuration if that has it too";

    /// <summary>The effect of such a correction.</summary>
    public Effect Correction { get; init; } = Effect.CorrectsSettings;

    public CommandLine Start { get; init; } = RestartKubelet;

    /// <summary>The cmdlet that pulls the pod's image; null if there is none.</summary>
    public CommandLine? Pull { get; init; }

    /// <summary>Whether the runtime has the image of <see cref="ImageQuery"/>; null if unknown.</summary>
    public bool? HasImage { get; set; }

    /// <summary>Looks for the manifest's image, if the kubelet should have started the pod from it, and has not; otherwise null.</summary>
    public HostQuery<string?>? ImageQuery
    {
        get
        {
            // A tool waits for a stopped runtime until its own timeout.
            if (!IsDown || !IsKubeletRunning || Image is not { } image || FindStoppedRuntime() is not null)
            {
                return null;
            }

            bool mayLackImage = symptoms.LastLine is null || symptoms.PullError(image) is not null;
            return mayLackImage ? ImagePuller.ToolOf(answer.Of(KubeletFacts.Query))?.Query(image) : null;
        }
    }

    /// <summary>Whether the kubelet runs, but perhaps only for the moment before its next failure.</summary>
    public bool HasKubeletJustFailed => IsDown && IsKubeletRunning && symptoms.KubeletLogs("Failed with result");

    /// <summary>What the host checks have found to be in order, such as "swap".</summary>
    public IEnumerable<string> Passed => Subjects.Where(subject => HasPassed(subject.Key)).Select(subject => subject.Value);

    public bool IsKubeletRunning => answer.State.Units[MemberItems.KubeletUnit].IsRunning;

    private StaticPodKind Pod => symptoms.Pod;

    private string? Image => ManifestDifference.ImageOf(symptoms.Manifest ?? "");

    public CheckResult? FindFailedCheck(EtcdHostCheckKind kind)
        => Array.Find(results, result => result.Check == kind && result.Severity == EtcdCheckSeverity.Error);

    /// <param name="stops">Whether there is evidence that the pod is down because of the failed check.</param>
    public PodFault ToFault(EtcdFindingId id, CheckResult failed, bool stops)
    {
        if (failed.Commands.Count > 0)
        {
            return new(id, failed.Finding, Effect.ChangesHost, failed.Remedy, [.. failed.Commands, Start]) { StopsPod = stops };
        }

        // This remedy has no start command that would declare the effect, but etcd starts once the fault is removed.
        Effect effect = stops && Pod == StaticPodKind.Etcd ? Effect.RestartsEtcd : Effect.ChangesHost;
        return new(id, failed.Finding, effect, failed.Remedy) { StopsPod = stops };
    }

    /// <summary>The faults that the host checks show in the same way for etcd and for an API server.</summary>
    public IEnumerable<PodFault> FindHostFaults(bool isSuspect)
        => new[] { FindStoppedRuntime(), FindDriverMismatch(isSuspect), FindSwap() }.OfType<PodFault>();

    private PodFault? FindStoppedRuntime()
    {
        if (FindFailedCheck(EtcdHostCheckKind.ContainerRuntime) is not { } failed)
        {
            return null;
        }

        // Containers outlive their runtime, so a running pod has another problem. A running kubelet may use a runtime that the check
        // does not know.
        bool kubeletConfirms = IsDown && (!IsKubeletRunning || symptoms.KubeletLogs("code = Unavailable"));
        return failed.Commands.Count > 0 || kubeletConfirms ? ToFault(RuntimeDown, failed, stops: IsDown) : null;
    }

    private PodFault? FindDriverMismatch(bool isSuspect)
    {
        if (FindFailedCheck(EtcdHostCheckKind.CgroupDriver) is not { } failed)
        {
            return null;
        }

        bool isLogged = symptoms.WasTerminated || (IsDown && symptoms.KubeletLogs("cgroup"));
        return ToFault(CgroupDriverMismatch, failed, stops: isSuspect && isLogged);
    }

    private PodFault? FindSwap()
    {
        bool isLogged = symptoms.KubeletLogs("with swap on is not supported");
        if (!IsDown || !isLogged || FindFailedCheck(EtcdHostCheckKind.Swap) is not { } failed)
        {
            return null;
        }

        return ToFault(SwapEnabled, failed with { Remedy = "Turn swap off, also for the next boot." }, stops: true);
    }

    /// <param name="isDisplaced">Whether the program that has the port counts as the pod's process.</param>
    public PodFault? FindPortInUse(bool isDisplaced = false)
    {
        bool mayLackPort = IsDown || isDisplaced;
        if (!mayLackPort || FindFailedCheck(EtcdHostCheckKind.Port) is not { } failed)
        {
            return null;
        }

        if (failed.Commands.Count > 0)
        {
            failed = failed with { Remedy = "Stop that program." };
        }

        return ToFault(PortInUse, failed, stops: true);
    }

    public PodFault? FindStoppedKubelet()
    {
        if (!IsDown || symptoms.Manifest is null || IsKubeletRunning)
        {
            return null;
        }

        UnitState unit = answer.State.Units[MemberItems.KubeletUnit];
        if (KubeletInUse.MissingFile(answer) is { } file)
        {
            return DescribeMissingKubeletFile(file);
        }

        if (unit.ActiveState == "inactive")
        {
            List<string> commands = ["systemctl enable --now kubelet"];
            if (unit.LoadState == "masked")
            {
                commands.Insert(0, "systemctl unmask kubelet");
            }

            return new(
                KubeletDown, $"the kubelet is stopped, so {Pod} is not started", Effect.MayStartPod, "Start the kubelet.",
                Sudo(Effect.MayStartPod, commands));
        }

        // systemd's own lines only repeat that the kubelet has exited, and earlier starts may have failed for another reason.
        string[] own = [.. symptoms.KubeletLog.Where(line => line.Split(' ')[0] is not ("kubelet.service:" or "Started" or "Stopped"))];
        string log = KubeletJournal.Excerpt(KubeletJournal.LastError(own) ?? string.Join('\n', own));
        return new(
            KubeletDown, $"the kubelet keeps exiting, so {Pod} is not started{Quote(log)}",
            Effect.MayStartPod, "Correct the kubelet's configuration. The following command lists its files.",
            Sudo(Effect.Reads, "systemctl cat kubelet"));
    }

    /// <param name="isValid">Whether the manifest can be parsed.</param>
    public PodFault? FindInvalidManifest(bool isValid)
    {
        if (!IsDown || symptoms.Manifest is null || isValid)
        {
            return null;
        }

        string path = Pod.ManifestPath;
        string? line = symptoms.KubeletLog.LastOrDefault(text => text.Contains(path, StringComparison.Ordinal));
        string data = Pod == StaticPodKind.Etcd ? ", and keep its data directory" : "";
        return new(
            ManifestInvalid, $"{path} is not a valid manifest{Quote(KubeletJournal.Excerpt(line ?? ""))}",
            Correction, $"Correct {path} on {host}{data}. Do not leave a copy in that folder.");
    }

    public PodFault? FindRejectedFlag()
        => IsDown && symptoms.RejectedFlags is { } rejected ? DescribeRejectedFlags(rejected.Flags, rejected.Error) : null;

    /// <param name="flags">Empty if they are unknown.</param>
    public PodFault DescribeRejectedFlags(string[] flags, string reason)
    {
        string names = flags.Length == 0 ? "a flag" : string.Join(" or ", flags.Select(flag => $"--{TerminalText.Line(flag)}"));
        return new(
            ManifestInvalid, $"{Pod} rejects {names} in {Pod.ManifestPath}: {reason}", Correction,
            $"Correct or remove that flag in {Settings}.");
    }

    public PodFault? FindFailedPull()
    {
        if (!IsDown || Image is not { } image)
        {
            return null;
        }

        // The first error has the registry's answer. The following ones may only say that the kubelet is backing off.
        string? error = symptoms.PullError(image);
        if (error is null && HasImage == false)
        {
            error = symptoms.PodErrors.FirstOrDefault(NamesImage);
        }

        if (error is null)
        {
            return null;
        }

        // The error is outdated if the image has been imported since. An error about another image is about the sandbox.
        bool isAboutOwnImage = NamesImage(error);
        if (isAboutOwnImage && HasImage == true)
        {
            return null;
        }

        string place = isAboutOwnImage ? Settings : "the runtime's configuration";
        return new(
            ImageNotPulled, $"the kubelet cannot pull an image for {Pod}{Quote(error)}",
            Effect.MayStartPod, $"If the name of the image is wrong, correct it in {place}. " + PullRemedy());
    }

    /// <param name="unit">The service that runs instead of a pod; null if there is none.</param>
    public PodFault? FindLackOfMemory(string? unit = null)
    {
        if (symptoms.OutOfMemory is not { } line || symptoms.HasFatalError)
        {
            return null;
        }

        string evidence = $"{Pod} was killed for lack of memory: {LogQuote.Of(line)}";
        bool hasLimit = !line.Text.StartsWith("Out of memory", StringComparison.Ordinal);
        if (!hasLimit)
        {
            return new(
                EtcdFindingId.OutOfMemory, evidence, Effect.MayStartPod,
                "Add memory to the host, or stop what uses it. The following command lists the largest processes.",
                Sudo(Effect.Reads, Shell("ps -eo rss,pid,comm --sort -rss | head")));
        }

        if (unit is not null)
        {
            return new(
                EtcdFindingId.OutOfMemory, evidence, Effect.ChangesHost, "Remove the service's memory limit, or add memory.",
                [.. Sudo(Effect.ChangesHost, $"systemctl set-property {PosixShell.Word(unit)} MemoryMax=infinity"), Start]);
        }

        return new(
            EtcdFindingId.OutOfMemory, evidence, Correction,
            $"Raise or remove resources.limits.memory in {Pod.ManifestPath} on {host}, and in the patch that sets it.");
    }

    public PodFault? FindPodError()
    {
        if (!IsDown || symptoms.PodErrors.LastOrDefault() is not { } error || symptoms.HasJustFailed)
        {
            return null;
        }

        // After a crash, the kubelet only repeats that it is backing off. An image may have been imported since the last attempt.
        bool isImported = HasImage == true && NamesImage(error) && PodSymptoms.IsPullError(error);
        if (error.Contains("CrashLoopBackOff", StringComparison.Ordinal) || isImported)
        {
            return null;
        }

        return new(
            PodNotStarted, $"the kubelet cannot start {Pod}'s pod{Quote(error)}",
            Effect.MayStartPod, $"Remove the reason for that error on {host}. The kubelet keeps trying.");
    }

    public PodFault? FindSlowPull()
    {
        if (HasImage != false)
        {
            return null;
        }

        return new(ImageNotPulled, $"the image {Image} is not on the host yet", Effect.MayStartPod, PullRemedy()) { IsFinal = false };
    }

    private static string Quote(string kubeletLine) => kubeletLine.Length == 0 ? "" : $": {LogQuote.FromLastMinute(kubeletLine)}";

    private PodFault DescribeMissingKubeletFile(string file)
    {
        string evidence = $"the kubelet is not configured: {TerminalText.Line(file)} does not exist";
        string copy = $"Copy that file to {host} from another node or from a backup, and start the kubelet.";
        if (NodeName is null || file != "/var/lib/kubelet/config.yaml")
        {
            return new(KubeletDown, evidence, Effect.MayStartPod, copy);
        }

        return new(
            KubeletDown, evidence, Effect.MayStartPod, $"{copy} Or create it with kubeadm's defaults, which include the DNS address.",
            Sudo(Effect.MayStartPod, $"kubeadm init phase kubelet-start --node-name {PosixShell.Word(NodeName)}"));
    }

    private bool HasPassed(EtcdHostCheckKind kind)
    {
        CheckResult[] own = [.. results.Where(result => result.Check == kind)];
        return own.Length > 0 && own.All(result => result.Severity == EtcdCheckSeverity.Passed);
    }

    private bool NamesImage(string error) => Image is { } image && Regex.IsMatch(error, Regex.Escape(image) + @"(?![\w.-])");

    private Message PullRemedy()
    {
        string access = $"Check that {host} can reach the registry, or import the image into its container runtime.";
        return Pull is { } command ? $"{access} To pull the image, or to see why that fails, run:" + command : access;
    }
}

/// <summary>A fault of one host. See <see cref="HostCause"/>, which adds the members.</summary>
internal sealed record PodFault(
    EtcdFindingId Id, string Evidence, Effect Effects, Message Remedy, params IReadOnlyList<CommandLine> Commands)
{
    /// <summary>False without evidence that the pod is down because of this fault.</summary>
    public bool StopsPod { get; init; } = true;

    /// <inheritdoc cref="HostCause.IsFinal"/>
    public bool IsFinal { get; init; } = true;
}
