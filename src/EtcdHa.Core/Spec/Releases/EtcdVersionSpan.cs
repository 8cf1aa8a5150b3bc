namespace EtcdHa.Core.Spec.Releases;

/// <summary>The etcd versions that support a flag or another feature.</summary>
/// <param name="Since">The etcd releases that added the feature, in ascending order. There are several releases if the feature was
/// backported, one for each etcd minor version. Minor versions newer than the last listed release also have the feature.</param>
/// <param name="RemovedIn">The etcd version that removed the feature, or null if the feature was not removed.</param>
internal sealed record EtcdVersionSpan(IReadOnlyList<Version> Since, Version? RemovedIn)
{
    /// <summary>Creates the range of etcd versions that support a flag or another feature, from version numbers given as text.</summary>
    /// <param name="since">The etcd versions that added the feature, separated by spaces. A feature that was backported has several such
    /// versions.</param>
    public static EtcdVersionSpan Of(string since, string? goneIn) =>
        new([.. since.Split(' ').Select(Version.Parse)], goneIn is null ? null : Version.Parse(goneIn));

    public bool Includes(Version etcd)
    {
        Version? first = Since.FirstOrDefault(s => (s.Major, s.Minor) == (etcd.Major, etcd.Minor));
        return etcd >= (first ?? Since[^1]) && (RemovedIn is null || etcd < RemovedIn);
    }

    /// <summary>
    /// Returns a phrase that says in which versions etcd added and removed a feature, such as
    /// <c>etcd added in 3.4.11 and removed in 3.7.0</c>. The phrase is meant to be inserted into a message.
    /// </summary>
    public override string ToString() =>
        $"etcd added in {string.Join(" and ", Since)}{(RemovedIn is null ? "" : $" and removed in {RemovedIn}")}";
}
