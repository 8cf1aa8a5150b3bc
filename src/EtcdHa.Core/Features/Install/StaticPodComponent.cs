using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Creates the data directory and the static pod manifest, so that the kubelet starts etcd.</summary>
internal sealed class StaticPodComponent : HostComponent
{
    public override EtcdComponent Kind => EtcdComponent.StaticPod;
    public override string ProgressText => "Writing the manifest";
    public override bool StartsEtcd => true;

    public override IEnumerable<HostQuery> Queries(MemberTarget target) => StaticPodInstaller.Queries(target);

    public override IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PlanNotes findings)
    {
        findings.Warnings.AddRange(StaticPodInstaller.Warnings(facts.Target, facts.Answer, kubeletIsConfigured: true));
        return StaticPodInstaller.Decide(facts.Target, facts.Answer);
    }

    public override Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
    {
        ExpectedFiles expected = StagedMember.Expect(target.StagingPath, target.Member, includesCaKey: false);
        return StaticPodInstaller.InstallAsync(session, target, expected, EtcdManifestGenerator.Native, tools, cancellationToken);
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.OfStaticPod();
}
