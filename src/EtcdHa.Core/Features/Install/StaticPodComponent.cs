using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Creates the data directory and the static pod manifest, so that the kubelet starts etcd.</summary>
internal sealed class StaticPodComponent : HostComponent
{
    public EtcdManifestGenerator Generator { get; init; }

    /// <summary>Whether to write the manifest without checking the certificates and keys on the host.</summary>
    public bool SkipsFileCheck { get; init; }

    /// <summary>Whether no other component is installed. The inspection then includes the files and the kubelet.</summary>
    public bool IsAlone { get; init; }

    public override EtcdComponent Kind => EtcdComponent.StaticPod;
    public override string ProgressText => "Writing the manifest";
    public override string Summary => "Create the static pod manifests";

    public override IEnumerable<string> Describe(MemberTarget target, IEnumerable<EtcdPlanStep>? steps)
    {
        if (target.Settings.StaleData == EtcdStaleData.MoveAside)
        {
            yield return $"move aside stale data in {target.Topology.DataDir}";
        }

        yield return $"write {MemberItems.ManifestPath} with {target.Image}, if necessary";
    }

    public override IEnumerable<HostQuery> Queries(MemberTarget target)
        => IsAlone ? StaticPodInstaller.QueriesWithChecks(target, Expected(target), default) : StaticPodInstaller.Queries(target);

    /// <summary>Adds kubeadm's manifest to the facts, if it decides whether a running etcd restarts.</summary>
    public async Task<InstallFacts> WithGeneratedManifestAsync(HostSession session, InstallFacts facts, CancellationToken cancellationToken)
    {
        if (Generator != EtcdManifestGenerator.Kubeadm || !facts.Etcd.MayRun)
        {
            return facts;
        }

        (_, string manifest) = await HostKubeadm.ManifestAsync(session, facts.Target, cancellationToken);
        manifest = EtcdManifest.Customize(facts.Target.Topology, facts.Member, manifest);
        return facts with { Target = facts.Target with { GeneratedManifest = manifest } };
    }

    public override IReadOnlyList<ItemChange> Decide(InstallFacts facts, StagedMemberPlan? staged, PlanNotes notes)
    {
        notes.Warnings.AddRange(StaticPodInstaller.Warnings(facts.Target, facts.Answer, kubeletIsConfigured: true));
        IReadOnlyList<ItemChange> changes = StaticPodInstaller.Decide(facts.Target, facts.Answer);

        // A recovery starts its members through the other components too, and must not stop here.
        bool writesManifest = changes.Any(change => change.Path == MemberItems.ManifestPath && change.ChangesContent);
        if (writesManifest && (IsAlone || facts.Etcd.MayRun) && facts.Answer.Of(ManifestFolder.Query)?.OtherEtcds is [_, ..] others)
        {
            string files = TerminalText.Line(string.Join(", ", others.Select(other => other.Path)));
            throw new EtcdHostException(EtcdError.OtherEtcdManifestFound, facts.Target.HostName, files) { Subject = facts.Member };
        }

        return changes;
    }

    public override async Task<object?> ApplyAsync(
        HostSession session, MemberTarget target, ChangeTools tools, CancellationToken cancellationToken)
    {
        EtcdStaticPod pod = await StaticPodInstaller.InstallAsync(session, target, Expected(target), Generator, tools, cancellationToken);
        if (pod.Status == EtcdChange.Unchanged)
        {
            // An earlier cmdlet in the pipeline may have just repaired the file on which etcd was crashing.
            await KubeletDelay.TryClearAsync(session, target.Topology, target.Member, tools.Log, cancellationToken);
        }

        return pod;
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.CompareStaticPod();

    private ExpectedFiles? Expected(MemberTarget target)
        => SkipsFileCheck ? null : StagedMember.Expect(target.StagingPath, target.Member, includesCaKey: false);
}
