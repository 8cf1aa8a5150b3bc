using System.Text;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>
/// Rule g: the best backup in each place is never deleted, and encrypted copies stay encrypted. Other clusters share the folder.
/// </summary>
internal sealed class BackupRules(string folder, Clients clients)
{
    // The revision of each snapshot that has been seen; 0 if the snapshot is from another cluster or from an empty bootstrap.
    private readonly Dictionary<string, long> _revisions = [];
    private readonly Dictionary<LabHost, long> _bestOnHost = [];
    private readonly HashSet<LabHost> _encrypting = [];
    private long _bestInFolder;

    public long BestInFolder => Snapshots.Select(RevisionOf).DefaultIfEmpty().Max();

    /// <summary>The cluster's snapshot that was written last, which need not be the best one.</summary>
    public string Latest => Snapshots.Where(path => RevisionOf(path) > 0).MaxBy(File.GetLastWriteTimeUtc)!;

    private string[] Snapshots => Directory.GetFiles(folder, "*.db");

    public bool IsOwn(string snapshot) => RevisionOf(snapshot) > 0;

    public long BestOn(LabHost host) => _bestOnHost.GetValueOrDefault(host);

    /// <summary>Runs an action that saves backups of another cluster in the folder.</summary>
    public void AddForeign(Action backUp)
    {
        string[] before = Snapshots;
        backUp();
        foreach (string snapshot in Snapshots.Except(before))
        {
            _revisions[snapshot] = 0;
        }
    }

    public void HostWasReinstalled(LabHost host)
    {
        _bestOnHost.Remove(host);
        _encrypting.Remove(host);
    }

    public void Check(Observation now)
    {
        if (!Directory.Exists(folder))
        {
            return;
        }

        ViolationException.ThrowIf(
            BestInFolder < _bestInFolder, "g", $"the backup with revision {_bestInFolder} was deleted from the folder");
        _bestInFolder = BestInFolder;
        foreach (HostFacts host in now.Hosts.Values.Where(host => host.IsReachable))
        {
            long best = host.Backups.Select(name => RevisionOf(host.Host, name)).DefaultIfEmpty().Max();
            ViolationException.ThrowIf(
                best < BestOn(host.Host), "g", $"the backup with revision {BestOn(host.Host)} was deleted from {host.Host}");
            _bestOnHost[host.Host] = best;
            bool wasEncrypting = _encrypting.Remove(host.Host);
            ViolationException.ThrowIf(
                wasEncrypting && host is { CopiesBackups: true, EncryptsCopies: false }, "g",
                $"{host.Host} no longer encrypts the copies of its backups");
            if (host.EncryptsCopies)
            {
                _encrypting.Add(host.Host);
            }
        }
    }

    // The first write is in every backup of the cluster. Its key is followed by the tag of the next field in etcd's record.
    private string FirstKey => clients.Acknowledged[0].Key + "\u0010";

    private long RevisionOf(string snapshot)
    {
        if (!_revisions.TryGetValue(snapshot, out long revision))
        {
            bool hasData = File.ReadAllBytes(snapshot).AsSpan().IndexOf(Encoding.ASCII.GetBytes(FirstKey)) >= 0;
            revision = hasData ? Observer.RevisionOfSnapshot(snapshot) : 0;
            _revisions[snapshot] = revision;
        }

        return revision;
    }

    private long RevisionOf(LabHost host, string name)
    {
        if (!_revisions.TryGetValue($"{host}:{name}", out long revision))
        {
            bool hasData = host.TryRoot($"grep -qaF '{FirstKey}' /var/lib/etcdha/backups/{name}").ExitCode == 0;
            revision = hasData ? long.Parse(name.Split("-r")[^1][..^".db".Length], provider: null) : 0;
            _revisions[$"{host}:{name}"] = revision;
        }

        return revision;
    }
}
