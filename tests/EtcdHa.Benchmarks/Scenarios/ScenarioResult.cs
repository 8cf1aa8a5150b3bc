using System.Text.Json;
using System.Text.Json.Serialization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The rows of one scenario, as speed.json stores them. The seconds include the scenario's preparation.</summary>
internal sealed record ScenarioResult(string Scenario, DateOnly Date, string Machine, int Seconds, IReadOnlyList<Row> Rows)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        IgnoreReadOnlyProperties = true,
    };

    public static ScenarioResult[] Read(string file) => JsonSerializer.Deserialize<ScenarioResult[]>(File.ReadAllText(file), Json)!;

    public static void Write(string file, IEnumerable<ScenarioResult> results)
        => File.WriteAllText(file, JsonSerializer.Serialize(results, Json) + "\n");
}
