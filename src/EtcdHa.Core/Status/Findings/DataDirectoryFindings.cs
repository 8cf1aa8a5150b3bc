using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>
/// Compares the data directory that etcd uses with that of its next start, and with the topology's. If EtcdHa manages the cluster,
/// <c>NextStartRule</c> does this.
/// </summary>
internal static class DataDirectoryFindings
{
    public static IEnumerable<Finding> FindConflictingDirectories(StatusFacts facts)
    {
        if (facts.Topology.ManagedBy == EtcdManager.EtcdHa)
        {
            yield break;
        }

        foreach (ExaminedHost host in facts.OwnHosts.Where(HasOneDataDirectory))
        {
            if (host.OtherDirectoryOfUnit(facts.Topology) is { } ofUnit)
            {
                yield return ReportUnit(host, ofUnit);
            }
            else if (OtherDirectoryOfManifest(facts, host) is { } ofManifest)
            {
                yield return ReportManifest(facts, host, ofManifest);
            }
        }

        ExaminedHost[] serving = [.. facts.OwnHosts.Where(host => facts.IsHealthy(host.Member))];
        if (serving.Length > 0 && serving.All(host => IgnoresTopologyDirectory(facts, host)))
        {
            yield return ReportTopology(facts, serving);
        }
    }

    // Otherwise the host has no directory to compare, until the operator has chosen a manifest, a volume or a disk.
    private static bool HasOneDataDirectory(ExaminedHost host)
        => host.OtherEtcdManifests.Count == 0 && !host.Etcd.KeepsDataInContainer && host.Etcd.MissingMount is null;

    // Returns the data directory in the manifest if the running etcd uses another one; otherwise null.
    private static string? OtherDirectoryOfManifest(StatusFacts facts, ExaminedHost host)
    {
        if (!host.Etcd.IsRunning || host.Etcd.Manifest is not { } manifest)
        {
            return null;
        }

        return host.Etcd.KeepsItsData(manifest, facts.Topology) ? null : host.Etcd.DataDirectoryOf(manifest);
    }

    // Checks whether the topology's data directory has a database, but etcd is configured to use another one.
    private static bool IgnoresTopologyDirectory(StatusFacts facts, ExaminedHost host)
    {
        bool runsAsConfigured = HasOneDataDirectory(host) && !host.Etcd.IsDisplaced && OtherDirectoryOfManifest(facts, host) is null;
        bool runsOnOtherData = host.Etcd.Own.Count == 1 && host.Etcd.Own[0].UsesOtherData;
        return runsAsConfigured && runsOnOtherData && host.Data.DatabaseSize is not null;
    }

    private static Finding ReportUnit(ExaminedHost host, string next)
    {
        Proposal back = Proposals.Shell(
            Effect.ChangesHost, "Set the data directory in etcd's settings back to that of the member's data.", [host.Member],
            "systemctl daemon-reload");
        return new(
            DangerousSetting, Warning, host.Member.Name, $"{host.Unit?.Name} would start etcd on {next} instead of the member's data",
            back.If(Questions.DirectoryIsUnwanted.About(next)));
    }

    private static Finding ReportManifest(StatusFacts facts, ExaminedHost host, string next)
    {
        string task = $"In {MemberItems.ManifestPath} on {host.Member}, set the hostPath of the data volume back to the directory in use.";
        return new(
            DangerousSetting, Warning, host.Member.Name,
            $"etcd does not use the data in {next}, but its manifest would start it from there",
            facts.Commands.IfPresentDataIsWanted(Proposals.Manual(Effect.ChangesHost, task, host.Member)));
    }

    private static Finding ReportTopology(StatusFacts facts, ExaminedHost[] serving)
    {
        string directory = facts.Topology.DataDir;
        HostEtcd etcd = serving[0].Etcd;
        string used = etcd.DataVolume?.HostPath ?? etcd.Settings?["data-dir"] ?? "etcd's directory";

        // A refresh keeps the data directory, so that a wrong manifest cannot hide the data.
        Proposal edit = Proposals.Manual(Effect.Reads, $"In the topology file, set dataDir to {TerminalText.Line(used)}.");
        Proposal back = Proposals.Manual(
            Effect.CorrectsSettings, $"Set etcd's data directory on {ShellSteps.Hosts} back to {directory}, and restart the API servers.",
            [.. serving.Select(host => host.Member)]);
        return new(
            DangerousSetting, Warning, null, $"etcd does not use the data in {directory}, which is the topology's data directory",
            facts.Commands.IfPresentDataIsWanted(edit),
            back.Discarding("the writes in the directory that etcd uses now", Questions.OtherDirectoryIsCorrect.About(directory)));
    }
}
