namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Decides which passes of a CA rotation run, and in which order. Has no side effects.</summary>
internal static class RotationOrder
{
    private static readonly EtcdCaRotationPhase[] All = [EtcdCaRotationPhase.TrustBoth, EtcdCaRotationPhase.Reissue, EtcdCaRotationPhase.RemoveOldCa];

    /// <summary>
    /// Returns the passes to run. A full rotation resumes with the pass that was started last, because each pass skips work that is already
    /// done.
    /// </summary>
    /// <param name="begun">The pass that was started last, or null if no rotation is in progress.</param>
    /// <param name="isRollback">Whether the rotation is being rolled back.</param>
    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>: the requested pass is out of order.</exception>
    public static IReadOnlyList<EtcdCaRotationPhase> Of(EtcdCaRotationPhase? begun, EtcdCaRotationPhase requested, bool isRollback)
    {
        EtcdCaRotationPhase first = begun ?? EtcdCaRotationPhase.TrustBoth;
        bool isItsTurn = begun is null ? requested is EtcdCaRotationPhase.All or EtcdCaRotationPhase.TrustBoth && !isRollback
            : requested == EtcdCaRotationPhase.All || requested == first || requested == first + 1;
        string found = begun is null ? "no rotation is in progress" : $"the last pass that was started is {begun}";
        return !isItsTurn ? throw new EtcdClusterException(EtcdError.CaRotationOutOfOrder, isRollback ? "Undo" : requested, found)
            : requested == EtcdCaRotationPhase.All ? All[Array.IndexOf(All, first)..]
            : [requested];
    }
}
