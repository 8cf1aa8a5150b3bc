namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Decides which passes of a CA rotation run, and in which order. Has no side effects.</summary>
internal static class RotationOrder
{
    private static readonly EtcdAuthorityPass[] All = [EtcdAuthorityPass.Trust, EtcdAuthorityPass.Leaves, EtcdAuthorityPass.Drop];

    /// <summary>
    /// Returns the passes to run. A full rotation resumes with the pass that was started last, because each pass skips work that is already
    /// done.
    /// </summary>
    /// <param name="begun">The pass that was started last, or null if no rotation is in progress.</param>
    /// <param name="isRollback">Whether the rotation is being rolled back.</param>
    /// <exception cref="EtcdClusterException"><c>AuthorityPassRefused</c>: the requested pass is out of order.</exception>
    public static IReadOnlyList<EtcdAuthorityPass> Of(EtcdAuthorityPass? begun, EtcdAuthorityPass asked, bool isRollback)
    {
        EtcdAuthorityPass first = begun ?? EtcdAuthorityPass.Trust;
        bool isItsTurn = begun is null ? asked is EtcdAuthorityPass.All or EtcdAuthorityPass.Trust && !isRollback
            : asked == EtcdAuthorityPass.All || asked == first || asked == first + 1;
        string found = begun is null ? "no rotation is in progress" : $"the last pass that was started is {begun}";
        return !isItsTurn ? throw new EtcdClusterException(EtcdError.AuthorityPassRefused, isRollback ? "Undo" : asked, found)
            : asked == EtcdAuthorityPass.All ? All[Array.IndexOf(All, first)..]
            : [asked];
    }
}
