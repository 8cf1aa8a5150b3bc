using System.Text.Json.Nodes;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Applies and creates strategic merge patches for a pod (k8s.io/apimachinery: util/strategicpatch). New items of a merged list are added
/// at its end, so that etcd remains the first container.
/// </summary>
internal static class StrategicMergePatch
{
    private const string Directive = "$patch";

    // The lists that are merged, each with the field that identifies an item (patchMergeKey in k8s.io/api/core/v1).
    private static readonly Dictionary<string, string> MergeKeys = new(StringComparer.Ordinal)
    {
        ["containers"] = "name",
        ["initContainers"] = "name",
        ["volumes"] = "name",
        ["env"] = "name",
        ["imagePullSecrets"] = "name",
        ["volumeMounts"] = "mountPath",
        ["volumeDevices"] = "devicePath",
        ["ports"] = "containerPort",
        ["hostAliases"] = "ip",
    };

    /// <summary>Changes <paramref name="target"/> as a patch describes.</summary>
    /// <param name="mergesLists">False for a JSON merge patch (RFC 7386), which replaces every list and has no directives.</param>
    public static void Apply(JsonObject target, JsonObject patch, bool mergesLists = true)
    {
        if (mergesLists && Has(patch, "replace"))
        {
            target.Clear();
        }

        if (mergesLists && patch["$retainKeys"] is JsonArray retained)
        {
            foreach (string key in target.Select(field => field.Key).Except(retained.Select(item => $"{item}")).ToList())
            {
                target.Remove(key);
            }
        }

        foreach ((string name, JsonNode? value) in patch.Where(field => !mergesLists || !field.Key.StartsWith('$')))
        {
            if (value is null || (mergesLists && Has(value, "delete")))
            {
                target.Remove(name);
            }
            else if (value is JsonObject fields)
            {
                if (target[name] is not JsonObject inner)
                {
                    inner = [];
                    target[name] = inner;
                }

                Apply(inner, fields, mergesLists);
            }
            else if (mergesLists && value is JsonArray items && KeyOf(name, items) is { } key)
            {
                if (target[name] is not JsonArray list)
                {
                    list = [];
                    target[name] = list;
                }

                Merge(list, items, key);
            }
            else
            {
                target[name] = value.DeepClone();
            }
        }
    }

    /// <summary>Returns the patch that turns one pod into another. The order of the items in a merged list is ignored.</summary>
    public static JsonObject Between(JsonObject from, JsonObject to)
    {
        JsonObject patch = [];
        foreach (string name in from.Concat(to).Select(field => field.Key).Distinct().Where(n => !JsonNode.DeepEquals(from[n], to[n])))
        {
            (JsonNode? change, bool isPartial) = (from[name], to[name]) switch
            {
                (JsonObject old, JsonObject now) => (Between(old, now), true),
                (JsonArray old, JsonArray now) when KeyOf(name, old.Concat(now)) is { } key => (Between(old, now, key), true),
                _ => (to[name]?.DeepClone(), false),
            };
            if (!isPartial || change is JsonObject { Count: > 0 } or JsonArray { Count: > 0 })
            {
                patch[name] = change;
            }
        }

        return patch;
    }

    private static JsonArray Between(JsonArray from, JsonArray to, string key)
    {
        JsonArray patch = [.. from.Where(old => Find(to, old!, key) is null).Select(old => Keyed(new() { [Directive] = "delete" }, old!))];
        foreach (JsonObject item in to.Cast<JsonObject>())
        {
            if (Between(Find(from, item, key) ?? [], item) is { Count: > 0 } change)
            {
                patch.Add(Keyed(change, item));
            }
        }

        return patch;

        JsonNode Keyed(JsonObject change, JsonNode item)
        {
            change[key] = item[key]!.DeepClone();
            return change;
        }
    }

    private static void Merge(JsonArray target, JsonArray patch, string key)
    {
        if (patch.Any(item => IsListDirective(item, key)))
        {
            target.Clear();
        }

        foreach (JsonObject item in patch.Cast<JsonObject>().Where(item => !IsListDirective(item, key)))
        {
            JsonObject? old = Find(target, item, key);
            if (Has(item, "delete"))
            {
                target.Remove(old);
                continue;
            }

            if (old is null)
            {
                old = [];
                target.Add(old);
            }

            Apply(old, item);
        }
    }

    // Returns the field that identifies the items of a list; null if the list is replaced as a whole.
    private static string? KeyOf(string list, IEnumerable<JsonNode?> items)
    {
        if (!MergeKeys.TryGetValue(list, out string? key))
        {
            return null;
        }

        bool areKeyed = items.All(item => item is JsonObject && (item[key] is not null || IsListDirective(item, key)));
        return areKeyed ? key : null;
    }

    private static JsonObject? Find(JsonArray items, JsonNode item, string key)
        => items.OfType<JsonObject>().FirstOrDefault(other => $"{other[key]}" == $"{item[key]}");

    private static bool IsListDirective(JsonNode? item, string key) => Has(item, "replace") && item![key] is null;

    private static bool Has(JsonNode? node, string directive) => node is JsonObject fields && $"{fields[Directive]}" == directive;
}
