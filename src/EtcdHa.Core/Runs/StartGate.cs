namespace EtcdHa.Core.Runs;

/// <summary>Where hosts that are ready wait before their etcd starts: until enough of them are, or none is still being prepared.</summary>
/// <param name="hosts">How many will arrive.</param>
/// <param name="enough">So many that are ready need not wait for the rest.</param>
internal sealed class StartGate(int hosts, int enough)
{
    private readonly TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _arrived;
    private int _ready;

    public Task Opened => _open.Task;

    public void Arrive(bool isReady)
    {
        if (Interlocked.Increment(ref _arrived) == hosts || (isReady && Interlocked.Increment(ref _ready) == enough))
        {
            _open.TrySetResult();
        }
    }
}
