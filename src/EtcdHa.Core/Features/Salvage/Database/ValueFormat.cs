using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>Finds damage in a value from its format. A value that passes can still be damaged.</summary>
internal static class ValueFormat
{
    // Ciphertext has this many bytes in a row below 0x80 with a probability of 2^-64.
    private const int Block = 64;

    /// <summary>Returns false for a format that Kubernetes does not use.</summary>
    public static bool IsBroken(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (value.StartsWith("k8s\0\n"u8) && value[5..] is [_, (byte)'\n', ..])
        {
            ReadOnlySpan<byte> content = ProtobufReader.Find(value[4..], 2).Bytes;
            return !ProtobufReader.IsValid(value[4..]) || !ProtobufReader.IsValid(content)
                || !ProtobufReader.IsValid(ProtobufReader.Find(content, 1).Bytes);
        }

        if (value.StartsWith("{\"apiVersion\":"u8) || value.StartsWith("{\"kind\":"u8))
        {
            return key.StartsWith("/registry/"u8) && !IsJson(value);
        }

        // A KMS provider stores the ID of its key as text.
        return value.StartsWith("k8s:enc:"u8) && !value.StartsWith("k8s:enc:kms:"u8) && HasPlainBlock(value);
    }

    private static bool IsJson(ReadOnlySpan<byte> value)
    {
        Utf8JsonReader reader = new(value, new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            return Utf8.IsValid(value) && reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static bool HasPlainBlock(ReadOnlySpan<byte> value)
    {
        int start = value.IndexOfAnyInRange((byte)0x80, byte.MaxValue);
        for (int end = value.Length; start >= 0 && end - Block > start; end -= Block)
        {
            if (Ascii.IsValid(value[(end - Block)..end]))
            {
                return true;
            }
        }

        return false;
    }
}
