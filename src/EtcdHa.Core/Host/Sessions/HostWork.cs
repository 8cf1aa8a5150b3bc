namespace EtcdHa.Core.Host.Sessions;

/// <summary>Passes the error of one host's work to a callback, so that the work on the other hosts continues.</summary>
internal static class HostWork
{
    /// <summary>Returns false after an error.</summary>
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
