using System.Globalization;
using System.Security.Cryptography;

namespace EtcdHa.Core.Host.Locks;

/// <summary>Identifies a run in each host's lock and journal, so that other operators can see who is changing the cluster.</summary>
/// <param name="RunId">A unique ID made of a timestamp and a random suffix. It contains only letters, digits and '-'.</param>
/// <param name="Owner"><c>user@workstation</c>.</param>
/// <param name="Cluster">The names of the cluster's members.</param>
internal sealed record RunIdentity(string RunId, string Owner, int ProcessId, string Command, string Cluster)
{
    public static RunIdentity ForThisProcess(string command, DateTimeOffset now) => new(
        now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z-'", CultureInfo.InvariantCulture)
            + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4)),
        Sanitize($"{Environment.UserName}@{Environment.MachineName}"),
        Environment.ProcessId,
        Sanitize(command),
        "");

    public RunIdentity On(EtcdTopology topology)
        => this with { Cluster = Sanitize(string.Join(',', topology.Members.Select(m => m.Name))) };

    // Replace '|' and control characters, because journal lines use '|' as the field separator.
    private static string Sanitize(string text) => new([.. text.Select(c => char.IsControl(c) || c == '|' ? '_' : c).Take(200)]);
}
