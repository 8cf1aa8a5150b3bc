using System.Collections.Concurrent;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// What sshd and sudo on the hosts have said about one password of one user. Until a host has accepted the password, only one host at a
/// time may try it, and a rejection stops all others. All hosts share a domain account, which locks after a few failures.
/// </summary>
internal sealed class PasswordTrial
{
    // A host that hangs must not block the others. PAM delays a rejection by about 3 seconds.
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(10);

    private readonly ConcurrentQueue<string> _rejections = new();
    private volatile bool _isAccepted;

    public bool IsAccepted => _isAccepted;

    // Needs no disposal, because its AvailableWaitHandle is never used.
    private SemaphoreSlim Gate { get; } = new(1);

    private bool IsDecided => _isAccepted || !_rejections.IsEmpty;

    /// <summary>Waits until no other host is trying the password. Record the result before you dispose of the turn.</summary>
    /// <returns>Null if a host has already accepted or rejected the password, so that no turn is needed.</returns>
    public async Task<IDisposable?> TakeTurnAsync(CancellationToken cancellationToken)
    {
        if (IsDecided)
        {
            return null;
        }

        await Gate.WaitAsync(cancellationToken);
        if (IsDecided)
        {
            Gate.Release();
            return null;
        }

        return new Turn(Gate);
    }

    public void Accept() => _isAccepted = true;

    /// <param name="place">Who has rejected the password, for messages: a host, or sudo on a host.</param>
    public void Reject(string place) => _rejections.Enqueue(place);

    /// <summary>Returns the place whose rejection forbids sending the password to this place; null if it may be sent.</summary>
    public string? RejectionFor(string place)
    {
        if (_rejections.Contains(place))
        {
            return place;
        }

        return _isAccepted ? null : _rejections.FirstOrDefault();
    }

    private sealed class Turn : IDisposable
    {
        private readonly Timer _limit;
        private SemaphoreSlim? _gate;

        public Turn(SemaphoreSlim gate)
        {
            _gate = gate;
            _limit = new Timer(_ => Release(), null, LongestTurn, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _limit.Dispose();
            Release();
        }

        private void Release() => Interlocked.Exchange(ref _gate, null)?.Release();
    }
}
