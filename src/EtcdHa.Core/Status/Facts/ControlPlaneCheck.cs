using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Status.Facts;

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

    /// <summary>Returns the most complete forecast; null if no API server has listed its types.</summary>
    public static DeletionForecast? BestForecast(IEnumerable<ControlPlaneCheck> hosts)
        => hosts.Select(host => host.Objects?.Forecast).OfType<DeletionForecast>().MinBy(forecast => forecast.Unlisted.Count);

    public bool IsAmong(IEnumerable<string>? addresses) => addresses?.Intersect(Addresses).Any() == true;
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
