namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Decides which phases of a CA rotation (TrustBoth, Reissue, RemoveOldCa) have to run, and rejects a phase that is requested out of order.
/// </summary>
internal static class RotationOrder
{
    private static readonly EtcdCaRotationPhase[] All =
        [EtcdCaRotationPhase.TrustBoth, EtcdCaRotationPhase.Reissue, EtcdCaRotationPhase.RemoveOldCa];

    /// <summary>
    /// Returns the stages of a CA rotation that have to run. A full rotation has the stages TrustBoth, Reissue and RemoveOldCa, in that
    /// order. If the user requests a full rotation and an earlier rotation was interrupted, the result begins with the most recently
    /// started stage. Repeating that stage is safe, because each stage skips work that is already done.
    /// </summary>
    /// <param name="begun">The stage that was started last, or null if no rotation is in progress.</param>
    /// <param name="isRollback">Whether the rotation is being rolled back.</param>
    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>: the requested stage cannot run next.</exception>
    public static IReadOnlyList<EtcdCaRotationPhase> Of(EtcdCaRotationPhase? begun, EtcdCaRotationPhase requested, bool isRollback)
    {
        EtcdCaRotationPhase first = begun ?? EtcdCaRotationPhase.TrustBoth;
        bool isInOrder = begun is null ? requested is EtcdCaRotationPhase.All or EtcdCaRotationPhase.TrustBoth && !isRollback
            : requested == EtcdCaRotationPhase.All || requested == first || requested == first + 1;
        string found = begun is null ? "no CA rotation is in progress" : $"the CA rotation has reached the phase {begun}";
        return !isInOrder ? throw new EtcdClusterException(EtcdError.CaRotationOutOfOrder, isRollback ? "Undo" : requested, found)
            : requested == EtcdCaRotationPhase.All ? All[Array.IndexOf(All, first)..]
            : [requested];
    }
}
