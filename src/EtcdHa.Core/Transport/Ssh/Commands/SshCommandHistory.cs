using System.Collections.Concurrent;

namespace EtcdHa.Core.Transport.Ssh.Commands;

/// <summary>What one cmdlet has run of the commands in ssh_config.</summary>
/// <param name="stopping">Ends a <c>Match exec</c> when the cmdlet is stopped.</param>
internal sealed class SshCommandHistory(CancellationToken stopping)
{
    // Long enough for a login in a browser.
    private static readonly TimeSpan MatchLimit = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<SshCommand, Lazy<bool>> _matches = [];
    private readonly ConcurrentDictionary<string, ProxyTurns> _turns = [];

    /// <summary>Runs a <c>Match exec</c>, unless the same command line has run before.</summary>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigCommandFailed</c>.</exception>
    public bool Succeeds(SshCommand command) => _matches.GetOrAdd(
        command, _ => new(() => SshCommandProcess.Run(command, null, code => !IsSignal(code), MatchLimit, stopping) == 0)).Value;

    /// <summary>All hosts of one ProxyCommand line share the result.</summary>
    public ProxyTurns TurnsOf(SshCommand proxy) => _turns.GetOrAdd(proxy.Source, _ => new());

    // As in ssh, a command that was killed has not answered "no". .NET reports 128 plus the signal's number.
    private static bool IsSignal(int exitCode) => !OperatingSystem.IsWindows() && exitCode is > 128 and < 160;
}
