using System.Collections;
using System.Globalization;
using System.Text.Json.Nodes;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Completion;

/// <summary>Refuses fields that no KubeletConfiguration can be given here while the parameters are bound, before any host is
/// asked.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class KubeletSettingAttribute : ArgumentTransformationAttribute
{
    /// <summary>Gives the hashtable back as it is.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">A field is one of the procedure's own, or is none.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (inputData.Unwrapped() is IDictionary fields)
        {
            try
            {
                KubeletConfiguration.Check(Text(fields)!);
            }
            catch (EtcdHaException e)
            {
                throw MadeByAttribute.Refusal(e);
            }
        }

        return inputData;
    }

    /// <summary>The fields as a JSON object, in which a topology keeps them; null: none.</summary>
    internal static string? Text(IDictionary? fields) => fields is null or { Count: 0 } ? null : Node(fields)!.ToJsonString();

    private static JsonNode? Node(object? value) => value.Unwrapped() switch
    {
        null => null,
        IDictionary map => Fields(map.Cast<DictionaryEntry>().Select(e => KeyValuePair.Create($"{e.Key}", Node(e.Value)))),
        PSCustomObject => Fields(PSObject.AsPSObject(value).Properties.Select(p => KeyValuePair.Create(p.Name, Node(p.Value)))),
        bool flag => flag,
        TimeSpan time => GoDuration.Format(time),
        string text => text,
        IEnumerable list => new JsonArray([.. list.Cast<object?>().Select(Node)]),
        IConvertible number and not (char or Enum or DateTime) => JsonNode.Parse(number.ToString(CultureInfo.InvariantCulture)),
        var other => Convert.ToString(other, CultureInfo.InvariantCulture),
    };

    private static JsonObject Fields(IEnumerable<KeyValuePair<string, JsonNode?>> fields)
        => new(fields.OrderBy(field => field.Key, StringComparer.Ordinal));
}
