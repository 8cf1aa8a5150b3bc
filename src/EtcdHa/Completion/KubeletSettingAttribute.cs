using System.Collections;
using System.Numerics;
using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.Kubelet;

namespace EtcdHa.Completion;

/// <summary>Validates KubeletConfiguration fields during parameter binding, before any host is contacted.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class KubeletSettingAttribute : ArgumentTransformationAttribute
{
    /// <summary>Validates a hashtable of KubeletConfiguration fields and returns it unchanged.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">A field is invalid or is reserved by EtcdHa.</exception>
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

    /// <summary>Returns the JSON text that a topology stores; null if there are no fields.</summary>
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
        _ when NumberText.WithUnit(value) is not null => NumberText.Of(value),
        BigInteger or (IConvertible and not (char or Enum or DateTime)) => JsonNode.Parse(NumberText.Of(value)),
        var other => NumberText.Of(other),
    };

    private static JsonObject Fields(IEnumerable<KeyValuePair<string, JsonNode?>> fields)
        => new(fields.OrderBy(field => field.Key, StringComparer.Ordinal));
}
