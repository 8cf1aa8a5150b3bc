using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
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

    public EtcdMember Member => subject.Member;

    public bool IsSuspect => isSuspect;

    /// <summary>Whether the topology file may not list the host yet, so that a printed cmdlet would skip it.</summary>
    public bool IsNewHost { get; init; }

    /// <summary>The minor version that the member's database needs; null if it was not read.</summary>
    public int? DataMinor { get; init; }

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
        OwnSettings = subject.Kind == HostKind.Dedicated ? "the topology, and then run the installation again" : null,
        Start = Start,
        Pull = subject.Kind == HostKind.Dedicated && !IsNewHost ? CommandText.For(subject.Topology, "Install-EtcdImage") : null,
    };

    /// <summary>Whether etcd is meant to run here, and does not.</summary>
    private bool IsDown => isSuspect && !Symptoms.IsRunning && (Symptoms.Etcd.Manifest is not null || !subject.Kind.HasStaticPod);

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
        PodFault?[] ofHost =
            [OfDisk(), OfDataAccess(), Pod.OfRuntime(), Pod.OfDriver(isSuspect), Pod.OfSwap(), Pod.OfPort(Symptoms.Etcd.IsDisplaced)];
        HostCause[] found = [.. ofHost.OfType<PodFault>().Select(OnMember).Prepend(OfAddress()).OfType<HostCause>()];
        if (!isSuspect || found.Any(cause => cause.Stops.Count > 0))
        {
            return found;
        }

        PodFault? last = Pod.OfKubelet() ?? OfVersion() ?? Pod.OfManifest(isValid: Symptoms.Etcd.NextStart is not null)
            ?? OfListenAddress() ?? Pod.OfFlag() ?? Pod.OfImage() ?? Pod.OfMemory(Symptoms.Unit?.Name) ?? Pod.OfPod() ?? Pod.OfSlowPull();
        return last is null ? found : [OnMember(last), .. found];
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
            return OnMember(new(
                EtcdStoppedByKubelet,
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

        return OnMember(new(
            EtcdStoppedByKubelet, "etcd did not fail: the kubelet keeps stopping it with SIGTERM",
            Effect.Reads,
            "The kubelet does that if the liveness probe fails, as on a slow disk, or if the pod's sandbox keeps dying. "
                + "Find the reason in its log.",
            Sudo(Effect.Reads, Shell("journalctl -u kubelet --since -15min | grep -iE \"probe|sandbox|killing\" | tail -n 20"))));
    }

    public Examination Examination(IEnumerable<string> alsoRuledOut)
    {
        bool hasSpace = Results.Any(r => r is { Check: EtcdHostCheckKind.DiskSpace, Value: not null }) && OfDisk() is null;
        string?[] others = [hasSpace ? "a full disk" : null, Symptoms.Etcd.IsKubeletRunning ? "a stopped kubelet" : null];
        return new(Member, [.. alsoRuledOut, .. Pod.Passed, .. others.OfType<string>()], Symptoms.LastErrors)
        {
            Messages = [.. EtcdLog.LastErrorLines(Symptoms.Log, Symptoms.IsRunning).Select(line => line.Text)],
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

    private HostCause OnMember(PodFault fault)
    {
        HostCause cause = new(fault.Id, Member, fault.Evidence, fault.Effects, fault.Remedy, fault.Commands);
        if (!fault.StopsPod)
        {
            return cause;
        }

        // A member that has data may be on a host that is still booting, and a liveness probe also fails for lack of a quorum.
        bool mayPass = fault.Id == EtcdStoppedByKubelet || (fault.Id == KubeletDown && Symptoms.Etcd.DataIds is not null);
        return cause with
        {
            Stops = [Member.Name],
            IsFinal = fault.IsFinal && !mayPass,
            Occurrence = fault.Id switch
            {
                EtcdFindingId.OutOfMemory => Symptoms.OutOfMemory?.Text,
                PodNotStarted => Symptoms.LastPodLine,
                ManifestInvalid when Symptoms.RejectedFlag is { Flag: "" } => Symptoms.LastLine,
                ImageNotPulled when Pod.HasImage != false => Symptoms.LastPodLine,
                _ => null,
            },
        };
    }

    // SSH shows which of several addresses is the host's own. The others may be those of a container network.
    private HostCause? OfAddress()
    {
        if (Pod.Failed(EtcdHostCheckKind.Address) is not { } failed)
        {
            return null;
        }

        bool isSix = Member.Address.Contains(':', StringComparison.Ordinal);
        string[] candidates = [.. Addresses.Where(address => address.Contains(':', StringComparison.Ordinal) == isSix)];
        string?[] hints = [MemberUrl.Parse(Symptoms.Etcd.Settings?["listen-peer-urls"] ?? "")?.Host, Member.Ssh?.Host];
        HostCause cause = OnMember(Pod.Of(AddressMissing, failed, stops: true));
        return cause with
        {
            Effects = cause.Effects | Effect.ConnectsMembers,
            NewAddress = hints.FirstOrDefault(candidates.Contains) ?? (candidates is [var only] ? only : null),
        };
    }

    private PodFault? OfDisk()
    {
        string directory = subject.Topology.DataDir;
        CheckResult? space = Array.Find(Results, r => r.Check == EtcdHostCheckKind.DiskSpace && r.Target == directory);
        bool isLogged = Symptoms.LastErrors.Contains("no space left on device", StringComparison.OrdinalIgnoreCase);

        // etcd allocates 64 MB for its write-ahead log when it starts. On a full disk, the runtime may be unable to log that.
        bool isFull = space is { Severity: EtcdCheckSeverity.Error } or { Value: < (64L << 20) };
        if (!IsDown || !isFull || !(isLogged || Symptoms.LastErrors.Length == 0 || space!.Value is < (1L << 20)))
        {
            return null;
        }

        return new(
            DiskSpaceLow, $"the disk is full: {space!.Finding}",
            Effect.ChangesHost, $"Find and delete other large files, and then start etcd. Do not delete anything in {directory}/member.",
            [.. Sudo(Effect.Reads, Shell($"du -axh \"$(stat -L -c %m {PosixShell.Word(directory)})\" | sort -h | tail -n 20")), Start]);
    }

    private PodFault? OfDataAccess()
        => Pod.Failed(EtcdHostCheckKind.DataAccess) is { Value: EtcdFindingId id } failed ? Pod.Of(id, failed, stops: isSuspect) : null;

    private PodFault? OfListenAddress()
    {
        if (!IsDown || Symptoms.Etcd.NextStart is not { } next || !subject.Kind.HasStaticPod)
        {
            return null;
        }

        MemberUrl? foreign = EtcdUrls.Parse($"{next[EtcdUrls.ListenPeerFlag]},{next[EtcdUrls.ListenClientFlag]}")
            .FirstOrDefault(url => url is { IsAddress: true, IsLocal: false } && !Addresses.Contains(url.Host));
        if (foreign is null || !Symptoms.LastErrors.Contains("cannot assign requested address", StringComparison.Ordinal))
        {
            return null;
        }

        return new(
            ManifestInvalid, $"etcd cannot listen on {foreign}, because the host has only {string.Join(", ", Addresses)}",
            Effect.CorrectsSettings, RemedyForAddress(foreign.Host));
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
            ? $"{owner}Correct the address in {Pod.Settings}."
            : $"{owner}{replace} If etcd.local.extraArgs in kubeadm's configuration has a node's address, remove that argument, because "
                + "all nodes share it.";
    }

    private PodFault? OfVersion()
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
