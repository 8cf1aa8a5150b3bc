using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Keeps the values of secret environment variables out of a topology, which is committed and copied. The topology has
/// <see cref="Redaction.Mark"/> instead, which stands for the value in the manifest on each host.
/// </summary>
internal static class SecretVariables
{
    /// <summary>Replaces the secret values in <c>extraEnvs</c> and in the patches.</summary>
    /// <param name="own">The operator's topology. A variable that has a value there is not replaced.</param>
    public static EtcdTopology Hide(EtcdTopology topology, EtcdTopology? own = null)
    {
        HashSet<string> shown = own is null ? [] : [.. AllOf(own).Where(v => v.Value != Redaction.Mark).Select(v => v.Name)];
        EtcdNameValue[] flags = [.. topology.ExtraArgs, .. topology.Members.SelectMany(member => member.ExtraArgs)];
        return topology with
        {
            ExtraEnvs = [.. topology.ExtraEnvs.Select(HideVariable)],
            Patches = [.. topology.Patches.Select(HidePatch)],
            Members =
            [
                .. topology.Members.Select(member => member with
                {
                    ExtraEnvs = [.. member.ExtraEnvs.Select(HideVariable)],
                    Patches = [.. member.Patches.Select(HidePatch)],
                }),
            ],
        };

        // A restore on a new host could not start etcd without a variable that a flag refers to.
        bool Hides(EtcdEnvironmentVariable variable) => IsSecret(variable) && !shown.Contains(variable.Name)
            && !flags.Any(flag => flag.Value.Contains($"$({variable.Name})", StringComparison.Ordinal));

        EtcdEnvironmentVariable HideVariable(EtcdEnvironmentVariable variable)
            => Hides(variable) ? variable with { Value = Redaction.Mark } : variable;

        EtcdPatch HidePatch(EtcdPatch patch)
        {
            JsonNode content = PatchFields.Parse(patch);
            JsonObject[] secrets = [.. EntriesIn(content).Where(entry => Hides(VariableOf(entry)))];
            foreach (JsonObject entry in secrets)
            {
                entry["value"] = Redaction.Mark;
            }

            return secrets.Length == 0 ? patch : PatchFields.Of(patch.Type, content);
        }
    }

    /// <summary>Returns the names of the variables whose values the topology lacks.</summary>
    public static string[] HiddenIn(EtcdTopology topology)
        => [.. AllOf(topology).Where(variable => variable.Value == Redaction.Mark).Select(variable => variable.Name).Distinct()];

    /// <summary>Returns an error if a member on a new host would lack a variable; otherwise null.</summary>
    public static EtcdTopologyException? Refusal(EtcdTopology topology, EtcdMember added)
        => HiddenIn(topology.For(added) with { Members = [] }) is [{ } name, ..]
            ? new(EtcdError.SecretVariableUnknown, added.Name, name) { Subject = added }
            : null;

    /// <summary>Returns the desired manifest with the host's secret values. A variable that the host lacks is left out.</summary>
    /// <param name="found">The manifest on the host; null if there is none.</param>
    public static string KeepFrom(string desired, string? found)
    {
        if (!desired.Contains(Redaction.Mark, StringComparison.Ordinal))
        {
            return desired;
        }

        JsonObject pod = EtcdPod.JsonOf(desired);
        JsonObject[] onHost = EtcdPod.Parse(found) is null ? [] : [.. EntriesIn(EtcdPod.JsonOf(found!))];
        foreach (JsonObject entry in EntriesIn(pod).Where(entry => VariableOf(entry).Value == Redaction.Mark).ToList())
        {
            if (Array.FindLast(onHost, other => KeyOf(other) == KeyOf(entry))?["value"] is { } value)
            {
                entry["value"] = value.DeepClone();
            }
            else
            {
                entry.Parent!.AsArray().Remove(entry);
            }
        }

        return YamlJson.Write(pod);

        static (string Container, string Name) KeyOf(JsonObject entry) => ($"{entry.Parent!.Parent!["name"]}", $"{entry["name"]}");
    }

    // ETCD_AUTH_TOKEN chooses the kind of etcd's tokens.
    private static bool IsSecret(EtcdEnvironmentVariable variable)
    {
        bool hasSecretName = Redaction.IsSecretName(variable.Name) && variable.Name != "ETCD_AUTH_TOKEN";
        return variable.Value.Length > 0 && (hasSecretName || Redaction.HasLogin(variable.Name, variable.Value));
    }

    private static IEnumerable<EtcdEnvironmentVariable> AllOf(EtcdTopology topology) =>
    [
        .. topology.ExtraEnvs,
        .. topology.Members.SelectMany(member => member.ExtraEnvs),
        .. topology.Patches.Concat(topology.Members.SelectMany(member => member.Patches))
            .Select(PatchFields.Parse).SelectMany(EntriesIn).Select(VariableOf),
    ];

    private static EtcdEnvironmentVariable VariableOf(JsonObject entry) => new($"{entry["name"]}", $"{entry["value"]}");

    // Returns the items of every container's env list.
    private static IEnumerable<JsonObject> EntriesIn(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(
            f => f is { Key: "env", Value: JsonArray env } ? env.OfType<JsonObject>() : EntriesIn(f.Value)),
        JsonArray items => items.SelectMany(EntriesIn),
        _ => [],
    };
}
