using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Managers.ShellSteps;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The checks of one host, and the decision which of their failures stop its etcd. Performs no I/O.</summary>
/// <param name="isSuspect">Whether the member is not healthy.</param>
internal sealed class CauseChecks(CheckSubject subject, bool isSuspect, HostAnswer answer, ClockSample? clock)
{
    private static readonly IHostCheck[] OfSuspect =
        [new AddressCheck(), new PortCheck(), new RuntimeCheck(), new SwapCheck(), new DiskSpaceCheck(), new DataAccessCheck()];

    private static readonly Dictionary<EtcdHostCheckKind, string> Subjects = new()
    {
        [EtcdHostCheckKind.Address] = "the address",
        [EtcdHostCheckKind.Port] = "a port in use",
        [EtcdHostCheckKind.ContainerRuntime] = "the container runtime",
        [EtcdHostCheckKind.CgroupDriver] = "the cgroup driver",
        [EtcdHostCheckKind.Swap] = "swap",
        [EtcdHostCheckKind.DataAccess] = "a read-only disk, the owner of the data",
    };

    public EtcdMember Member => subject.Member;

    public bool IsSuspect => isSuspect;

    /// <summary>The manifest's image, if the kubelet should have started etcd from it, and has not; otherwise null.</summary>
    public string? AwaitedImage => IsDown && Symptoms is { LastLine: null, Etcd: { IsKubeletRunning: true, Manifest: { } manifest } }
        ? ManifestDifference.ImageOf(manifest)
        : null;

    /// <summary>Whether the runtime has <see cref="AwaitedImage"/>; null if unknown.</summary>
    public bool? HasImage { get; set; }

    /// <summary>The minor version that the member's database needs; null if it was not read.</summary>
    public int? DataMinor { get; init; }

    public HostAnswer Answer => answer;

    public ClockSample? Clock => clock;

    public HostSymptoms Symptoms => field ??= answer.Of(HostSymptoms.Query(subject.Topology, Member));

    /// <inheritdoc cref="HostFirewall.Of" path="/summary"/>
    public HostFirewall? Firewall => field ??= HostFirewall.Of(Member, answer);

    public string[] Addresses
        => [.. answer.Of(AddressCheck.Addresses).Where(AddressCheck.IsRoutable).Select(address => address.ToString())];

    /// <summary>Whether the kubelet runs, but perhaps only for the moment before its next failure.</summary>
    public bool HasKubeletJustFailed => IsDown && Symptoms.Etcd.IsKubeletRunning && Symptoms.KubeletLogs("Failed with result");

    /// <summary>Whether etcd is meant to run here, and does not.</summary>
    private bool IsDown => isSuspect && !Symptoms.IsRunning && (Symptoms.Etcd.Manifest is not null || !subject.Kind.HasStaticPod);

    private string Settings => subject.Kind == HostKind.Dedicated
        ? "the topology, and then run the installation again"
        : $"{MemberSteps.ManifestPath} on {Member}, and in kubeadm's configuration if that has it too";

    private CommandLine Start => subject.Kind.StartCommand(Symptoms.Unit?.Name);

    private CheckResult[] Results => field ??= [.. Checks(subject, isSuspect).SelectMany(check => check.Evaluate(subject, answer))];

    public static IEnumerable<HostQuery> Queries(CheckSubject subject, bool isSuspect) =>
    [
        new(ClockSample.Script("first")), .. Checks(subject, isSuspect).Select(check => check.Query(subject)), HostFirewall.Query,
        HostSymptoms.Query(subject.Topology, subject.Member), PeerCertificate(subject), new(ClockSample.Script("last")),
    ];

    /// <summary>Returns the faults of the host itself. A fault comes before those that it can cause.</summary>
    public IReadOnlyList<HostCause> Causes()
    {
        HostCause[] found =
        [
            .. ((HostCause?[])[OfAddress(), OfDisk(), OfDataAccess(), OfRuntime(), OfDriver(), OfSwap(), OfPort()]).OfType<HostCause>(),
        ];
        return found.Any(cause => cause.Stops.Count > 0)
            || (OfKubelet() ?? OfVersion() ?? OfManifest() ?? OfImage() ?? OfMemory() ?? OfPod() ?? OfSlowPull()) is not { } last
            ? found
            : [last, .. found];
    }

    /// <summary>Whether the host's clock is outside the validity of its certificate, although the workstation's is inside.</summary>
    public bool IsOutsideValidity()
    {
        CertificateDocument? own = answer.Of(PeerCertificate(subject))?.Document;
        bool IsValidAt(DateTimeOffset time) => time >= own!.NotBefore && time <= own.NotAfter;
        return own is not null && clock is not null && IsValidAt(subject.Now) && !IsValidAt(subject.Now + clock.Offset);
    }

    /// <summary>Returns the cause of an etcd that is stopped again and again; null if the log does not show that.</summary>
    public HostCause? OfTermination()
    {
        HostEtcd etcd = Symptoms.Etcd;
        if (etcd is not { Manifest: { } manifest, IsKubeletRunning: true } || Symptoms.HasFatalError)
        {
            return null;
        }

        // Such an etcd is healthy for minutes between two restarts.
        string metrics = etcd.NextStart?["listen-metrics-urls"] ?? "";
        MemberUrl[] urls = [.. EtcdUrls.Parse(metrics)];
        bool isProbeLocal = urls.Length > 0 && manifest.Contains("host: 127.0.0.1", StringComparison.Ordinal)
            && (manifest.Contains($"port: {urls[0].Port}", StringComparison.OrdinalIgnoreCase) || Symptoms.WasTerminated);
        if (isProbeLocal && !urls.Any(url => url.Host is "127.0.0.1" or "0.0.0.0" or "::" or "localhost"))
        {
            string local = (urls[0] with { Host = "127.0.0.1" }).ToString();
            string edit = $"sed -i {PosixShell.Word($"s|--listen-metrics-urls=|&{local},|")} {MemberSteps.ManifestPath}";
            return Stopping(new(
                EtcdStoppedByKubelet, Member,
                $"the kubelet keeps stopping etcd: it probes 127.0.0.1, but listen-metrics-urls is {TerminalText.Line(metrics)}",
                Effect.CorrectsSettings,
                "Add the loopback address. Also add it where the flag is set, in kubeadm's configuration or in the topology.",
                [.. Sudo(Effect.CorrectsSettings, edit), Start]));
        }

        // A restart by hand also ends with this signal, so only the kubelet's log shows that it happens again and again.
        if (!IsDown || !Symptoms.WasTerminated || !Symptoms.KubeletLogs("CrashLoopBackOff"))
        {
            return null;
        }

        return Stopping(new(
            EtcdStoppedByKubelet, Member, "etcd did not fail: the kubelet keeps stopping it with SIGTERM",
            Effect.Reads,
            "The kubelet does that if the liveness probe fails, as on a slow disk, or if the pod's sandbox keeps dying. "
                + "Find the reason in its log.",
            Sudo(Effect.Reads, Shell("journalctl -u kubelet --since -15min | grep -iE \"probe|sandbox|killing\" | tail -n 20"))));
    }

    public Examination Examination(IEnumerable<string> alsoRuledOut)
    {
        IEnumerable<string> passed = Results.GroupBy(result => result.Check)
            .Where(same => Subjects.ContainsKey(same.Key) && same.All(result => result.Severity == EtcdCheckSeverity.Passed))
            .Select(same => Subjects[same.Key]);
        bool hasSpace = Results.Any(r => r is { Check: EtcdHostCheckKind.DiskSpace, Value: not null }) && OfDisk() is null;
        string?[] others = [hasSpace ? "a full disk" : null, Symptoms.Etcd.IsKubeletRunning ? "a stopped kubelet" : null];
        return new(Member, [.. alsoRuledOut, .. passed, .. others.OfType<string>()], Symptoms.LastErrors)
        {
            HasData = Symptoms.Etcd.DataIds is not null,
            LastExit = IsDown ? Symptoms.LastLine : null,
            Activity = Symptoms switch
            {
                { IsRunning: true } => "etcd is running",
                { Etcd.Manifest: null } => "The host has no etcd manifest",
                { LastLine: null } => "Waiting for the kubelet to start etcd",
                _ => $"etcd has exited: {Symptoms.LastErrors}",
            },
        };
    }

    // A node's etcd can be healthy for minutes between two restarts, so its cgroup driver is always compared.
    private static IEnumerable<IHostCheck> Checks(CheckSubject subject, bool isSuspect) => OfSuspect
        .Where(check => isSuspect || check is PortCheck || (check is RuntimeCheck && subject.Kind == HostKind.KubernetesNode))
        .Where(check => check.AppliesTo(subject.Kind));

    private static HostQuery<PlacedCertificate?> PeerCertificate(CheckSubject subject)
        => PlacedCertificate.Query(subject.Member.PathOf(subject.Topology, KubeadmCertificates.PeerName + ".crt"));

    private CheckResult? Failed(EtcdHostCheckKind kind)
        => Array.Find(Results, result => result.Check == kind && result.Severity == EtcdCheckSeverity.Error);

    private HostCause Stopping(HostCause cause) => cause with
    {
        Stops = [Member.Name],

        // A member that has data may be on a host that is still booting, and a liveness probe also fails for lack of a quorum.
        IsFinal = cause.Id != EtcdStoppedByKubelet && !(cause.Id == KubeletDown && Symptoms.Etcd.DataIds is not null),
        Occurrence = cause.Id switch
        {
            EtcdFindingId.OutOfMemory => Symptoms.OutOfMemory,
            PodNotStarted => Symptoms.LastPodLine,
            ManifestInvalid when Symptoms.RejectedFlag is { Flag: "" } => Symptoms.LastLine,
            ImageNotPulled when HasImage != false => Symptoms.LastPodLine,
            _ => null,
        },
    };

    private HostCause Of(EtcdFindingId id, CheckResult failed, bool stops)
    {
        HostCause cause = failed.Commands.Count == 0
            ? new(id, Member, failed.Finding, stops ? Effect.RestartsEtcd : Effect.ChangesHost, failed.Remedy)
            : new(id, Member, failed.Finding, Effect.ChangesHost, failed.Remedy, [.. failed.Commands, Start]);
        return stops ? Stopping(cause) : cause;
    }

    // SSH shows which of several addresses is the host's own. The others may be those of a container network.
    private HostCause? OfAddress()
    {
        if (Failed(EtcdHostCheckKind.Address) is not { } failed)
        {
            return null;
        }

        bool isSix = Member.Address.Contains(':', StringComparison.Ordinal);
        string[] candidates = [.. Addresses.Where(address => address.Contains(':', StringComparison.Ordinal) == isSix)];
        string?[] hints = [MemberUrl.Parse(Symptoms.Etcd.Settings?["listen-peer-urls"] ?? "")?.Host, Member.SshTarget?.HostName];
        HostCause cause = Of(AddressMissing, failed, stops: true);
        return cause with
        {
            Effects = cause.Effects | Effect.ConnectsMembers,
            NewAddress = hints.FirstOrDefault(candidates.Contains) ?? (candidates is [var only] ? only : null),
        };
    }

    private HostCause? OfDisk()
    {
        string directory = subject.Topology.DataDirectory;
        CheckResult? space = Array.Find(Results, r => r.Check == EtcdHostCheckKind.DiskSpace && r.Target == directory);
        bool isLogged = Symptoms.LastErrors.Contains("no space left on device", StringComparison.OrdinalIgnoreCase);

        // etcd allocates 64 MB for its write-ahead log when it starts. On a full disk, the runtime may be unable to log that.
        bool isFull = space is { Severity: EtcdCheckSeverity.Error } or { Value: < (64L << 20) };
        if (!IsDown || !isFull || !(isLogged || Symptoms.LastErrors.Length == 0 || space!.Value is < (1L << 20)))
        {
            return null;
        }

        return Stopping(new(
            DiskSpaceLow, Member, $"the disk is full: {space!.Finding}",
            Effect.ChangesHost, $"Find and delete other large files, and then start etcd. Do not delete anything in {directory}/member.",
            [.. Sudo(Effect.Reads, Shell($"du -axh \"$(stat -L -c %m {PosixShell.Word(directory)})\" | sort -h | tail -n 20")), Start]));
    }

    private HostCause? OfDataAccess()
        => Failed(EtcdHostCheckKind.DataAccess) is { Value: EtcdFindingId id } failed ? Of(id, failed, stops: isSuspect) : null;

    // Containers outlive their runtime, so a running etcd has another problem. A running kubelet may use a runtime that the check lacks.
    private HostCause? OfRuntime() => Failed(EtcdHostCheckKind.ContainerRuntime) is { } failed
        && (failed.Commands.Count > 0 || (IsDown && (!Symptoms.Etcd.IsKubeletRunning || Symptoms.KubeletLogs("code = Unavailable"))))
        ? Of(RuntimeDown, failed, IsDown)
        : null;

    private HostCause? OfDriver() => Failed(EtcdHostCheckKind.CgroupDriver) is { } failed
        ? Of(CgroupDriverMismatch, failed, isSuspect && (Symptoms.WasTerminated || (IsDown && Symptoms.KubeletLogs("cgroup"))))
        : null;

    private HostCause? OfSwap()
    {
        bool isLogged = Symptoms.KubeletLogs("with swap on is not supported");
        return Failed(EtcdHostCheckKind.Swap) is { } failed && IsDown && isLogged
            ? Of(SwapEnabled, failed with { Remedy = "Turn swap off, also for the next boot." }, stops: true)
            : null;
    }

    private HostCause? OfPort() => (IsDown || Symptoms.Etcd.IsDisplaced) && Failed(EtcdHostCheckKind.Port) is { } failed
        ? Of(PortInUse, failed.Commands.Count == 0 ? failed : failed with { Remedy = "Stop that program." }, stops: true)
        : null;

    private HostCause? OfKubelet()
    {
        if (!IsDown || !subject.Kind.HasStaticPod || Symptoms.Etcd.IsKubeletRunning)
        {
            return null;
        }

        UnitState unit = answer.State.Units[MemberSteps.KubeletUnit];
        if (KubeletInUse.MissingFile(answer) is { } file)
        {
            string missing = $"the kubelet is not configured: {TerminalText.Line(file)} does not exist";
            string copy = $"Copy that file to {Member} from another node or from a backup, and start the kubelet.";
            return Stopping(subject.Kind == HostKind.KubernetesNode && file == "/var/lib/kubelet/config.yaml"
                ? new(
                    KubeletDown, Member, missing, Effect.MayStartPod,
                    $"{copy} Or create it with kubeadm's defaults, which include the DNS address.",
                    Sudo(Effect.MayStartPod, $"kubeadm init phase kubelet-start --node-name {PosixShell.Word(Member.Name)}"))
                : new(KubeletDown, Member, missing, Effect.MayStartPod, copy));
        }

        if (unit.ActiveState == "inactive")
        {
            string[] unmask = unit.LoadState == "masked" ? ["systemctl unmask kubelet"] : [];
            return Stopping(new(
                KubeletDown, Member, "the kubelet is stopped, so etcd is not started", Effect.MayStartPod, "Start the kubelet.",
                Sudo(Effect.MayStartPod, [.. unmask, "systemctl enable --now kubelet"])));
        }

        // systemd's own lines only repeat that the kubelet has exited, and earlier starts may have failed for another reason.
        string[] own = [.. Symptoms.KubeletLog.Where(line => line.Split(' ')[0] is not ("kubelet.service:" or "Started" or "Stopped"))];
        string log = KubeletJournal.Excerpt(KubeletJournal.LastError(own) ?? string.Join('\n', own));
        return Stopping(new(
            KubeletDown, Member, $"the kubelet keeps exiting, so etcd is not started{(log.Length > 0 ? $": {log}" : "")}",
            Effect.MayStartPod, "Correct the kubelet's configuration. The following command lists its files.",
            Sudo(Effect.Reads, "systemctl cat kubelet")));
    }

    private HostCause? OfManifest()
    {
        string path = MemberSteps.ManifestPath;
        if (!IsDown || Symptoms.Etcd is not { Manifest: { } manifest } etcd || !subject.Kind.HasStaticPod)
        {
            return null;
        }

        if (etcd.NextStart is null)
        {
            string? line = Symptoms.KubeletLog.LastOrDefault(text => text.Contains(path, StringComparison.Ordinal));
            return Stopping(new(
                ManifestInvalid, Member, $"{path} is not a valid manifest{(line is null ? "" : $": {KubeletJournal.Excerpt(line)}")}",
                Effect.CorrectsSettings, $"Correct {path} on {Member}, and keep its data directory. Do not leave a copy in that folder."));
        }

        MemberUrl? foreign = EtcdUrls.Parse($"{etcd.NextStart[EtcdUrls.ListenPeerFlag]},{etcd.NextStart[EtcdUrls.ListenClientFlag]}")
            .FirstOrDefault(url => url is { IsAddress: true, IsLocal: false } && !Addresses.Contains(url.Host));
        if (foreign is not null && Symptoms.LastErrors.Contains("cannot assign requested address", StringComparison.Ordinal))
        {
            return Stopping(new(
                ManifestInvalid, Member, $"etcd cannot listen on {foreign}, because the host has only {string.Join(", ", Addresses)}",
                Effect.CorrectsSettings, RemedyForAddress(foreign.Host)));
        }

        // The log may be from before the manifest was corrected. For flags that conflict, the flag is empty.
        return Symptoms.RejectedFlag is (var flag, var error) && manifest.Contains(flag, StringComparison.Ordinal)
            ? Stopping(new(
                ManifestInvalid, Member, $"etcd rejects a flag: {error}",
                Effect.CorrectsSettings, $"Correct or remove that flag in {Settings}."))
            : null;
    }

    // All nodes share kubeadm's configuration, so one node's address there would only move the fault to the others.
    private string RemedyForAddress(string address)
    {
        string replace = $"In {MemberSteps.ManifestPath} on {Member}, replace {address} with {Member.Address}. "
            + $"Other files in {KubeadmNode.Folder} may have it too.";
        string owner = subject.Topology.Members.FirstOrDefault(other => other != Member && other.Address == address) is { } member
            ? $"{address} is the address of {member}. "
            : "";
        return subject.Kind == HostKind.Dedicated
            ? $"{owner}Correct the address in {Settings}."
            : $"{owner}{replace} If etcd.local.extraArgs in kubeadm's configuration has a node's address, remove that argument, because "
                + "all nodes share it.";
    }

    // After a crash, the kubelet only repeats that it is backing off.
    private HostCause? OfPod()
        => IsDown && Symptoms.PodErrors.LastOrDefault() is { } error && !Symptoms.HasFatalError
            && !error.Contains("CrashLoopBackOff", StringComparison.Ordinal)
            ? Stopping(new(
                PodNotStarted, Member, $"the kubelet cannot start etcd's pod: {error}",
                Effect.MayStartPod, $"Remove the reason for that error on {Member}. The kubelet keeps trying."))
            : null;

    private HostCause? OfImage()
    {
        string? image = ManifestDifference.ImageOf(Symptoms.Etcd.Manifest ?? "");
        if (!IsDown || image is null)
        {
            return null;
        }

        // The first error has the registry's answer. The following ones may only say that the kubelet is backing off.
        bool NamesImage(string error) => Regex.IsMatch(error, Regex.Escape(image) + @"(?![\w.-])");
        string? error = Symptoms.PullError(image) ?? (HasImage == false ? Symptoms.PodErrors.FirstOrDefault(NamesImage) : null);
        if (error is null || (HasImage == true && NamesImage(error)))
        {
            return null;
        }

        return Stopping(new(
            ImageNotPulled, Member, $"the kubelet cannot pull an image for etcd: {error}",
            Effect.MayStartPod,
            $"If the name of the image is wrong, correct it in {(NamesImage(error) ? Settings : "the runtime's configuration")}. "
                + PullRemedy()));
    }

    private HostCause? OfVersion()
    {
        // An older etcd can fail on a newer flag before it opens the data. Without the two versions, only the log can show this cause.
        Version? own = Symptoms.Etcd.ManifestVersion;
        int? needed = DataMinor > own?.Minor ? DataMinor : EtcdLog.RefusedDataMinor(Symptoms.Log);
        if (!IsDown || needed is not { } minor || own?.Minor >= minor)
        {
            return null;
        }

        string remedy = subject.Kind.HasStaticPod
            ? $"Put the etcd 3.{minor} image back in {Settings}."
            : $"Install etcd 3.{minor} on {Member} again, and start it.";
        string evidence = $"etcd {own?.ToString() ?? "on this host"} is older than its data, which etcd 3.{minor} has written";
        return Stopping(new(EtcdOlderThanData, Member, evidence, Effect.CorrectsSettings, $"{remedy} The data needs no restore."));
    }

    private HostCause? OfSlowPull()
    {
        HostCause missing =
            new(ImageNotPulled, Member, $"the image {AwaitedImage} is not on the host yet", Effect.MayStartPod, PullRemedy());
        return HasImage == false ? Stopping(missing) with { IsFinal = false } : null;
    }

    private Message PullRemedy()
    {
        string access = $"Check that {Member} can reach the registry, or import the image into its container runtime.";
        return subject.Kind == HostKind.Dedicated
            ? $"{access} To pull the image, or to see why that fails, run:" + CommandText.For(subject.Topology, "Install-EtcdImage")
            : access;
    }

    private HostCause? OfMemory()
    {
        if (!isSuspect || Symptoms.OutOfMemory is not { } line || Symptoms.HasFatalError)
        {
            return null;
        }

        string evidence = $"etcd was killed for lack of memory: {line}";
        bool hasLimit = !line.StartsWith("Out of memory", StringComparison.Ordinal);
        return Stopping((hasLimit, Symptoms.Unit) switch
        {
            (true, { } unit) => new(
                EtcdFindingId.OutOfMemory, Member, evidence, Effect.ChangesHost, "Remove the service's memory limit, or add memory.",
                [.. Sudo(Effect.ChangesHost, $"systemctl set-property {PosixShell.Word(unit.Name)} MemoryMax=infinity"), Start]),
            (true, null) => new(
                EtcdFindingId.OutOfMemory, Member, evidence, Effect.CorrectsSettings,
                $"Raise or remove resources.limits.memory in {MemberSteps.ManifestPath} on {Member}, and in the patch that sets it."),
            _ => new(
                EtcdFindingId.OutOfMemory, Member, evidence, Effect.MayStartPod,
                "Add memory to the host, or stop what uses it. The following command lists the largest processes.",
                Sudo(Effect.Reads, Shell("ps -eo rss,pid,comm --sort -rss | head"))),
        });
    }
}
