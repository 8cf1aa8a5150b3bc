using System.Globalization;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Reports what the search for causes has found, with the command that removes each cause.</summary>
internal static class CauseFindings
{
    public static IEnumerable<Finding> FindCausesOfDownMembers(StatusFacts facts) => facts.Causes.Causes
        .Where(cause => cause.Stops.Count > 0 && !IsDueToExpiredCertificate(facts, cause))
        .Select(cause => Report(facts, cause, facts.HasQuorum ? Warning : Critical));

    /// <summary>Reports the faults that have not stopped a member yet.</summary>
    public static IEnumerable<Finding> FindHazards(StatusFacts facts) => facts.Causes.Causes
        .Where(cause => cause.Stops.Count == 0 && !StopsApiServer(facts, cause))
        .Select(cause => Report(facts, cause, Warning));

    /// <summary>
    /// These findings have no steps. The steps depend on the other members and on the backups, so the findings about the member and the
    /// quorum have them.
    /// </summary>
    public static IEnumerable<Finding> FindDamagedData(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.OwnHosts)
        {
            if (facts.OlderCluster?.Host == host.Member)
            {
                yield return new Finding(
                    DataDamaged, Critical, host.Member.Name,
                    "the database also holds an older Kubernetes cluster, so etcd may have started almost empty after damage. "
                        + "A running etcd overwrites that cluster");
            }

            bool hasOtherCause = DownMembers.IsExplained(facts, host.Member) || host.Etcd.ReadFailure is not null;
            if (!hasOtherCause && DescribeDamage(facts, host) is { } evidence)
            {
                yield return new Finding(DataDamaged, facts.HasQuorum ? Warning : Critical, host.Member.Name, evidence) { IsCause = true };
            }
        }
    }

    // Returns null if neither the verification of the database nor etcd's log shows damage.
    private static string? DescribeDamage(StatusFacts facts, ExaminedHost host)
    {
        string errors = DownMembers.LastErrorsOf(facts, host.Member);
        if (host.VerifiedOwn(facts.Topology)?.Damage is { } damage)
        {
            string quote = errors.Length > 0 ? $" (etcd's log: {errors})" : "";
            return $"the database is damaged: {damage}{quote}";
        }

        if (!EtcdLog.ReportsDamage(errors))
        {
            return null;
        }

        if (!EtcdLog.ReportsLogDamage(errors))
        {
            return $"etcd cannot open its database (etcd's log: {errors})";
        }

        if (host.Position is not { } position)
        {
            return "the write-ahead log is damaged";
        }

        return string.Create(
            CultureInfo.InvariantCulture, $"the write-ahead log is damaged, but the database is readable at revision {position.Revision}");
    }

    // ApiServerFindings reports such a fault as the cause of the API server's failure.
    private static bool StopsApiServer(StatusFacts facts, HostCause cause) => facts.ControlPlane
        .Where(host => host.Member == cause.Member)
        .SelectMany(host => ApiServerVerdict.FaultsOf(host))
        .Any(fault => fault.Evidence == cause.Evidence);

    // CertificateFindings reports the kubelet's expired certificate, with steps that also start the kubelet.
    private static bool IsDueToExpiredCertificate(StatusFacts facts, HostCause cause)
        => cause.Id == KubeletDown && facts.HostOf(cause.Member)?.Node?.HasExpired(KubeadmNode.KubeletName, facts.Now) == true;

    private static Finding Report(StatusFacts facts, HostCause cause, EtcdFindingSeverity severity)
    {
        IEnumerable<Proposal> steps = StepsToRemove(facts, cause);
        if (cause.Effects.HasFlag(Effect.ConnectsMembers))
        {
            steps = steps.Select(MarkAsConnectingMembers);
        }

        return new Finding(cause.Id, severity, cause.Member.Name, cause.Evidence, steps)
        {
            Stops = MembersThatWouldReturn(facts, cause),
            IsCause = cause.Id == DnsNameWrong && cause.Stops.Count > 0,
        };
    }

    // Returns the names of the members that would work again without this cause.
    private static string[] MembersThatWouldReturn(StatusFacts facts, HostCause cause)
    {
        // A member that may not run stays down without this cause too. The network or a wrong clock keeps no process from starting.
        bool preventsStart = cause.Id is not (PortBlocked or DnsNameWrong or ClockWrong);
        if (preventsStart && !StartVerdict.MayRun(facts, cause.Member))
        {
            return [];
        }

        IEnumerable<EtcdMember> stopped = facts.Topology.Members.Where(member => cause.Stops.Contains(member.Name));
        return [.. stopped.Where(member => StartVerdict.HasUsableData(facts, member)).Select(member => member.Name)];
    }

    private static Proposal[] StepsToRemove(StatusFacts facts, HostCause cause)
    {
        Proposal byHand = Proposals.Manual(cause.Effects, cause.Remedy, cause.Member) with
        {
            Instructions = ShellSteps.Run(cause.Commands),
        };
        if (cause.Id is PortBlocked or DnsNameWrong)
        {
            return [byHand with { Sequel = "etcd can take a minute to connect again." }];
        }

        if (cause.Id == PortInUse && cause.Commands.Count > 0)
        {
            return [byHand.If(Questions.ProgramIsUnwanted)];
        }

        if (facts.HostOf(cause.Member) is not { } host)
        {
            return [byHand];
        }

        return cause.Id switch
        {
            AddressMissing => StepsForMissingAddress(facts, cause, host),
            KubeletDown or CgroupDriverMismatch => [FixKubelet(facts, cause, byHand)],
            ImageNotPulled or ManifestInvalid or PodNotStarted => StepsToFixPod(facts, cause, host, byHand),
            PeerCertificateRejected => [FixPeerCertificate(facts, cause, host).OrElse(byHand)],
            _ => [byHand],
        };
    }

    private static Proposal FixKubelet(StatusFacts facts, HostCause cause, Proposal byHand)
    {
        bool commandsStartPod = byHand.Instructions.Effects.HasFlag(Effect.MayStartPod);
        if (!HasDedicatedHosts(facts) || commandsStartPod)
        {
            return byHand;
        }

        Proposal configure = Proposals.StartKubelet(cause.Member) with
        {
            Description = $"Configure and start the kubelet on {ShellSteps.Hosts}.",
        };

        // The kubelet keeps stopping and starting such an etcd, so etcd may be running again when the command starts.
        if (cause.Id == CgroupDriverMismatch && facts.Topology.Members.Count < 3)
        {
            configure = configure.AllowingQuorumLoss().Noting("This restarts etcd.");
        }

        if (facts.Topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.Kubelet))
        {
            configure = configure.After(
                $"Correct the kubelet's files on {cause.Member}, or remove Kubelet from 'unmanaged' in the topology file "
                    + "to let EtcdHa replace them.");
        }

        return configure.As(KindOfCmdlet(cause)).OrElse(byHand);
    }

    private static Proposal[] StepsToFixPod(StatusFacts facts, HostCause cause, ExaminedHost host, Proposal byHand)
    {
        if (!HasDedicatedHosts(facts))
        {
            return [byHand];
        }

        if (MemberAdvice.CanResetManifest(facts, host))
        {
            return [facts.Commands.InstallManifest(cause.Member).OrElse(byHand)];
        }

        // The manifest is the topology's, so the next installation would undo a correction on the host.
        if (cause.Id is ManifestInvalid or ImageNotPulled && facts.AwaitsBootstrap(cause.Member))
        {
            return [byHand, .. facts.Commands.FinishInstallation()];
        }

        return [byHand];
    }

    private static Proposal FixPeerCertificate(StatusFacts facts, HostCause cause, ExaminedHost host)
    {
        EtcdMember member = cause.Member;
        Proposal renew = Proposals.OnMembers(
            $"Issue new certificates for {ShellSteps.Hosts}.", "Update-EtcdCertificate", new(ClusterOperation.RenewCertificates, [member]));
        if (cause.NewAddress is { } sourceAddress)
        {
            renew = renew.With("AddSan", sourceAddress);
        }

        EtcdActionKind kind = KindOfCmdlet(cause);
        bool canReplaceCa = HasDedicatedHosts(facts) && facts.Roles.TrustsStagedCa(host) == false;
        bool canRenew = HasDedicatedHosts(facts) && facts.IsCaKeyAvailable;
        return Proposals.ReplaceCa(member).As(kind).When(canReplaceCa)
            .OrElse(renew.As(kind).When(canRenew))
            .OrElse(facts.Commands.Reissue(member, [KubeadmCertificates.PeerName]));
    }

    private static Proposal[] StepsForMissingAddress(StatusFacts facts, HostCause cause, ExaminedHost host)
    {
        EtcdMember member = cause.Member;
        Proposal change = ChangeAddress(facts, member, cause.NewAddress);

        // The host has been changed already, and only the topology or etcd's member list has the old address.
        string? listenAddress = MemberUrl.Parse(host.Etcd.Settings?["listen-peer-urls"] ?? "")?.Host;
        bool listensOnNewAddress = cause.NewAddress is not null && listenAddress == cause.NewAddress;
        if (host.Etcd.IsRunning && listensOnNewAddress)
        {
            return [facts.Commands.Refresh(), change.If(Questions.RefreshKeepsOldAddress)];
        }

        Proposal giveBack = Proposals.Shell(
            $"Give the host of {member} the address {member.Address} again, with a static configuration or a DHCP reservation.", [member],
            ShellSteps.Step("Then run there:", HostKind.Of(facts.Topology).StartCommand(host.Unit?.Name)));
        return [giveBack.If(Questions.AddressIsFree.About(member.Address)), change.If(Questions.HostKeepsNewAddress)];
    }

    private static Proposal ChangeAddress(StatusFacts facts, EtcdMember member, string? newAddress)
    {
        bool isOnlyNode = facts.Topology.Members.Count == 1 && HostKind.Of(facts.Topology) == HostKind.KubernetesNode;
        if (isOnlyNode)
        {
            Message instructions = new KubeadmInstructions(facts).ChangeOnlyAddress(member, newAddress ?? member.Address);
            return Proposals.Shell("Move the node to its new address.", [member], instructions);
        }

        return newAddress is null ? facts.Commands.Repair(member, Proposals.NewHost) : facts.Commands.Repair(member, newAddress);
    }

    private static bool HasDedicatedHosts(StatusFacts facts) => HostKind.Of(facts.Topology) == HostKind.Dedicated;

    // A cmdlet that removes the cause also starts the member.
    private static EtcdActionKind KindOfCmdlet(HostCause cause) => cause.Stops.Count > 0 ? EtcdActionKind.Start : EtcdActionKind.Fix;

    private static Proposal MarkAsConnectingMembers(Proposal step)
    {
        // A refresh changes no host.
        if (step.Kind == EtcdActionKind.Refresh)
        {
            return step;
        }

        return step with
        {
            Effects = step.Effects | Effect.ConnectsMembers,
            Alternative = step.Alternative is null ? null : MarkAsConnectingMembers(step.Alternative),
        };
    }
}
