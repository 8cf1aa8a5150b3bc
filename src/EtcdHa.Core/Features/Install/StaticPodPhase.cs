using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Data directory and manifest: the kubelet starts etcd.</summary>
internal sealed class StaticPodPhase : HostPhase
{
    public override EtcdPlanPhase Part => EtcdPlanPhase.StaticPod;
    public override string Doing => "Placing the manifest";
    public override bool StartsEtcd => true;

    public override IEnumerable<HostQuery> Queries(MemberSite site) => StaticPodInstaller.Queries(site);

    public override IReadOnlyList<StepChange> Decide(MemberLook look, StagedMemberPlan staged, PhaseFindings findings)
    {
        findings.Warnings.AddRange(StaticPodInstaller.Warnings(look.Site, look.Answer, kubeletIsConfigured: true));
        return StaticPodInstaller.Decide(look.Site, look.Answer);
    }

    public override Task ApplyAsync(HostSession session, MemberSite site, StepTools tools, CancellationToken cancellationToken)
    {
        ExpectedFiles expected = StagedMember.Expect(site.StagingPath, site.Member, includesCaKey: false);
        return StaticPodInstaller.InstallAsync(session, site, expected, EtcdManifestGenerator.Native, tools, cancellationToken);
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.OfStaticPod();
}
