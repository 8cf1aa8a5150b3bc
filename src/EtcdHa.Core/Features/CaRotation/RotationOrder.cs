namespace EtcdHa.Core.Features.CaRotation;

/// <summary>Decides which rotation phases (TrustBoth, Reissue, RemoveOldCa) have to run.</summary>
internal static class RotationOrder
{
    private static readonly EtcdCaRotationPhase[] All =
        [EtcdCaRotationPhase.TrustBoth, EtcdCaRotationPhase.Reissue, EtcdCaRotationPhase.RemoveOldCa];

    /// <summary>
    /// After an interruption, a full rotation begins with the phase that was started last. Repeating it is safe, because each phase skips
    /// work that is already done.
    /// </summary>
    /// <param name="begun">The phase that was started last; null if no rotation is in progress.</param>
    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>: the requested phase cannot run next.</exception>
    public static IReadOnlyList<EtcdCaRotationPhase> Of(EtcdCaRotationPhase? begun, EtcdCaRotationPhase requested, bool isRollback)
    {
        EtcdCaRotationPhase first = begun ?? EtcdCaRotationPhase.TrustBoth;
        bool isInOrder = begun is null
            ? !isRollback && requested is EtcdCaRotationPhase.All or EtcdCaRotationPhase.TrustBoth
            : requested == EtcdCaRotationPhase.All || requested == first || requested == first + 1;
        if (!isInOrder)
        {
            string found = begun is null ? "no CA rotation is in progress" : $"the CA rotation has reached the phase {begun}";
            throw new EtcdClusterException(EtcdError.CaRotationOutOfOrder, isRollback ? "Undo" : requested, found);
        }

        return requested == EtcdCaRotationPhase.All ? All[Array.IndexOf(All, first)..] : [requested];
    }
}
