using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.ControlPlane;

/// <param name="Member">The member whose client URL this is; null for any other URL, such as that of a load balancer.</param>
internal sealed record ApiServerEndpoint(string Url, EtcdMember? Member)
{
    /// <summary>Null if it is unknown which cluster is behind the URL.</summary>
    public bool? IsOfCluster { get; init; } = Member is null ? null : true;

    /// <summary>Why a connection from the API server's host failed; null if it worked, or was not tried.</summary>
    public string? Error { get; init; }

    /// <summary>Whether the endpoint leads to the cluster although it is not a member's URL.</summary>
    public bool IsLoadBalancer => Member is null && IsOfCluster == true;

    /// <summary>Decides which etcd an API server uses.</summary>
    /// <param name="worksWithoutCluster">Whether it reads from an etcd, although this cluster is down or has no lease of it.</param>
    public static EtcdUse UseOf(IReadOnlyList<ApiServerEndpoint> endpoints, bool worksWithoutCluster = false)
    {
        if (endpoints.Any(endpoint => endpoint.IsOfCluster == true))
        {
            return EtcdUse.ThisCluster;
        }

        return worksWithoutCluster || endpoints.Any(endpoint => endpoint.IsOfCluster == false) ? EtcdUse.OtherCluster : EtcdUse.Unknown;
    }

    /// <summary>Returns the URLs that should replace some endpoints. A load balancer is kept, and needs no member beside it.</summary>
    public static IReadOnlyList<string> DesiredUrls(IReadOnlyList<ApiServerEndpoint> endpoints, EtcdTopology topology)
    {
        string[] balancers = [.. endpoints.Where(endpoint => endpoint.IsLoadBalancer).Select(endpoint => endpoint.Url)];
        bool hasOnlyBalancers = balancers.Length > 0 && balancers.Length == endpoints.Count;
        bool hasAllMembers = topology.Members.All(member => endpoints.Any(endpoint => endpoint.Member?.Name == member.Name));
        if (hasOnlyBalancers || (hasAllMembers && endpoints.All(endpoint => endpoint.IsOfCluster == true)))
        {
            return [.. endpoints.Select(endpoint => endpoint.Url)];
        }

        return [.. topology.ClientUrls(), .. balancers];
    }
}

/// <summary>Which etcd an API server uses.</summary>
internal enum EtcdUse
{
    Unknown,
    ThisCluster,
    OtherCluster,
}
