using EtcdHa.Core.Cluster.Facts;

namespace EtcdHa.Core.Status.Facts;

/// <summary>
/// A rule of the diagnosis reports nothing about a part that was not read, and <c>NotCheckedFindings</c> lists the gap. A guard must decide
/// for itself what not knowing means, so these shortcuts lie above the guards.
/// </summary>
internal static class UnknownFacts
{
    extension<T>(Fact<T> fact)
        where T : class
    {
        public T? OrNull => fact switch
        {
            NotRequested or Failed => null,
            T value => value,
        };

        /// <summary>Why the part is unknown; null if it is known, or if nobody has asked for it.</summary>
        public string? WhyUnknown => fact switch
        {
            NotRequested skipped => skipped.Reason,
            Failed failed => failed.Reason,
            T => null,
        };
    }
}
