using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Objects;

/// <summary>One value of a filter parameter of Compare-EtcdSnapshot.</summary>
internal sealed record ObjectPattern(string Parameter, string Text, Func<string, bool> IsMatch)
{
    /// <summary>Returns the patterns as the arguments of a command.</summary>
    public static string Arguments(IEnumerable<ObjectPattern> patterns) => string.Join(
        ' ', patterns.GroupBy(p => p.Parameter, p => CommandText.Argument(p.Text), (name, texts) => $"-{name} {string.Join(", ", texts)}"));
}

/// <summary>Selects objects by their keys. An empty list does not limit the selection, but Events need a resource type.</summary>
internal sealed record ObjectFilter(
    IReadOnlyList<ObjectPattern> Namespaces, IReadOnlyList<ObjectPattern> ResourceTypes, IReadOnlyList<ObjectPattern> Names)
{
    public IEnumerable<ObjectPattern> Patterns => [.. Namespaces, .. ResourceTypes, .. Names];

    /// <summary>Only the value of a volume shows its namespace, so check that separately.</summary>
    public bool Matches(ObjectKey key)
    {
        bool hasType = ResourceTypes.Count == 0 ? key.ResourceType != ObjectKey.Events : MatchType(key).Any();
        bool hasNamespace = Namespaces.Count == 0 || NeedsVolumeClaim(key) || MatchNamespace(key).Any();
        return hasType && hasNamespace && (Names.Count == 0 || MatchName(key).Any());
    }

    /// <summary>Checks whether the object is a volume, which belongs to the namespace of its claim.</summary>
    public bool NeedsVolumeClaim(ObjectKey key) => Namespaces.Count > 0 && key.ResourceType == ObjectKey.Volumes;

    /// <summary>Returns the patterns that select an object.</summary>
    /// <param name="claim">The claim of a volume; otherwise null.</param>
    public IEnumerable<ObjectPattern> PatternsOf(ObjectKey key, ObjectKey? claim)
        => MatchNamespace(claim ?? key).Concat(MatchType(key)).Concat(MatchName(key));

    public IEnumerable<ObjectPattern> MatchNamespace(ObjectKey key) => Namespaces.Where(p => key.Scope.Length > 0 && p.IsMatch(key.Scope));

    // As with kubectl, the API group may be omitted.
    private IEnumerable<ObjectPattern> MatchType(ObjectKey key)
        => ResourceTypes.Where(p => p.IsMatch(key.ResourceType) || p.IsMatch(key.ResourceType.Split('.')[0]));

    private IEnumerable<ObjectPattern> MatchName(ObjectKey key) => Names.Where(p => p.IsMatch(key.Name));
}
