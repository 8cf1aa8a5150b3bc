using System.Runtime.InteropServices;
using System.Security;
using System.Text;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>Exposes a secret as plain text for one call, and zeroes the text afterwards.</summary>
internal static class SecretText
{
    /// <summary>Passes a secret to a callback as a plain string, and overwrites the string with zeros afterwards.</summary>
    /// <param name="use">The callback. It must not keep a reference to the string.</param>
    public static T Use<T>(SecureString secret, Func<string, T> use)
    {
        string text = Copy(secret);
        try
        {
            return use(text);
        }
        finally
        {
            Zero(text);
        }
    }

    /// <summary>Encodes a secret as UTF-8.</summary>
    /// <returns>A new buffer, which the caller must overwrite with zeros after use.</returns>
    public static byte[] Utf8(SecureString secret) => Use(secret, Encoding.UTF8.GetBytes);

    /// <summary>Copies a secret to a string, for callers that need the text for longer than one call.</summary>
    /// <returns>A new string, which the caller must pass to <see cref="Zero"/> after use.</returns>
    public static string Copy(SecureString secret)
    {
        nint copy = Marshal.SecureStringToGlobalAllocUnicode(secret);
        try
        {
            return Marshal.PtrToStringUni(copy, secret.Length);
        }
        finally
        {
            Marshal.ZeroFreeGlobalAllocUnicode(copy);
        }
    }

    public static void Zero(string text) => MemoryMarshal.AsMemory(text.AsMemory()).Span.Clear();
}
