using System.Globalization;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Reproduces the health output and the exit code of etcdctl v2 and v3, except that errors may be more detailed. The formats come from
/// etcdctl/ctlv2/command/cluster_health.go, etcdctl/ctlv3/command/ep_command.go and printer*.go.
/// </summary>
internal static class EtcdctlReport
{
    private const int UnhealthyV2 = 5; // etcdctl 2: ExitClusterNotHealthy
    private const int UnhealthyV3 = 1;

    /// <summary>Formats results like <c>etcdctl cluster-health</c>, which sorts the members by ID.</summary>
    /// <param name="rows">One result per member. An empty list is reported as an unavailable cluster.</param>
    public static EtcdHealthReport V2(IReadOnlyList<EtcdEndpointHealth> rows)
    {
        var members = rows.Select(row => (Row: row, Id: MemberId(row)))
            .OrderBy(m => ulong.TryParse(m.Id, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong id) ? id : ulong.MaxValue);
        int healthy = rows.Count(row => row.Healthy);
        string cluster = healthy switch
        {
            0 => "unavailable",
            _ when healthy == rows.Count => "healthy",
            _ => "degraded",
        };
        string[] lines = [.. members.SelectMany(m => MemberLines(m.Row, m.Id)), $"cluster is {cluster}"];
        return new EtcdHealthReport
        {
            Style = EtcdHealthStyle.V2,
            Output = EtcdHealthOutput.Simple,
            Lines = lines,
            OutputLines = lines,
            ErrorLines = [],
            ExitCode = cluster == "healthy" ? 0 : UnhealthyV2,
        };
    }

    /// <summary>
    /// Formats results like <c>etcdctl endpoint health</c>, but in the order of <paramref name="rows"/>. etcdctl lists the endpoints in the
    /// order in which they respond.
    /// </summary>
    /// <param name="rows">One result per endpoint. An empty list is reported as an unhealthy cluster.</param>
    public static EtcdHealthReport V3(IReadOnlyList<EtcdEndpointHealth> rows, EtcdHealthOutput output)
    {
        bool isHealthy = rows.Count > 0 && rows.All(row => row.Healthy);
        (string Text, bool IsError)[] lines =
        [
            .. output switch
            {
                EtcdHealthOutput.Json => [(Json(rows), false)],
                EtcdHealthOutput.Table => EtcdctlTable.Lines(["ENDPOINT", "HEALTH", "TOOK", "ERROR"], [.. rows.Select(Cells)])
                    .Select(line => (line, false)),
                _ => rows.Select(row => (EtcdHealthText.Simple(row), !row.Healthy)),
            },
            .. isHealthy ? Array.Empty<(string, bool)>() : [("Error: unhealthy cluster", true)],
        ];
        return new EtcdHealthReport
        {
            Style = EtcdHealthStyle.V3,
            Output = output,
            Lines = [.. lines.Select(l => l.Text)],
            OutputLines = [.. lines.Where(l => !l.IsError).Select(l => l.Text)],
            ErrorLines = [.. lines.Where(l => l.IsError).Select(l => l.Text)],
            ExitCode = isHealthy ? 0 : UnhealthyV3,
        };
    }

    // etcdctl v2 requests /health on the client port, and reports the member as healthy, unhealthy or unreachable.
    private static IEnumerable<string> MemberLines(EtcdEndpointHealth row, string id)
    {
        if (row.Healthy)
        {
            yield return $"member {id} is healthy: got healthy result from {row.Endpoint}";
        }
        else if (row.MemberId is not null)
        {
            yield return $"member {id} is unhealthy: got unhealthy result from {row.Endpoint}";
        }
        else
        {
            yield return $"failed to check the health of member {id} on {row.Endpoint}: "
                + $"Get \"{row.Endpoint}/health\": {EtcdHealthText.Error(row)}";
            yield return $"member {id} is unreachable: [{row.Endpoint}] are all unreachable";
        }
    }

    // An unreachable member cannot report its ID, so it is computed as etcd does at bootstrap. etcdctl queries the other members instead.
    private static string MemberId(EtcdEndpointHealth row) => row.MemberId
        ?? (row is { Topology: { } topology, Member: { } member } && EtcdIds.AreKnown(topology)
            ? EtcdIds.Hex(EtcdIds.MemberId(topology, member))
            : row.Member?.Name ?? "unknown");

    private static string[] Cells(EtcdEndpointHealth row)
        => [row.Endpoint, GoJson.Boolean(row.Healthy), EtcdHealthText.Duration(row.Took), EtcdHealthText.Error(row).Trim()];

    private static string Json(IEnumerable<EtcdEndpointHealth> rows) => "[" + string.Join(',', rows.Select(row =>
    {
        string error = EtcdHealthText.Error(row);
        string endpoint = GoJson.String(row.Endpoint);
        string took = GoJson.String(EtcdHealthText.Duration(row.Took));
        return $"{{\"endpoint\":{endpoint},\"health\":{GoJson.Boolean(row.Healthy)},\"took\":{took}"
            + (error.Length == 0 ? "}" : $",\"error\":{GoJson.String(error)}}}");
    })) + "]";
}
