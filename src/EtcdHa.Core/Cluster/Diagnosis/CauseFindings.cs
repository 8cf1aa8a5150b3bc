using System.Globalization;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host;
using static EtcdHa.EtcdActionCondition;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Reports what the search for causes has found, with the command that removes each cause.</summary>
internal static class CauseFindings
{
    /// <summary>Whether the kubelet is already restarting etcd, so that starting it again cannot help.</summary>
    public static bool IsCrashLooping(ClusterFacts facts, HostFacts host)
        => host.Etcd is { HasExited: true, IsKubeletRunning: true } && facts.Causes.Of(host.Member) is { LastErrors.Length: > 0 };

    /// <summary>Reports the causes that keep a member down.</summary>
    public static IEnumerable<Finding> Of(ClusterFacts facts) => All(facts)
        .Where(cause => cause.Stops.Count > 0 && !FollowsFromExpiry(facts, cause))
        .Select(cause => FindingOf(facts, cause, facts.HasQuorum ? Warning : Critical));

    /// <summary>Reports the faults that have not stopped a member yet.</summary>
    public static IEnumerable<Finding> OfHazards(ClusterFacts facts)
        => All(facts).Where(cause => cause.Stops.Count == 0).Select(cause => FindingOf(facts, cause, Warning));

    public static IEnumerable<Finding> OfDamage(ClusterFacts facts) => facts.OwnHosts.SelectMany(host => OfDamage(facts, host));

    /// <summary>Checks whether a known cause keeps a member down.</summary>
    public static bool IsExplained(ClusterFacts facts, EtcdMember member) => All(facts).Any(cause => cause.Stops.Contains(member.Name));

    private static IEnumerable<HostCause> All(ClusterFacts facts)
        => facts.OwnHosts.SelectMany(OfOtherManifests).Concat(facts.Causes.Causes);

    private static IEnumerable<HostCause> OfOtherManifests(HostFacts host) =>
        from path in host.OtherEtcdManifests.Take(5)
        let result = ManifestCheck.OfOtherEtcd(host.Member, path)

        // Without etcd.yaml, the other file is the member's only manifest.
        where host.Etcd.Manifest is not null
        select new HostCause(DuplicateManifest, host.Member, result.Finding, result.Remedy, result.Commands)
        {
            Stops = host.Etcd is { HasExited: true, IsKubeletRunning: true } ? [host.Member.Name] : [],
        };

    // The steps depend on the other members and on the backups, so they stay with the findings about the member and the quorum.
    private static IEnumerable<Finding> OfDamage(ClusterFacts facts, HostFacts host)
    {
        string errors = facts.Causes.Of(host.Member)?.LastErrors ?? "";
        string? damage = host.VerifiedOwn(facts.Topology)?.Damage;
        if ((damage is null && !EtcdLog.ReportsDamage(errors)) || IsExplained(facts, host.Member) || host.Etcd.ReadFailure is not null)
        {
            yield break;
        }

        string evidence = (EtcdLog.ReportsLogDamage(errors), host.Position) switch
        {
            _ when damage is not null => $"the database is damaged: {damage}" + (errors.Length > 0 ? $" (etcd's log: {errors})" : ""),
            (true, { } position) => string.Create(
                CultureInfo.InvariantCulture,
                $"the write-ahead log is damaged, but the database is readable at revision {position.Revision}"),
            (true, null) => "the write-ahead log is damaged",
            _ => $"etcd cannot open its database (etcd's log: {errors})",
        };
        yield return new Finding(DataDamaged, facts.HasQuorum ? Warning : Critical, host.Member.Name, evidence) { IsCause = true };
    }

    // The expired certificate has its own finding, whose steps also start the kubelet.
    private static bool FollowsFromExpiry(ClusterFacts facts, HostCause cause)
        => cause.Id == KubeletDown && facts.HostOf(cause.Member)?.Node?.HasExpired(KubeadmNode.KubeletName, facts.Now) == true;

    private static Finding FindingOf(ClusterFacts facts, HostCause cause, EtcdFindingSeverity severity)
    {
        EtcdMember member = cause.Member;
        Proposal byHand = Proposals.Manual(ShellSteps.Step(cause.Remedy, cause.Commands), member);
        HostFacts? host = facts.HostOf(member);
        bool isDedicated = host is not null && HostKind.Of(facts.Topology) == HostKind.Dedicated;
        Proposal configure = Proposals.StartKubelet(member) with { Description = $"Configure and start the kubelet on {member}." };

        // An etcd that keeps being stopped may be running again when the command starts.
        if (cause.Id == CgroupDriverMismatch && facts.Topology.Members.Count < 3)
        {
            configure = configure.AllowingQuorumLoss().Noting("This restarts etcd.");
        }

        if (facts.Topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.Kubelet))
        {
            configure = configure.After($"Correct the kubelet's files on {member}, or remove Kubelet from 'unmanaged' in the topology file "
                + "to let EtcdHa replace them.");
        }

        Proposal renew = Proposals.OnMembers(
            $"Issue new certificates for {member}.", "Update-EtcdCertificate", new(ClusterOperation.RenewCertificates, [member]));
        IEnumerable<Proposal> steps = cause.Id switch
        {
            AddressMissing when host is not null => OfAddress(facts, cause, host),
            PortBlocked => [Proposals.Manual(byHand.Description + "\netcd can take a minute to connect again.", member)],
            PortInUse when cause.Commands.Count > 0 => [byHand.If(Questions.ProgramIsUnwanted)],

            KubeletDown or CgroupDriverMismatch when cause.Commands.Count == 0 && isDedicated
                => facts.FirstAllowed(configure, byHand),
            ImageNotPulled or ManifestInvalid or PodNotStarted when isDedicated && MemberFindings.CanResetManifest(facts, host!)
                => [facts.Commands.InstallManifest(member)],

            // The manifest is the topology's, so the next installation would undo a correction on the host.
            ManifestInvalid or ImageNotPulled when isDedicated && facts.AwaitsBootstrap(member)
                => [byHand, .. MemberFindings.FinishInstallation(facts)],
            PeerCertificateRejected when host is not null => facts.FirstAllowed(
                Proposals.ReplaceCa(member).When(isDedicated && facts.TrustsStagedCa(host) == false),
                (cause.NewAddress is { } source ? renew.With("AddSan", source) : renew).When(isDedicated && facts.IsCaKeyAvailable),
                HostKind.Of(facts.Topology) == HostKind.KubernetesNode
                    ? Proposals.Manual(new KubeadmInstructions(facts).Reissue(member, [KubeadmCertificates.PeerName]), member)
                    : byHand),
            _ => [byHand],
        };

        // A closed port or a wrong clock keeps no process from starting. A repair or a restore may need any other cause to be removed too.
        bool startsEtcd = cause is { Stops.Count: > 0, Id: not (PortBlocked or ClockWrong) };
        if (startsEtcd && (UnfinishedRule.IsRestoring(facts) || facts.HoldsLostData(member) || !StartVerdict.HasUsableData(facts, member)))
        {
            return new(cause.Id, severity, member.Name, cause.Evidence, WithoutStart(facts, cause, host));
        }

        steps = steps.Select(step => startsEtcd && step.Kind == EtcdActionKind.Fix ? step.As(EtcdActionKind.Start) : step);
        IEnumerable<EtcdMember> stopped = facts.Topology.Members.Where(one => cause.Stops.Contains(one.Name));
        return new(cause.Id, severity, member.Name, cause.Evidence, steps)
        {
            Stops = [.. stopped.Where(one => StartVerdict.HasUsableData(facts, one)).Select(one => one.Name)],
        };
    }

    private static Proposal WithoutStart(ClusterFacts facts, HostCause cause, HostFacts? host)
    {
        HostKind kind = HostKind.Of(facts.Topology);
        string[] disable = kind.HasStaticPod ? [Proposals.MoveManifestAside] : facts.Commands.StopCommands(host?.Unit?.Name);
        IEnumerable<string> commands = cause.Commands.Where(command => kind.HasStaticPod || command != kind.StartCommand(host?.Unit?.Name));
        Proposal step = Proposals.Manual(
            ShellSteps.Step($"On {cause.Member}, first keep etcd from starting with its present data:", disable)
                + ShellSteps.Step(cause.Remedy, commands),
            cause.Member);
        return cause.Id == PortInUse ? step.If(Questions.ProgramIsUnwanted) : step;
    }

    private static IEnumerable<Proposal> OfAddress(ClusterFacts facts, HostCause cause, HostFacts host)
    {
        EtcdMember member = cause.Member;
        string address = cause.NewAddress ?? member.Address;
        Proposal change = facts.Topology.Members.Count == 1 && HostKind.Of(facts.Topology) == HostKind.KubernetesNode
            ? Proposals.Manual(new KubeadmInstructions(facts).ChangeOnlyAddress(member, address), member)
            : facts.Commands.Repair(member, (object?)cause.NewAddress ?? Proposals.NewHost);

        // The host has been changed already, and only the topology or etcd's member list has the old address.
        if (host.Etcd.IsRunning && MemberUrl.Parse(host.Etcd.Settings?["listen-peer-urls"] ?? "")?.Host == cause.NewAddress)
        {
            return [facts.Commands.Refresh(), change.If(Questions.RefreshKeepsOldAddress)];
        }

        Proposal giveBack = Proposals.Manual(
            $"Give the host of {member} the address {member.Address} again, with a static configuration or a DHCP reservation. "
                + ShellSteps.Step("Then run there:", HostKind.Of(facts.Topology).StartCommand(host.Unit?.Name)),
            member);
        return
        [
            giveBack.If(Questions.AddressIsFree.About(member.Address)),
            change.If(Questions.HostKeepsNewAddress),
        ];
    }
}
