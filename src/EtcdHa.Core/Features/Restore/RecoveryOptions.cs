using System.Globalization;
using EtcdHa.Core.Cluster.Diagnosis;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Presents the actions of the diagnosis as recovery options, each with the data that it would use. Has no side effects.</summary>
internal static class RecoveryOptions
{
    /// <returns>The options, best first, then the unusable members and snapshots. Empty if nothing needs recovery.</returns>
    public static IReadOnlyList<EtcdRecoveryOption> Of(ClusterFacts facts)
    {
        bool isHealthy = facts.HasQuorum && facts.Topology.Members.All(m => facts.StatusOf(m).State == EtcdMemberState.Healthy);
        IEnumerable<EtcdFinding> findings = ClusterDiagnosis.Of(facts)
            .Where(f => f.Severity == EtcdFindingSeverity.Critical || (!isHealthy && f.Severity == EtcdFindingSeverity.Warning));
        if (!isHealthy)
        {
            findings = NotCheckedFindings.OfTimeout(new(facts)).Concat(findings);
        }

        EtcdRecoveryOption[] options =
            [.. ClusterDiagnosis.NextSteps(findings).Select((action, index) => Of(facts, action) with { Number = index + 1 })];
        return [.. options, .. facts.HasQuorum && !facts.NeedsRollback ? [] : Unusable(facts, options)];
    }

    private static EtcdRecoveryOption Of(ClusterFacts facts, EtcdAction action)
    {
        EtcdMember[] members = [.. facts.Topology.Members.Where(m => action.Members.Contains(m.Name))];
        bool stopsEmptyVoter = members is [var only] && QuorumFindings.EmptyVoters(facts).Any(host => host.Member == only);
        EtcdRecoveryOption option = OfMembers(facts, members) with
        {
            Method = action.Cmdlet switch
            {
                Proposals.RestoreCmdlet
                    => members.Length > 0 ? EtcdRecoveryMethod.RestoreFromMember : EtcdRecoveryMethod.RestoreFromSnapshot,
                Proposals.RepairCmdlet or Proposals.UninstallCmdlet => EtcdRecoveryMethod.Repair,
                "Stop-EtcdMember" => EtcdRecoveryMethod.Stop,
                "" when stopsEmptyVoter => EtcdRecoveryMethod.Stop,
                _ => EtcdRecoveryMethod.Start,
            },
            Instructions = action.Instructions,
            DataLoss = action.DataLoss,
            CommandLine = action.CommandLine,
        };
        object? path = action.Parameters.GetValueOrDefault(RestoreAdvice.BackupPath);
        if (facts.Snapshots.FirstOrDefault(s => s.Content.Path.Equals(path)) is not var (snapshot, backup))
        {
            return option;
        }

        return option with
        {
            Source = snapshot.Path,
            AvailableData = string.Create(CultureInfo.InvariantCulture, $"{snapshot.Integrity}, keys: {snapshot.Keys}"),
            Revision = DataPosition.Of(snapshot).Revision,
            Index = snapshot.ConsistentIndex,
            Term = snapshot.Term,
            WrittenAt = backup?.Time,
            Size = snapshot.DatabaseSize,
        };
    }

    private static IEnumerable<EtcdRecoveryOption> Unusable(ClusterFacts facts, EtcdRecoveryOption[] options) =>
    [
        .. facts.Hosts.Except(RestoreAdvice.Survivors(facts)).Select(host => OfMembers(facts, [host.Member])),
        .. from snapshot in facts.Snapshots
           let owner = facts.OwnerOf(snapshot)
           where owner != Ownership.Ours && options.All(option => option.Source != snapshot.Content.Path)
           select OfMembers(facts, []) with
           {
               Source = snapshot.Content.Path,
               AvailableData = $"the snapshot is from {(owner == Ownership.Foreign ? "another" : "an unidentified")} cluster, "
                   + snapshot.Identity.Name,
           },
    ];

    private static EtcdRecoveryOption OfMembers(ClusterFacts facts, EtcdMember[] members)
    {
        InspectedHost? host = members is [{ } only] ? facts.HostOf(only) : null;
        return new()
        {
            Topology = facts.Topology,
            Method = EtcdRecoveryMethod.None,
            Source = Proposals.Names(members),
            AvailableData = string.Join("; ", members.Select(m => (members.Length > 1 ? $"{m}: " : "") + DescribeData(facts, m))),
            Revision = host?.Position?.Revision,
            Index = host?.Position?.Index,
            Term = host?.Position?.Term,
            WrittenAt = host?.Data.WrittenAt,
            Size = host?.Data.DatabaseSize,
        };
    }

    private static string DescribeData(ClusterFacts facts, EtcdMember member)
    {
        if (facts.HostOf(member) is not { } host)
        {
            return $"the host does not answer ({facts.HostErrors.GetValueOrDefault(member.Name)?.TrimEnd('.')})";
        }

        if (NextStartRule.DataUnavailable(host.HostName, facts.Topology, member, host.Etcd) is { } obstacle)
        {
            return obstacle.Message;
        }

        if (host.Etcd.Data.Owner == EtcdDataOwner.ThisCluster)
        {
            return $"{facts.Topology.DataDirectory} holds the data of member {host.MemberId} of this cluster";
        }

        return host.Etcd.Data.Text is { Length: > 0 } text ? text : "no data";
    }
}
