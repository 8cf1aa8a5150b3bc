using System.Text.Json;
using Google.Protobuf;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>A field of a stored Kubernetes object. JSON identifies a field by its name, and protobuf by its number.</summary>
internal abstract class ObjectField
{
    private static readonly ObjectField Missing = new ProtobufField(ByteString.Empty, 0);

    /// <summary>Empty if the field is missing. Pass the text through <see cref="TerminalText"/> to show it.</summary>
    public abstract string Text { get; }

    /// <summary>0 if the field is missing.</summary>
    public abstract long Number { get; }

    public abstract bool IsTrue { get; }

    /// <summary>A field that does not exist has no children.</summary>
    public ObjectField this[string name, int number] => All(name, number).FirstOrDefault() ?? Missing;

    /// <summary>
    /// Returns an object and its API version. Custom resources are JSON. Other types are a runtime.Unknown message after the bytes
    /// <c>k8s\0</c> (k8s.io/apimachinery, serializer/protobuf).
    /// </summary>
    /// <returns>Null for any other format, such as an encrypted value.</returns>
    /// <exception cref="JsonException">The value is damaged.</exception>
    /// <exception cref="InvalidProtocolBufferException">The value is damaged. A later read of a field can throw this too.</exception>
    public static (ObjectField Root, string ApiVersion)? Parse(ByteString value)
    {
        if (value.Span.StartsWith("k8s\0"u8))
        {
            var envelope = new ProtobufField(ByteString.CopyFrom(value.Span[4..]), 0);
            return (envelope["raw", 2], envelope["typeMeta", 1]["apiVersion", 1].Text);
        }

        if (value.Span.StartsWith("{"u8))
        {
            // The schemas in a CustomResourceDefinition are nested deeper than the default limit.
            var root = new JsonField(JsonSerializer.Deserialize<JsonElement>(value.Span, JsonField.Options));
            return (root, root["apiVersion", 0].Text);
        }

        return null;
    }

    /// <summary>Returns the items of a list, or the one value of any other field.</summary>
    public abstract IEnumerable<ObjectField> All(string name, int number);

    private sealed class JsonField(JsonElement element) : ObjectField
    {
        public static readonly JsonSerializerOptions Options = new() { MaxDepth = 1000 };

        public override string Text => element.ValueKind == JsonValueKind.String ? element.GetString()! : "";

        public override long Number => element.ValueKind == JsonValueKind.Number && element.TryGetInt64(out long number) ? number : 0;

        public override bool IsTrue => element.ValueKind == JsonValueKind.True;

        public override IEnumerable<ObjectField> All(string name, int number)
        {
            if (element.ValueKind != JsonValueKind.Object || !element.TryGetProperty(name, out JsonElement child))
            {
                return [];
            }

            return child.ValueKind switch
            {
                JsonValueKind.Null => [],
                JsonValueKind.Array => child.EnumerateArray().Select(item => new JsonField(item)),
                _ => [new JsonField(child)],
            };
        }
    }

    private sealed class ProtobufField(ByteString bytes, long integer) : ObjectField
    {
        public override string Text => bytes.ToStringUtf8();

        public override long Number => integer;

        public override bool IsTrue => integer != 0;

        public override IEnumerable<ObjectField> All(string name, int number)
        {
            using CodedInputStream input = bytes.CreateCodedInput();
            for (uint tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
            {
                if (tag == WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited))
                {
                    yield return new ProtobufField(input.ReadBytes(), 0);
                }
                else if (tag == WireFormat.MakeTag(number, WireFormat.WireType.Varint))
                {
                    yield return new ProtobufField(ByteString.Empty, input.ReadInt64());
                }
                else
                {
                    input.SkipLastField();
                }
            }
        }
    }
}
