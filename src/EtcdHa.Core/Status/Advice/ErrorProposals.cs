using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdError;

namespace EtcdHa.Core.Status.Advice;

/// <summary>
/// The complete commands that resolve an error. Whether such a command helps depends on the cluster's state, so <see cref="Planner"/>
/// decides, as for a finding.
/// </summary>
internal static class ErrorProposals
{
    /// <summary>Returns the command that resolves an error; null if there is none.</summary>
    public static Func<Proposals, Proposal>? FindCommand(EtcdHaException error)
    {
        if (error.Subject is EtcdMember member && FindCommandForMember(error.Id, member) is { } command)
        {
            return command;
        }

        bool lacksSchedule = error.Subject is EtcdTopology topology && topology.BackupSchedule is null;
        return error.Id switch
        {
            DefragmentationTooSlow or DefragmentationFailed
                => commands => commands.Defragment("Stop each member while it is defragmented.", isOffline: true),
            MinorVersionChange or UpgradeSkipsVersion => commands => commands.UpgradeToTopology(),
            ScheduledBackupNotFound when lacksSchedule => commands => commands.ScheduleBackups("Schedule backups."),
            RestoreApiServerRestartFailed
                => commands => commands.UpdateApiServers().With("Restart", true).After("Fix the cause on the control plane host."),
            _ => null,
        };
    }

    /// <summary>Returns the command and the manual task that resolve an error about a member.</summary>
    public static IEnumerable<Proposal> Resolve(StatusFacts facts, EtcdHaException error, EtcdMember member)
        => CommandsFor(facts, error).Append(Proposals.Manual(EffectOfAdvice(error), error.Advice, member));

    /// <summary>Returns the runbook for a finding that reports this error; null for that of the finding's ID.</summary>
    public static string? RunbookFor(StatusFacts facts, EtcdHaException error)
        => error.Id == DataDirectoryMismatch && facts.Topology.ManagedBy == EtcdManager.EtcdHa ? "about_EtcdHa_ChangeSetting" : null;

    public static IEnumerable<Proposal> CommandsFor(StatusFacts facts, EtcdHaException error)
    {
        if (FindCommand(error) is { } command)
        {
            yield return command(facts.Commands);
        }
    }

    private static Func<Proposals, Proposal>? FindCommandForMember(EtcdError error, EtcdMember member) => error switch
    {
        MemberStopped => commands => commands.Start(member),
        MemberAddressUnreachable => commands => AddAtNewAddress(commands, member),
        MemberIdInTopology => commands => commands.Remove(member).If(Questions.MemberIsUnwanted),
        DataDirectoryReplaced => commands => commands.Stop(member),
        MemberFilesInvalid or KubeadmConfigMissing => _ => CopyFiles(member),
        HostCaMismatch => _ => Proposals.ReplaceCa(member).If(Questions.HostCaIsUnused),
        ManifestNotEditable => commands => commands.InstallManifest(member),
        _ => null,
    };

    private static Proposal AddAtNewAddress(Proposals commands, EtcdMember member)
    {
        Proposal repair = commands.Repair(member, Proposals.NewHost) with { Description = $"Add {member} again at its new address." };
        return repair.If(Questions.OldAddressIsGone);
    }

    private static Proposal CopyFiles(EtcdMember member)
        => Proposals.OnMembers($"Copy the files of {member}.", "Copy-EtcdMemberFiles", new(ClusterOperation.CopyFiles, [member]));

    // The other errors about a next start leave the choice of the data to the operator, and advise no single change.
    private static Effect EffectOfAdvice(EtcdHaException error) => error.Id == ForceNewClusterSet ? Effect.CorrectsSettings : Effect.Reads;
}
