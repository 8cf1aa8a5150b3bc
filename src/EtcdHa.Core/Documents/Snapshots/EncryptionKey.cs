using System.Text;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>A key with which the API server encrypts values at rest.</summary>
/// <param name="Provider">Such as <c>aescbc</c> or <c>kms</c>.</param>
/// <param name="Name">The name of the key, or of the KMS plugin, in the EncryptionConfiguration.</param>
internal sealed record EncryptionKey(string Provider, string Name)
{
    private const int MaxPrefixLength = 512;

    /// <summary>
    /// Reads the prefix of an encrypted value, such as <c>k8s:enc:aescbc:v1:key1:</c> (k8s.io/apiserver, encryptionconfig/config.go).
    /// </summary>
    /// <returns>Null if the value is not encrypted.</returns>
    public static EncryptionKey? Of(ReadOnlySpan<byte> value)
    {
        if (!value.StartsWith("k8s:enc:"u8))
        {
            return null;
        }

        string prefix = Encoding.UTF8.GetString(value[..Math.Min(value.Length, MaxPrefixLength)]);
        return prefix.Split(':', 6) is [_, _, var provider, _, var name, _]
            ? new(TerminalText.Line(provider), TerminalText.Line(name))
            : null;
    }

    public override string ToString() => $"{Name} ({Provider})";
}
