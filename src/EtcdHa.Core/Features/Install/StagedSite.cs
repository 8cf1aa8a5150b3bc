using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>What the staging folder holds for a member's host.</summary>
internal static class StagedSite
{
    /// <summary>True for the host that gets the CA key.</summary>
    public static bool IncludesCaKey(this MemberSite site) => StagedMember.GetsCaKey(site.StagingPath, site.Topology, site.Member);

    public static ExpectedFiles Expected(this MemberSite site) => StagedMember.Expect(site.StagingPath, site.Topology, site.Member);
}
