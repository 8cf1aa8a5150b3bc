namespace EtcdHa.Core.Host;

/// <summary>
/// Runs a task for one host and passes any error to a callback instead of throwing it. A failure on one host therefore does not stop the
/// tasks for other hosts.
/// </summary>
internal static class HostWork
{
    /// <summary>Runs <paramref name="work"/> for one member. On an error, calls <paramref name="failed"/> and returns false.</summary>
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
            // A cancellation that the caller did not request comes from an internal timeout, so report it as a timeout.
            failed(member, e is OperationCanceledException ? new TimeoutException(e.Message, e) : e);
            return false;
        }
    }
}
