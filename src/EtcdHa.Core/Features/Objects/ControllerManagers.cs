using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// Stops and starts kube-controller-manager on all control plane hosts. Its garbage collector remembers the UID of a deleted owner until
/// the process exits (absentOwnerCache), and would delete the dependents of the restored owner at any later time.
/// </summary>
/// <remarks>Ctrl+C cancels no script of this class. That would release the host's lock, which the start still needs.</remarks>
internal sealed class ControllerManagers(ClusterContext context, ClusterObjects cluster, ApiServerClient apiServers, ControllerHosts hosts)
{
    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The controller managers that the restore stops and starts. One that somebody else has stopped stays so.</summary>
    public StoppedPods Pods { get; } = new(context, StoppedControlPlane.ForObjectRestore)
    {
        Hosts = [.. hosts.Usable.Where(host => ControllerHosts.PodsOf(host).Installed.Count > 0).Select(host => host.Session)],
        MayBeStopped = hosts.IsAnyStopped,
    };

    public async Task StopAsync(ObjectRestoreRecord record)
    {
        await RecordAsync("record the start of the operation", record.BeginScript());
        await Pods.StopAsync(CancellationToken.None);
    }

    /// <summary>
    /// Returns the revisions of two keys, and gives an undiscovered controller manager the time to change them. A leader renews its Lease,
    /// and a garbage collector deletes the probe even without leader election.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>ControllerManagerRunning</c>, <c>GarbageCollectorUnverified</c>.</exception>
    public async Task<IReadOnlyDictionary<ObjectKey, long>> FenceAsync(CancellationToken cancellationToken)
    {
        ObjectKey probe = await CreateProbeAsync(cancellationToken);
        ObjectKey[] keys = [probe, ControllerSearch.LeaderLease];
        Dictionary<ObjectKey, StoredObject> found = await cluster.ReadAsync(keys, cancellationToken);
        if (!found.ContainsKey(probe))
        {
            throw new EtcdClusterException(EtcdError.ControllerManagerRunning, context.Topology);
        }

        await ControllerSearch.AwaitReactionAsync(context, cancellationToken);
        return keys.ToDictionary(key => key, key => found.GetValueOrDefault(key)?.Entry.ModRevision ?? 0);
    }

    /// <summary>Waits until the new leader's garbage collector has examined the restored objects.</summary>
    /// <exception cref="EtcdClusterException"><c>GarbageCollectorUnverified</c>.</exception>
    public async Task AwaitGarbageCollectorAsync(CancellationToken cancellationToken)
    {
        context.Events.Progress(null, "Waiting for the garbage collector");
        Poll poll = context.StartPoll(context.Settings.HealthTimeout);

        // The first probe can be anywhere in the collector's initial queue. The second one is behind all of that queue.
        for (int i = 0; i < 2; i++)
        {
            ObjectKey probe = await CreateProbeAsync(cancellationToken);
            StoredObject? left =
                await poll.UntilAsync(() => cluster.ReadAsync(probe, cancellationToken), found => found is null, cancellationToken);
            if (left is not null)
            {
                throw new EtcdClusterException(
                    EtcdError.GarbageCollectorUnverified, context.Topology, $"It has not deleted the test object {probe} in time.");
            }
        }

        // Other controllers delete objects too, such as a finished Job whose time to live has expired.
        await ControllerSearch.AwaitReactionAsync(context, cancellationToken);
    }

    public Task EndAsync() => RecordAsync("record the end of the operation", OperationRecord.EndScript(OperationKind.ObjectRestore) + "\n");

    // The members' hosts get the record for an operator whose topology lists no control plane host.
    private async Task RecordAsync(string what, string script)
    {
        await Task.WhenAll(hosts.Usable.Select(
            async host => (await host.Session.ChangeAsync(what, script, RecordTimeout, CancellationToken.None)).ThrowIfNotWritten()));
        if (context.Topology.ManagedBy != EtcdManager.Kubeadm)
        {
            await context.Hosts.ChangeConnectedAsync(what, script, CancellationToken.None);
        }
    }

    // A probe is an object whose owner does not exist. A webhook configuration without webhooks has no effect, and no admission webhook can
    // block its creation or its deletion. Before Kubernetes 1.16, the type has only v1beta1.
    private async Task<ObjectKey> CreateProbeAsync(CancellationToken cancellationToken)
    {
        string? firstProblem = null;
        foreach (string version in (string[])["v1", "v1beta1"])
        {
            string uid = Guid.NewGuid().ToString();
            string name = $"etcdha-probe-{uid[..8]}";
            string manifest = $$"""
                apiVersion: admissionregistration.k8s.io/{{version}}
                kind: ValidatingWebhookConfiguration
                metadata: { name: {{name}}, ownerReferences: [{ apiVersion: v1, kind: Namespace, name: {{name}}, uid: {{uid}} }] }
                """;
            KubectlResult result = await apiServers.RunAsync(["create", "--validate=false", "--filename=-"], cancellationToken, manifest);
            if (result.Problem is null)
            {
                return ObjectKey.Below("validatingwebhookconfigurations", name)!;
            }

            firstProblem ??= result.Problem;
        }

        throw new EtcdClusterException(
            EtcdError.GarbageCollectorUnverified, context.Topology, $"No test object could be created on {firstProblem}");
    }
}
