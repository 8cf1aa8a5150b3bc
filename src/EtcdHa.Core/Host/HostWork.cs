namespace EtcdHa.Core.Host;

/// <summary>Work on one host among several: its failure is told, and is not the others'.</summary>
internal static class HostWork
{
    /// <returns>False when it failed.</returns>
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
            // A cancellation nobody asked for is a timeout that was not translated.
            failed(member, e is OperationCanceledException ? new TimeoutException(e.Message, e) : e);
            return false;
        }
    }
}
