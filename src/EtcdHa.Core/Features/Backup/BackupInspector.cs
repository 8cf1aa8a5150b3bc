using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>What a backup reads from the members' hosts.</summary>
internal sealed class BackupHostFiles
{
    public EtcdTopology? Topology { get; init; }
    public string? Ca { get; set; }
    public ConcurrentBag<(EtcdMember, HostAnswer)> Answers { get; } = [];
    public ConcurrentDictionary<string, string> Manifests { get; } = new(StringComparer.Ordinal);
    public ConcurrentDictionary<string, EtcdBackupImage> Images { get; } = new(StringComparer.Ordinal);
}

/// <summary>Collects what a new or a downloaded backup records about its cluster, and compares its snapshot with the members.</summary>
internal sealed class BackupInspector(ClusterContext context)
{
    public async Task<BackedUpCluster> ObserveClusterAsync(
        ClusterView view, BackupHostFiles found, string folder, CancellationToken cancellationToken)
    {
        string? ca = found.Ca ?? context.Staging.Files.ReadText(context.Staging.CaCertificatePath);
        BackedUpCluster cluster = await BackedUpCluster.ObserveAsync(
            context, view, [.. found.Answers], ca is null ? null : new PlacedCertificate(ca, default).Document?.Sha256,
            Directory.Exists(folder) ? BackupFiles.FindIn(folder) : [], cancellationToken);
        if (cluster.Break is { } broken)
        {
            context.Events.Warning($"The cluster may have lost data: {broken.Evidence}. Run Get-EtcdCluster with -BackupPath.");
        }

        return cluster;
    }

    /// <param name="view">The members to compare the snapshot with; null for none.</param>
    public async Task<EtcdSnapshot> CheckAsync(
        ClusterView? view, EtcdMember member, EtcdSnapshot read, CancellationToken cancellationToken)
        => view is null ? read : await SnapshotVerifier.CompareAsync(context.Etcd, view, read, context.Events.Warning, cancellationToken);

    public EtcdBackup Describe(EtcdMember source, DateTimeOffset time, string? clusterId, string? uid, EtcdSnapshot snapshot) => new()
    {
        Path = BackupWriter.SnapshotName,
        Cluster = context.Topology.ToString(),
        ClusterId = clusterId,
        ClusterUid = uid,
        Time = time,
        Source = source.Name,
        Snapshot = snapshot with { Path = BackupWriter.SnapshotName },
    };

    /// <summary>An unreachable host is only a warning, so that the backup is still taken.</summary>
    public async Task<BackupHostFiles> ObserveHostsAsync(CancellationToken cancellationToken)
    {
        var found = new BackupHostFiles { Topology = context.Topology };
        ConcurrentBag<string> cas = [];
        RunEvents warningEvents = context.Events with
        {
            HostFailed = (member, error) => context.Events.Warning($"The manifest of {member} is not in the backup: {error.Message}"),
        };
        await context.With(warningEvents).ForEachHostAsync(context.Topology.Members, async (member, token) =>
        {
            string caPath = member.PathOf(context.Topology, KubeadmCertificates.CaCertificateFile);
            HostSession session = await context.Hosts.OpenUnlessSilentAsync(member, token);
            HostQuery<IReadOnlyDictionary<string, string>> texts = InstallFacts.TextsOf([caPath]);
            HostAnswer answer = await session.QueryAsync(
                [
                    texts, HostEtcd.AnyManifestQuery, KubeletFacts.Query, ClusterRecord.Query, ScheduledBackup.Query,
                    DataDirectoryState.Query(context.Topology, member),
                ],
                token);
            found.Answers.Add((member, answer));
            if (answer.Of(texts).TryGetValue(caPath, out string? ca))
            {
                cas.Add(Pem.OnlyCertificates(ca));
            }

            if (answer.Of(HostEtcd.AnyManifestQuery) is { } manifest)
            {
                found.Manifests[member.Name] = manifest;
                if (ManifestDifference.ImageOf(manifest) is { } image)
                {
                    string? digest = (await ImagePuller.DigestAsync(session, image, answer.Of(KubeletFacts.Query), token))?.Digest;
                    found.Images[member.Name] = new EtcdBackupImage(member.Name, image, digest);
                }
            }
        }, cancellationToken);

        // A restore trusts the CAs in a backup.
        var claim = MostHosts.Say(cas, ca => ca, context.Topology.Members.Count);
        found.Ca = claim is { IsMajority: true } ? claim.Value
            : context.Staging.Files.ReadText(context.Staging.CaCertificatePath) ?? (claim is { IsUndisputed: true } ? claim.Value : null);
        return found;
    }
}
