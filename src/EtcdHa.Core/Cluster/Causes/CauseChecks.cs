using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Host.PrintedCommands.ShellSteps;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Cluster.Causes;

/// <summary>The checks of one host, and the decision which of their failures stop its etcd. Performs no I/O.</summary>
/// <param name="isSuspect">Whether the member is not healthy.</param>
internal sealed class CauseChecks(CheckSubject subject, bool isSuspect, HostAnswer answer, ClockSample? clock)
{
    public EtcdMember Member => subject.Member;

    public bool IsSuspect => isSuspect;

    /// <summary>Whether a command is adding a member. The topology file may not list its host yet, so a cmdlet would skip it.</summary>
    public bool IsAddingMember { get; init; }

    /// <summary>The minor version that the member's database needs; null if it was not read.</summary>
    public int? DataMinor { get; set; }

    public HostAnswer Answer => answer;

    public ClockSample? Clock => clock;

    public HostSymptoms Symptoms => field ??= answer.Of(HostSymptoms.Query(subject.Topology, Member));

    /// <inheritdoc cref="HostFirewall.Of" path="/summary"/>
    public HostFirewall? Firewall => field ??= HostFirewall.Of(Member, answer);

    public string[] Addresses
        => [.. answer.Of(AddressCheck.Addresses).Where(AddressCheck.IsRoutable).Select(address => address.ToString())];

    public PodChecks Pod => field ??= new(Member.Name, Symptoms, Results, answer)
    {
        IsDown = IsDown,
        NodeName = subject.Kind == HostKind.KubernetesNode ? Member.Name : null,
        OwnSettings = IsDedicated ? "the topology, and then run the installation again" : null,
        Start = Start,
        Pull = IsDedicated && !IsAddingMember ? CommandText.For(subject.Topology, "Install-EtcdImage") : null,
    };

    /// <summary>Whether etcd is meant to run here, and does not.</summary>
    private bool IsDown => isSuspect && !Symptoms.IsRunning && (Symptoms.Etcd.Manifest is not null || !subject.Kind.HasStaticPod);

    private bool IsDedicated => subject.Kind == HostKind.Dedicated;

    private CommandLine Start => subject.Kind.StartCommand(Symptoms.Unit?.Name);

    private CheckResult[] Results
        => field ??= [.. HostChecks.ForCauseSearch(subject.Kind, isSuspect).SelectMany(check => check.Evaluate(subject, answer))];

    public static IEnumerable<HostQuery> Queries(CheckSubject subject, bool isSuspect) =>
    [
        new(ClockSample.Script("first")),
        .. HostChecks.ForCauseSearch(subject.Kind, isSuspect).Select(check => check.Query(subject)),
        HostFirewall.Query,
        HostSymptoms.Query(subject.Topology, subject.Member),
        PeerCertificate(subject),
        new(ClockSample.Script("last")),
    ];

    /// <summary>Returns the faults of the host itself. A fault comes before those that it can cause.</summary>
    public IReadOnlyList<HostCause> FindCauses()
    {
        List<HostCause> causes = [];
        if (FindMissingAddress() is { } missingAddress)
        {
            causes.Add(missingAddress);
        }

        PodFault?[] hostFaults =
        [
            FindFullDisk(),
            FindInaccessibleData(),
            .. Pod.FindHostFaults(isSuspect),
            Pod.FindPortInUse(Symptoms.Etcd.IsDisplaced),
        ];
        causes.AddRange(hostFaults.OfType<PodFault>().Select(ToCause));

        bool isExplained = causes.Any(cause => cause.Stops.Count > 0);
        if (isSuspect && !isExplained && FindFirstStartFault() is { } startFault)
        {
            causes.Insert(0, ToCause(startFault));
        }

        return causes;
    }

    /// <summary>Whether the host's clock is outside the validity of its certificate, although the workstation's is inside.</summary>
    public bool IsClockOutsideValidity()
    {
        CertificateDocument? certificate = answer.Of(PeerCertificate(subject))?.Document;
        if (certificate is null || clock is null)
        {
            return false;
        }

        return IsValidAt(subject.Now) && !IsValidAt(subject.Now + clock.Offset);

        bool IsValidAt(DateTimeOffset time) => time >= certificate.NotBefore && time <= certificate.NotAfter;
    }

    /// <summary>Returns the cause of an etcd that is stopped again and again; null if the log does not show that.</summary>
    public HostCause? FindStopByKubelet()
    {
        if (Symptoms.Etcd.Manifest is not { } manifest || !Symptoms.Etcd.IsKubeletRunning || Symptoms.HasFatalError)
        {
            return null;
        }

        PodFault? fault = FindUnreachableProbe(manifest) ?? FindRepeatedStop();
        return fault is null ? null : ToCause(fault);
    }

    /// <param name="arePeerPortsOpen">Whether connections to and from the peers were tested, and none was blocked.</param>
    public Examination Examine(bool arePeerPortsOpen)
    {
        List<string> ruledOut = [];
        if (arePeerPortsOpen)
        {
            ruledOut.Add("a firewall that drops packets between the peers");
        }

        ruledOut.AddRange(Pod.Passed);
        bool isSpaceKnown = Results.Any(result => result.Check == EtcdHostCheckKind.DiskSpace && result.Value is not null);
        if (isSpaceKnown && FindFullDisk() is null)
        {
            ruledOut.Add("a full disk");
        }

        if (Symptoms.Etcd.IsKubeletRunning)
        {
            ruledOut.Add("a stopped kubelet");
        }

        return new(Member, ruledOut, Symptoms.LastErrors)
        {
            Messages = [.. EtcdLog.LastErrorLines(Symptoms.Log, Symptoms.IsRunning).Select(line => line.Text)],
            IsRunning = Symptoms.IsRunning,
            HasData = Symptoms.Etcd.DataIds is not null,
            LastExit = IsDown ? Symptoms.LastLine : null,
            Activity = DescribeActivity(),
        };
    }

    private static HostQuery<PlacedCertificate?> PeerCertificate(CheckSubject subject)
        => PlacedCertificate.Query(subject.Member.PathOf(subject.Topology, KubeadmCertificates.PeerName + ".crt"));

    private static bool IsIpV6(string address) => address.Contains(':', StringComparison.Ordinal);

    private string DescribeActivity()
    {
        if (Symptoms.IsRunning)
        {
            return "etcd is running";
        }

        if (Symptoms.Etcd.Manifest is null)
        {
            return "The host has no etcd manifest";
        }

        return Symptoms.LastLine is null ? "Waiting for the kubelet to start etcd" : $"etcd has exited: {Symptoms.LastErrors}";
    }

    private HostCause ToCause(PodFault fault)
    {
        HostCause cause = new(fault.Id, Member, fault.Evidence, fault.Effects, fault.Remedy, fault.Commands);
        if (!fault.StopsPod)
        {
            return cause;
        }

        // A liveness probe also fails for lack of a quorum, and a member that has data may be on a host that is still booting.
        bool mayBeBooting = fault.Id == KubeletDown && Symptoms.Etcd.DataIds is not null;
        bool mayEndByItself = fault.Id == EtcdStoppedByKubelet || mayBeBooting;
        return cause with { Stops = [Member.Name], IsFinal = fault.IsFinal && !mayEndByItself, Occurrence = LastOccurrenceOf(fault) };
    }

    /// <inheritdoc cref="HostCause.Occurrence"/>
    private string? LastOccurrenceOf(PodFault fault) => fault.Id switch
    {
        EtcdFindingId.OutOfMemory => Symptoms.OutOfMemory?.Text,
        PodNotStarted => Symptoms.LastPodLine,
        ManifestInvalid when Symptoms.RejectedFlags is { Flags: [] } => Symptoms.LastLine,
        ImageNotPulled when Pod.HasImage != false => Symptoms.LastPodLine,
        _ => null,
    };

    private PodFault? FindFirstStartFault()
        => Pod.FindStoppedKubelet()
            ?? FindOlderVersion()
            ?? Pod.FindInvalidManifest(isValid: Symptoms.Etcd.NextStart is not null)
            ?? FindWrongListenAddress()
            ?? FindUnnamedFlag()
            ?? Pod.FindRejectedFlag()
            ?? Pod.FindFailedPull()
            ?? Pod.FindLackOfMemory(Symptoms.Unit?.Name)
            ?? Pod.FindPodError()
            ?? Pod.FindSlowPull();

    // Some errors have neither the flag nor its value, such as "invalid auth options".
    private PodFault? FindUnnamedFlag()
    {
        bool hasUnexplainedError = Symptoms.RejectedFlags is { } logged ? logged.Flags.Length == 0 : Symptoms.HasFatalError;
        if (!IsDown || !hasUnexplainedError || EtcdPod.Parse(Symptoms.Manifest)?.RejectedSettings.FirstOrDefault() is not { } rejected)
        {
            return null;
        }

        return Pod.DescribeRejectedFlags([rejected.Flag], $"{TerminalText.Line(rejected.Reason)} (etcd's log: {Symptoms.LastErrors})");
    }

    // Such an etcd is healthy for minutes between two restarts, so it need not be down now.
    private PodFault? FindUnreachableProbe(string manifest)
    {
        string metrics = Symptoms.Etcd.NextStart?["listen-metrics-urls"] ?? "";
        MemberUrl[] urls = [.. EtcdUrls.Parse(metrics)];
        if (urls.Length == 0 || urls.Any(url => url.Host is "127.0.0.1" or "0.0.0.0" or "::" or "localhost"))
        {
            return null;
        }

        bool probesLoopback = manifest.Contains("host: 127.0.0.1", StringComparison.Ordinal);
        bool probesMetricsPort = manifest.Contains($"port: {urls[0].Port}", StringComparison.OrdinalIgnoreCase);
        bool probeFails = probesLoopback && (probesMetricsPort || Symptoms.WasTerminated);
        if (!probeFails)
        {
            return null;
        }

        string local = (urls[0] with { Host = "127.0.0.1" }).ToString();
        string edit = $"sed -i {PosixShell.Word($"s|--listen-metrics-urls=|&{local},|")} {MemberItems.ManifestPath}";
        return new(
            EtcdStoppedByKubelet,
            $"the kubelet keeps stopping etcd: it probes 127.0.0.1, but listen-metrics-urls is {TerminalText.Line(metrics)}",
            Effect.CorrectsSettings,
            "Add the loopback address. Also add it where the flag is set, in kubeadm's configuration or in the topology.",
            [.. Sudo(Effect.CorrectsSettings, edit), Start]);
    }

    // A restart by hand also ends with SIGTERM, so only the kubelet's log shows that it happens again and again.
    private PodFault? FindRepeatedStop()
    {
        if (!IsDown || !Symptoms.WasTerminated || !Symptoms.KubeletLogs("CrashLoopBackOff"))
        {
            return null;
        }

        return new(
            EtcdStoppedByKubelet, "etcd did not fail: the kubelet keeps stopping it with SIGTERM",
            Effect.Reads,
            "The kubelet does that if the liveness probe fails, as on a slow disk, or if the pod's sandbox keeps dying. "
                + "Find the reason in its log.",
            Sudo(Effect.Reads, Shell("journalctl -u kubelet --since -15min | grep -iE \"probe|sandbox|killing\" | tail -n 20")));
    }

    private HostCause? FindMissingAddress()
    {
        if (Pod.FindFailedCheck(EtcdHostCheckKind.Address) is not { } failed)
        {
            return null;
        }

        HostCause cause = ToCause(Pod.ToFault(AddressMissing, failed, stops: true));
        return cause with { Effects = cause.Effects | Effect.ConnectsMembers, NewAddress = FindNewAddress() };
    }

    // A host can have several addresses, such as those of a container network. etcd's flags or the SSH target then show which is its own.
    private string? FindNewAddress()
    {
        string[] candidates = [.. Addresses.Where(address => IsIpV6(address) == IsIpV6(Member.Address))];
        string? listenAddress = MemberUrl.Parse(Symptoms.Etcd.Settings?["listen-peer-urls"] ?? "")?.Host;
        if (candidates.Contains(listenAddress))
        {
            return listenAddress;
        }

        string? sshAddress = Member.Ssh?.Host;
        if (candidates.Contains(sshAddress))
        {
            return sshAddress;
        }

        return candidates.Length == 1 ? candidates[0] : null;
    }

    private PodFault? FindFullDisk()
    {
        // etcd allocates this much for its write-ahead log when it starts.
        const long NeededToStart = 64L << 20;
        const long AlmostNothing = 1L << 20;

        string directory = subject.Topology.DataDir;
        CheckResult? space = Array.Find(Results, result => result.Check == EtcdHostCheckKind.DiskSpace && result.Target == directory);
        if (!IsDown || space is null)
        {
            return null;
        }

        long? freeBytes = space.Value as long?;
        bool isFull = space.Severity == EtcdCheckSeverity.Error || freeBytes < NeededToStart;
        if (!isFull)
        {
            return null;
        }

        // On a full disk, the runtime may be unable to write etcd's log, so an empty log does not speak against this cause.
        string errors = Symptoms.LastErrors;
        bool logAgrees = errors.Length == 0 || errors.Contains("no space left on device", StringComparison.OrdinalIgnoreCase);
        bool isCause = logAgrees || freeBytes < AlmostNothing;
        if (!isCause)
        {
            return null;
        }

        return new(
            DiskSpaceLow, $"the disk is full: {space.Finding}",
            Effect.ChangesHost, $"Find and delete other large files, and then start etcd. Do not delete anything in {directory}/member.",
            [.. Sudo(Effect.Reads, Shell($"du -axh \"$(stat -L -c %m {PosixShell.Word(directory)})\" | sort -h | tail -n 20")), Start]);
    }

    private PodFault? FindInaccessibleData()
    {
        CheckResult? failed = Pod.FindFailedCheck(EtcdHostCheckKind.DataAccess);
        return failed?.Value is EtcdFindingId id ? Pod.ToFault(id, failed, stops: isSuspect) : null;
    }

    private PodFault? FindWrongListenAddress()
    {
        if (!IsDown || Symptoms.Etcd.NextStart is not { } next || !subject.Kind.HasStaticPod)
        {
            return null;
        }

        MemberUrl? foreign = EtcdUrls.Parse($"{next[EtcdUrls.ListenPeerFlag]},{next[EtcdUrls.ListenClientFlag]}")
            .FirstOrDefault(url => url.IsAddress && !url.IsLocal && !Addresses.Contains(url.Host));
        if (foreign is null || !Symptoms.LastErrors.Contains("cannot assign requested address", StringComparison.Ordinal))
        {
            return null;
        }

        return new(
            ManifestInvalid, $"etcd cannot listen on {foreign}, because the host has only {string.Join(", ", Addresses)}",
            Effect.CorrectsSettings, RemedyForAddress(foreign.Host));
    }

    private string RemedyForAddress(string address)
    {
        EtcdMember? owner = subject.Topology.Members.FirstOrDefault(other => other != Member && other.Address == address);
        string ownerNote = owner is null ? "" : $"{address} is the address of {owner}. ";
        if (IsDedicated)
        {
            return $"{ownerNote}Correct the address in {Pod.Settings}.";
        }

        // All nodes share kubeadm's configuration, so one node's address there would only move the fault to the others.
        return $"{ownerNote}In {MemberItems.ManifestPath} on {Member}, replace {address} with {Member.Address}. "
            + $"Other files in {KubeadmNode.Folder} may have it too. "
            + "If etcd.local.extraArgs in kubeadm's configuration has a node's address, remove that argument, because all nodes share it.";
    }

    private PodFault? FindOlderVersion()
    {
        // An older etcd can fail on a newer flag before it opens the data. Without the two versions, only the log can show this cause.
        Version? own = Symptoms.Etcd.ManifestVersion;
        int? needed = DataMinor > own?.Minor ? DataMinor : EtcdLog.RefusedDataMinor(Symptoms.Log);
        if (!IsDown || needed is not { } minor || own?.Minor >= minor)
        {
            return null;
        }

        string remedy = subject.Kind.HasStaticPod
            ? $"Put the etcd 3.{minor} image back in {Pod.Settings}."
            : $"Install etcd 3.{minor} on {Member} again, and start it.";
        string evidence = $"etcd {own?.ToString() ?? "on this host"} is older than its data, which etcd 3.{minor} has written";
        return new(EtcdOlderThanData, evidence, Effect.CorrectsSettings, $"{remedy} The data needs no restore.");
    }
}
