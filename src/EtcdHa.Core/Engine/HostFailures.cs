using System.Collections.Concurrent;

namespace EtcdHa.Core.Engine;

/// <summary>The hosts that failed, each told to whoever watches.</summary>
internal sealed class HostFailures
{
    private readonly ConcurrentDictionary<string, Exception> _errors = new(StringComparer.Ordinal);

    public HostFailures(RunEvents events) => Events = events with
    {
        HostFailed = (member, error) =>
        {
            _errors[member.Name] = error;
            events.HostFailed(member, error);
        },
    };

    public RunEvents Events { get; }

    public int Count => _errors.Count;
    public string Untouched => $"nothing was touched: {this}";

    public bool Has(EtcdMember member) => _errors.ContainsKey(member.Name);

    /// <summary>Why they failed; empty when none did.</summary>
    public override string ToString() => string.Join("; ", _errors.OrderBy(f => f.Key, StringComparer.Ordinal)
        .Select(f => f.Value.Message.Contains(f.Key, StringComparison.Ordinal) ? f.Value.Message : $"{f.Key}: {f.Value.Message}"));
}
