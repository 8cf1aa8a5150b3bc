namespace EtcdHa.Core.Configuration.Releases;

/// <summary>The etcd versions that support a flag or another feature.</summary>
/// <param name="Since">The releases that added the feature, in ascending order: one per minor version if it was backported. Minor versions
/// after the last one have it too.</param>
/// <param name="RemovedIn">Null if the feature was not removed.</param>
internal sealed record EtcdVersionSpan(IReadOnlyList<Version> Since, Version? RemovedIn)
{
    /// <param name="since">Versions separated by spaces.</param>
    public static EtcdVersionSpan Of(string since, string? removedIn) =>
        new([.. since.Split(' ').Select(Version.Parse)], removedIn is null ? null : Version.Parse(removedIn));

    public bool Includes(Version etcd)
    {
        Version? first = Since.FirstOrDefault(s => (s.Major, s.Minor) == (etcd.Major, etcd.Minor));
        return etcd >= (first ?? Since[^1]) && (RemovedIn is null || etcd < RemovedIn);
    }

    /// <summary>Returns a phrase for a message, such as <c>etcd added in 3.4.11 and removed in 3.7.0</c>.</summary>
    public override string ToString() =>
        $"etcd added in {string.Join(" and ", Since)}{(RemovedIn is null ? "" : $" and removed in {RemovedIn}")}";
}
