namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Which passes a CA's rotation takes, and in what order. Pure.</summary>
internal static class RotationOrder
{
    private static readonly EtcdAuthorityPass[] All = [EtcdAuthorityPass.Trust, EtcdAuthorityPass.Leaves, EtcdAuthorityPass.Drop];

    /// <summary>From the pass that was begun last on: each finds out what of it is done already.</summary>
    /// <param name="begun">The pass begun last; null: no rotation is under way.</param>
    /// <param name="isRollback">True: the rotation is taken back.</param>
    /// <exception cref="EtcdClusterException"><c>AuthorityPassRefused</c>: it is not the turn of what is asked for.</exception>
    public static IReadOnlyList<EtcdAuthorityPass> Of(EtcdAuthorityPass? begun, EtcdAuthorityPass asked, bool isRollback)
    {
        EtcdAuthorityPass first = begun ?? EtcdAuthorityPass.Trust;
        bool isItsTurn = begun is null ? asked is EtcdAuthorityPass.All or EtcdAuthorityPass.Trust && !isRollback
            : asked == EtcdAuthorityPass.All || asked == first || asked == first + 1;
        string found = begun is null ? "no rotation is under way" : $"the last pass that was begun is {begun}";
        return !isItsTurn ? throw new EtcdClusterException(EtcdError.AuthorityPassRefused, isRollback ? "Undo" : asked, found)
            : asked == EtcdAuthorityPass.All ? All[Array.IndexOf(All, first)..]
            : [asked];
    }
}
