using EtcdHa.Core.Features.Install;

namespace EtcdHa.Commands;

/// <summary>
/// The warnings among the results of Test-EtcdHost that one cmdlet has consumed. The operator does not see those results, so the cmdlet
/// shows the warnings, and no cmdlet of the pipeline repeats them. Create and dispose an instance on the pipeline thread.
/// </summary>
internal sealed class PipedHostWarnings : IDisposable
{
    private static readonly ThreadLocal<List<PipedHostWarnings>> Running = new(() => []);

    private readonly List<PipedHostWarnings> _running = Running.Value!;
    private readonly List<EtcdHostCheck> _own = [];
    private readonly EtcdHostCheck[] _earlier;

    /// <summary>Create the instance at the cmdlet's first input. The earlier cmdlets have received all of theirs by then.</summary>
    public PipedHostWarnings()
    {
        _earlier = [.. _running.SelectMany(cmdlet => cmdlet._own)];
        _running.Add(this);
    }

    /// <summary>One warning for each problem, in the words of Install-EtcdCluster.</summary>
    public IEnumerable<Message> Messages => InstallPreflight.Warnings(_own);

    public void Add(IEnumerable<EtcdHostCheck> checks)
        => _own.AddRange(checks.Where(check => check is { Severity: EtcdCheckSeverity.Warning, IsFixedByInstall: false }));

    /// <summary>Checks whether the operator has already seen a warning's problem for all the hosts that its text starts with.</summary>
    public bool IsRepeatedBy(Message warning)
        => warning.ToString().Split(": ", 2) is [var hosts, var text]
            && hosts.Split(", ").All(host => _earlier.Concat(_own).Any(check => check.HostName == host && IsAbout(check, text)));

    public void Dispose() => _running.Remove(this);

    // A second measurement gives other numbers.
    private static bool IsAbout(EtcdHostCheck check, string text) => check.Value is TimeSpan or long
        ? text.StartsWith($"{check.Check}", StringComparison.Ordinal)
        : text.Contains(check.Finding, StringComparison.Ordinal);
}
