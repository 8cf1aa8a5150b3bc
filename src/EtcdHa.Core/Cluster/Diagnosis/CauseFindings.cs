using System.Globalization;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using static EtcdHa.EtcdActionCondition;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Puts the causes that stop etcd before all other findings, and removes the steps of the symptoms that they explain.</summary>
internal sealed class CauseFindings(Advice advice)
{
    private ClusterFacts Facts => advice.Facts;

    private HostKind Kind => HostKind.Of(Facts.Topology);

    // Removing a cause starts etcd, so it waits while that would be unsafe. The member's own finding then has the steps.
    private HostCause[] Causes => field ??=
    [
        .. Facts.OwnHosts.SelectMany(host => OfOtherManifests(host).Concat(OfVolume(host))).Concat(Facts.Causes.Causes)
            .Where(cause => cause.Id is PortBlocked or ClockWrong || cause.Stops.Count == 0 || MayStart(cause.Member))
            .Select(cause => cause with { Stops = [.. cause.Stops.Where(name => MemberNamed(name) is not { } m || MayStart(m))] }),
    ];

    private string[] Explained => field ??= [.. Causes.SelectMany(cause => cause.Stops).Distinct()];

    private InspectedHost[] EmptyVoters => field ??= QuorumFindings.EmptyVoters(Facts);

    // An import records the ID of a cluster in which only one member has ever run. That cluster has no data to lose.
    private bool HasNeverServed => !Facts.HasQuorum && !Facts.Unreachable.Any() && !(Facts.History.Highest > KnownRevision.Empty)
        && Facts.OwnHosts.All(host => host.ClusterId is null || host.Position?.Index <= (ulong)Facts.Topology.Members.Count)
        && (Facts.OwnHosts.Any(host => host.ClusterId is not null) || !Facts.IsBootstrapped);

    /// <summary>Whether the kubelet is already restarting etcd, so that starting it again cannot help.</summary>
    public static bool IsCrashLooping(ClusterFacts facts, InspectedHost host)
        => host.Etcd is { HasExited: true, IsKubeletRunning: true } && facts.Causes.Of(host.Member) is { LastErrors.Length: > 0 };

    public IEnumerable<EtcdFinding> Around(IEnumerable<EtcdFinding> findings)
    {
        if (UnfinishedRule.IsRestoring(Facts))
        {
            return findings;
        }

        EtcdFindingSeverity severity = Facts.HasQuorum ? Warning : Critical;
        return
        [
            .. Causes.Where(cause => cause.Stops.Count > 0 && !FollowsFromExpiry(cause)).Select(cause => FindingOf(cause, severity)),
            .. Facts.OwnHosts.Where(host => Facts.Causes.Of(host.Member) is not null).SelectMany(host => OfDamage(host, severity)),
            .. findings.Where(finding => !IsRepeated(finding)).Select(WithCause),
            .. Causes.Where(cause => cause.Stops.Count == 0).Select(cause => FindingOf(cause, Warning)),
        ];
    }

    private EtcdMember? MemberNamed(string? name) => Facts.Topology.Members.FirstOrDefault(member => member.Name == name);

    private bool MayStart(EtcdMember member)
    {
        if (MemberNamed(member.Name) is null || HasNeverServed)
        {
            return true;
        }

        bool isStartable = Facts.HostOf(member) is { Etcd.IsDisplaced: true } || Facts.StatusOf(member).State
            is EtcdMemberState.Down or EtcdMemberState.Unknown or EtcdMemberState.StartFailed or EtcdMemberState.CatchingUp
            or EtcdMemberState.NotStarted or EtcdMemberState.Healthy;
        return isStartable && !Facts.HoldsLostData(member) && EmptyVoters.Length == 0;
    }

    private static IEnumerable<HostCause> OfOtherManifests(InspectedHost host) =>
        from path in host.OtherEtcdManifests.Take(5)
        let result = ManifestCheck.OfOtherEtcd(host.Member, path)

        // Without etcd.yaml, the other file is the member's only manifest.
        where host.Etcd.Manifest is not null
        select new HostCause(DuplicateManifest, host.Member, result.Finding, result.Remedy, result.Commands)
        {
            Stops = host.Etcd is { HasExited: true, IsKubeletRunning: true } ? [host.Member.Name] : [],
        };

    // Such an etcd starts an empty cluster that looks healthy.
    private IEnumerable<HostCause> OfVolume(InspectedHost host)
    {
        if (host.Etcd.NextStart?["data-dir"] is { } directory && !PodVolumes.IsOnHost(directory))
        {
            yield return new(
                ManifestInvalid, host.Member,
                $"etcd's data directory is {TerminalText.Line(directory)}, so etcd ignores {Facts.Topology.DataDirectory}, and loses all "
                    + "writes at each restart",
                $"In {MemberSteps.ManifestPath} on {host.Member}, set --data-dir to the mountPath of the data volume. The volume's "
                    + "hostPath selects the directory on the host.",
                []);
        }
    }

    // The steps depend on the other members and on the backups, so they stay with the findings about the member and the quorum.
    private IEnumerable<EtcdFinding> OfDamage(InspectedHost host, EtcdFindingSeverity severity)
    {
        string errors = Facts.Causes.Of(host.Member)!.LastErrors;
        if (!EtcdLog.ReportsDamage(errors) || Explained.Contains(host.Member.Name))
        {
            yield break;
        }

        string evidence = (EtcdLog.ReportsLogDamage(errors), host.Position) switch
        {
            (true, { } position) => string.Create(
                CultureInfo.InvariantCulture,
                $"the write-ahead log is damaged, but the database is readable at revision {position.Revision}"),
            (true, null) => "the write-ahead log is damaged",
            _ => $"etcd cannot open its database (etcd's log: {errors})",
        };
        if (host.Node?.DatabaseCopy is var (path, time) && !Facts.HasQuorum)
        {
            evidence += string.Create(
                CultureInfo.InvariantCulture,
                $". kubeadm upgrade has left a copy of the database from {time.UtcDateTime:yyyy-MM-dd}: {TerminalText.Line(path)}. ")
                + "To consider it, download it to a folder, and pass that folder to -BackupPath";
        }

        yield return advice.Finding(DataDamaged, severity, host.Member.Name, evidence);
    }

    // The expired certificate has its own finding, whose steps also start the kubelet.
    private bool FollowsFromExpiry(HostCause cause) => cause.Id == KubeletDown && MemberNamed(cause.Member.Name) is { } member
        && Facts.HostOf(member)?.Node?.HasExpired(KubeadmNode.KubeletName, Facts.Now) == true;

    private bool IsRepeated(EtcdFinding finding)
        => Causes.Where(cause => cause.Member.Name == finding.Member).Any(cause => finding.Id switch
        {
            DiskSpaceLow or KubeletDown => cause.Id == finding.Id,

            // That finding would take the other etcd for the member.
            MemberDataUnavailable => cause.Id == PortInUse && Facts.HostOf(cause.Member) is { Etcd.IsDisplaced: true },
            _ => false,
        });

    private EtcdFinding WithCause(EtcdFinding finding) => finding.Id switch
    {
        MemberDown or MemberUnreachable or MemberNotJoined or MemberDataLost when Explained.Contains(finding.Member) => finding with
        {
            Actions = [],
            Evidence = finding.Id == MemberDataLost ? "etcd has never run on this host" : finding.Evidence,
        },
        QuorumLost or QuorumUnknown or EtcdFindingId.NotInstalled or NeverStarted when IsQuorumExplained() => finding with
        {
            Actions = [],
            Evidence = finding.Id == QuorumLost && HasNeverServed ? "the cluster has never had a quorum" : finding.Evidence,
        },
        MemberDown or MemberUnreachable or MemberNotJoined when MemberNamed(finding.Member) is { } member
            => finding with { Evidence = finding.Evidence + WithoutCause(member) },
        _ => finding,
    };

    // A member whose etcd runs only waits for the others.
    private bool IsQuorumExplained()
    {
        EtcdMember[] voters = [.. Facts.Topology.Members.Where(member => Facts.View.Find(member) is not { IsLearner: true })];
        int returning = voters.Count(m => Explained.Contains(m.Name) || (Facts.HostOf(m)?.Etcd.Own.Count > 0 && MayStart(m)));
        return voters.Any(member => Explained.Contains(member.Name)) && QuorumRule.IsMajority(returning, voters.Length);
    }

    private string WithoutCause(EtcdMember member)
    {
        // The member that waits for a quorum has no fault of its own.
        bool isWaiting = !Facts.HasQuorum && Facts.HostOf(member)?.Etcd.Own.Count > 0 && (Explained.Length > 0 || Facts.Unreachable.Any()
            || Facts.OwnHosts.Any(host => host.Etcd.Own.Count == 0));
        bool lacksManifest = Kind.HasStaticPod && Facts.HostOf(member)?.IsInstalled == false;
        if (Facts.Causes.Of(member) is not { RuledOut.Count: > 0 } examined || isWaiting || lacksManifest)
        {
            return "";
        }

        bool isQuoted = examined.LastErrors.Length == 0 || Facts.HostOf(member)?.Log.Length > 0;
        return (isQuoted ? "" : $". etcd's last error: {examined.LastErrors}") + $". Ruled out: {string.Join(", ", examined.RuledOut)}";
    }

    private EtcdFinding FindingOf(HostCause cause, EtcdFindingSeverity severity)
    {
        EtcdMember member = cause.Member;
        Proposal byHand = Proposals.Manual(ShellSteps.Step(cause.Remedy, cause.Commands), member);
        InspectedHost? host = MemberNamed(member.Name) is null ? null : Facts.HostOf(member);
        bool isDedicated = host is not null && Kind == HostKind.Dedicated;
        Proposal configure = Proposals.StartKubelet(member) with { Description = $"Configure and start the kubelet on {member}." };
        if (Facts.Topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.Kubelet))
        {
            configure = configure.After($"Correct the kubelet's files on {member}, or remove Kubelet from 'unmanaged' in the topology file "
                + "to let EtcdHa replace them.");
        }

        IEnumerable<Proposal> steps = cause.Id switch
        {
            AddressMissing when host is not null => OfAddress(cause, host),
            PortBlocked => [Proposals.Manual(byHand.Description + "\netcd can take a minute to connect again.", member)],
            PortInUse when cause.Commands.Count > 0 => [byHand.If(ChangeIsUnwanted, "that program is not needed")],

            KubeletDown or CgroupDriverMismatch when cause.Commands.Count == 0 && isDedicated => advice.FirstAllowed(configure, byHand),
            ImageNotPulled or ManifestInvalid or PodNotStarted when isDedicated && MemberFindings.CanResetManifest(advice, host!)
                => [advice.Commands.InstallManifest(member)],

            // The manifest is the topology's, so the next installation would undo a correction on the host.
            ManifestInvalid when isDedicated && host!.StartFailure is not null && Facts.AwaitsBootstrap(member)
                => MemberFindings.FinishInstallation(advice, member),
            PeerCertificateRejected when host is not null => advice.FirstAllowed(
                Proposals.ReplaceCa(member).When(isDedicated && Facts.TrustsStagedCa(host) == false),
                Proposals.OnMembers(
                    $"Issue new certificates for {member}.", "Update-EtcdCertificate", new(ClusterOperation.RenewCertificates, [member]))
                    .When(isDedicated && Facts.Staged.HasCaKey),
                Kind == HostKind.KubernetesNode
                    ? Proposals.Manual(new KubeadmInstructions(Facts).Reissue(member, [KubeadmCertificates.PeerName]), member)
                    : byHand),
            _ => [byHand],
        };
        return advice.Finding(cause.Id, severity, member.Name, cause.Evidence, steps);
    }

    private IEnumerable<Proposal> OfAddress(HostCause cause, InspectedHost host)
    {
        EtcdMember member = cause.Member;
        string address = cause.NewAddress ?? member.Address;
        Proposal change = Facts.Topology.Members.Count == 1 && Kind == HostKind.KubernetesNode
            ? Proposals.Manual(new KubeadmInstructions(Facts).ChangeOnlyAddress(member, address), member)
            : advice.Commands.Repair(member, (object?)cause.NewAddress ?? new Placeholder("new address"));

        // The host has been changed already, and only the topology or etcd's member list has the old address.
        if (host.Etcd.Own.Count > 0 && MemberUrl.Parse(host.Etcd.Settings?["listen-peer-urls"] ?? "")?.Host == cause.NewAddress)
        {
            return [advice.Commands.Refresh(), change.If(ProblemPersists, "the refresh keeps the old address")];
        }

        Proposal giveBack = Proposals.Manual(
            $"Give the host of {member} the address {member.Address} again, with a static configuration or a DHCP reservation. "
                + ShellSteps.Step("Then run there:", Kind.StartCommand(host.Unit?.Name)),
            member);
        return
        [
            giveBack.If(ChangeIsUnwanted, $"{member.Address} is still free"),
            change.If(ChangedElsewhere, "the host keeps its new address"),
        ];
    }
}
