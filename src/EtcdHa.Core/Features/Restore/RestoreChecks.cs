using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The checks that a restore makes before its first change.</summary>
internal sealed class RestoreChecks(ClusterContext context, RestoreRequest request, QuorumGuard quorumGuard)
{
    // etcd preallocates two files of 64 MB for its write-ahead log.
    private const long LogBytes = 128 << 20;

    /// <summary>Returns the state of the cluster whose data is replaced; null if it cannot be queried for lack of certificates.</summary>
    public async Task<EtcdQuorum?> ObserveQuorumAsync(RestoreState state, CancellationToken cancellationToken)
    {
        try
        {
            return (await quorumGuard.ObserveAsync([], cancellationToken)).Quorum;
        }
        catch (EtcdCertificateException) when (state.Hosts.Values.All(host => host.Etcd.Own.Count == 0))
        {
            return null;
        }
    }

    /// <summary>Checks that a restore is necessary: the cluster must have lost its quorum, and must be unable to regain it.</summary>
    /// <exception cref="EtcdClusterException"><c>ClusterHasQuorum</c>, <c>QuorumRecoverable</c>.</exception>
    public async Task RequireQuorumLostAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdQuorum? now = await ObserveQuorumAsync(state, cancellationToken);

        // An interrupted rollback has stopped the members on purpose.
        IEnumerable<InspectedHost> intact = request.RollsBack && state.IsResumed ? []
            : state.ToStop.Where(m => !state.IsRestored(m)).Select(m => state.Hosts[m.Name]).Where(host => !RestoreState.IsDamaged(host));
        if (RestoreRule.Refusal(context.Topology, now?.HasQuorum == true, intact, state.SurvivorVoters) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Checks the survivor's data, the etcd version, the quota, the restore tool and the disk space.</summary>
    /// <exception cref="EtcdHaException"><c>SnapshotVersionTooNew</c>, <c>RestoreQuotaExceeded</c>, <c>RevisionBumpUnsupported</c>,
    /// <c>EtcdToolUnavailable</c>, <c>RestoreDiskTooSmall</c>, <c>SurvivorDataMissing</c>.</exception>
    public void RequireRestorable(RestoreState state)
    {
        if (state.Source.Survivor is { } survivor && state.RecordOf(survivor)?.HasFile != true
            && state.Hosts.GetValueOrDefault(survivor.Name)?.Data.Metadata is null)
        {
            throw new EtcdClusterException(EtcdError.SurvivorDataMissing, survivor.Name) { Subject = survivor };
        }

        string image = EtcdImage.For(state.Desired);
        Version? version = EtcdImage.VersionIn(image);
        if (state.Source.Content is { } content && EtcdImage.MinorOf(content.StorageVersion ?? content.ClusterVersion) is { } minor
            && minor > version?.Minor)
        {
            throw new EtcdClusterException(EtcdError.SnapshotVersionTooNew, content.Path, $"3.{minor}", version) { Subject = content };
        }

        foreach (EtcdMember member in state.Pending)
        {
            InspectedHost host = state.Hosts[member.Name];
            string name = context.Hosts.NameOf(member);
            long quota = EtcdQuota.Of(state.Desired, member);
            if (state.DatabaseSize >= Math.Max(quota, state.KeptQuota(member) ?? 0))
            {
                throw new EtcdClusterException(EtcdError.RestoreQuotaExceeded, member, state.DatabaseSize, quota) { Subject = member };
            }

            RequireTool(host.Kubelet!, image, member, name, request.MayKeepRevision);

            // The survivor's snapshot is a hard link to its database.
            long needed = ((member == state.Source.Survivor ? 1 : 2) * state.DatabaseSize) + LogBytes;
            RequireSpace(name, state.Desired.DataDirectory, needed, host.FreeBytes + host.RestoreBytes);
        }

        if (state.IsLive || state.Source.Survivor is not null)
        {
            long needed = state.IsLive ? state.Hosts.Values.Max(host => host.Data.DatabaseSize) ?? 0 : state.DatabaseSize;
            RequireSpace("workstation", context.StagingPath, needed, FreeBytes(context.StagingPath));
        }
    }

    private static void RequireSpace(string host, string path, long needed, long? free)
    {
        if (free < needed)
        {
            throw new EtcdHostException(
                EtcdError.RestoreDiskTooSmall, host, path, EtcdHealthText.Size(needed), EtcdHealthText.Size(free.Value));
        }
    }

    // Returns null for a file system that does not report its size, such as a Windows network share.
    private static long? FreeBytes(string folder)
    {
        try
        {
            return new DriveInfo(folder) is { TotalSize: > 0 } drive ? drive.AvailableFreeSpace : null;
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Checks what is known about the restore tool without running it.
    private static void RequireTool(KubeletFacts facts, string image, EtcdMember member, string hostName, bool mayKeepRevision)
    {
        EtcdTools.Require(facts, image, hostName, member);
        if (!mayKeepRevision && EtcdImage.VersionIn(image) is { Major: 3 } version
            && version is { Minor: < 4 } or { Minor: 4, Build: < 27 } or { Minor: 5, Build: < 10 })
        {
            string tool = version.Minor < 5 ? "etcdctl" : "etcdutl";
            throw new EtcdHostException(EtcdError.RevisionBumpUnsupported, hostName, tool) { Subject = member };
        }
    }
}
