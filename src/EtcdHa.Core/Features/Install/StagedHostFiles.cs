using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Finds the files in the staging folder that are to be copied to a member's host.</summary>
internal static class StagedHostFiles
{
    public static bool IncludesCaKey(this MemberTarget target)
        => StagedMember.GetsCaKey(target.StagingPath, target.Topology, target.Member);

    public static ExpectedFiles Expected(this MemberTarget target)
        => StagedMember.Expect(target.StagingPath, target.Topology, target.Member);
}
