namespace EtcdHa;

/// <summary>The number of keys of one resource type in a salvaged backup.</summary>
/// <param name="ResourceType">The resource type as kubectl accepts it, or the first path segment of keys outside Kubernetes.</param>
/// <param name="Keys">The number of keys.</param>
public sealed record EtcdSalvagedType(string ResourceType, long Keys) : ICompactJson
{
    /// <summary>Returns a text such as <c>secrets 12</c>.</summary>
    public override string ToString() => $"{ResourceType} {Keys}";
}
