namespace EtcdHa.Core.Configuration.Topology;

/// <summary>A setting that is a list, such as the extra arguments. Some items apply to all members, and each member has its own.</summary>
/// <param name="Own">The members' own items, by member name.</param>
internal sealed record MemberLists<T>(IReadOnlyList<T> Shared, Dictionary<string, IReadOnlyList<T>> Own)
{
    /// <summary>Divides the items that some members are to have into shared and own items. Other members keep their own items.</summary>
    /// <param name="desired">All items of a member, by member name.</param>
    /// <param name="name">Identifies an item. An item that every member sets for itself does not become shared.</param>
    public static MemberLists<T> Split(
        EtcdTopology topology, Dictionary<string, IReadOnlyList<T>> desired, Func<EtcdMember, IReadOnlyList<T>> ofMember,
        Func<T, string> name)
    {
        EtcdMember[] members = [.. topology.Members.Where(m => desired.ContainsKey(m.Name))];
        bool IsDesiredByAll(T item) => desired.Values.All(list => list.Contains(item));
        bool IsSetOnEveryMember(T item) => members.All(m => ofMember(m).Any(own => name(own) == name(item)));
        T[] shared = [.. desired.Values.First().Where(item => IsDesiredByAll(item) && !IsSetOnEveryMember(item))];

        IReadOnlyList<T> OwnItems(EtcdMember member)
            => desired.TryGetValue(member.Name, out IReadOnlyList<T>? all) ? [.. all.Where(i => !shared.Contains(i))] : ofMember(member);
        return new(shared, topology.Members.ToDictionary(m => m.Name, OwnItems));
    }
}
