namespace EtcdHa.Core.Host;

/// <summary>Runs work on one of several hosts. A failure is reported to a callback, so that it does not affect the other hosts.</summary>
internal static class HostWork
{
    /// <returns>False if the work failed.</returns>
    public static async Task<bool> TryAsync(
        EtcdMember member, Action<EtcdMember, Exception> failed, Func<EtcdMember, CancellationToken, Task> work,
        CancellationToken cancellationToken)
    {
        try
        {
            await work(member, cancellationToken);
            return true;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // A cancellation that the caller did not request is an unconverted timeout.
            failed(member, e is OperationCanceledException ? new TimeoutException(e.Message, e) : e);
            return false;
        }
    }
}
