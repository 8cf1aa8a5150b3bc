using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Migration;

/// <summary>How far a migration has progressed.</summary>
/// <param name="Cluster">etcd's member list.</param>
/// <param name="ControlPlane">The control plane hosts to list in the topology.</param>
/// <param name="Records">The unfinished migration that each host has recorded.</param>
internal sealed record MigrationState(
    MigrationTopologies Topologies, EtcdQuorum Cluster, IReadOnlyList<OldMember> OldMembers, IReadOnlyList<EtcdSshTarget> ControlPlane,
    IReadOnlyDictionary<EtcdMember, OperationRecord> Records)
{
    /// <summary>The new members that are not in the cluster, but whose hosts have data from an earlier attempt.</summary>
    public IReadOnlyList<EtcdMember> WithOldData { get; init; } = [];

    /// <summary>The old and new members that are in etcd's member list.</summary>
    public IEnumerable<EtcdMember> Listed => Topologies.Combined.Members.Where(IsListed);

    public EtcdQuorumMember? EntryOf(EtcdMember member) => MemberListRule.Find(Cluster, member);

    public bool IsListed(EtcdMember member) => EntryOf(member) is not null;

    /// <summary>
    /// Returns an error if -NewMember contradicts the recorded migration; otherwise null. The topology cannot show which members are new,
    /// because a refresh adds the new members to it.
    /// </summary>
    public EtcdClusterException? Conflict(bool isUndo)
    {
        // A new host can have a record from an earlier migration, if it was unreachable when that migration was undone.
        MigrationRecord[] records = [.. Topologies.Old.Select(m => Records.GetValueOrDefault(m)).OfType<MigrationRecord>()];
        if (records.Length > 0)
        {
            return records.Any(record => Continues(record, isUndo)) ? null : MigrationErrors.Refused(
                Topologies.Combined, $"-NewMember differs from the unfinished migration to {string.Join(", ", records[0].NewMembers)}",
                "Specify the same -NewMember as before. To migrate to other hosts, first run that command with -Undo.");
        }

        // If no old member is left, the migration was finished from another folder, and only this topology is out of date.
        return Topologies.Old.Any(IsListed) && Topologies.New.FirstOrDefault(IsListed) is { } member
            ? MigrationErrors.Refused(
                Topologies.Combined, $"{member} is already a member, and no unfinished migration has added it", "Specify only new hosts.")
            : null;
    }

    // A recorded member that is not in the cluster may be left out or replaced, because its host may be lost.
    private bool Continues(MigrationRecord record, bool isUndo)
    {
        EtcdMember[] added = [.. Topologies.New.Where(member => !record.Adds(member))];
        int dropped = record.NewMembers.Count - (Topologies.New.Count - added.Length);
        return isUndo ? added.Length == 0 && dropped == 0
            : added.Length <= dropped && !added.Any(IsListed) && !Topologies.Old.Any(record.Adds);
    }
}
