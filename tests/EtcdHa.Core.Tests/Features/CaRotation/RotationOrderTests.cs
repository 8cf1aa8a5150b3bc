using EtcdHa.Core.Features.CaRotation;
using static EtcdHa.EtcdCaRotationPhase;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class RotationOrderTests
{
    [Theory]
    [InlineData(null, false, TrustBoth, Reissue, RemoveOldCa)]
    [InlineData(TrustBoth, false, TrustBoth, Reissue, RemoveOldCa)]
    [InlineData(Reissue, false, Reissue, RemoveOldCa)]
    [InlineData(RemoveOldCa, false, RemoveOldCa)]
    [InlineData(Reissue, true, Reissue, RemoveOldCa)]
    public void A_rotation_resumes_with_the_last_started_pass(EtcdCaRotationPhase? begun, bool isBack, params EtcdCaRotationPhase[] passes)
        => Assert.Equal(passes, RotationOrder.Of(begun, All, isBack));

    [Theory]
    [InlineData(null, TrustBoth, true)]
    [InlineData(null, Reissue, false)]
    [InlineData(null, RemoveOldCa, false)]
    [InlineData(TrustBoth, TrustBoth, true)]
    [InlineData(TrustBoth, Reissue, true)]
    [InlineData(TrustBoth, RemoveOldCa, false)]
    [InlineData(Reissue, TrustBoth, false)]
    [InlineData(Reissue, RemoveOldCa, true)]
    [InlineData(RemoveOldCa, Reissue, false)]
    public void A_single_pass_is_allowed_only_if_it_is_the_current_or_the_next_pass(
        EtcdCaRotationPhase? begun, EtcdCaRotationPhase requested, bool isItsTurn)
    {
        if (isItsTurn)
        {
            Assert.Equal([requested], RotationOrder.Of(begun, requested, isRollback: false));
        }
        else
        {
            Assert.Equal(
                "CaRotationOutOfOrder",
                Assert.Throws<EtcdClusterException>(() => RotationOrder.Of(begun, requested, isRollback: false)).ErrorId);
        }
    }

    [Fact]
    public void A_rollback_is_refused_if_no_rotation_has_started()
        => Assert.Equal(
            "CaRotationOutOfOrder", Assert.Throws<EtcdClusterException>(() => RotationOrder.Of(null, All, isRollback: true)).ErrorId);
}
