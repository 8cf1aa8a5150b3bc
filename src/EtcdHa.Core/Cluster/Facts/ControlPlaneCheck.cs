using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>One control plane host: its API server, its etcd certificates, and what interrupted commands have left there.</summary>
/// <param name="Host">The name of the host's member; otherwise the host as the topology lists it.</param>
/// <param name="Failure">Why the host could not be checked. Null if it was checked.</param>
internal sealed record ControlPlaneCheck(string Host, IReadOnlyList<EtcdCertificateStatus> Certificates, string? Failure = null)
{
    /// <summary>False for a member's host that the topology lacks under controlPlane, so that commands leave its API server out.</summary>
    public bool IsListed { get; init; } = true;

    /// <summary>The member on this host; null if it has none.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The host's addresses, as far as they are known, and the one that its API server advertises.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>The file with which the API server verifies etcd; null if the host could not be inspected.</summary>
    public PlacedCertificate? Ca { get; init; }

    /// <summary>The --client-ca-file in the API server's manifest; null if there is none.</summary>
    public PlacedCertificate? ClientCa { get; init; }

    /// <summary>The groups of components that a command has stopped, and has not started again.</summary>
    public IReadOnlyList<StoppedControlPlane> Stopped { get; init; } = [];

    /// <summary>Whether kubeadm has set the host up as a control plane node.</summary>
    public bool HasAdminConfig { get; init; }

    /// <summary>A time by which kubeadm init or kubeadm join had finished on the host; null if nothing shows that.</summary>
    public DateTimeOffset? SetUpAt { get; init; }

    public ObjectRestoreRecord? ObjectRestore { get; init; }

    /// <inheritdoc cref="LastIntervention"/>
    public DateTimeOffset IntervenedAt { get; init; }

    /// <summary>Null if the host could not be inspected.</summary>
    public ApiServerFacts? ApiServer { get; init; }

    /// <summary>Null if the API server was not queried, because the host has none, or because its members are not healthy.</summary>
    public ApiServerAnswers? Answers { get; init; }

    /// <summary>Read only while the host's controllers are held, for <see cref="FailingTypes"/>, or for another host's failures.</summary>
    public ListedObjects? Objects { get; init; }

    /// <summary>The keys that Secrets are encrypted with, and that the API server's file has lost since its start.</summary>
    public IReadOnlyList<EncryptionKey> KeysOnlyInMemory { get; init; } = [];

    /// <summary>The types that the API server's log reports as unreadable; empty if it names none, null without such errors.</summary>
    public IReadOnlyList<string>? FailingTypes { get; init; }

    public bool IsAmong(IEnumerable<string>? addresses) => addresses?.Intersect(Addresses).Any() == true;
}

/// <summary>Whether an API server can read the stored objects.</summary>
internal sealed record ListedObjects
{
    /// <summary>The search ends at this many failures, because they then have a common cause, such as a wrong encryption key.</summary>
    public const int Many = 5;

    public bool HasMany => Unreadable.Count >= Many;

    /// <summary>The number of volumes whose reclaim policy is not Retain; null if they could not be listed.</summary>
    public int? VolumesAtRisk { get; init; }

    /// <summary>Null without a hold, and if kubectl got no list of the types.</summary>
    public DeletionForecast? Forecast { get; init; }

    /// <summary>Null if kubectl got no list of the types.</summary>
    public IReadOnlyList<string>? UnlistableTypes { get; init; }

    /// <summary>The first few objects that the API server cannot decode or decrypt, and those of other hosts that it fails on.</summary>
    public IReadOnlyList<ObjectKey> Unreadable { get; init; } = [];

    /// <summary>The objects that another API server fails on, and that this one returns. An object in neither list is unknown.</summary>
    public IReadOnlyList<ObjectKey> Readable { get; init; } = [];

    /// <summary>
    /// Those of <see cref="Unreadable"/> that are not encrypted, or for which the API server reads another object of the same type with the
    /// same encryption provider and key name.
    /// </summary>
    public IReadOnlyList<ObjectKey> UnreadableDespiteEncryptionKey { get; init; } = [];

    /// <summary>Null if every type can be listed.</summary>
    public string? Problem => UnlistableTypes switch
    {
        null => "kubectl got no list of the resource types",
        [] => null,
        _ => $"the API server cannot list {string.Join(", ", UnlistableTypes)}"
            + (Unreadable.Count > 0 ? $", because it cannot read {string.Join(", ", Unreadable.Select(key => key.Text))}" : ""),
    };
}

/// <summary>The answers of one API server. After a bad answer, also the state of each link between the API server and etcd.</summary>
/// <param name="Endpoints">The entries of --etcd-servers.</param>
internal sealed record ApiServerAnswers(IReadOnlyList<ApiServerEndpoint> Endpoints)
{
    /// <summary>Null if neither /readyz nor a request gave an answer.</summary>
    public bool? Works { get; init; }

    /// <summary>The bad answer; otherwise what could not be checked, if anything.</summary>
    public string Problem { get; init; } = "";

    public bool HasTimedOut { get; init; }

    public bool IsForbidden { get; init; }

    /// <summary>Why a request through the server in admin.conf, usually a load balancer, failed; null if it did not.</summary>
    public string? EndpointError { get; init; }

    /// <summary>The revision of the watch cache; null if unknown.</summary>
    public long? CacheRevision { get; init; }

    /// <summary>etcd's revision. If it is below <see cref="CacheRevision"/>, it was read after the cache, and linearizably.</summary>
    public long? EtcdRevision { get; init; }

    /// <summary>kubeadm's ClusterConfiguration; null if it could not be read, or does not exist.</summary>
    public string? Configuration { get; init; }

    /// <summary>The endpoints in <see cref="Configuration"/>, which are none for stacked etcd; null unless they are outdated.</summary>
    public IReadOnlyList<string>? OutdatedEndpoints { get; init; }

    /// <summary>The names of kubeadm's other certificates that have expired.</summary>
    public IReadOnlyList<string> Expired { get; init; } = [];

    /// <summary>The names in the endpoints of healthy members that do not lead to those members from the API server's host.</summary>
    public IReadOnlyList<CheckResult> WrongNames { get; init; } = [];

    /// <summary>Examined only if the API server does not work.</summary>
    public ApiServerPod Pod { get; init; } = ApiServerPod.Unknown;

    /// <summary>Whether an endpoint is a member, or leads to one.</summary>
    public bool UsesCluster => ApiServerEndpoint.UseOf(Endpoints) == EtcdUse.ThisCluster;

    public bool IsCacheAhead => UsesCluster && CacheRevision > EtcdRevision;
}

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
