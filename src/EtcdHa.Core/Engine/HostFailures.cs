using System.Collections.Concurrent;

namespace EtcdHa.Core.Engine;

/// <summary>Collects host failures and forwards each failure to <see cref="RunEvents.HostFailed"/>.</summary>
internal sealed class HostFailures
{
    private readonly ConcurrentDictionary<string, Failure> _errors = new(StringComparer.Ordinal);

    public HostFailures(RunEvents events) => Events = events with
    {
        HostFailed = (member, error) =>
        {
            _errors[member.Name] = new(error, member);
            events.HostFailed(member, error);
        },
    };

    public RunEvents Events { get; }

    public int Count => _errors.Count;

    public bool Contains(EtcdMember member) => _errors.ContainsKey(member.Name);

    /// <summary>Returns the error messages of all failed hosts; empty if no host failed.</summary>
    public override string ToString()
        => string.Join("; ", _errors.OrderBy(f => f.Key, StringComparer.Ordinal).Select(f => f.Value.Message));

    public void ThrowIfAny()
    {
        if (Count > 0)
        {
            throw new HostsFailedException();
        }
    }
}
