using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Salvage.Database;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>Verifies the databases on the hosts that may be damaged. One that cannot be read in time stays unverified.</summary>
internal sealed class DamageCheck(StatusFacts facts, ClusterHosts hosts)
{
    // A larger download would not finish within the time of a status.
    private const long MaxLength = 512 << 20;

    public async Task<StatusFacts> RunAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        return facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(host => VerifyAsync(host, limit.Token))) };
    }

    public static VerifiedDatabase Verify(Stream file, bool hasEtcdFailed, bool mayBeBlank, CancellationToken cancellationToken)
    {
        EtcdSnapshot read = SnapshotReader.Read(file, "", cancellationToken);
        string? damage = read.Integrity == EtcdSnapshotIntegrity.Invalid ? read.Findings[^1].ToString() : null;
        var database = DamagedDatabase.Read(file, cancellationToken);
        if (mayBeBlank && read.Findings is [.., { Fault: EtcdSnapshotFault.NotEtcd }] && database.Revision <= KnownRevision.Empty)
        {
            return new(Damage: null) { IsBlank = true };
        }

        // Any crash during a commit leaves newer pages, so they count as damage only if etcd rejects the database too.
        if (hasEtcdFailed && !database.IsIntact)
        {
            damage ??= "its tree lacks revisions that other pages have";
        }

        // etcd initializes a file of length zero, and then fails because its log is ahead. That log may have all keys.
        if (hasEtcdFailed && database.Revision <= KnownRevision.Empty)
        {
            damage ??= "it is empty";
        }

        return new(damage)
        {
            ContainsOlderCluster = database.ContainsOlderCluster,
            Revision = database.Revision,
            Keys = damage is null ? read.Keys : null,
            Members = database.Members,
        };
    }

    private async Task<ExaminedHost> VerifyAsync(ExaminedHost host, CancellationToken cancellationToken)
    {
        bool isNeeded = !facts.HasQuorum || facts.NeedsRollback || facts.Data.DisputedSides.Count > 0;

        // A known cause does not spare the scan, because its fix starts etcd, which would overwrite an older cluster.
        bool isDown = host.IsDamaged || !host.Etcd.IsRunning;
        bool hasOwn = host is { Data.DatabaseSize: not null, Etcd.ReadFailure: null } && !facts.IsForeign(host.Member);
        string own = HostDatabase.PathOf(facts.Topology);
        IEnumerable<string> others = host.OtherDatabases
            .Where(other => other.WasRead && (other.Content is null || (isNeeded && !OtherDatabase.IsLeftOnPurpose(other.Path))))
            .Select(other => other.Path);
        Dictionary<string, VerifiedDatabase> verified = [];
        foreach (string path in (isNeeded && isDown && hasOwn ? others.Prepend(own) : others).Distinct())
        {
            bool hasEtcdFailed = path == own && host.IsDamaged && !EtcdLog.ReportsLogDamage(host.Log);
            if (await FactLimits.OrAsync(VerifyAsync(host, path, hasEtcdFailed, cancellationToken), _ => null) is { } result)
            {
                verified[path] = result;
            }
        }

        return verified.Count == 0 ? host : host with { Verified = verified };
    }

    private async Task<VerifiedDatabase?> VerifyAsync(
        ExaminedHost host, string path, bool hasEtcdFailed, CancellationToken cancellationToken)
    {
        RemoteFile file = await RemoteFile.OpenAsync(await hosts.OpenAsync(host.Member, cancellationToken), path, cancellationToken);
        string? damage = await HostDatabase.DamageAsync(hosts, host.Member, path, cancellationToken);
        VerifiedDatabase? partly = damage is null ? null : new(damage);
        return file.Length > MaxLength ? partly : await FactLimits.OrAsync(ReadAllAsync(), _ => partly);

        async Task<VerifiedDatabase?> ReadAllAsync()
        {
            await using FileStream copy = await OpenSnapshot.DownloadAsync(file, Path.GetTempPath(), cancellationToken);
            bool mayBeBlank = host.ClusterId is null && path == HostDatabase.PathOf(facts.Topology);
            return Verify(copy, hasEtcdFailed, mayBeBlank, cancellationToken);
        }
    }
}
