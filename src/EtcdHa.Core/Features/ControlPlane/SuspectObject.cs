using EtcdHa.Core.Documents.Snapshots;
using Google.Protobuf;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>An object that an API server cannot read. Either its value is damaged, or that API server has a wrong key.</summary>
internal sealed record SuspectObject(ObjectKey Key)
{
    private const int MaxCandidates = 30;
    private const int MaxSiblings = 3;

    /// <summary>Whether the value is known to be stored without encryption.</summary>
    public bool IsPlain { get; init; }

    /// <summary>
    /// A few other objects with the same encryption provider and key name. They have the same type, because each type can have its own
    /// key under that name.
    /// </summary>
    public IReadOnlyList<ObjectKey> Siblings { get; init; } = [];

    /// <param name="valueOf">Returns a stored value, or null. Only the prefix that names the encryption key is used.</param>
    public static async Task<SuspectObject[]> DescribeAsync(
        IReadOnlyList<ObjectKey> suspects, KeyReader keys, Func<ObjectKey, CancellationToken, Task<ByteString?>> valueOf,
        CancellationToken cancellationToken)
    {
        Dictionary<ObjectKey, long> revisions = [];
        await keys(Visit, cancellationToken);
        return await Task.WhenAll(suspects.Select(DescribeOneAsync));

        void Visit(ReadOnlySpan<byte> key, long revision)
        {
            if (ObjectKey.Parse(key) is { } parsed && suspects.Any(suspect => suspect.ResourceType == parsed.ResourceType))
            {
                revisions[parsed] = revision;
            }
        }

        async Task<SuspectObject> DescribeOneAsync(ObjectKey suspect)
        {
            if (await valueOf(suspect, cancellationToken) is not { } value)
            {
                return new(suspect);
            }

            if (EncryptionKey.Of(value.Span) is not { } encryption)
            {
                return new(suspect) { IsPlain = true };
            }

            // Objects that were written at about the same time probably have the same key.
            IEnumerable<ObjectKey> candidates = revisions.Keys.Except(suspects).Where(key => key.ResourceType == suspect.ResourceType)
                .OrderBy(key => Math.Abs(revisions[key] - revisions.GetValueOrDefault(suspect))).Take(MaxCandidates);
            List<ObjectKey> siblings = [];
            foreach (ObjectKey candidate in candidates.TakeWhile(_ => siblings.Count < MaxSiblings))
            {
                if (await valueOf(candidate, cancellationToken) is { } other && EncryptionKey.Of(other.Span) == encryption)
                {
                    siblings.Add(candidate);
                }
            }

            return new(suspect) { Siblings = siblings };
        }
    }
}
