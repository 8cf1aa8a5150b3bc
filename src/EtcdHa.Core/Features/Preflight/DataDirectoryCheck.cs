using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;
using static EtcdHa.Core.Features.Preflight.CheckResult;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>An existing data directory, and whose: etcd goes on with any member it finds there.</summary>
internal sealed class DataDirectoryCheck : IHostCheck
{
    public HostQuery Query(PreflightSubject subject)
        => DataDirectoryState.Query(subject.Topology, subject.Member) with { Steps = ManifestCheck.Steps };

    public IEnumerable<CheckResult> Evaluate(PreflightSubject subject, HostAnswer answer)
    {
        string directory = subject.Topology.DataDirectory;
        if (answer.Value("data") is null)
        {
            return [Unknown(EtcdHostCheckKind.DataDirectory, $"what is in {directory}") with { Target = directory }];
        }

        DataDirectoryState found = answer.Of(DataDirectoryState.Query(subject.Topology, subject.Member));
        DataOwnership evaluation = DataOwnership.Of(subject.Topology, subject.Member, found);
        bool isBuilt = answer.State.Paths[MemberSteps.ManifestPath].Kind == PathKind.File;
        return [Evaluate(subject, evaluation, found, isBuilt) with { Target = found.Path, Value = evaluation.Owner }];
    }

    private static CheckResult Evaluate(PreflightSubject subject, DataOwnership evaluation, DataDirectoryState found, bool isBuilt)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.DataDirectory;
        EtcdStaleData how = subject.Options.StaleData;
        if (found.MissingMount is { } mount)
        {
            return Of(Kind, mount.Refusal(subject.HostName, subject.Member), subject.HostName);
        }

        string text = evaluation.Text;
        string move = isBuilt
            ? "Name the staging folder the cluster on the host was built with (-StagingPath). "
                + "If it is to go, Uninstall-EtcdMember takes it off and moves its data aside."
            : "If that data counts, find out where it belongs first. "
                + "Else move the directory aside, as Install-EtcdCluster -StaleData MoveAside does; never start etcd on it.";
        return evaluation.Owner switch
        {
            EtcdDataOwner.None => Pass(Kind, $"{found.Path} {(found.Exists ? "holds no member" : "is not there yet")}"),
            EtcdDataOwner.ThisMember when isBuilt => Pass(Kind, text),
            EtcdDataOwner.ThisMember when how == EtcdStaleData.Adopt || evaluation.IsListed || EtcdIds.AreUnique(subject.Topology)
                => Inform(Kind, text + ". No manifest is there; etcd goes on with it"),
            _ when how == EtcdStaleData.MoveAside && !isBuilt => Inform(Kind, text + ". It is moved aside, as asked for"),
            EtcdDataOwner.Unknown when isBuilt && how == EtcdStaleData.MoveAside => Warn(Kind, text, "Repair-EtcdMember moves it aside."),
            EtcdDataOwner.Unknown when isBuilt && found.WrittenAt is null => Warn(
                Kind, $"{found.Path} holds no write-ahead log: etcd is in its very first start, or fails in it",
                "Test-EtcdClusterHealth -Wait shows whether it starts, and the etcd container's log why it does not."),
            EtcdDataOwner.ThisMember => Warn(Kind, text + ". No manifest is there, and etcd would go on with it", move),
            EtcdDataOwner.ThisCluster => Warn(
                Kind, text, "Right for a member that was added or moved since the cluster was founded. " + move),
            _ => Error(Kind, text, move),
        };
    }
}
