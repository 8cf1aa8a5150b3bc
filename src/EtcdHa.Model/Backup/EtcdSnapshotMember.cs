namespace EtcdHa;

/// <summary>A member of the cluster a snapshot was taken of, as its data has it.</summary>
/// <param name="Id">Member ID in lower-case hex.</param>
/// <param name="Name">Its name; empty when it had never started.</param>
public sealed record EtcdSnapshotMember(string Id, string Name)
{
    /// <summary>Where its peers reached it.</summary>
    public IReadOnlyList<string> PeerUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Where its clients reached it.</summary>
    public IReadOnlyList<string> ClientUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>True when it did not vote.</summary>
    public bool IsLearner { get; init; }

    /// <summary>Its name; the ID of one that has none.</summary>
    public override string ToString() => Name.Length > 0 ? Name : Id;
}
