using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Status.Views;

/// <summary>Collects a cluster's status and its hosts' logs, manifests, units and journals, without secrets, for a zip file.</summary>
internal sealed class SupportBundle(EtcdClusterStatus status)
{
    private const int EntriesPerLog = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly ConcurrentDictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _omissions = [];
    private readonly ConcurrentQueue<(EtcdMember Member, EtcdHaException Error)> _failures = [];

    /// <summary>The hosts whose files are missing or incomplete.</summary>
    public IEnumerable<(EtcdMember Member, EtcdHaException Error)> Failures => _failures;

    /// <summary>A host that fails is recorded in the bundle and in <see cref="Failures"/>.</summary>
    public async Task AddHostAsync(ClusterHosts hosts, EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            await AddHostAsync(await hosts.OpenAsync(member, cancellationToken), member, cancellationToken);
        }
        catch (EtcdHaException e)
        {
            _omissions.Enqueue($"{member}: {e.Message}");
            _failures.Enqueue((member, e));
        }
    }

    public byte[] ToZip()
    {
        _files["status.txt"] = Lines([new StatusView(status, isComplete: true).Write().ToString()]);
        _files["status.json"] = StatusReport.For(EtcdStatusFormat.Json, [status]).Text + "\n";
        _files["report.html"] = StatusReport.For(EtcdStatusFormat.Html, [status]).Text + "\n";
        AddWorkstationJournal();
        if (!_omissions.IsEmpty)
        {
            _files["omissions.txt"] = Lines(_omissions.Order(StringComparer.Ordinal));
        }

        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach ((string name, string text) in _files.OrderBy(file => file.Key, StringComparer.Ordinal))
            {
                using Stream entry = zip.CreateEntry(name).Open();
                entry.Write(Encoding.UTF8.GetBytes(text));
            }
        }

        return bytes.ToArray();
    }

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static string Line(EtcdLogEntry entry)
        => string.Create(CultureInfo.InvariantCulture, $"{entry.Time.UtcDateTime:O} {entry.Level,-7} {entry.Message}");

    private static string Journal(IEnumerable<EtcdRunJournal> runs) => ReportJson.Write(
        runs.Select(run => new { run.RunId, run.Command, run.Owner, run.State, run.StartedAt, run.EndedAt, run.Steps }));

    private async Task AddHostAsync(HostSession session, EtcdMember member, CancellationToken cancellationToken)
    {
        string folder = $"members/{member.Name}/";
        var logs = new MemberLogs(status.Topology, member, new(EntriesPerLog), text => _omissions.Enqueue($"{text}"));
        foreach (IGrouping<EtcdLogSource, EtcdLogEntry> log in (await logs.ReadAsync(session, cancellationToken)).GroupBy(e => e.Source))
        {
            _files[folder + (log.Key == EtcdLogSource.Etcd ? "etcd.log" : "kubelet.log")] = Lines(log.Select(Line));
        }

        HostAnswer manifests = await session.QueryAsync([HostEtcd.ManifestQuery], cancellationToken);
        AddConfiguration(folder + "etcd.yaml", manifests.Of(HostEtcd.ManifestQuery));
        AddConfiguration(folder + "etcd.stopped.yaml", manifests.Of(HostEtcd.StoppedQuery));
        await AddUnitAsync(MemberItems.KubeletUnit, "kubelet.service");
        if (logs.EtcdUnitName is { } etcdUnit)
        {
            await AddUnitAsync(etcdUnit, "etcd.service");
        }

        _files[folder + "journal.json"] = Journal(await HostRuns.ReadAsync(session, cancellationToken));

        async Task AddUnitAsync(string unit, string name)
        {
            string script = $"systemctl cat -- {PosixShell.Quote(unit)} 2>/dev/null | head -c 1048576";
            RemoteOutput output = await session.RunAsync("read the unit", script, Timeout, cancellationToken, repeatable: true);
            AddConfiguration(folder + name, output.Text);
        }
    }

    private void AddConfiguration(string name, string? text)
    {
        if (!string.IsNullOrEmpty(text))
        {
            _files[name] = TerminalText.Sanitize(Redaction.File(text));
        }
    }

    private void AddWorkstationJournal()
    {
        try
        {
            _files["journal.json"] = Journal(status.StagingPath is { } staging ? WorkstationJournal.Read(staging) : []);
        }
        catch (EtcdHaException e)
        {
            _omissions.Enqueue($"workstation: {e.Message}");
        }
    }
}
