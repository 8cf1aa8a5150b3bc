using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The hosts that the cluster had before a restore, and that the restored cluster does not use.</summary>
/// <param name="Running">The members that may still serve the old data.</param>
/// <param name="Empty">The hosts that have the cluster's manifest but no data, named by their addresses. Only the members with data keep
/// them from bootstrapping an empty cluster.</param>
internal sealed record OldHosts(IReadOnlyList<EtcdMember> Running, IReadOnlyList<EtcdMember> Empty)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private enum State
    {
        Gone,
        Empty,
        Running,
    }

    public static OldHosts None { get; } = new([], []);

    /// <summary>Inspects the old hosts. A host that does not answer counts as gone. Changes nothing.</summary>
    public static async Task<OldHosts> FindAsync(ClusterContext context, RestoreRequest request, CancellationToken cancellationToken)
    {
        if (request.IsCopy)
        {
            return None;
        }

        // If the operator has edited the addresses in the topology file, only the staging folder still lists the old hosts.
        EtcdTopology original = request.Original ?? context.Topology;
        EtcdTopology? staged = TopologyStore.FindStaged(context.StagingPath);
        IEnumerable<EtcdMember> earlier = staged is not null && TopologyStore.IsSameCluster(staged, original) ? staged.Members : [];
        EtcdMember[] left = [.. original.Members.Concat(earlier).ExceptBy(context.Topology.Members.Select(m => m.Address), m => m.Address)];
        ClusterIdentity cluster = IdentityOf(context, request);
        State[] states = await Task.WhenAll(left.Select(old => InspectAsync(context, original, old, cluster, cancellationToken)));
        return new(
            [.. left.Where((_, i) => states[i] == State.Running)], [.. left.Where((_, i) => states[i] == State.Empty).Select(ByAddress)]);
    }

    /// <summary>Checks that no old member still runs. Two clusters would otherwise serve clients.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreOriginalRunning</c>.</exception>
    public void RequireNoneRunning(EtcdTopology topology)
    {
        if (Running is [{ } old, ..])
        {
            throw new EtcdClusterException(EtcdError.RestoreOriginalRunning, topology, $"{old} still runs on {old.Address}");
        }
    }

    // The member's name now belongs to its new host.
    private static EtcdMember ByAddress(EtcdMember old) => old with { Name = old.Address };

    // A new workstation has the old CA only in the backup.
    private static ClusterIdentity IdentityOf(ClusterContext context, RestoreRequest request)
    {
        ClusterIdentity cluster = context.Guard?.Facts.Identity ?? ClusterIdentity.Of(request.Original ?? context.Topology);
        string? saved = request is { SnapshotPath: { } path, SourceCluster: null } ? new BackupFiles(path).CaCertificatePath : null;
        return !File.Exists(saved) ? cluster
            : cluster with { Cas = [.. cluster.Cas, .. new PlacedCertificate(WorkstationFile.Read(saved), default).Fingerprints] };
    }

    // Queries the old host over SSH and through etcd's API, because a new workstation may be able to use only one of them.
    private static async Task<State> InspectAsync(
        ClusterContext context, EtcdTopology original, EtcdMember old, ClusterIdentity cluster, CancellationToken cancellationToken)
    {
        Task<InspectedHost?> overSsh =
            context.Hosts.TryQueryAsync(ByAddress(old), InspectedHost.Query(original, old), ProbeTimeout, cancellationToken);
        bool responds = await RespondsAsync(context, original with { Members = [old] }, cancellationToken);
        InspectedHost? host = await overSsh;
        await context.Hosts.CloseAsync(ByAddress(old));
        Ownership owner = host is null ? Ownership.Unknown : cluster.Owns(host.Identity);
        if (owner == Ownership.Foreign && cluster.HasSameIdAndCa(host!.Identity))
        {
            // The cluster has got a new UID since the topology was written, and still serves the same clients.
            owner = Ownership.Unknown;
        }

        if (responds && owner != Ownership.Foreign)
        {
            return State.Running;
        }

        if (host is null)
        {
            context.Events.Warning($"The old host {old.Address} could not be inspected over SSH. If it is running or can return, remove "
                + $"{MemberSteps.ManifestPath} there before you restore. Old hosts without data can start a second, empty cluster.");
        }

        if (host is not { Etcd.MayRun: true } || owner == Ownership.Foreign)
        {
            return State.Gone;
        }

        if (owner == Ownership.Ours || HasToken(host, original))
        {
            return host.ClusterId is null ? State.Empty : State.Running;
        }

        if (host.Etcd.Settings?["name"] != old.Name)
        {
            return State.Gone;
        }

        // The operator must decide about a member that only has the same name. One with data and another CA cannot serve the clients.
        if (host.ClusterId is not null && (cluster.Cas.Count == 0 || cluster.Cas.Intersect(host.Identity.Cas).Any()))
        {
            return State.Running;
        }

        context.Events.Warning($"The old host {old.Address} has an etcd member named {old}, but no record of this cluster. It is left "
            + "as it is. If that member belongs to this cluster, shut down its host before you restore.");
        return State.Gone;
    }

    private static bool HasToken(InspectedHost host, EtcdTopology original)
    {
        if (!EtcdIds.AreUnique(original) || host.Etcd.Settings is not { } settings)
        {
            return false;
        }

        return settings["name"] == host.Member.Name && settings[MemberArguments.InitialClusterToken] == original.InitialClusterToken;
    }

    private static async Task<bool> RespondsAsync(ClusterContext context, EtcdTopology alone, CancellationToken cancellationToken)
    {
        try
        {
            return context.Staging.HasCertificates && (await context.Etcd.CheckAsync(alone, cancellationToken))[0].ClusterId is not null;
        }
        catch (EtcdCertificateException)
        {
            return false;
        }
    }
}
