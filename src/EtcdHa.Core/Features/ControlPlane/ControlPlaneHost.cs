using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>A control plane host with an open SSH connection. <see cref="ControlPlaneHosts"/> creates it.</summary>
/// <param name="Member">The member whose client certificate this host gets. If the host runs etcd, this is its own member.</param>
internal sealed record ControlPlaneHost(
    EtcdSshTarget Target, EtcdMember Member, ApiServerHost ApiServer, EtcdEndpoints Endpoints, ClientRenewal Client)
{
    private static readonly StoppedControlPlane[] Groups =
        [StoppedControlPlane.ForExternalRestore, StoppedControlPlane.ForObjectRestore, StoppedControlPlane.Held];

    private static readonly HostQuery Identity = new("""
        read -r name < /proc/sys/kernel/hostname
        printf 'control-plane-name|%s\n' "$name"
        printf 'control-plane-id|%s %s\n' "$(cat /proc/sys/kernel/random/boot_id)" "$(readlink /proc/self/ns/net)"
        [ ! -e /etc/kubernetes/admin.conf ] || echo 'admin|yes'
        """.ReplaceLineEndings("\n"));

    /// <summary>What every command reads from a control plane host.</summary>
    public static IReadOnlyList<HostQuery> Queries { get; } =
        [ApiServerFacts.Query, Identity, AddressCheck.Addresses, .. Groups.Select(group => group.IsStoppedQuery)];

    /// <summary>The answer to <see cref="Queries"/>, and to those that the command has added.</summary>
    public HostAnswer Answer { get => field ?? throw new InvalidOperationException($"{Name} has not been inspected."); private init; }

    public HostSession Session => ApiServer.Session;

    public string Name => Session.HostName;

    /// <summary>Identifies the running host. Containers share the kernel's boot ID, so the network namespace is part of it.</summary>
    public string Id => Answer.Value("control-plane-id") ?? Name;

    /// <summary>Whether kubeadm has set the host up as a control plane node.</summary>
    public bool HasAdminConfig => Answer.Value("admin") is not null;

    /// <summary>The address that the API server advertises, and the host's routable addresses.</summary>
    public IEnumerable<string> Addresses
    {
        get
        {
            IEnumerable<string> own = Answer.Of(AddressCheck.Addresses).Where(AddressCheck.IsRoutable).Select(one => one.ToString());
            return own.Prepend(ApiServer.Found.Manifest?["advertise-address"]).OfType<string>();
        }
    }

    /// <summary>The names and addresses by which the topology or Kubernetes may know the host.</summary>
    public IEnumerable<string> Names => [Target.Host, .. Answer.Values("control-plane-name"), .. Addresses];

    /// <summary>The groups of components that a command has stopped, and has not started again.</summary>
    public IEnumerable<StoppedControlPlane> Stopped => Groups.Where(group => Answer.Of(group.IsStoppedQuery));

    /// <param name="more">Further queries for the same round trip.</param>
    public async Task<ControlPlaneHost> InspectAsync(IReadOnlyList<HostQuery> more, CancellationToken cancellationToken)
        => With(await Session.QueryAsync([.. Queries, .. more], cancellationToken));

    /// <summary>Decides which etcd the API server uses at its next start.</summary>
    public async Task<(EtcdUse Use, ApiServerEndpoint[] Endpoints)> FindUseAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> urls = ApiServer.Found.Manifest?.Servers ?? ApiServer.Found.Servers;
        ApiServerEndpoint[] endpoints = await Endpoints.IdentifyAsync(topology, urls, cancellationToken);
        bool worksWithoutCluster = ApiServerEndpoint.UseOf(endpoints) == EtcdUse.Unknown
            && await ApiServer.CanReadEtcdAsync(cancellationToken)
            && !await Endpoints.HasLeaseAsync(topology, Addresses, cancellationToken);
        return (ApiServerEndpoint.UseOf(endpoints, worksWithoutCluster), endpoints);
    }

    /// <summary>Compares the endpoints in the manifest with the members, and also those of a process that has others.</summary>
    /// <exception cref="EtcdHostException"><c>ApiServerNotFound</c>.</exception>
    public async Task<List<EtcdExternalEndpoint>> CompareEndpointsAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> urls = ApiServer.RequireManifest().Servers;
        List<EtcdExternalEndpoint> rows =
            [.. await Endpoints.CompareAsync(topology, EtcdExternalSource.Manifest, new(urls), cancellationToken)];
        foreach (ApiServerProcess process in ApiServer.Found.Processes.Where(process => !process.Servers.SequenceEqual(urls)))
        {
            rows.AddRange(await Endpoints.CompareAsync(topology, EtcdExternalSource.Process, new(process.Servers), cancellationToken));
        }

        return rows;
    }

    /// <summary>
    /// Throws unless the API server is known to use the cluster. A copy of a cluster may still list the original's control plane, so call
    /// this just before a change of the host's certificates. A host without an API server passes.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ControlPlaneOfOtherCluster</c>.</exception>
    public async Task RequireOwnAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        string[] urls = [.. ApiServer.Found.Servers, .. ApiServer.Found.Manifest?.OverrideServers ?? []];
        ApiServerEndpoint[] endpoints = await Endpoints.WaitForIdentityAsync(topology, urls, cancellationToken);
        if (ApiServer.Exists && ApiServerEndpoint.UseOf(endpoints) != EtcdUse.ThisCluster)
        {
            string used = urls.Length == 0 ? "unknown endpoints" : string.Join(", ", urls);
            throw new EtcdHostException(EtcdError.ControlPlaneOfOtherCluster, Name, used, topology) { Subject = Name };
        }
    }

    /// <summary>
    /// Runs <see cref="RequireOwnAsync"/> before a plan, unless the cluster is down. The command may bring the cluster back.
    /// </summary>
    public async Task RequireOwnIfRunningAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        bool namesMember = ApiServer.Found.Servers.Intersect(topology.ClientUrls()).Any();
        if (!namesMember && (await Endpoints.FindRunningMembersAsync(topology, cancellationToken)).Length > 0)
        {
            await RequireOwnAsync(topology, cancellationToken);
        }
    }

    /// <summary>Returns the inspected host, given the answer to <see cref="Queries"/>.</summary>
    public ControlPlaneHost With(HostAnswer answer)
    {
        ApiServer.Found = answer.Of(ApiServerFacts.Query);
        return this with { Answer = answer };
    }

    public override string ToString() => Name;
}
