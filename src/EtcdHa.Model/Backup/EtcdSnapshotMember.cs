namespace EtcdHa;

/// <summary>A cluster member as recorded in a snapshot.</summary>
/// <param name="Id">Member ID in lower-case hex.</param>
/// <param name="Name">The member name; empty if the member had never started.</param>
public sealed record EtcdSnapshotMember(string Id, string Name) : ICompactJson
{
    /// <summary>The member's peer URLs.</summary>
    public IReadOnlyList<string> PeerUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The member's client URLs.</summary>
    public IReadOnlyList<string> ClientUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Whether the member was a learner when the snapshot was taken.</summary>
    public bool IsLearner { get; init; }

    /// <summary>Returns the member name, or the ID if the member has no name.</summary>
    public override string ToString() => Name.Length > 0 ? Name : Id;
}
