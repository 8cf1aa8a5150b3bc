using System.Globalization;
using System.Security.Cryptography;

namespace EtcdHa.Core.Host.Locks;

/// <summary>Who works on a cluster: it stands in the locks and journals of its hosts, for others to read.</summary>
/// <param name="RunId">Tells runs apart: time and chance, letters, digits and '-' only.</param>
/// <param name="Owner"><c>user@workstation</c>.</param>
/// <param name="Cluster">The names of the cluster's members.</param>
/// <param name="PlanHash">Hash of the plan that is run; empty for a cmdlet that has none.</param>
internal sealed record RunIdentity(string RunId, string Owner, int ProcessId, string Command, string Cluster, string PlanHash)
{
    /// <summary>A run of this process, with an ID of its own.</summary>
    public static RunIdentity OfThisProcess(string command, DateTimeOffset now) => new(
        now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z-'", CultureInfo.InvariantCulture)
            + Convert.ToHexString(RandomNumberGenerator.GetBytes(4)).ToLowerInvariant(),
        Plain($"{Environment.UserName}@{Environment.MachineName}"),
        Environment.ProcessId,
        Plain(command),
        "",
        "");

    public RunIdentity On(EtcdTopology topology, string planHash = "")
        => this with { Cluster = Plain(string.Join(',', topology.Members.Select(m => m.Name))), PlanHash = Plain(planHash) };

    // A line of a journal holds fields between bars.
    private static string Plain(string text) => new([.. text.Select(c => char.IsControl(c) || c == '|' ? '_' : c).Take(200)]);
}
