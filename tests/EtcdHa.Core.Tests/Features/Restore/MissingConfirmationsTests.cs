using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class MissingConfirmationsTests
{
    private static readonly RestoreRequest Request = new(Samples.Guide().Members) { ClusterName = "prod", SnapshotPath = "a.db" };

    [Fact]
    public async Task The_first_refusal_lists_every_missing_confirmation_with_its_question_and_its_loss()
    {
        EtcdHaException refusal = Error(EtcdError.RestoreMemberListGuessed);

        await MissingConfirmations.AddToAsync([refusal], Request, request => Task.FromResult<EtcdHaException[]>(request switch
        {
            { LostMembers.Count: 0 } => [Error(EtcdError.RestoreHostUnreachable, "infra2")],
            { MayKeepRevision: false } => [Error(EtcdError.RevisionBumpUnsupported)],
            _ => [],
        }));

        Wording.Mentions(refusal.RecommendedAction, "-ConfirmMemberList", "-LostMember infra2", "-AllowOldRevision");
        Wording.Approve(refusal.RecommendedAction);
    }

    [Fact]
    public async Task A_backup_of_another_cluster_is_refused_alone()
    {
        EtcdHaException[] foreign = [Error(EtcdError.RestoreSourceForeign)];

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => MissingConfirmations.AddToAsync([Error(EtcdError.ClusterHasQuorum)], Request, _ => Task.FromResult(foreign)));

        Assert.Equal(Error(EtcdError.RestoreSourceForeign).RecommendedAction, error.RecommendedAction);
    }

    [Fact]
    public async Task A_parameter_that_would_not_end_the_refusal_is_not_offered()
    {
        EtcdHaException[] refusals = [Error(EtcdError.OperationUnfinished)];

        await MissingConfirmations.AddToAsync(refusals, Request, _ => Task.FromResult(refusals));

        Assert.DoesNotContain("-FinishUpgrade", refusals[0].RecommendedAction, StringComparison.Ordinal);
    }

    private static EtcdClusterException Error(EtcdError id, params string[] toConfirm)
        => new(id, [.. Enumerable.Repeat<object>("…", 6)]) { ToConfirm = toConfirm };
}
