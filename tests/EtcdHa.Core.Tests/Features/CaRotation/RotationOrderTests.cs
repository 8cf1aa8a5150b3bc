using EtcdHa.Core.Features.CaRotation;
using static EtcdHa.EtcdAuthorityPass;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class RotationOrderTests
{
    [Theory]
    [InlineData(null, false, Trust, Leaves, Drop)]
    [InlineData(Trust, false, Trust, Leaves, Drop)]
    [InlineData(Leaves, false, Leaves, Drop)]
    [InlineData(Drop, false, Drop)]
    [InlineData(Leaves, true, Leaves, Drop)]
    public void It_goes_on_with_the_pass_that_was_begun_last(EtcdAuthorityPass? begun, bool isBack, params EtcdAuthorityPass[] passes)
        => Assert.Equal(passes, RotationOrder.Of(begun, All, isBack));

    [Theory]
    [InlineData(null, Trust, true)]
    [InlineData(null, Leaves, false)]
    [InlineData(null, Drop, false)]
    [InlineData(Trust, Trust, true)]
    [InlineData(Trust, Leaves, true)]
    [InlineData(Trust, Drop, false)]
    [InlineData(Leaves, Trust, false)]
    [InlineData(Leaves, Drop, true)]
    [InlineData(Drop, Leaves, false)]
    public void A_single_pass_is_taken_when_it_is_its_turn(EtcdAuthorityPass? begun, EtcdAuthorityPass asked, bool isItsTurn)
    {
        if (isItsTurn)
        {
            Assert.Equal([asked], RotationOrder.Of(begun, asked, isRollback: false));
        }
        else
        {
            Assert.Equal("AuthorityPassRefused", Assert.Throws<EtcdClusterException>(() => RotationOrder.Of(begun, asked, isRollback: false)).ErrorId);
        }
    }

    [Fact]
    public void What_was_not_begun_is_not_taken_back()
        => Assert.Equal("AuthorityPassRefused", Assert.Throws<EtcdClusterException>(() => RotationOrder.Of(null, All, isRollback: true)).ErrorId);
}
