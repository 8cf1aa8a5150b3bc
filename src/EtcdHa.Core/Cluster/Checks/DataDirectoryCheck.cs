using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks which member and cluster own an existing data directory, because etcd starts on any data that it finds.</summary>
internal sealed class DataDirectoryCheck : IHostCheck
{
    public bool AppliesTo(HostKind kind) => kind == HostKind.Dedicated;

    public HostQuery Query(CheckSubject subject)
        => DataDirectoryState.Query(subject.Topology, subject.Member) with { Items = ManifestCheck.Items };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        string directory = subject.Topology.DataDir;
        if (answer.Value("data") is null)
        {
            return [Unknown(EtcdHostCheckKind.DataDirectory, $"the contents of {directory}") with { Target = directory }];
        }

        DataDirectoryState found = answer.Of(DataDirectoryState.Query(subject.Topology, subject.Member));
        DataOwnership evaluation = DataOwnership.Of(subject.Topology, subject.Member, found);
        bool isInstalled = answer.State.Paths[MemberItems.ManifestPath].Kind == PathKind.File;
        return [Evaluate(subject, evaluation, found, isInstalled) with { Target = found.Path, Value = evaluation.Owner }];
    }

    private static CheckResult Evaluate(CheckSubject subject, DataOwnership evaluation, DataDirectoryState found, bool isInstalled)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.DataDirectory;
        EtcdStaleData staleData = subject.Options.StaleData;
        if (found.ReadFailure is { } failure)
        {
            return Of(Kind, failure.Refusal(subject.HostName, subject.Member), subject.HostName);
        }

        if (found.MissingMount is { } mount)
        {
            return Of(Kind, mount.Refusal(subject.HostName, subject.Member), subject.HostName);
        }

        string text = evaluation.Text;
        string move = isInstalled
            ? "Use -StagingPath to specify the staging folder of the cluster that is installed on this host. "
                + "If you no longer need that cluster, run Uninstall-EtcdCluster with its topology, which moves its data aside."
            : "Do not start etcd on this data. If the data may be important, first find out which cluster it belongs to. "
                + "If you do not need the data, run Install-EtcdCluster -StaleData MoveAside.";
        return evaluation.Owner switch
        {
            EtcdDataOwner.None => Pass(Kind, $"{found.Path} {(found.Exists ? "has no member data" : "does not exist yet")}"),
            EtcdDataOwner.ThisMember when isInstalled => Pass(Kind, text),
            EtcdDataOwner.ThisMember when staleData == EtcdStaleData.Adopt || evaluation.IsListed || EtcdIds.AreUnique(subject.Topology)
                => Inform(Kind, text + ". The host has no manifest yet; when etcd starts, it will reuse this data"),
            _ when staleData == EtcdStaleData.MoveAside && !isInstalled
                => Inform(Kind, text + ". The data will be moved aside, as requested"),
            EtcdDataOwner.Unknown when isInstalled && staleData == EtcdStaleData.MoveAside
                => Warn(Kind, text, "Repair-EtcdMember moves it aside."),
            EtcdDataOwner.Unknown when isInstalled && found.WrittenAt is null => Warn(
                Kind, $"{found.Path} has no write-ahead log: etcd is starting for the first time, or its first start is failing",
                "Run Test-EtcdClusterHealth -Wait to see whether etcd starts. If it does not, check the etcd container's log."),
            EtcdDataOwner.ThisMember => Warn(Kind, text + ". The host has no manifest, and etcd would reuse this data", move),
            EtcdDataOwner.ThisCluster => Warn(
                Kind, text,
                "A member that was added or moved after the cluster was created normally has a different member ID "
                + "than the one calculated from the topology. " + move),
            _ => Error(Kind, text, move),
        };
    }
}
